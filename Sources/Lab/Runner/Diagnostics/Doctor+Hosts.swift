import Platform
import LabPlatform
import Launchers
import Clusters
import Basics
package import ClusterModel

extension Doctor {
    /// Examines a cluster's hosts, and the routes to its members' ports.
    package static func examineHosts(of cluster: ResolvedCluster) async throws -> [Finding] {
        if Confinement.isContainer, !cluster.localMembers.isEmpty,
            Executables.find("systemctl") == nil
        {
            let advice = "use --launcher process, or run tern outside the container"
            return [Finding("systemd", .fail, "this container has none", advice: advice)]
        }
        let surveys = try await HostSurvey.all(of: cluster)
        let findings = surveys.flatMap(\.findings)
        // After a failure, an address may belong to another machine.
        guard self.isHealthy(findings) else { return findings }
        let lab = HostShell(host: nil, isUser: false)
        var probes: [Task<Finding?, Never>] = []
        for survey in surveys where survey.shell.host != nil {
            for member in survey.units.map(\.member) {
                let peers = surveys.map(\.shell).filter { $0.host != survey.shell.host }
                for (sender, url) in [(lab, member.advertiseClientURL)]
                    + peers.map({ ($0, member.advertisePeerURL) })
                {
                    probes.append(
                        Task { await self.blockage(from: sender, to: url, on: survey.shell.name) }
                    )
                }
            }
        }
        var blocked: [Finding?] = []
        for probe in probes { blocked.append(await probe.value) }
        return findings + blocked.compactMap(\.self)
    }

    /// A refused connection has reached the host, whose member need not be running yet.
    private static func blockage(
        from sender: HostShell,
        to url: MemberURL,
        on host: String
    ) async -> Finding? {
        let connect = ShellWord.line([
            "bash", "-c", #"exec 3<>"/dev/tcp/$0/$1""#, url.host, "\(url.port)",
        ])
        let script = """
            command -v bash >/dev/null && command -v timeout >/dev/null || exit 1
            LC_ALL=C timeout 3 \(connect) 2>&1 || echo 'no answer within 3 s'
            """
        guard let output = try? await sender.run(script, for: "probing a port") else {
            return Finding(
                "\(host) ports",
                .warn,
                "\(url) could not be probed from \(sender.host ?? "this machine")",
                advice: "the probe needs bash and timeout there"
            )
        }
        guard
            let reason = output.split(separator: "\n").first?.split(separator: ": ").last,
            reason != "Connection refused"
        else { return nil }
        return Finding(
            "\(host) ports",
            .fail,
            "\(sender.host ?? "this machine") cannot reach \(url): \(reason)",
            advice: "check the address, and open port \(url.port) in the firewall of \(host)"
        )
    }
}
