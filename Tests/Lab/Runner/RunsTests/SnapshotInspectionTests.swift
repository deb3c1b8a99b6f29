import Histories
import LabEvents
import Platform
import TestSupport
import Testing

@Suite struct SnapshotInspectionTests {
    private func inspect(_ file: String, in shell: Shell) async throws -> String {
        let arguments = [
            "util", "snapshot", "inspect", "\(shell.scratch.path)/\(file)", "-w", "json",
        ]
        return try await BuiltTool.run(BuiltTool.path("ternctl"), arguments).output
    }

    /// etcd 3.5.1 to 3.5.19 do not store the promotion of a learner in the backend.
    @Test(arguments: [("etcd", 1), ("tern", 0)])
    func `a promotion that the member records lack is found`(
        _ store: String,
        _ count: Int
    ) async throws {
        try await Shell.use { shell in
            let cache =
                shell.environment["XDG_CACHE_HOME"] ?? "\(shell.environment["HOME"] ?? "")/.cache"
            let etcd = ["TERN_ETCD": "\(cache)/tern/etcd-3.5/usr/bin/etcd"]
            try #require(
                try await shell.tern("up", "one", "--store", store, with: etcd).status == 0
            )
            try await shell.succeed("add", "n2", "--learner")
            try await shell.succeed("backup", "learner.db")
            try await shell.succeed("promote", "n2")
            try await shell.succeed("backup", "voter.db")
            #expect(
                try await self.inspect("learner.db", in: shell).contains(
                    #""members":2,"falseLearners":0,"unknownMembers":0"#
                )
            )
            #expect(
                try await self.inspect("voter.db", in: shell).contains(
                    #""falseLearners":\#(count)"#
                )
            )
        }
    }

    @Test func `a run on the snapshot of a full cluster records its alarm, and takes writes`()
        async throws
    {
        let shell = try Shell(experiment: "rate: 50\nduration: 1s", cluster: "one")
        try shell.write(
            "apiVersion: tern/v1\nkind: Cluster\nname: c\nmembers: 1\nstore: {flags: {quota-backend-bytes: 2000000}}",
            to: "c.yaml"
        )
        try await shell.succeed("up", "c.yaml")
        let results = [
            try await shell.tern("full-quota"), try await shell.tern("backup", "full.db"),
        ]
        try await shell.succeed("down", "-v")
        try #require(results.map(\.status) == [0, 0])
        let output = try await shell.expect(0, "run try.yaml --data full.db")
        #expect(output.contains("the snapshot has the alarm NOSPACE"))
        #expect(
            try shell.history().events(of: SnapshotEvent.self).map(\.event.alarms) == ["NOSPACE"]
        )
    }
}
