import LabPlatform
import RunSets
import TestSupport
import Testing

@Suite struct JobsTests {
    @Test(arguments: [(2, 23, 4), (64, 256, 128), (64, 8, 8), (4, 0, 1)])
    func `the default follows processors and memory`(processors: Int, gibibytes: Int, jobs: Int) {
        #expect(JobCount(processors: processors, memoryBytes: gibibytes << 30).current == jobs)
    }

    @Test(arguments: [("max", 8 << 30), ("1048576", 1 << 20)])
    func `the limit of a parent cgroup bounds the memory`(limit: String, bytes: Int) {
        let files = [
            "/proc/meminfo": "MemTotal: 99999999 kB\nMemAvailable:    8388608 kB\n",
            "/proc/self/cgroup": "0::/job/step\n", "/sys/fs/cgroup/job/memory.max": "\(limit)\n",
        ]
        #expect(UsableMemory.bytes { files[$0] } == bytes)
    }

    @Test func `one stall lowers the count once, and it recovers`() {
        var count = JobCount(processors: 4, memoryBytes: nil)
        for _ in 0..<8 { count.noteRun(wasLate: true) }
        #expect(count.current == 6)
        for _ in 0..<100 { count.noteRun(wasLate: true) }
        #expect(count.current == 1)
        for _ in 0..<100 { count.noteRun(wasLate: false) }
        #expect(count.current == 8)

        var fixed = JobCount(fixed: 3)
        fixed.noteRun(wasLate: true)
        #expect(fixed.current == 3)
    }

    @Test func `a stop cancels the work in progress, and starts no more`() async throws {
        var items = (1...9).makeIterator()
        var cancelled: Set<Int> = []
        try await Jobs(3).perform {
            items.next()
        } work: { item in
            if item > 1 { try? await Task.sleep(for: .seconds(600)) }
            return Task.isCancelled
        } finish: { item, wasCancelled in
            if wasCancelled { cancelled.insert(item) }
            return false
        }
        #expect(cancelled == [2, 3] && items.next() == 4)
    }

    @Test(arguments: [("", true), ("expectations: {writeOutage: 1m}", false)])
    func `only runs without time limits share the machine`(
        line: String,
        areParallel: Bool
    ) async throws {
        let shell = try Shell(experiment: "duration: 1s\nrate: 20\n\(line)", cluster: "one")
        let result = try await shell.tern(
            "run",
            "try.yaml",
            "--store",
            "tern",
            "--until-violation",
            "--repeat",
            "2"
        )
        #expect(
            result.errors.contains("run 2/2") && result.output.contains("of 2 runs held"),
            "\(result.errors)"
        )
        let hasRoom = JobCount(processors: 1, memoryBytes: UsableMemory.bytes()).current > 1
        #expect(result.errors.contains("2 at a time") == (areParallel && hasRoom))
    }
}
