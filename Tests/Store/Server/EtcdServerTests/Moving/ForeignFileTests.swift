import Glibc
import Platform
import TestSupport
import Testing

@Suite struct ForeignFileTests {
    @Test func `a start and a restore keep the files of others`() async throws {
        let stage = try Stage()
        let kept = ["w/2024.tmp", "w/notes", "d/member/snap/db.tmp.saved", "x.half-restored/notes"]
            .map { "\(stage.path)/\($0)" }
        for path in kept {
            try Files.makeDirectories(Files.parent(of: path))
            try Files.writeAtomically([1], to: path)
        }
        let urls = try FreePorts.pick(2).map { "http://127.0.0.1:\($0)" }
        let command = Stage.member(try BuiltTool.path("ternd"), "a", client: urls[0], peer: urls[1])
        for name in ["first", "second"] {
            try stage.start(name, command + ["--data-dir=d", "--wal-dir=w"])
            try await stage.hear(name, Stage.ready)
            stage.end(name, by: SIGTERM)
        }
        let restore = try await stage.run([
            BuiltTool.path("ternctl"), "snapshot", "restore", "d/member/snap/db",
            "--skip-hash-check", "--wal-dir=x",
        ])
        #expect(restore.errors.contains("is not from an earlier restore"))
        for path in kept { #expect(try Files.read(path) == [1]) }
    }
}
