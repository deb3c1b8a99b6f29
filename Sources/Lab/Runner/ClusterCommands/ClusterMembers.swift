package import ClusterModel
import Launchers
import Basics
package import Faults
package import Supervision

/// Members as commands name them: by name or by role, in the words that faults use.
extension ControlClient {
    /// The members that are meant by who does something to members that run; roles are resolved now.
    ///
    /// - Throws: `FaultSyntaxError` for a word that names nobody, and what the supervisor refuses.
    package func members(meantBy words: [String]) async throws -> [String] {
        try await self.members(of: [Target](parsing: words))
    }

    /// The same members, followed by the Kubernetes components of the nodes and zones among the words.
    func processes(meantBy words: [String], in cluster: ResolvedCluster?) async throws -> [String] {
        var targets = try [Target](parsing: words)
        if targets.contains(.node("leader")) {
            // It is resolved once, so that an election cannot split the node.
            let nodes = try await self.members(of: [.leader]).map(Target.node)
            targets = targets.flatMap { $0 == .node("leader") ? nodes : [$0] }
        }
        let members = try await self.members(of: targets)
        return members + (cluster?.components(of: targets) ?? []).filter { !members.contains($0) }
    }

    private func members(of targets: [Target]) async throws -> [String] {
        // Whether such a member exists is known to whoever acts on it.
        if let names = targets.names { return names }
        guard case .members(let members) = try await self.send(.resolve(targets: targets)) else {
            throw ControlError("the supervisor at \(self.path) did not return a member list")
        }
        return members
    }
}

extension ClusterDirectory {
    /// The members that are meant by who reads what they left: a cluster that is down has names, and
    /// nobody who plays a role.
    ///
    /// - Throws: As `ControlClient.members(meantBy:)`, and for a role in a cluster that is not up.
    package func members(meantBy words: [String]) async throws -> [String] {
        if let names = try [Target](parsing: words).names { return names }
        return try await self.runningClient().processes(meantBy: words, in: self.cluster())
    }
}

extension ClusterStatus {
    /// The members that are meant by who brings back those that are down, or paused.
    ///
    /// They play no role any more, but all of them may be meant, or a node, zone or service of `cluster`.
    package func members(
        meantBy words: [String],
        whoAre state: Absence,
        in cluster: ResolvedCluster? = nil
    ) throws -> [String] {
        let targets = try [Target](parsing: words)
        if targets == [.all] {
            return self.processes.filter(state.fits).map(\.member)
        }
        var named = targets.flatMap { cluster?.members(ofGroup: $0)?.map(Target.member) ?? [$0] }
        named += (cluster?.components(of: targets) ?? []).map(Target.member)
        if let names = named.names {
            // The supervisor takes an empty list for all members.
            if let empty = targets.first(where: { cluster?.members(ofGroup: $0) == [] }) {
                throw ControlError("no member is in \(empty)", exitCode: 64)
            }
            return names
        }
        throw ControlError(
            "cannot resolve \(words.joined(separator: " ")): roles match running members only. Give"
                + " member names or @all.",
            exitCode: 64
        )
    }

    package enum Absence: String {
        case down
        case paused

        fileprivate func fits(_ process: MemberSnapshot) -> Bool {
            switch self {
            case .down: !process.state.hasProcess
            case .paused: process.state == .paused
            }
        }
    }

    /// Who runs, as the processes say, and hears whom, as the faults in force do.
    package var reachability: Reachability {
        var cluster = Reachability(
            members: self.systemVoters
                ?? self.members.filter { !$0.isLearner }.map(\.process.member),
            under: self.activeFaults,
            at: self.time
        )
        // Who was killed may have been started by hand since.
        let processes = self.processes
        cluster.down = Set(processes.filter(Absence.down.fits).map(\.member))
        cluster.frozen = Set(processes.filter(Absence.paused.fits).map(\.member))
        return cluster
    }
}

extension ResolvedCluster {
    /// The members of a node, zone or service, whether or not they run; nil for another target.
    fileprivate func members(ofGroup target: Target) -> [String]? {
        let names = self.members.map(\.name)
        return switch target {
        case .node(let name) where name != "leader": [name]
        case .zone(let zone): self.members.filter { $0.zone == zone }.map(\.name)
        case .service(let service): names.filter { self.memberServices[$0] == service }
        default: nil
        }
    }

    /// The Kubernetes components of the nodes and zones among the targets, in the order of their start.
    fileprivate func components(of targets: [Target]) -> [String] {
        let members = targets.flatMap { self.members(ofGroup: $0) ?? [] }
        let components = members.flatMap { self.nodeComponents[$0] ?? [] }
        return self.componentNames.filter(components.contains)
    }
}

extension [Target] {
    /// The names, each once; nil when a role is among them.
    fileprivate var names: [String]? {
        var names: [String] = []
        for target in self {
            guard case .member(let name) = target else { return nil }
            if !names.contains(name) { names.append(name) }
        }
        return names
    }
}
