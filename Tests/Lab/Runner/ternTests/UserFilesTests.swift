import Platform
import TestSupport
import Testing

@Suite struct UserFilesTests {
    private static let head = "apiVersion: tern/v1\nkind: Cluster\nname: own\n"

    private func plant(_ files: [String], in shell: Shell) throws {
        for file in files {
            try Files.makeDirectories(Files.parent(of: "\(shell.scratch.path)/\(file)"))
            try shell.write("precious", to: file)
        }
    }

    @Test func `only the store's files are deleted from a data and a WAL directory`() async throws {
        try await Shell.use { shell in
            let root = shell.scratch.path
            try self.plant(
                ["disk/member/a.py", "disk/fixtures/client/key.pem", "wal/mine.tmp"],
                in: shell
            )
            try shell.write(
                Self.head
                    + "members: [{name: n1, dataDirectory: disk, flags: {wal-dir: \(root)/wal}}]",
                to: "own.yaml"
            )
            let etcd = try await shell.tern("up", "own.yaml", "--store", "etcd")
            #expect(etcd.status == 64 && etcd.errors.contains("mine.tmp"), "\(etcd.errors)")
            _ = try await shell.succeed("up", "own.yaml", "--store", "tern")
            _ = try await shell.succeed("backup", "backup.db")
            let restore = try await shell.tern("restore", "backup.db")
            #expect(
                restore.status == 64 && restore.errors.contains("mine.tmp"),
                "\(restore.errors)"
            )
            let down = try await shell.succeed("down", "-v")
            #expect(down.output.contains("other files in \(root)/disk"))
            #expect(try Files.list("\(root)/disk/member") == ["a.py"])
            #expect(try Files.list("\(root)/disk/fixtures/client") == ["key.pem"])
            #expect(try Files.list("\(root)/wal") == ["mine.tmp"])
        }
    }

    @Test func `a state directory with another program's logs is refused`() async throws {
        try await Shell.use { shell in
            try self.plant(["app/supervisor.log", "app/logs/web.log"], in: shell)
            try shell.write(Self.head + "members: 1\nstateDirectory: app", to: "own.yaml")
            #expect(try await shell.tern("up", "own.yaml").status == 64)
            #expect(Files.exists("\(shell.scratch.path)/app/logs/web.log"))
        }
    }

    @Test func `two starts at once share one cluster`() async throws {
        try await Shell.use { shell in
            async let first = shell.succeed("up", "--nodes", "1", "--store", "tern")
            async let second = shell.succeed("up", "--nodes", "1", "--store", "tern")
            let outputs = try await [first.output, second.output]
            #expect(outputs.count { $0.contains("is already up") } == 1, "\(outputs)")
            _ = try await shell.succeed("status")
            _ = try await shell.succeed("down", "-v")
        }
    }

    @Test(arguments: [
        "members: 1\nstateDirectory: own", "members: [{name: n1, dataDirectory: own}]",
    ])
    func `a cluster does not take the directory of another`(_ place: String) async throws {
        try await Shell.use { shell in
            for name in ["a", "b"] {
                try shell.write(
                    "apiVersion: tern/v1\nkind: Cluster\nname: \(name)\nstore: {kind: tern}\n\(place)",
                    to: "\(name).yaml"
                )
            }
            try await shell.succeed("up", "a.yaml")
            try await shell.succeed("down", "a")
            #expect(try await shell.tern("up", "b.yaml").errors.contains("belongs to cluster a"))
        }
    }
}
