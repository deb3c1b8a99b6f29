import Basics
import ClusterModel
import Clusters
import Faults
import Platform
import Testing

/// The key `kubernetes.endpoint` of a cluster file.
@Suite struct EndpointTests {
    private func cluster(_ endpoint: String?) throws -> ResolvedCluster {
        let key = endpoint.map { ", endpoint: {\($0)}" } ?? ""
        let text =
            "apiVersion: tern/v1\nkind: Cluster\nname: nodes\nmembers: 3\nkubernetes: {topology: stacked\(key)}"
        return try ClusterSpec(parsing: text, file: "nodes.yaml").resolve()
    }

    @Test(arguments: [
        ("", "httpchk GET /readyz", "shutdown-sessions"),
        ("check: tcp, closeConnections: true", "shutdown-sessions", "httpchk"),
        ("check: livez, interval: 500ms, failureThreshold: 1", "500ms fall 1 rise 2", "readyz"),
        ("check: healthz, successThreshold: 7", "2000ms fall 3 rise 7", "readyz"),
        ("idleTimeout: 35s", "timeout server 35000ms", "24h"),
    ])
    func `HAProxy accepts the configuration`(
        _ keys: String,
        _ present: String,
        _ absent: String
    ) throws {
        let balancer = try #require(HAProxy(try self.cluster(keys)))
        let text = balancer.configuration
        #expect(balancer.obstacle == nil && text.contains(present) && !text.contains(absent))
        let script = #"printf %s "$1" | "$0" -c -f /dev/stdin && echo accepted"#
        let output = try BriefCommand.output(of: "/bin/sh", ["-c", script, balancer.path, text])
        #expect(output.hasSuffix("accepted\n"), "\(output)")
    }

    @Test(arguments: [("/nowhere", "there is no executable"), ("/bin/true", "does not report")])
    func `a wrong binary is named`(_ path: String, _ words: String) throws {
        let obstacle = try #require(HAProxy(try self.cluster("binary: \(path)"))?.obstacle)
        #expect(obstacle.contains(path) && obstacle.contains(words))
    }

    @Test(arguments: ["check: http", "interval: 10ms", "interval: 2m", "failureThreshold: 0"])
    func `a bad value is refused`(_ keys: String) {
        #expect(throws: (any Error).self) { try self.cluster(keys) }
    }

    @Test(arguments: [
        ("blackhole api1", true), ("cut @clients api2", true), ("isolate api1", false),
        ("cut api1 n1", false), ("cut api1 @clients --one-way", false),
        ("blackhole api1 endpoint", false), ("slow api1 @clients 5ms", false),
    ])
    func `an apiserver behind an endpoint can lose its clients`(
        _ words: String,
        _ works: Bool
    ) throws {
        let fault = try Fault(parsing: words)
        let obstacle = try self.cluster("").capabilities(.planned).obstacle(to: fault)
        #expect((obstacle == nil) == works)
        #expect(try self.cluster(nil).capabilities(.planned).obstacle(to: fault) != nil)
    }

    @Test(arguments: [
        ("blackhole @node:leader", true), ("blackhole api2", true), ("blackhole n1 @node:n2", true),
        ("blackhole n2", false), ("isolate @node:n2", false),
    ])
    func `a silent node includes its apiserver`(_ words: String, _ isSilent: Bool) throws {
        let cluster = try self.cluster("")
        var resolver = TargetResolver(
            members: cluster.members.map(\.name),
            leader: "n2",
            random: SeededRandom(seed: 1)
        )
        resolver.services = cluster.serviceNames
        resolver.components = cluster.nodeComponents
        resolver.proxiedAPIServers = cluster.proxiedAPIServers
        let links = try resolver.action(of: Fault(parsing: words)).resolved
        let expected = isSilent ? ["api2>clients", "clients>api2"] : []
        #expect(links.filter { $0.contains("api") } == expected)
    }
}
