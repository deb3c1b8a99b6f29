import Platform
import TestSupport
import Testing

@Suite(.serialized) struct AddressTests {
    private static func answers(_ url: String) async throws -> Bool {
        try await BuiltTool.run("/usr/bin/curl", ["-sgf", "--max-time", "5", url]).status == 0
    }

    @Test func `a wildcard serves IPv4 and IPv6`() async throws {
        guard TestMachine.hasIPv6 else {
            try Test.cancel("needs IPv6")
        }
        let ports = try FreePorts.pick(2)
        let flags = [
            "--listen-client-urls=http://0.0.0.0:\(ports[0]),http://[::1]:\(ports[0])",
            "--advertise-client-urls=http://127.0.0.1:\(ports[0])",
            "--listen-peer-urls=http://0.0.0.0:\(ports[1])",
            "--initial-advertise-peer-urls=http://127.0.0.1:\(ports[1])",
        ]
        try await withTernd(flags) { directory in
            for host in ["127.0.0.1", "[::1]"] {
                for path in ["\(ports[0])/health", "\(ports[1])/version"] {
                    let isServed = try await eventually(within: .seconds(60)) {
                        try await Self.answers("http://\(host):\(path)")
                    }
                    let log = try Files.readText("\(directory.path)/log")
                    #expect(isServed, "http://\(host):\(path): \(log)")
                }
            }
        }
    }

    @Test func `a member joins with what member add recorded and nothing more`() async throws {
        let cluster = try await ternd()
        let first = cluster.members[0]
        let ports = try FreePorts.pick(2)
        let peer = "http://127.0.0.1:\(ports[1])"
        let client = "http://127.0.0.1:\(ports[0])"
        let etcdctl = Etcdctl(endpoint: first.clientURL)
        try await etcdctl.run(["member", "add", "late", "--peer-urls=\(peer)"])
        let flags = [
            "--name=late", "--listen-client-urls=\(client)", "--advertise-client-urls=\(client)",
            "--listen-peer-urls=\(peer)", "--initial-cluster-state=existing",
            "--initial-cluster=m1=http://127.0.0.1:\(first.peerPort),late=\(peer)",
        ]
        try await withTernd(flags) { directory in
            let isServed = try await eventually(within: .seconds(60)) {
                try await Self.answers("\(client)/health")
            }
            let log = try Files.readText("\(directory.path)/log")
            #expect(isServed, "\(log)")
            let members = try await etcdctl.run(["member", "list"])
            #expect(members.contains("started, late, \(peer), \(client)"), "\(members)")
        }
    }
}
