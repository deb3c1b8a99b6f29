import Launchers
import ClusterModel
import Clusters
import Glibc
import Platform
import TestSupport
import Testing

/// Units and logs of a size at which a quadratic reader takes minutes.
@Suite struct LongInputTests {
    /// Fails when `body` takes more than 5 s of this thread's processor time.
    private func expectLinear(_ body: () throws -> Void) throws {
        func seconds() -> Int {
            var time = timespec()
            clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time)
            return time.tv_sec
        }
        let start = seconds()
        try body()
        #expect(seconds() - start <= 5)
    }

    private func service(_ lines: String) throws -> ServiceUnit {
        try ServiceUnit(UnitFile(parsing: "[Service]\n\(lines)", name: "a.service"))
    }

    @Test func `many sections and variables are read in linear time`() throws {
        try self.expectLinear { () throws in
            let text = (0..<40_000).map { "[S\($0)]\n" }.joined()
            #expect(try UnitFile(parsing: text, name: "a.service").sections.count == 40_000)
        }
        try self.expectLinear { () throws in
            let variables = (0..<20_000).map { "Environment=V\($0)=\($0)\n" }.joined()
            let unit = try self.service("\(variables)Environment=V0=last\nExecStart=/a $V0 ${V7}")
            #expect(unit.arguments == ["/a", "last", "7"] && unit.environment.count == 20_000)
        }
        try self.expectLinear { () throws in
            let word = String(repeating: "${", count: 50_000)
            #expect(try self.service("ExecStart=/a \(word)").arguments == ["/a", word])
        }
    }

    @Test func `variables that expand beyond what a process can take are refused`() {
        let value = String(repeating: "x", count: 10_000)
        #expect(throws: UnitFileError.self) {
            try self.service(
                "Environment=V=\(value)\nExecStart=/a \(String(repeating: "${V}", count: 300))"
            )
        }
    }

    @Test func `a log line that arrives in small pieces is masked in linear time`() throws {
        try self.expectLinear { () throws in
            var mask = TokenMask()
            for _ in 0..<50_000 { _ = mask.pass([0x61, 0x61]) }
            #expect(mask.pass([0x0A, 0x61]).count == 100_001)
        }
    }

    @Test func `the last lines of a huge log are read from its end`() throws {
        let directory = try TemporaryDirectory()
        let path = "\(directory.path)/log"
        try Files.writeAtomically([], to: path)
        try #require(truncate(path, 1 << 33) == 0)
        let descriptor = try Files.openForAppending(path)
        defer { Files.close(descriptor) }
        try Files.write(Array("\na\n\nb\nc\n\n".utf8), to: descriptor, path: path)
        #expect(try MemberLog.lastLines(3, of: path) == ["a", "b", "c"])
    }
}
