import Basics
import EtcdAPI
import LabEvents
import MVCC
import Raft
import ReplicaCore

extension World {
    func start(_ nodeIndex: Int, _ life: UInt32) {
        let node = self.nodes[nodeIndex]
        guard node.life == life, node.state == .down else { return }
        self.meetAccident(node)
        let isKnown = self.options.sabotage != .carelessOperator && self.isKnownAsStarted(node)
        guard isKnown || !self.awaitsWitness(node) else { return }
        self.logCheck.forget(nodeIndex)
        if self.phase == .faults, self.random.chance(0.1) {
            node.fuse = self.random.below(12)
            node.fuseCutsPower = self.random.chance(0.5)
        }
        if node.release == .older, self.random.chance(0.3) { node.release = .newer }
        if self.options.isMeasured { self.record(node, .started) }
        do throws(Node.StartFailure) {
            try node.start(&self.random, isKnownAsStarted: isKnown)
        } catch {
            return self.didNotStart(node, error)
        }
        guard let core = node.core else { return }
        if node.hasLostData, isKnown {
            self.fail(.lostDataRefused, "\(node.name) started although it had lost its data")
        }
        self.trace.note(
            "started in term $1, commit index $2",
            Int32(nodeIndex),
            core.term,
            core.commitIndex,
            at: self.now
        )
        if self.options.isMeasured { self.recordTruth() } else { self.record(node, .ready) }
        if let finding = self.logCheck.observe(nodeIndex, core) { self.fail(finding) }
        node.lastTick = self.now
        node.isTickPlanned = true
        let first = self.random.upTo(node.tickTime)
        self.queue.push(.tick(Int32(nodeIndex), life: node.life), at: self.now + first)
        for other in self.nodes where other.index != nodeIndex {
            self.tryToConnect(nodeIndex, other.index)
        }
        self.planTurn(node)
    }

    func didNotStart(_ node: Node, _ failure: Node.StartFailure) {
        switch failure {
        case .died:
            self.kill(node, cutsPower: node.fuseCutsPower)
        case .lostData:
            // An older copy can be from before the first election.
            if node.forgotten != nil { node.isDamaged = true }
            self.didNotStart(node, .refused("it has started before, but its log is new"))
        case .refused(let sentence):
            guard node.isDamaged else {
                return self.fail(.start, "\(node.name) failed to start: \(sentence)")
            }
            // It counts as dead until the operator replaces it.
            self.trace.note("refused to start", Int32(node.index), at: self.now)
            node.state = .dead
        }
    }

    /// Ends a process, and plans its next start unless somebody else will see to that.
    func kill(_ node: Node, cutsPower: Bool, restarts: Bool = true) {
        guard node.state == .up || node.state == .down else { return }
        let wasUp = node.state == .up
        self.trace.note(
            cutsPower
                ? "lost power in term $1, applied index $2" : "exited in term $1, applied index $2",
            Int32(node.index),
            node.core?.term ?? 0,
            node.core?.appliedIndex ?? 0,
            at: self.now
        )
        if !node.isEnding { self.truth?.unplannedExits.append((node.name, self.now)) }
        self.dropHeld(node)
        node.crash(cutsPower: cutsPower, &self.random)
        self.record(node, self.options.isMeasured ? .exited : .killed)
        if wasUp {
            self.breakConnections(of: node)
            self.breakCalls(of: node)
            self.breakWatches(of: node)
        }
        guard restarts, node.state == .down else { return }
        let time = self.now + 10_000_000 + self.random.upTo(self.options.downTime)
        self.queue.push(.start(Int32(node.index), life: node.life), at: time)
    }

    /// What waited for a process that stood still is lost with it, and whoever sent a database hears
    /// of that.
    private func dropHeld(_ node: Node) {
        for event in node.held {
            switch event {
            case .deliver(let number), .arrived(_, life: _, let number):
                if let flight = self.network.remove(number) { self.lost(flight) }
            default: break
            }
        }
    }

    func stop(_ node: Node, because reason: StopReason) {
        // Nobody else can lack what it acknowledged, or have what the cluster has not.
        if case .diverged(.lacksAcknowledged) = reason, node.forgotten != nil {
            self.kill(node, cutsPower: false, restarts: false)
            self.trace.note("must be replaced", Int32(node.index), at: self.now)
            node.state = .dead
            return
        }
        if let sentence = reason.sentence {
            return self.fail(.running, "\(node.name) exited: \(sentence)")
        }
        self.kill(node, cutsPower: false, restarts: false)
        node.state = .retired
    }

    /// A member hears that it was removed.
    func dismissed(_ nodeIndex: Int, _ peer: Int, _ life: UInt32, _ event: Event) {
        guard let node = self.awake(nodeIndex, life, event) else { return }
        node.core?.peerRefused(self.nodes[peer].id)
        self.planTurn(node)
    }

    // An orderly end.

    /// Has a node hand over leadership and end.
    func end(_ node: Node) {
        guard node.isAwake, !node.isEnding, let core = node.core else { return }
        node.isEnding = true
        self.record(node, .stopping)
        core.request(CallTable.ending, .handOver)
        self.planTurn(node)
        self.plan(.end(Int32(node.index), life: node.life), within: 300_000_000)
    }

    func end(_ nodeIndex: Int, _ life: UInt32, _ event: Event) {
        guard let node = self.awake(nodeIndex, life, event), let core = node.core else { return }
        if core.isStopped {
            // The last commit is waited for.
            guard node.commit == nil else { return self.plan(event, within: 10_000_000) }
            return self.kill(node, cutsPower: false, restarts: !node.staysDown)
        }
        core.stop()
        self.planTurn(node)
        self.plan(event, within: 20_000_000)
    }

    // Pauses and clocks.

    func pause(_ node: Node, for time: Int64?) {
        guard node.isAwake else { return }
        node.isPaused = true
        self.trace.note("paused", Int32(node.index), at: self.now)
        self.record(node, .paused)
        guard let time else { return }
        self.queue.push(.resume(Int32(node.index), life: node.life), at: self.now + time)
    }

    func resume(_ nodeIndex: Int, _ life: UInt32) {
        let node = self.nodes[nodeIndex]
        guard node.life == life, node.isPaused else { return }
        node.isPaused = false
        // The next tick may not have been due yet: a second one beside it would double the clock.
        let missed =
            node.isTickPlanned ? 0 : max(0, self.now - node.lastTick) / node.tickTime
        self.trace.note("resumed, missed ticks: $1", Int32(nodeIndex), UInt64(missed), at: self.now)
        self.record(node, .running)
        if missed > 0 {
            node.core?.tick(UInt64(missed))
            self.planTurn(node)
        }
        if !node.isTickPlanned {
            node.lastTick = self.now
            node.isTickPlanned = true
            self.queue.push(.tick(Int32(nodeIndex), life: life), at: self.now + node.tickTime)
        }
        var held: [Event] = []
        swap(&held, &node.held)
        for event in held { self.queue.push(event, at: self.now) }
        node.isTurnPlanned = held.contains { event in
            if case .turn = event { true } else { false }
        }
        self.planTurn(node)
    }

    func tick(_ nodeIndex: Int, _ life: UInt32) {
        let node = self.nodes[nodeIndex]
        guard node.life == life, node.state == .up else { return }
        guard !node.isPaused else {
            node.isTickPlanned = false
            return
        }
        node.lastTick = self.now
        node.core?.tick()
        self.checkStall(node)
        self.checkMemory(node)
        self.queue.push(.tick(Int32(nodeIndex), life: life), at: self.now + node.tickTime)
        self.planTurn(node)
    }

    /// Who joins and who leaves decides who connects.
    func noteMembership(_ node: Node, _ core: ReplicaCore<MemoryBackend>) {
        for member in core.members where member.id != node.id {
            guard let nodeIndex = self.nodeIndex(of: member.id) else { continue }
            self.tryToConnect(node.index, nodeIndex)
        }
        // Their connections end, and when they come again they are told why.
        for peer in self.nodes where core.cluster.isRemoved(peer.id) {
            self.close(node.index, peer.index)
        }
    }

    @inline(__always)
    func nodeIndex(of id: UInt64) -> Int? {
        id >= 1 && id <= UInt64(self.nodes.count) ? Int(id) - 1 : nil
    }
}
