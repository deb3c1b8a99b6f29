import Basics
import Faults
import ReplicaCore

/// What a fault did, so that it can be undone.
struct FaultEffect {
    /// What was done; what lay in wait is aimed at whom it met.
    var fault: Fault?
    var start: Int64 = 0
    /// Whom it hit, where nothing is to be undone.
    var struck: [Int] = []
    var restarts: [Int] = []
    var resumes: [Int] = []
    var cuts: [(from: Int, to: Int)] = []
    var clientCuts: [Int] = []
    var delays: [(from: Int, to: Int, latency: Int64, jitter: Int64)] = []

    var isMomentary: Bool {
        self.restarts.isEmpty && self.resumes.isEmpty && self.cuts.isEmpty
            && self.clientCuts.isEmpty && self.delays.isEmpty
    }
}

/// The lab's faults, done to the simulated cluster.
extension World {
    func planFaults() {
        for kind in UnscheduledFaultKind.allCases.indices
        where self.options.unscheduledFaults[kind] > 0 {
            self.planUnscheduledFault(kind)
        }
        for kind in AdminOperationKind.allCases.indices where self.options.adminOperations[kind] > 0
        {
            self.planAdminOperation(kind)
        }
        guard var nemesis = self.options.nemesis, !nemesis.choices.isEmpty else { return }
        nemesis.startsFaultsUntilEnd = true
        let members = self.nodes.map(\.name)
        let schedule = nemesis.schedule(
            members: members,
            length: self.options.faultPhase,
            seed: self.random.next()
        )
        self.schedule = schedule.steps
        self.effects = [FaultEffect?](repeating: nil, count: self.schedule.count)
        for (number, step) in self.schedule.enumerated() {
            self.queue.push(.fault(Int32(number)), at: 1_000_000_000 + step.at)
        }
    }

    func begin(fault number: Int) {
        guard self.phase == .faults, !self.defersUntilTriggered(.fault(number)) else { return }
        self.begin(fault: number, at: nil)
    }

    /// Does a fault of the schedule, to a certain node if there is one that it waited for.
    func begin(fault number: Int, at node: Node?) {
        let step = self.schedule[number]
        let fault = node.map { step.fault.aimed(at: .member($0.name)) } ?? step.fault
        var effect = self.perform(fault)
        (effect.fault, effect.start) = (fault, self.now)
        self.effects[number] = effect
        self.record(fault: number, effect, isOver: effect.isMomentary)
        guard let duration = step.duration else { return }
        self.queue.push(.heal(Int32(number)), at: self.now + duration)
    }

    /// Does a fault that no schedule knew of, for so many nanoseconds.
    func improvise(_ fault: Fault, for duration: Int64) {
        self.schedule.append(ScheduledFault(at: self.now, fault: fault, duration: duration))
        self.effects.append(nil)
        self.begin(fault: self.schedule.count - 1, at: nil)
    }

    func heal(fault number: Int) {
        guard let effect = self.effects[number] else { return }
        self.effects[number] = nil
        if !effect.isMomentary { self.record(fault: number, effect, isOver: true) }
        for (from, to) in effect.cuts { self.healLink(from, to) }
        for node in effect.clientCuts {
            self.clientCuts[node] -= 1
            if self.clientCuts[node] == 0 { self.resetTornWatches(of: node) }
        }
        for delay in effect.delays {
            let link = Network.link(delay.from, delay.to)
            self.network.links[link].latency -= delay.latency
            self.network.links[link].jitter -= delay.jitter
        }
        for nodeIndex in effect.resumes { self.resume(nodeIndex, self.nodes[nodeIndex].life) }
        for nodeIndex in effect.restarts {
            // One that is still ending starts again by itself.
            self.nodes[nodeIndex].staysDown = false
            guard self.nodes[nodeIndex].state == .down else { continue }
            self.start(nodeIndex, self.nodes[nodeIndex].life)
        }
    }

    // Whom.

    /// The member that leads in the newest term and could be reached.
    var leader: Int? {
        var best: (index: Int, term: UInt64)?
        for node in self.nodes where node.isUp {
            guard let core = node.core, core.isLeader else { continue }
            if core.term > best?.term ?? 0 { best = (node.index, core.term) }
        }
        return best?.index
    }

    /// Whom a fault hits now; nil when there is nobody left to hit.
    private func resolve(_ fault: Fault) -> FaultAction? {
        let members = self.nodes.filter { $0.state != .retired }
        var resolver = TargetResolver(
            members: members.map(\.name),
            running: members.filter(\.isUp).map(\.name),
            leader: fault.needsLeader ? self.leaderOrAnybody : nil,
            random: self.random
        )
        resolver.former = Set(self.nodes.filter { $0.state == .retired }.map(\.name))
        resolver.shuffles = false
        defer { self.random = resolver.random }
        return try? resolver.action(of: fault)
    }

    /// A fault that was meant for the leader hits anybody while there is none.
    private var leaderOrAnybody: String? {
        if let leader = self.leader { return self.nodes[leader].name }
        let members = self.nodes.filter { $0.state == .up || $0.state == .down }
        return members.isEmpty ? nil : members[self.random.below(members.count)].name
    }

    func shuffled(_ nodeIndices: [Int]) -> [Int] {
        var nodeIndices = nodeIndices
        for index in nodeIndices.indices.dropLast() {
            nodeIndices.swapAt(index, index + self.random.below(nodeIndices.count - index))
        }
        return nodeIndices
    }

    // What.

    private func perform(_ fault: Fault) -> FaultEffect {
        guard let action = self.resolve(fault) else { return FaultEffect() }
        if let process = fault.process {
            let struck = self.nodes.filter { action.members.contains($0.name) }
            return self.strike(struck, process.effect, fault.kind)
        }
        guard let link = fault.link else {
            preconditionFailure("\(fault) is not among the simulated kinds")
        }
        self.count(fault.kind, self.struck(by: fault, action.links))
        return self.disturb(action.links, link.effect)
    }

    // Processes.

    private func strike(
        _ nodes: [Node],
        _ kind: ProcessEffect,
        _ disruption: FaultKind
    ) -> FaultEffect {
        var effect = FaultEffect()
        for node in nodes where kind == .freeze ? node.isAwake : node.isUp {
            self.count(.fault(disruption), node)
            switch kind {
            case .signal:
                effect.restarts.append(node.index)
                node.staysDown = true
                self.recordSignal(to: node)
                self.kill(node, cutsPower: false, restarts: false)
            case .stop:
                effect.restarts.append(node.index)
                node.staysDown = true
                self.end(node)
            case .freeze:
                effect.resumes.append(node.index)
                self.pause(node, for: nil)
            case .restart:
                effect.struck.append(node.index)
                self.recordSignal(to: node)
                self.kill(node, cutsPower: false)
            }
        }
        return effect
    }

    // Links.

    private func disturb(_ links: [Faults.Link], _ kind: LinkEffect) -> FaultEffect {
        var effect = FaultEffect()
        for link in kind == .reset ? links.pairs : links {
            guard let from = self.nodeIndex(link.source), let to = self.nodeIndex(link.target)
            else {
                // Between a member and its clients there is only the whole or nothing.
                let member = self.nodeIndex(link.source) ?? self.nodeIndex(link.target)
                if kind.blocks, let member { effect.clientCuts.append(member) }
                continue
            }
            switch kind {
            case .hold, .swallow: effect.cuts.append((from, to))
            case .delay(let latency, let jitter):
                effect.delays.append((from, to, latency, jitter))
            case .limit(let rate):
                // A message of a few hundred bytes at that rate.
                effect.delays.append((from, to, 300_000_000_000 / Int64(max(1, rate)), 0))
            case .lose, .reorder: preconditionFailure("\(kind) is not among the simulated kinds")
            case .reset:
                effect.struck += [from, to]
                self.close(from, to)
            }
        }
        self.apply(effect)
        return effect
    }

    private func apply(_ effect: FaultEffect) {
        for (from, to) in effect.cuts { self.cut(from, to) }
        for node in effect.clientCuts { self.clientCuts[node] += 1 }
        for delay in effect.delays {
            let link = Network.link(delay.from, delay.to)
            self.network.links[link].latency += delay.latency
            self.network.links[link].jitter += delay.jitter
        }
    }

    private func nodeIndex(_ end: LinkEnd) -> Int? {
        guard case .member(let name) = end else { return nil }
        return self.nodes.firstIndex { $0.name == name }
    }

    /// Whom a fault of links strikes: whoever is cut off from all others, else both ends of each link;
    /// a reset only those that have a connection.
    private func struck(by fault: Fault, _ links: [Faults.Link]) -> [Int] {
        let pairs = links.compactMap { link -> [Int]? in
            guard let from = self.nodeIndex(link.source), let to = self.nodeIndex(link.target)
            else {
                return nil
            }
            return fault.isInstant && !self.network[from, to].isOpen ? nil : [from, to]
        }
        guard case .around = fault.link?.topology else { return pairs.flatMap { $0 } }
        return (pairs.first ?? []).filter { end in pairs.allSatisfy { $0.contains(end) } }
    }
}
