import ClusterModel
import Clusters
import Testing

@Suite struct EditedClusterFileTests {
    /// The edited file, as the lab reads it from another directory.
    private func edited(_ keys: String, _ edits: ClusterEdit...) throws -> ClusterSpec {
        let text = "apiVersion: tern/v1\nkind: Cluster\nname: c\n\(keys)"
        var file = try EditedClusterFile(parsing: text, file: "/files/c.yaml")
        for edit in edits { file.apply(edit) }
        return try ClusterSpec(parsing: file.text, file: "/run/advised.yaml")
    }

    @Test func `paths and settings keep their meaning`() throws {
        let spec = try self.edited(
            "members: 1\ndata: b.db\nstore: {binary: bin/etcd, environment: {A: 1.10, B: 007}}"
        )
        #expect(spec.store.binary == "/files/bin/etcd" && spec.data?.argument == "/files/b.db")
        #expect(spec.store.environment.map(\.value) == ["1.10", "007"])
    }

    @Test func `a variable of the caller stays without a value`() throws {
        let spec = try self.edited(
            "members: 1\nstore: {environment: {HOME: null, ETCD_SNAPSHOT_COUNT: null}}",
            .removeFlag("snapshot-count")
        )
        #expect(spec.store.environment.map(\.name) == ["HOME"])
        #expect(spec.store.environment.map(\.isInherited) == [true])
    }

    @Test func `a flag is changed in all its forms and on all members`() throws {
        let spec = try self.edited(
            """
            members: [{name: a, flags: {election-timeout: 500}}, {name: b, store: {flags: {unsafe-no-fsync: true}}}]
            store: {environment: {ETCD_ELECTION_TIMEOUT: 600}}
            """,
            .setFlag(ServerFlag("election-timeout", "2000")),
            .removeFlag("unsafe-no-fsync")
        )
        #expect(spec.store.flags == [ServerFlag("election-timeout", "2000")])
        #expect(spec.store.environment.isEmpty && spec.members.flatMap(\.flags).isEmpty)
    }

    @Test func `a corrected bootstrap problem is dropped`() throws {
        let spec = try self.edited(
            "members: 3\nrealCluster: {bootstrap: [forceNewCluster, listsDiffer]}",
            .correctBootstrap(.forceNewCluster)
        )
        #expect(spec.realCluster?.bootstrap == [.listsDiffer])
    }

    @Test func `a renamed flag joins the feature gates`() throws {
        let spec = try self.edited(
            """
            members: [{name: a, flags: {feature-gates: LeaseCheckpoint=true}}, {name: b}]
            store: {flags: {experimental-initial-corrupt-check: true}}
            realCluster: {otherFlags: [experimental-memory-mlock]}
            """,
            .renameFlag("experimental-initial-corrupt-check", release: "3.7.1"),
            .renameFlag("experimental-memory-mlock", release: "3.7.1")
        )
        #expect(spec.store.flags == [ServerFlag("feature-gates", "InitialCorruptCheck=true")])
        #expect(
            spec.members[0].flags.map(\.value) == ["LeaseCheckpoint=true,InitialCorruptCheck=true"]
        )
        #expect(spec.realCluster?.otherFlags == ["memory-mlock"])
    }

    @Test func `a new startup probe has the corrected check`() throws {
        let spec = try self.edited(
            "members: 1\ncontainer: {livenessProbe: {check: /health, period: 7s, defect: wrongScheme}}",
            .setCheck(.liveness, path: "/livez"),
            .allowStart(.seconds(60))
        )
        let probe = try #require(spec.container?.startupProbe)
        #expect(probe.check == "/livez" && probe.port == .metrics && probe.defect == nil)
        #expect(spec.container?.startLimit == .seconds(63))
    }

    @Test func `the timing of a liveness probe is doubled, to at least a minimum`() throws {
        let spec = try self.edited(
            "members: 1\ncontainer: {livenessProbe: {check: /livez, timeout: 1s, failureThreshold: 5}}",
            .relaxLivenessProbe(timeoutMin: .seconds(15), thresholdMin: 8)
        )
        let probe = try #require(spec.container?.livenessProbe)
        #expect(probe.timeout == .seconds(15) && probe.failureThreshold == 10)
    }

    @Test func `added members are spread over the zones`() throws {
        let spec = try self.edited(
            "members: [{name: n3, zone: x}, {name: b, zone: x}]",
            .addMembers(total: 3),
            .spread(zones: ["x", "a", "b"])
        )
        let cluster = try spec.resolve(ResolutionOptions(needsBinary: false))
        #expect(cluster.memberZones == ["n3": "x", "b": "a", "n2": "b"])
    }
}
