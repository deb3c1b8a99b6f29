import Launchers
import Chaos
import ClusterModel
import Clusters
import Faults
import LabPlatform

/// Gives members expired certificates, and then renews them.
struct ExpiredCertificateDriver: FaultDriver {
    private let links: any LinkDriver
    private let admin: ClusterAdmin

    init?(links: (any LinkDriver)?, admin: ClusterAdmin) {
        guard let links else { return nil }
        self.links = links
        self.admin = admin
    }

    private var cluster: ResolvedCluster { self.admin.clients.access.cluster }

    private func members(of fault: ActiveFault) -> [ResolvedMember] {
        fault.action.members.compactMap { self.cluster[$0] }
    }

    func check(_ fault: Fault, _ action: FaultAction) async throws {
        do { try await self.admin.requireHealth(of: action.members) } catch {
            throw FaultNotReady("\(fault): \(error)")
        }
    }

    func apply(_ fault: ActiveFault) async throws {
        for member in self.members(of: fault) {
            await self.admin.injector.noteStruck(member.name, by: fault.id)
            try ClusterSecrets(self.cluster).renewCertificate(of: member, isExpired: true)
        }
        // A store may take a moment to read the file.
        _ = await self.probe(fault, .during)
        try await self.links.reset(
            Link.all(of: fault.action.members, among: self.cluster.members.map(\.name))
        )
    }

    func probe(_ fault: ActiveFault, _ phase: ProbeResult.Phase) async -> [ProbeResult] {
        await self.members(of: fault).probeEach { member in
            var result = ProbeResult(
                phase: phase,
                name: "certificate \(member.name)",
                passed: false
            )
            result.passed = await pollUntil(within: .seconds(10), every: .milliseconds(50)) {
                if let other = await self.admin.injector.hindrance(
                    of: member.name,
                    besides: fault.id
                ) {
                    result = ProbeResult(
                        phase: phase,
                        name: result.name,
                        preventedBy: "\(other.title) interferes"
                    )
                    return true
                }
                let failure = await self.admin.connectionFailure(to: member)
                result.detail = failure ?? "a new connection succeeded"
                return phase == .during ? failure?.contains("expired") == true : failure == nil
            }
            return [result]
        }
    }

    func recheck(_ fault: ActiveFault) async -> [String] {
        var evidence: [String] = []
        for member in self.members(of: fault)
        where await self.admin.connectionFailure(to: member) == nil {
            evidence.append("the certificate of \(member.name) was renewed outside the lab")
        }
        return evidence
    }

    func awaitEnd(of fault: ActiveFault) -> Bool { false }

    func undo(_ fault: ActiveFault) throws {
        for member in self.members(of: fault) {
            try ClusterSecrets(self.cluster).renewCertificate(of: member)
        }
    }
}
