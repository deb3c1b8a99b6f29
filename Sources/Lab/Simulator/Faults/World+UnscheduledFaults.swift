import Basics
import Faults
import MVCC
import ReplicaCore

extension World {
    /// How much faster or slower a clock may run, of a hundred.
    static var driftPercentMax: Int64 { 30 }

    /// Plans the next fault of a kind, after 0.5 to 1.5 times its mean interval.
    func planUnscheduledFault(_ kind: Int) {
        self.plan(.unscheduledFault(Int32(kind)), within: self.options.unscheduledFaults[kind])
    }

    func strike(_ kind: Int) {
        guard self.phase == .faults else { return }
        self.planUnscheduledFault(kind)
        let kind = UnscheduledFaultKind.allCases[kind]
        if !self.defersUntilTriggered(.unscheduledFault(kind)) { self.strikeAnybody(kind) }
    }

    /// Injects an unscheduled fault into one of the running nodes.
    func strikeAnybody(_ kind: UnscheduledFaultKind) {
        let nodeIndices = self.nodes.filter { $0.state == .up }.map(\.index)
        guard !nodeIndices.isEmpty else { return }
        if kind == .stalledDisk, let leader = self.leader, self.random.chance(0.7) {
            return self.strike(self.nodes[leader], kind)
        }
        self.strike(self.nodes[nodeIndices[self.random.below(nodeIndices.count)]], kind)
    }

    /// Injects an unscheduled fault into a running node; one with a delayed effect is counted when it acts.
    func strike(_ node: Node, _ kind: UnscheduledFaultKind) {
        switch kind {
        case .kill: self.lightFuse(node, cutsPower: false)
        case .power: self.lightFuse(node, cutsPower: true)
        case .blackout:
            let struck = self.nodes.filter(\.isUp)
            for node in struck { self.count(.unscheduledFault(kind), node) }
            for node in struck { self.kill(node, cutsPower: true) }
        case .pause:
            if node.isAwake { self.count(.unscheduledFault(kind), node) }
            self.pause(node, for: 10_000_000 + self.random.upTo(4_000_000_000))
        case .jump:
            guard node.isAwake else { return }
            self.count(.unscheduledFault(kind), node)
            node.core?.tick(UInt64(1 + self.random.below(10 * self.options.ticksPerSecond)))
            self.planTurn(node)
        case .drift:
            self.count(.unscheduledFault(kind), node)
            let percent = 100 - Self.driftPercentMax + self.random.upTo(2 * Self.driftPercentMax)
            node.tickTime = 10_000_000 * percent / Int64(self.options.ticksPerSecond)
        case .reset, .cut: self.troubleLink(node, kind)
        case .slowDisk:
            if node.slowness == 1 { self.count(.unscheduledFault(kind), node) }
            node.slowness = node.slowness > 1 ? 1 : 100
        case .failedSync: node.failsNextSync = true
        case .fullDisk:
            self.count(.unscheduledFault(kind), node)
            node.fullUntil = self.now + 100_000_000 + self.random.upTo(5_000_000_000)
        case .stalledDisk: self.stallDisk(of: node)
        case .bitRot: self.damage(node, misdirects: false)
        case .misdirectedWrite: self.damage(node, misdirects: true)
        case .lostDisk, .olderCopy: self.ruin(node, kind)
        }
    }

    /// Stalls a node's disk; one time in ten all nodes share it.
    private func stallDisk(of node: Node) {
        let end = self.now + 500_000_000 + self.random.upTo(19_500_000_000)
        let isBackend = self.options.backlogBytesMax != nil && self.random.chance(0.5)
        for struck in self.random.chance(0.1) ? self.nodes.filter(\.isUp) : [node] {
            self.count(.unscheduledFault(.stalledDisk), struck)
            if isBackend { struck.backendStalledUntil = end } else { struck.stalledUntil = end }
        }
    }

    /// Whether a node's syncs hang; no stall outlasts the faults.
    func isStalled(_ node: Node) -> Bool { self.phase == .faults && self.now < node.stalledUntil }

    func isBackendStalled(_ node: Node) -> Bool {
        self.phase == .faults && self.now < node.backendStalledUntil
    }

    /// Has a node die after some of its effects, so that every place between two of them is tried.
    func lightFuse(_ node: Node, within effects: Int? = nil, cutsPower: Bool) {
        guard node.fuse == .max else { return }
        node.fuse = 1 + self.random.below(effects ?? (self.random.chance(0.5) ? 4 : 40))
        node.fuseCutsPower = cutsPower
    }

    private func troubleLink(_ node: Node, _ kind: UnscheduledFaultKind) {
        let other = self.random.below(self.nodes.count)
        guard other != node.index else { return }
        if kind == .cut || self.network[node.index, other].isOpen {
            self.count(.unscheduledFault(kind), node)
        }
        if kind == .reset { return self.close(node.index, other) }
        // Who waits for what the leader says goes on asking; there are many other links.
        let from = self.random.chance(0.5) ? self.leader ?? other : other
        let link = Network.link(from == node.index ? other : from, node.index)
        self.network.links[link].cloggedUntil = self.now + self.random.upTo(3_000_000_000)
    }
}
