import Foundation
import Platform
import TestSupport
import Testing

@Suite struct `tern, installed without a checkout` {
    /// The tree of an archive, and an empty folder to work in; `tern` is called by a link.
    private struct Installation {
        let shell: Shell

        init(in shell: Shell) throws {
            self.shell = shell
            let (files, root) = (FileManager.default, shell.scratch.path)
            for folder in ["opt/bin", "opt/share/tern", "links", "empty"] {
                try Files.makeDirectories("\(root)/\(folder)")
            }
            try files.copyItem(atPath: BuiltTool.path("tern"), toPath: "\(root)/opt/bin/tern")
            let links = [
                "opt/bin/ternd": try BuiltTool.path("ternd"),
                "opt/share/tern/clusters": "\(BuiltTool.repository())/clusters",
                "links/tern": "../opt/bin/tern",
            ]
            for (path, target) in links {
                try files.createSymbolicLink(atPath: "\(root)/\(path)", withDestinationPath: target)
            }
        }

        /// Runs it where no etcd is, unless `more` says where.
        func tern(_ words: String..., with more: [String: String] = [:]) async throws -> ToolResult
        {
            let root = self.shell.scratch.path
            let bare = ["HOME": root, "PATH": "\(root)/links", "XDG_STATE_HOME": "\(root)/state"]
            return try await BuiltTool.run(
                "\(root)/links/tern",
                words,
                environment: bare.merging(more) { $1 },
                directory: "\(root)/empty"
            )
        }
    }

    @Test(arguments: [false, true])
    func `starts a shipped cluster on ternd where no etcd is`(isAlone: Bool) async throws {
        try await Shell.use { shell in
            let installed = try Installation(in: shell)
            if isAlone {
                try FileManager.default.removeItem(
                    atPath: "\(shell.scratch.path)/opt/share/tern/clusters"
                )
            }
            let up = try await installed.tern("up", "one")
            #expect(up.output.contains("1 member of tern"), "\(up.output)\(up.errors)")
            #expect(try await installed.tern("config", "five").output.contains("name: n5"))
            let slip = try await installed.tern("run", "dem")
            #expect(slip.errors.contains("did you mean \"demo\""), "\(slip.errors)")
            let doctor = try await installed.tern("doctor").output
            #expect(doctor.contains(/warn +etcd/) && !doctor.contains("scripts/"), "\(doctor)")
        }
    }

    @Test func `says that ternd stands in for etcd, unless it was chosen`() async throws {
        try await Shell.use { shell in
            let installed = try Installation(in: shell)
            let head = "apiVersion: tern/v1\nkind: Experiment\n"
            try shell.write(head + "cluster: one\nduration: 1s\nrate: 20", to: "empty/e.yaml")
            for rounds in ["--keep", "--repeat=1"] {
                let run = try await installed.tern("run", "e.yaml", rounds)
                #expect(run.errors.contains("note: No etcd was found"), "\(run.errors)")
                #expect(run.output.contains("No etcd was found"), "\(run.output)")
                #expect(run.output.contains("The store was ternd"), "\(run.output)")
            }
            let chosen = try await installed.tern("run", "e.yaml", "--store", "tern", "--dry-run")
            #expect(chosen.status == 0 && !chosen.output.contains("No etcd"))
            #expect(try await installed.tern("up", "one").errors.contains("no etcd was found"))
        }
    }

    @Test func `takes ternd for no etcd that is there or asked for`() async throws {
        try await Shell.use { shell in
            let installed = try Installation(in: shell)
            for words in [["up", "one"], ["run", "demo"]] {
                let told = try await installed.tern(words[0], words[1], "--store", "etcd")
                #expect(told.status == 3 && told.errors.contains("apt download"), "\(told.errors)")
            }
            let etcd = ["PATH": Files.parent(of: try ToolLookup.etcd())]
            let cases = [
                ("", [:], "tern"), ("", etcd, "etcd"), ("", ["TERN_ETCD": "/nowhere"], "etcd"),
                ("store: {kind: etcd}", [:], "etcd"), ("store: {version: 3.4.23}", [:], "etcd"),
            ]
            for (store, more, kind) in cases {
                let head = "apiVersion: tern/v1\nkind: Cluster\nname: x\nmembers: 1\n"
                try shell.write(head + store, to: "empty/x.yaml")
                let shown = try await installed.tern("config", "x.yaml", with: more)
                #expect(shown.output.contains("kind: \(kind)\n"), "\(store) \(more): \(shown)")
            }
        }
    }
}
