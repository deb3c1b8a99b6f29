import Backends
import MVCC
import Platform
import Testing

@Suite struct BacklogMemoryTests {
    /// In a process of its own, because the peak is that of the whole process.
    @Test func `a batch that grows while no commit is possible is in memory once`() async {
        await #expect(processExitsWith: .success) {
            var subject = try LMDBStore()
            let value = [UInt8](repeating: 1, count: 1 << 20)
            let before = try BacklogMemoryTests.peakMebibytes()
            for key in 0..<140 as Range<UInt8> { subject.store.put(.key, [key], value) }
            let growth = try BacklogMemoryTests.peakMebibytes() - before
            #expect(growth < 210)
        }
    }

    static func peakMebibytes() throws -> Int {
        let status = try Files.readText("/proc/self/status")
        let kibibytes = status.firstMatch(of: /VmHWM:\s*(\d+)/).flatMap { Int($0.1) }
        return try #require(kibibytes) >> 10
    }
}
