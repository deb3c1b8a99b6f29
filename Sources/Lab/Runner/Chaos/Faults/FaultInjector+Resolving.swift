import Basics
package import Faults

extension FaultInjector {
    /// Decides whom a fault hits, now.
    func resolve(_ fault: Fault, seed: UInt64) async throws -> FaultAction {
        var resolver = try await self.resolver(for: fault.targets, seed: seed)
        let action = try resolver.action(of: fault)
        try self.requireProxies(for: action, fault)
        return action
    }

    /// The members that targets stand for now, for whoever does something else to them than a fault.
    package func members(of targets: [Target], seed: UInt64) async throws -> [String] {
        var resolver = try await self.resolver(for: targets, seed: seed)
        return try resolver.members(of: targets)
    }

    private func resolver(for targets: [Target], seed: UInt64) async throws -> TargetResolver {
        TargetResolver(
            members: self.members.map(\.name),
            running: try await self.running(),
            leader: targets.needLeader ? await self.findLeader() : nil,
            random: SeededRandom(seed: seed)
        )
    }

    /// The members that have a process, or are about to.
    private func running() async throws -> [String] {
        var running: [String] = []
        for member in self.members
        where try await self.processes.absence(of: member.name) == nil {
            running.append(member.name)
        }
        return running
    }

    /// Elections end; a fault that is to hit the leader waits a while for there to be one.
    private func findLeader() async -> String? {
        let deadline = ContinuousClock.now + self.limits.leader
        repeat {
            if let leader = await self.observation.confirmedLeader() { return leader }
            try? await Task.sleep(for: .milliseconds(20))
        } while ContinuousClock.now < deadline
        return nil
    }

    private func requireProxies(for action: FaultAction, _ fault: Fault) throws(ChaosError) {
        for link in action.links {
            guard case .member(let name) = self.answerer(of: link), let member = self.member(name)
            else { continue }
            let ends = (link.source, link.target)
            let isPeerLink = if case (.member, .member) = ends { true } else { false }
            guard (isPeerLink ? member.peer : member.client) == nil else { continue }
            throw ChaosError(
                .unusable,
                "\(fault)",
                "\(name) is not behind a proxy; set \"links: proxy\" in the cluster file"
            )
        }
    }

    /// A member that somebody has stopped cannot be hit, and must not be started by the attempt.
    func requireProcesses(for action: FaultAction, _ fault: Fault) async throws {
        for member in action.members {
            guard let state = try await self.processes.absence(of: member) else { continue }
            let advice =
                self.hindrance(of: member, besides: 0).map {
                    "\($0.title) keeps it down; end it with tern heal \($0.id)"
                }
                ?? "start it first with tern start \(member)"
            throw ChaosError(
                .unusable,
                "\(fault)",
                "\(member) is \(state) and has no process; \(advice)"
            )
        }
    }

    func member(_ name: String) -> FabricMember? { self.members.first { $0.name == name } }
}
