import Clusters
import Launchers
import Basics
import ClusterModel
package import Faults
import LabPlatform
import Platform

extension FaultInjector {
    /// Resolves a fault's targets and checks it with its driver, again and again while it is not ready.
    ///
    /// It returns without a suspension after the last check against other active faults.
    func prepare(
        _ fault: Fault,
        seed: UInt64,
        patience: Duration,
        holder: String?,
        origin: FaultOrigin,
        isOptional: Bool
    ) async throws -> (driver: any FaultDriver, action: FaultAction, requested: Int64) {
        try self.checkIsCapable(of: fault)
        let driver = try self.driver(for: fault)
        await driver.note(origin)
        let deadline = ContinuousClock.now + patience
        while true {
            let requested = MonotonicClock.now()
            do {
                var resolver = await self.resolver(for: fault.targets, seed: seed)
                resolver.holder = holder
                // An operation waits for a leader, whether it names a member or a role.
                if fault.operation != nil, fault.needsLeader, resolver.leader == nil,
                    patience > .zero
                {
                    throw FaultNotReady("\(fault): there is no leader")
                }
                let action = await driver.widen(try resolver.action(of: fault))
                // Nearly every link fault touches a slow member, whose links exist before it is ready.
                // So an optional one does not wait for a member that is starting.
                let sources = action.links.map { "\($0.source)" }
                    .filter { !isOptional || self.member($0) == nil }
                for name in action.members + sources
                where await [.starting, .waiting].contains(self.state(ofService: name)) {
                    throw FaultNotReady("\(fault): \(name) is not ready yet")
                }
                try self.requireNoOperation(against: fault, on: action.members)
                try await driver.check(fault, action)
                try self.requireNoOperation(against: fault, on: action.members)
                // An operation's checks can take seconds, in which it causes no failure and excuses no exit.
                return (driver, action, fault.operation == nil ? requested : MonotonicClock.now())
            } catch is FaultNotReady where ContinuousClock.now < deadline {
                try await Task.sleep(for: .milliseconds(50))
            }
        }
    }

    /// The members on which an operation would act now; throws if the cluster cannot take it.
    package func action(of fault: Fault, seed: UInt64) async throws -> FaultAction {
        try self.checkIsCapable(of: fault)
        var resolver = await self.resolver(for: fault.targets, seed: seed)
        return try resolver.action(of: fault)
    }

    private func checkIsCapable(of fault: Fault) throws {
        guard let obstacle = self.capabilities?.obstacle(to: fault) else { return }
        throw ChaosError(.unusable, "\(fault)", obstacle)
    }

    private var capabilities: Capabilities? {
        self.cluster?.capabilities(.byHand, instances: self.instances.map(\.name))
    }

    private var services: [Service] {
        (self.cluster?.dependencies ?? []) + (self.cluster?.components ?? []) + self.instances
    }

    /// The service, or the system's member, whose readiness check replaces a request in probes.
    func service(_ name: String) -> Service? {
        self.services.first { $0.name == name }
            ?? self.cluster?[name].flatMap { self.cluster?.group(of: $0)?.service }
    }

    func isInstance(_ name: String) -> Bool { self.instances.contains { $0.name == name } }

    /// Whether it is a service, or a member that was not removed.
    func exists(_ name: String) -> Bool { self.member(name) != nil || self.service(name) != nil }

    /// Nil for a member.
    func state(ofService name: String) async -> MemberState? {
        self.service(name) == nil
            ? nil : try? await self.units.launcher(of: name)?.snapshot(of: name).state
    }

    func driver(for fault: Fault) throws -> any FaultDriver {
        guard let proxies = self.apiserverLinks, let link = fault.link,
            let targets = link.cutOffFromClients
        else { return try self.basicDriver(for: fault) }
        let hasOthers = targets.contains { !proxies.names.contains("\($0)") }
        return APIServerLinkDriver(
            effect: link.effect,
            proxies: proxies,
            members: hasOthers ? try self.basicDriver(for: fault) : nil
        )
    }

    private func basicDriver(for fault: Fault) throws -> any FaultDriver {
        if let link = fault.link, self.cluster?.proxiesInstances != false,
            fault.targets.contains(where: { self.capabilities?.isService($0) == true })
        {
            return InstanceLinkDriver(effect: link.effect, proxies: self.proxies, units: self.units)
        }
        guard let driver = self.makeDriver(fault, self) else {
            throw ChaosError(.unusable, "\(fault)", "this cluster has no driver for it")
        }
        return driver
    }

    /// Only maintenance may start beside another operation, and no fault acts on a member that an operation has stopped.
    private func requireNoOperation(against fault: Fault, on members: [String]) throws {
        let other = self.active.first { other in
            fault.runsToCompletion && other.record.fault.runsToCompletion
                && !(fault.has(.maintenance) && !other.record.fault.has(.startsEpoch))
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
        for case .serviceLeader(let service) in targets {
            resolver.serviceLeaders[service] = await self.findLeader(of: service)
        }
        resolver.zones = self.cluster?.memberZones ?? [:]
        resolver.memberServices = self.cluster?.memberServices ?? [:]
        resolver.mainMembers = self.cluster?.serviceMembers?.map(\.name)
        resolver.components = self.cluster?.nodeComponents ?? [:]
        resolver.proxiedAPIServers = self.apiserverLinks?.names ?? []
        resolver.services = self.services.map(\.name)
        resolver.instances = self.instances.map(\.name)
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
    private func findLeader(of service: String? = nil) async -> String? {
        var leader: String?
        await pollUntil(within: self.limits.leader) {
            leader =
                if let service { await self.observation.confirmedLeader(of: service) } else {
                    await self.observation.confirmedLeader()
                }
            return leader != nil
        }
        return leader
    }

    func member(_ name: String) -> FabricMember? { self.members.first { $0.name == name } }
}
