import Basics
import Clusters
package import Faults
import Platform

extension FaultInjector {
    /// Resolves a fault's targets and checks it with its driver, again and again while it is not ready.
    ///
    /// It returns without a suspension after the last check against other active faults.
    func prepare(
        _ fault: Fault,
        seed: UInt64,
        patience: Duration
    ) async throws -> (driver: any FaultDriver, action: FaultAction, requested: Int64) {
        let driver = try self.driver(for: fault)
        let deadline = ContinuousClock.now + patience
        while true {
            let requested = MonotonicClock.now()
            do {
                var resolver = await self.resolver(for: fault.targets, seed: seed)
                let action = await driver.widen(try resolver.action(of: fault))
                try self.requireNoOperation(against: fault, on: action.members)
                try await driver.check(fault, action)
                try self.requireNoOperation(against: fault, on: action.members)
                return (driver, action, requested)
            } catch is FaultNotReady where ContinuousClock.now < deadline {
                try await Task.sleep(for: .milliseconds(50))
            }
        }
    }

    func driver(for fault: Fault) throws -> any FaultDriver {
        guard let driver = self.drivers.lazy.compactMap({ $0(fault, self) }).first else {
            throw ChaosError(.unusable, "\(fault)", "this cluster has no driver for it")
        }
        return driver
    }

    /// Operations run one at a time, and no fault acts on a member that an operation has stopped.
    private func requireNoOperation(against fault: Fault, on members: [String]) throws {
        let other = self.active.first { other in
            fault.runsToCompletion && other.record.fault.runsToCompletion
                || other.isOperation && members.contains(where: other.holds)
        }
        guard let other else { return }
        throw FaultNotReady(
            "\(fault): \(other.record.fault) is in progress; retry when it has finished"
        )
    }

    /// The members that targets stand for now, for whoever does something else to them than a fault.
    package func members(of targets: [Target], seed: UInt64) async throws -> [String] {
        var resolver = await self.resolver(for: targets, seed: seed)
        return try resolver.members(of: targets)
    }

    private func resolver(for targets: [Target], seed: UInt64) async -> TargetResolver {
        var resolver = TargetResolver(
            members: self.members.map(\.name),
            running: await self.running(),
            leader: targets.needLeader ? await self.findLeader() : nil,
            random: SeededRandom(seed: seed)
        )
        resolver.learners = Set(self.members.filter(\.isLearner).map(\.name))
        return resolver
    }

    /// The members that have a process, or are about to.
    private func running() async -> [String] {
        var running: [String] = []
        for member in self.members
        where await self.absence(of: member.name) == nil {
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

    func member(_ name: String) -> FabricMember? { self.members.first { $0.name == name } }
}
