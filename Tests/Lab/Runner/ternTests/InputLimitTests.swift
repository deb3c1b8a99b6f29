import Glibc
import Platform
import TestSupport
import Testing

/// Huge and degenerate input, given to programs that have 10 s of processor time and 500 MB.
@Suite struct InputLimitTests {
    private static let cluster = "apiVersion: tern/v1\nkind: Cluster\nname: a\nmembers: 3\n"
    /// Keeps `ternd` from starting on a file that it accepts.
    private static let config = "heartbeat-interval: never\n"

    private let directory: TemporaryDirectory

    init() throws {
        self.directory = try TemporaryDirectory()
    }

    private func write(_ text: String) throws {
        try Files.writeAtomically(text.utf8, to: "\(self.directory.path)/file")
    }

    private func expect(_ line: String, status: Int32, saying words: String) async throws {
        let programs = Files.parent(of: try BuiltTool.path("tern"))
        let result = try await BuiltTool.run(
            "/bin/sh",
            ["-c", "PATH=\(programs):$PATH; ulimit -t 10; ulimit -d 500000; ulimit -c 0; \(line)"],
            directory: self.directory.path,
            limit: .seconds(200)
        )
        #expect(result.status == status, "\(line): \(result.errors.prefix(300))")
        #expect(result.errors.contains(words), "\(line): \(result.errors.prefix(300))")
    }

    enum Bomb: String, CaseIterable {
        case treeAsKey = "more than 100000 values"
        case longScalarAsKeys = "bytes of text"
        case chainAsKey = "nested more than 64 deep"
        case directives = "%TAG directives"

        var text: String {
            switch self {
            case .treeAsKey:
                let levels = (1...11).map { level in
                    "a\(level): &a\(level) [\(String(repeating: "*a\(level - 1),", count: 9))]\n"
                }
                return "a0: &a0 [x,x,x]\n\(levels.joined())? *a11\n: 1\n"
            case .longScalarAsKeys:
                let long = String(repeating: "x", count: 500_000)
                return "a: &a \(long)\nb: [\(String(repeating: "{*a : 1},", count: 30_000))]\n"
            case .chainAsKey:
                let levels = (1...100).map { "a\($0): &a\($0) [*a\($0 - 1)]\n" }
                return "a0: &a0 x\n\(levels.joined())? *a100\n: 1\n"
            case .directives:
                return (0..<50_000).map { "%TAG !t\($0)! x\n" }.joined()
            }
        }
    }

    @Test(arguments: Bomb.allCases)
    func `YAML that would take long to expand is refused`(bomb: Bomb) async throws {
        try self.write(Self.cluster + bomb.text)
        try await self.expect("tern config file", status: 64, saying: bomb.rawValue)
        try self.write(Self.config + bomb.text)
        try await self.expect("ternd --config-file file", status: 1, saying: bomb.rawValue)
    }

    @Test(arguments: [
        ("tern config", 64), ("tern run", 64), ("ternd --config-file", 1),
    ])
    func `a huge file is refused unread`(command: String, status: Int32) async throws {
        try self.write("")
        try #require(truncate("\(self.directory.path)/file", 1 << 31) == 0)
        try await self.expect("\(command) ./file", status: status, saying: "at most")
    }

    @Test func `endless input is refused`() async throws {
        try await self.expect("ternd --config-file /dev/zero", status: 1, saying: "at most")
        try await self.expect("tern config /dev/zero", status: 64, saying: "at most")
        try await self.expect("tern check /dev/zero", status: 64, saying: "is not a valid history")
        let put = "put k \(String(repeating: "v", count: 1_000))"
        try await self.expect(
            "{ echo; yes \(put); } | ternctl --endpoints=unix://none:1 txn",
            status: 1,
            saying: "the transaction is larger than"
        )
    }

    @Test func `one long line of YAML takes linear time`() async throws {
        try self.write(Self.cluster + "x: " + String(repeating: "a\u{A0}", count: 300_000))
        try await self.expect("tern config file", status: 64, saying: "a no-break space")
        try self.write(Self.cluster + "? \(String(repeating: "k", count: 500_000))\n: 1\n")
        try await self.expect("tern config file", status: 64, saying: "unknown key")
    }

    @Test func `a history with many different labels takes linear time`() async throws {
        let lines = (0..<50_000).map { #"{"type":"invoke","id":\#($0),"time":1,"f":"l\#($0)"}"# }
        try self.write(
            ([#"{"type":"header","version":1}"#] + lines + ["x\n"]).joined(separator: "\n")
        )
        try await self.expect("tern check file", status: 64, saying: "line 50002")
    }
}
