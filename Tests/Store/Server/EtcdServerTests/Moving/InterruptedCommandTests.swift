import DataDirectories
import Glibc
import Platform
import TestSupport
import Testing

/// Offline commands that are killed at each of their renames, with a separate WAL directory.
///
/// With `TERN_THOROUGH` set they are killed at each sync too, and with every layout.
@Suite struct InterruptedCommandTests {
    private static let calls =
        TestMachine.isThorough ? ["fdatasync", "fsync", "rename"] : ["rename"]
    private static let walChoices = TestMachine.isThorough ? [false, true] : [true]
    private static let walPaths =
        TestMachine.isThorough ? [nil, "logs/wal", "n1.etcd/wal"] : ["logs/wal"]
    /// Only a kill at a sync comes after the last rename, and leaves a complete member.
    private static let restoreOutcomes: Set = TestMachine.isThorough ? [false, true] : [false]
    private static let refusal = "has not finished: run that command again"
    private let member: MovingMember

    init() throws {
        self.member = try MovingMember()
    }

    @Test(arguments: Self.walPaths)
    func `a killed restore is refused or complete, and can be run again`(wal: String?) async throws
    {
        let flags = wal.map { ["--wal-dir=\($0)"] } ?? []
        try await self.saveBackup()
        let outcomes = try await self.interrupt(self.restore + flags, flags, from: self.empty)
        #expect(outcomes == Self.restoreOutcomes)
    }

    @Test(.enabled(if: TestMachine.isThorough, "needs TERN_THOROUGH"))
    func `a restore that is killed while it replaces a killed one can be run again`()
        async throws
    {
        let flags = ["--wal-dir=logs/wal"]
        try await self.saveBackup()
        let outcomes = try await self.interrupt(self.restore + flags, flags, calls: ["rename"]) {
            try await self.empty()
            try await self.killBeforeMarkerGoes(self.restore + flags)
        }
        #expect(outcomes == [false, true])
    }

    @Test(arguments: Self.walChoices)
    func `a killed v2 backup is refused or complete, and can be run again`(
        hasWAL: Bool
    ) async throws {
        try await self.fill("ternd", [])
        try await self.member.run("mv", "n1.etcd", "source")
        let command =
            ["ETCDCTL_API=2", try BuiltTool.path("ternctl"), "backup", "--data-dir=source"]
            + ["--backup-dir=n1.etcd"] + (hasWAL ? ["--backup-wal-dir=logs/wal"] : [])
        let flags = hasWAL ? ["--wal-dir=logs/wal"] : []
        let outcomes = try await self.interrupt(["env"] + command, flags, from: self.empty)
        #expect(outcomes == Self.restoreOutcomes)
    }

    @Test(
        arguments: [
            ("etcd", "migrate --to=ternd"), ("ternd", "migrate --to=etcd --drop-v2"),
            ("etcd", "defrag"), ("ternd", "defrag"),
        ],
        Self.walChoices
    )
    func `a killed migration or defragmentation loses nothing, and can be run again`(
        job: (store: String, words: String),
        hasWAL: Bool
    ) async throws {
        let flags = hasWAL ? ["--wal-dir=logs/member/wal"] : []
        try await self.fill(job.store, flags)
        try await self.member.run("sh", "-c", "mkdir -p logs original && mv logs n1.etcd original")
        let command =
            [try BuiltTool.path("ternctl"), "util"]
            + job.words.split(separator: " ").map(String.init)
            + ["--data-dir=n1.etcd"] + (job.words == "defrag" ? [] : flags)
        let outcomes = try await self.interrupt(command, flags) {
            try await self.member.run("sh", "-c", "rm -rf n1.etcd logs && cp -a original/* .")
        }
        #expect(outcomes == [true])
    }

    @Test func `a restore does not replace files that etcd has run on since it was killed`()
        async throws
    {
        try await self.saveBackup()
        try await self.empty()
        try await self.killBeforeMarkerGoes(self.restore)
        try await self.member.start("etcd")
        try await self.member.put(5..<6)
        self.member.end(by: SIGTERM)
        #expect(try await self.member.stage.run(self.restore).errors.contains("not empty"))
        try await self.member.start("ternd")
        #expect(try await self.member.count() == [6, 7])
    }

    @Test func `a restore that fails leaves the marker of a killed one`() async throws {
        try await self.saveBackup()
        try await self.empty()
        try #require(try await self.isKilled(self.restore, at: "rename", 1))
        let failing = try self.restore + ["--bump-revision=\(Int64.max)", "--mark-compacted"]
        #expect(try await self.member.stage.run(failing).status == 1)
        #expect(try await !self.member.start(unless: Self.refusal, []))
    }

    @Test func `a member starts when the paths in the refusal are removed`() async throws {
        let flags = ["--wal-dir=logs/wal"]
        try await self.saveBackup()
        try await self.empty()
        try await self.killBeforeMarkerGoes(self.restore + flags)
        // As a kill between the two renames leaves it.
        try await self.member.run("mv", "logs/wal", "logs/wal.half-restored")
        let refused = try await self.member.stage.run(self.member.command("ternd", flags)).errors
        let advice = try #require(refused.firstMatch(of: /or remove (.*) to start without/))
        for path in advice.1.split(separator: " and ") {
            try await self.member.run("rm", "-r", String(path))
        }
        try await self.member.start("ternd", flags[0])
        #expect(try await self.member.count() == [0, 1])
    }

    @Test func `a member that has run beside staged files without a manifest starts`() async throws
    {
        try await self.fill("ternd", [])
        try await self.member.run("mkdir", "-p", "n1.etcd/half-restored/member/snap")
        try #require(try await self.member.start(unless: Self.refusal, []))
        try await self.member.stage.hear("1", "ignoring the files of an unfinished restore")
        #expect(try await self.member.count() == [5, 6])
    }

    @Test func `a damaged backup does not displace the files of a killed restore`() async throws {
        try await self.saveBackup()
        try await self.empty()
        try await self.killBeforeMarkerGoes(self.restore)
        try await self.member.run("sh", "-c", "truncate -s -32 backup && truncate -s +32 backup")
        #expect(try await self.member.stage.run(self.restore).errors.contains("expected sha256"))
        #expect(try await self.serves([], "after the refused restore"))
    }

    @Test func `v2 keys are dropped after a killed migration that kept them`() async throws {
        try await self.fill("ternd", [])
        let migrate =
            [try BuiltTool.path("ternctl"), "util", "migrate", "--data-dir=n1.etcd", "--to=etcd"]
        try #require(try await self.member.stage.run(migrate + ["--force"]).status == 0)
        // As a kill before the last step leaves it.
        try await self.member.run("touch", "\(self.member.database)-lock")
        let dropped = try await self.member.stage.run(migrate + ["--drop-v2"])
        try #require(dropped.status == 0, "\(dropped.errors)")
        try await self.member.start("ternd")
        #expect(try await self.member.count() == [5, 6])
        let read = ["curl", "-sS", "--noproxy", "*", "\(self.member.client)/v2/keys/k"]
        #expect(try await self.member.stage.run(read).output.contains("Key not found"))
    }

    private var restore: [String] {
        get throws {
            [try BuiltTool.path("ternctl"), "snapshot", "restore", "backup"] + self.member.founding
        }
    }

    /// Leaves a stopped member with five keys.
    private func fill(_ store: String, _ flags: [String]) async throws {
        try await self.member.run("mkdir", "-p", "logs/member")
        try self.member.stage.start("filled", try self.member.command(store, flags))
        try await self.member.stage.hear("filled", Stage.ready)
        try await self.member.put(0..<5)
        _ = try await self.member.stage.etcdctl(self.member.client, "snapshot", "save", "backup")
        if store == "ternd" {
            let url = "\(self.member.client)/v2/keys/k?value=v"
            try await self.member.run("curl", "-fsS", "--noproxy", "*", "-XPUT", url)
        }
        self.member.stage.end("filled", by: SIGTERM)
        for name in ["n1.etcd", "logs"] { shortenLog(in: "\(self.member.stage.path)/\(name)") }
    }

    private func saveBackup() async throws { try await self.fill("ternd", []) }

    private func empty() async throws {
        for name in ["n1.etcd", "logs"] { try Files.remove("\(self.member.stage.path)/\(name)") }
    }

    private func isKilled(_ command: [String], at call: String, _ number: Int) async throws -> Bool
    {
        let result = try await self.member.stage.run(
            ["strace", "-fo/dev/null", "-e", "inject=/^\(call):signal=KILL:when=\(number)"]
                + command
        )
        try #require(result.status == 0 || result.status == -1, "\(command): \(result.errors)")
        return result.status != 0
    }

    /// Kills a restore when all its files are in place.
    private func killBeforeMarkerGoes(_ command: [String]) async throws {
        let manifest = "\(self.member.data)/half-restored/manifest"
        let injection = [
            "strace", "-fo/dev/null", "-P", manifest, "-e", "inject=/^unlink:signal=KILL",
        ]
        try #require(try await self.member.stage.run(injection + command).status == -1)
        try #require(Files.exists(self.member.database))
    }

    /// Whether `ternd` starts; if it does, it has all keys.
    private func serves(_ flags: [String], _ place: Comment) async throws -> Bool {
        defer { self.member.end() }
        guard try await self.member.start(unless: Self.refusal, flags) else { return false }
        try #require(try await self.member.count() == [5, 6], place)
        #expect(try !Files.list(self.member.data).contains { $0.hasSuffix("half-restored") }, place)
        #expect(try !self.member.files("snap").contains { $0.hasPrefix("db.tmp") }, place)
        return true
    }

    /// Kills `command` at every call, each time after `prepare`; returns whether `ternd` started then.
    private func interrupt(
        _ command: [String],
        _ flags: [String],
        calls: [String] = Self.calls,
        from prepare: () async throws -> Void
    ) async throws -> Set<Bool> {
        var outcomes: Set<Bool> = []
        for call in calls {
            for number in 1... {
                let place: Comment = "killed at \(call) \(number)"
                try await prepare()
                guard try await self.isKilled(command, at: call, number) else { break }
                let hasServed = try await self.serves(flags, place)
                outcomes.insert(hasServed)
                if hasServed {
                    try await prepare()
                    try #require(try await self.isKilled(command, at: call, number))
                }
                let again = try await self.member.stage.run(command)
                try #require(again.status == 0, "\(place): \(again.errors)")
                #expect(try await self.serves(flags, place), place)
            }
        }
        return outcomes
    }
}
