import Glibc
import Platform
import TestSupport
import Testing

/// Hosts with IPv4 only, IPv6 only and both, each in a network namespace.
@Suite(.serialized) struct AddressFamilyTests {
    @Test(
        .enabled(if: getuid() == 0, "needs root"),
        .enabled(if: Files.exists("/proc/sys/net/ipv6"), "needs IPv6"),
        arguments: [["192.0.2.1"], ["2001:db8::1"], ["192.0.2.1", "2001:db8::1"]]
    )
    func `members listen and are reached by address and by name`(addresses: [String]) async throws {
        let stage = try Stage()
        let setUp = #"""
            PATH=$PATH:/usr/sbin
            ip link set lo up
            printf '127.0.0.1 localhost\n::1 localhost\n' > hosts
            for address; do ip address add $address dev lo; echo $address store.test >> hosts; done
            [ $1 = 192.0.2.1 ] || ip address delete 127.0.0.1/8 dev lo
            mount --bind hosts /etc/hosts
            echo prepared
            exec sleep 600
            """#
        let pid = try stage.start(
            "host",
            ["unshare", "--mount", "--net", "sh", "-ec", setUp, "sh"] + addresses
        )
        try await stage.hear("host", "prepared")
        stage.prefix = ["nsenter", "--target=\(pid)", "--mount", "--net"]
        let hosts = addresses.map { $0.contains(":") ? "[\($0)]" : $0 }
        let members = [
            ("a", "http://0.0.0.0:11", "http://[::]:21", "http://store.test:21"),
            (
                "b", "http://localhost:12,http://[::1]:13", "http://\(hosts[0]):22",
                "http://\(hosts[0]):22"
            ),
        ]
        let cluster = members.map { "\($0.0)=\($0.3)" }.joined(separator: ",")
        for (name, client, listened, peer) in members {
            let command = Stage.member(
                try BuiltTool.path("ternd"),
                name,
                client: client,
                peer: peer
            )
            try stage.start(
                name,
                command + ["--listen-peer-urls=\(listened)", "--initial-cluster=\(cluster)"]
            )
        }
        for member in members { try await stage.hear(member.0, Stage.ready) }
        for endpoint in hosts.map({ "\($0):11" }) + ["store.test:11", "localhost:12", "[::1]:13"] {
            let result = try await stage.run([
                BuiltTool.path("ternctl"), "--endpoints=\(endpoint)", "--command-timeout=60s",
                "get", "k",
            ])
            #expect(result.status == 0, "\(endpoint): \(result.errors)")
        }
        // The same over HTTP/1.1: the first address of `localhost` refuses.
        let listed = try await stage.run([
            "ETCDCTL_API=2", BuiltTool.path("ternctl"), "--endpoints=http://localhost:12",
            "--no-sync", "--command-timeout=60s", "ls",
        ])
        #expect(listed.status == 0, "\(listed.errors)")
    }
}
