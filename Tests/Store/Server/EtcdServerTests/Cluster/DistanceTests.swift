import Glibc
import NIOCore
import TestSupport
import Testing

/// Members whose peer ports are far from each other.
@Suite struct DistanceTests {
    private struct Site {
        let name: String
        let clientPort: Int
        let peerPort: Int
        let relay: DistantRelay

        var client: String { "http://127.0.0.1:\(self.clientPort)" }

        init(_ name: String, latency: TimeAmount) async throws {
            let ports = try FreePorts.pick(2)
            (self.name, self.clientPort, self.peerPort) = (name, ports[0], ports[1])
            self.relay = try await DistantRelay(to: ports[1], latency: latency)
        }

        func start(on stage: Stage, among sites: [Site], _ flags: String...) throws {
            let cluster = sites.map { "\($0.name)=\($0.relay.url)" }.joined(separator: ",")
            let command = [
                try BuiltTool.path("ternd"), "--name=\(self.name)", "--initial-cluster=\(cluster)",
                "--listen-client-urls=\(self.client)", "--advertise-client-urls=\(self.client)",
                "--listen-peer-urls=http://127.0.0.1:\(self.peerPort)",
                "--initial-advertise-peer-urls=\(self.relay.url)",
            ]
            try stage.start(self.name, command + flags)
        }
    }

    /// A request on a new connection takes 6.4 s.
    @Test(.enabled(if: TestMachine.isThorough, "needs TERN_THOROUGH"))
    func `members at a third of a long election timeout form a cluster, serve and grow`()
        async throws
    {
        let stage = try Stage()
        var sites: [Site] = []
        for name in ["a", "b", "c"] {
            sites.append(try await Site(name, latency: .milliseconds(1_600)))
        }
        defer { for site in sites { site.relay.close() } }
        let (founders, timing) = (Array(sites[..<2]), "--election-timeout=5000")
        try sites[0].start(on: stage, among: founders, timing)
        // It never campaigns, so no split vote delays the test.
        try sites[1].start(on: stage, among: founders, "--election-timeout=50000")
        for site in founders { try await stage.hear(site.name, Stage.ready) }
        for site in founders { _ = try await stage.etcdctl(site.client, "get", "key") }
        // The cluster version needs every member's answer.
        let hasVersion = try await eventually {
            askHTTP(sites[0].clientPort, "GET /version").contains(#""etcdcluster":"3.6.0""#)
        }
        #expect(hasVersion)

        let peer = "--peer-urls=\(sites[2].relay.url)"
        _ = try await stage.etcdctl(sites[0].client, "member", "add", "c", "--learner", peer)
        _ = try await stage.etcdctl(sites[1].client, "get", "key")
        try sites[2].start(on: stage, among: sites, timing, "--initial-cluster-state=existing")
        try await stage.hear("c", "peer became active")
    }

    /// The put takes 1.6 s, which is longer than calls have to finish on a fast network.
    @Test func `a follower that stops answers the put that it has forwarded`() async throws {
        let stage = try Stage()
        var sites: [Site] = []
        for name in ["a", "b"] { sites.append(try await Site(name, latency: .milliseconds(400))) }
        defer { for site in sites { site.relay.close() } }
        try sites[0].start(on: stage, among: sites, "--election-timeout=3000")
        // It never campaigns, so it is the follower.
        try sites[1].start(on: stage, among: sites, "--election-timeout=50000")
        for site in sites { try await stage.hear(site.name, Stage.ready) }
        let flags = ["--endpoints=\(sites[1].client)", "--command-timeout=60s"]
        try stage.start("put", [try ToolLookup.etcdctl()] + flags + ["put", "key", "value"])
        let started = #"grpc_server_started_total{grpc_method="Put""#
        let hasArrived = try await eventually {
            askHTTP(sites[1].clientPort, "GET /metrics").split(separator: "\n")
                .contains { $0.hasPrefix(started) && $0.hasSuffix(" 1") }
        }
        try #require(hasArrived)
        stage.end("b", by: SIGTERM)
        try await stage.hear("put", "OK")
    }

    /// A renewal takes 600 ms: to the leader, to its quorum, and back.
    @Test func `a slow renewal on a reused connection is sent once`() async throws {
        let stage = try Stage()
        var sites: [Site] = []
        for name in ["a", "b"] { sites.append(try await Site(name, latency: .milliseconds(150))) }
        defer { for site in sites { site.relay.close() } }
        for site in sites { try site.start(on: stage, among: sites, "--election-timeout=3000") }
        for site in sites { try await stage.hear(site.name, Stage.ready) }
        let granted = try await stage.etcdctl(sites[0].client, "lease", "grant", "600")
        let lease = String(granted.split(separator: " ")[1])
        // One of the two is the follower.
        for site in sites + sites {
            _ = try await stage.etcdctl(site.client, "lease", "keep-alive", "--once", lease)
        }
        #expect(sites.reduce(0) { $0 + $1.relay.count(of: "POST /leases") } == 2)
    }
}
