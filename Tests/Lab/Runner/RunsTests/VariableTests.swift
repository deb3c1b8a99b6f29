import Platform
import Reports
import TestSupport
import Testing

/// Variables that a file takes from the caller, and the files that leave their values out.
@Suite struct VariableTests {
    @Test func `one sentence names the unset variables of both files`() async throws {
        let shell = try Shell(
            experiment: "program: {command: [sleep, 9], environment: {UNSET_B: null, EMPTY: null}}",
            cluster: "./c.yaml"
        )
        try shell.write(
            """
            apiVersion: tern/v1
            kind: Cluster
            name: c
            members: [{name: n1, environment: {UNSET_C: null}}]
            store:
              environment:
                UNSET_A:
            """,
            to: "c.yaml"
        )
        let run = try await shell.tern("run", "try.yaml", with: ["EMPTY": ""])
        #expect(run.status == 64 && run.errors.contains("UNSET_A, UNSET_B, UNSET_C are not set"))
        #expect(!Files.exists("\(shell.scratch.path)/.tern/runs"))
        let up = try await shell.tern("up", "c.yaml", with: ["UNSET_A": "a"])
        #expect(up.status == 64 && up.errors.contains("the variable UNSET_C is not set"))
        let install = try await shell.tern(
            "units",
            "install",
            "c.yaml",
            with: ["UNSET_A": "a", "UNSET_C": "c"]
        )
        #expect(
            install.status == 64 && install.errors.contains("cannot take UNSET_A"),
            "\(install.errors)"
        )
    }

    @Test func `a finding has no values, and its replays get them`() async throws {
        // The program fails only if it has both values, without its command or output showing them.
        let shell = try Shell(
            experiment: """
                duration: 4s
                rate: 20
                schedule: [{at: 1s, fault: "pause n1", for: 1s}]
                program:
                  command: [sh, -c, 'test "${#WRITTEN} ${#TAKEN}" != "8 9"']
                  environment: {WRITTEN: s3cret-1, TAKEN: null}
                  wait: 1m
                """
        )
        let search = try await BuiltTool.run(
            BuiltTool.path("tern"),
            "explore try.yaml --store tern --seeds 1 --shrink-for 1s --replays 1 --out search"
                .split(separator: " ").map(String.init),
            environment: shell.environment.merging(["TAKEN": "s3cret-22"]) { $1 },
            directory: shell.scratch.path,
            limit: .seconds(400)
        )
        let path = "\(shell.scratch.path)/search"
        let set = try RunSet.named(path)?.set
        let finding = try #require(set?.findings?.first, "\(search.output)\(search.errors)")
        #expect(finding.reproduced == 1, "\(search.output)\(search.errors)")
        let folder = "\(path)/\(finding.directory)"
        let files = try [path, folder].flatMap { parent in
            try Files.list(parent).map { "\(parent)/\($0)" }
        }
        for file in files where Files.isFile(file) {
            #expect(try !Files.readText(file).contains("s3cret"), "\(file)")
        }
        #expect(try Files.readText("\(folder)/README.md").contains("First set WRITTEN, TAKEN"))
        // The run's own file has what the user wrote, and never the caller's value.
        let resolved = try Files.readText("\(path)/runs/001/\(RunFiles.experiment)")
        #expect(resolved.contains("WRITTEN: s3cret-1, TAKEN: null"))
        let replay = try await shell.tern("replay", folder)
        #expect(replay.status == 64 && replay.errors.contains("TAKEN, WRITTEN are not set"))
    }
}
