import ClusterModel
import Clusters
import Glibc
import Platform
import Supervision
import TestSupport
import Testing

/// A cluster named `ops`, whose store is a script that can hold back the start of a member.
extension Shell {

    var directory: ClusterDirectory { ClusterDirectory(path: "\(self.root)/ops") }

    func path(_ name: String) -> String { "\(self.scratch.path)/\(name)" }

    /// Writes `ops.yaml`.
    ///
    /// The script `store` runs `prologue` before it becomes `ternd`.
    ///
    /// The prologue finds the member's name in `$name`. While a file `hold-NAME` exists, that member
    /// creates `held-NAME` and waits.
    func writeCluster(members: String, prologue: String = "") throws {
        let script = """
            #!/bin/sh
            for word; do case $word in --name=*) name=${word#*=} ;; esac; done
            while [ -e "\(self.path("hold"))-$name" ]; do
                touch "\(self.path("held"))-$name"
                sleep 0.05
            done
            \(prologue)
            exec "\(try BuiltTool.path("ternd"))" "$@"

            """
        try Files.writeAtomically(Array(script.utf8), to: self.path("store"), mode: 0o755)
        let cluster = """
            apiVersion: tern/v1
            kind: Cluster
            name: ops
            members: \(members)
            store: {kind: tern, binary: ./store, flags: {strict-reconfig-check: false}}
            """
        try self.write(cluster, to: "ops.yaml")
    }

    /// Starts the cluster, and writes the key that `value()` reads.
    func up(members: String) async throws {
        try self.writeCluster(members: members)
        try await self.succeed("up", "ops.yaml")
        try await self.ternctl("put", "key", "first")
    }

    func record() throws -> ResolvedCluster { try #require(try self.directory.cluster()) }

    @discardableResult
    func ternctl(_ arguments: String..., at member: ResolvedMember? = nil) async throws -> String {
        let endpoint = try (member ?? self.record().members[0]).advertiseClientURL
        let result = try await BuiltTool.run(
            BuiltTool.path("ternctl"),
            ["--endpoints=\(endpoint)", "--command-timeout=30s"] + arguments
        )
        try #require(result.status == 0, "\(result.errors)")
        return result.output
    }

    func value(at member: ResolvedMember? = nil) async throws -> String {
        String(try await self.ternctl("get", "key", "--print-value-only", at: member).dropLast())
    }

    func killSupervisor() async throws {
        guard case .running(let record) = self.directory.supervision() else {
            throw FixtureError("the cluster has no supervisor")
        }
        kill(record.supervisor.pid, SIGKILL)
        try #require(try await eventually { !record.supervisor.isAlive })
        // A kill sometimes interrupts an atomic write. With this file, every test meets that case.
        let temporary = "\(self.directory.clusterPath).\(record.supervisor.pid).new"
        try Files.writeAtomically([], to: temporary)
    }

    /// Runs an operation, and kills the supervisor when the operation starts one of these members.
    func interrupt(_ operation: String, atStartOf members: [String]) async throws {
        for member in members { try self.write("", to: "hold-\(member)") }
        async let result = self.tern(operation.split(separator: " ").map(String.init))
        let isHeld = try await eventually {
            members.contains { Files.exists(self.path("held-\($0)")) }
        }
        try await self.killSupervisor()
        let errors = try await result.errors
        let isPending = try self.record().pendingOperation != nil
        try #require(isHeld && isPending, "\(errors)")
        for member in members { try Files.remove(self.path("hold-\(member)")) }
    }

    /// Runs `tern up`, and expects that the record and the store agree on the members.
    func resume(_ comment: Comment? = nil) async throws -> ResolvedCluster {
        let up = try await self.succeed("up", "ops")
        let cluster = try self.record()
        #expect(!up.errors.contains("warning"), "\(comment ?? ""): \(up.errors)")
        #expect(cluster.pendingOperation == nil, comment)
        let listed = try await self.ternctl("member", "list").split(separator: "\n")
            .map { $0.split(separator: ", ") }.map { "\($0[2]) \($0[5])" }
        let recorded = cluster.members.map { "\($0.name) \($0.isLearner ?? false)" }
        #expect(listed.sorted() == recorded.sorted(), comment)
        return cluster
    }
}
