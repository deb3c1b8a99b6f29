import EtcdAPI
import Experiments
import Faults
import Histories
import LabEvents
import Platform
import Runs
import Testing
import TestSupport
import Timelines

@Suite struct ElectionWatchTests {
    private func shell(_ expectations: String = "{}", cluster: String = "one") throws -> Shell {
        try Shell(
            experiment: """
                rate: 30
                clients: 1
                duration: 7s
                program: {instances: 2}
                sequential: true
                schedule: [{at: 1s, fault: kill @holder, for: lease}]
                expectations: \(expectations)
                """,
            cluster: cluster
        )
    }

    /// A candidate that uses gRPC, and whose value names no instance.
    private func campaign(lease: Bool = true) throws -> String {
        let control = "'\(try BuiltTool.path("ternctl"))'"
        let option = lease ? "--lease='$id'" : ""
        return """
            id=$(\(control) lease grant 4 | cut -d' ' -f2)
            \(control) lease keep-alive $id >/dev/null &
            until printf 'create("/leader") = "0"\\n\\nput \(option) /leader same\\n\\n\\n' | \(control) txn | grep -q SUCCESS
            do sleep 0.2; done
            echo "$TERN_INSTANCE" >>elected
            wait
            """
    }

    private func holders(in shell: Shell) throws -> [String] {
        try shell.history().events(of: HolderEvent.self).compactMap(\.event.instance).distinct
    }

    @Test func `a fault outlasts the lease of the instance that wrote the key`() async throws {
        let shell = try self.shell("{exclusive: true}")
        let output = try await shell.expect(
            0,
            "run try.yaml --election /leader",
            script: self.campaign()
        )
        let elected = try Files.readText(shell.path("elected")).split(separator: "\n").map(
            String.init
        )
        let analysis = RunAnalysis(of: try shell.history())
        #expect(try self.holders(in: shell) == elected && elected.count == 2)
        #expect(analysis.faults[0].resolved == [elected[0]])
        #expect(analysis.faults[0].window(until: 0).count >= 7_000_000_000)
        #expect(
            output.contains("\(elected[1]) took over")
                && output.contains("Exclusivity: not checked")
        )
        #expect(try Files.readText(shell.latest.report).contains("\(elected[1]) holds the key"))
    }

    @Test func `a key without a lease is named as the cause of a missing takeover`() async throws {
        let output = try await self.shell("{takeoverWithin: 1s}").expect(
            1,
            "run try.yaml --election /leader",
            script: self.campaign(lease: false)
        )
        #expect(output.contains("has no lease"))
    }

    @Test(arguments: ["$TERN_INSTANCE", "same"])
    func `a queue behind TLS needs a name in the value`(value: String) async throws {
        let shell = try self.shell(cluster: "./tls.yaml")
        try shell.write(
            "apiVersion: tern/v1\nkind: Cluster\nname: tls\nmembers: 1\ntls: auto\n",
            to: "tls.yaml"
        )
        let script = """
            control='\(try BuiltTool.path("ternctl"))'
            id=$("$control" lease grant 4 | cut -d' ' -f2)
            "$control" put --lease=$id /queue/$id "host:\(value)"
            exec "$control" lease keep-alive $id
            """
        let output = try await shell.expect(
            value == "same" ? 3 : 0,
            "run try.yaml --election /queue",
            script: script
        )
        #expect(output.contains(value == "same" ? "cannot tell which instance" : "took over"))
    }

    @Test func `the oldest key of a queue leads, unless the single key exists`() {
        var keys = ElectionKeys("/a")
        for (key, revision) in [("/ab", 1), ("/a/y", 2), ("/a/x", 3)] as [(String, Int64)] {
            keys.put(
                EtcdAPI.KeyValue(key: Array(key.utf8), createRevision: revision),
                during: 0...0
            )
        }
        #expect(keys.leader?.stored.createRevision == 2)
        keys.put(EtcdAPI.KeyValue(key: Array("/a".utf8), createRevision: 4), during: 0...0)
        #expect(keys.leader?.stored.createRevision == 4)
        keys.delete(Array("/a".utf8))
        #expect(keys.leader == nil)
    }

    @Test(arguments: [
        ("app1", "app1"), ("{\"id\":\"app10\"}", "app10"), ("app1 app10", nil), ("myapp1", nil),
    ])
    func `a value names an instance only as a whole word`(value: String, instance: String?) {
        #expect(
            ElectionKeys.instance(namedIn: Array(value.utf8), among: ["app1", "app10"]) == instance
        )
    }
}
