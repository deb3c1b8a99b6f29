package import Launchers
import Basics
import ClusterModel
import Clusters
import Faults
import LabPlatform
import Platform

/// The proxies between one instance and the members.
///
/// A program does not choose its source address, so each instance gets endpoints of its own.
package struct InstanceLinks: Sendable {
    private let fabric: LinkFabric
    private let members: [ResolvedMember]

    /// With `readsResponses`, it learns which leases and revisions are the instance's.
    package init(_ access: ClusterAccess, readsResponses: Bool) async throws {
        self.members = access.cluster.voters
        let proxied = self.members.map { member in
            let target = LinkAddress(member.advertiseClientURL)
            let side = ProxiedSide(listen: LinkAddress(host: "127.0.0.1", port: 0), target: target)
            var proxied = FabricMember(name: member.name, serves: target, peer: nil, client: side)
            proxied.tls[.client] = access.tls(of: member, at: .client)
            return proxied
        }
        self.fabric = try await LinkFabric.start(members: proxied, seed: 0)
        if readsResponses { await self.fabric.readResponses() }
    }

    var names: [String] { self.members.map(\.name) }

    package func endpoints() async -> String {
        var urls: [String] = []
        for member in self.members {
            guard let address = await self.fabric.address(of: member.name, .client) else {
                continue
            }
            urls.append("\(member.advertiseClientURL.isSecure ? "https" : "http")://\(address)")
        }
        return urls.joined(separator: ",")
    }

    /// When a member last sent the instance this, on the monotonic clock.
    func time(of finding: ResponseReader.Finding) async -> Int64? {
        await self.fabric.responses?.time(of: finding)
    }

    func block(_ members: [String], with effect: LinkEffect, fault id: Int) async {
        let links = members.map { Link(from: .clients, to: .member($0)) }.flatMap {
            [$0, $0.reversed]
        }
        await self.fabric.apply(links.map { LinkRule($0, LinkCondition(effect)) }, id: "\(id)")
    }

    func heal(fault id: Int) async { await self.fabric.lift("\(id)") }

    /// Sends a request through the proxy, which must hold it during a fault and only then.
    func probe(
        _ member: String,
        _ phase: ProbeResult.Phase,
        of instance: String
    ) async -> ProbeResult {
        var result = ProbeResult(
            phase: phase,
            name: "link \(instance)>\(member)",
            passed: true
        )
        if phase != .during,
            await !self.fabric.condition(of: Link(from: .clients, to: .member(member))).isOpen
        {
            return ProbeResult(
                phase: phase,
                name: result.name,
                preventedBy: "another fault interferes"
            )
        }
        let answer = await self.fabric.probe(
            from: .clients,
            to: member,
            limit: .milliseconds(phase == .during ? 100 : 1_000)
        )
        // The member itself may be down or frozen.
        let passes = answer.map { $0.answered || $0.refused || $0.traffic.forth > 0 } ?? false
        result.passed = passes == (phase != .during)
        result.detail = passes ? "a request passed the proxy" : "a request did not pass the proxy"
        return result
    }

    /// Whether a process is connected to a member's advertised port, as after member discovery.
    func isBypassed(_ member: String, by processes: [Int32]) -> Bool {
        let port = self.members.first { $0.name == member }?.advertiseClientURL.port
        let sockets = Set(processes.flatMap(ProcessTable.socketInodes(of:)))
        return processes.prefix(1).flatMap(TCPTable.sockets).contains {
            $0.remotePort == port && sockets.contains($0.inode)
        }
    }
}
