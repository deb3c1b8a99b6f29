import Basics
import Faults
package import Histories
import LabEvents
import ReplicaCore

/// A simulated run, both as the lab would record it and as it really was.
///
/// The history has only what the lab can see: requests, the states of processes, the records of its own
/// faults, and the leaders that status polls find.
package final class MeasuredRun {
    package let result: SimulationResult
    package let truth: Truth
    /// The history as the lab would record it for a system with roles.
    package let systemHistory: History

    /// Runs the options of `SwarmOptions(measured:)` to their end.
    package init(_ options: SwarmOptions, hasCanary: Bool) {
        let world = World(options)
        var lab = SimulatedLab(world, hasCanary: hasCanary)
        lab.run()
        guard let truth = world.truth else {
            preconditionFailure("the options of seed \(options.seed) are not measured")
        }
        self.truth = truth
        self.systemHistory = lab.roles.systemHistory(from: world.history)
        self.result = SimulationResult(of: world, traceLines: 40)
    }
}

/// What the lab does beside the workload: status polls, role commands, the canary and disk faults.
private struct SimulatedLab {
    private enum Action {
        case poll(Node)
        case askRole(Node)
        case takeRole(RolePolls.Poll)
        case canary(Node, isWrite: Bool)
        case breakDisk(Node, isFull: Bool)
        case healDisk(FaultRecord)
    }

    /// How long a new process may listen without answering, in nanoseconds.
    private static let startTimeMax: Int64 = 200_000_000

    private(set) var roles: RolePolls
    private let world: World
    private var random: SeededRandom
    private var agenda = EventQueue<Action>()
    private var tracker: LeaderTracker
    /// For each node, the last life that a poll found, and from when it answers; nil once it has.
    private var starts: [(life: UInt32?, readyAt: Int64?)]

    init(_ world: World, hasCanary: Bool) {
        let options = world.options
        self.world = world
        self.roles = RolePolls(seed: options.seed)
        self.random = SeededRandom(seed: options.seed ^ 0x4C41_42)
        self.tracker = LeaderTracker(members: world.nodes.map(\.name))
        self.starts = world.nodes.map { _ in (nil, nil) }
        let electionTimeout = 1_000 * options.electionTicks / options.ticksPerSecond
        world.history.header += [
            .init("clientTimeout", "\(options.clientTimeout)"),
            .init("election-timeout", "\(electionTimeout)"),
        ]
        let spacing = History.canaryInterval / Int64(2 * world.nodes.count)
        for node in world.nodes {
            self.plan(.poll(node), at: self.random.upTo(LeaderTracker.pollInterval))
            self.plan(.askRole(node), at: 1)
            guard hasCanary else { continue }
            let start = 200_000_000 + 2 * spacing * Int64(node.index)
            self.plan(.canary(node, isWrite: true), at: start)
            self.plan(.canary(node, isWrite: false), at: start + spacing)
        }
        for node in world.nodes where self.random.chance(0.15) {
            self.plan(
                .breakDisk(node, isFull: self.random.chance(0.5)),
                at: options.faultPhase / 8 + self.random.upTo(options.faultPhase / 2)
            )
        }
    }

    mutating func run() {
        let world = self.world
        while world.violation == nil, world.phase != .over,
            let (time, action) = self.agenda.pop()
        {
            world.run(for: time - world.now)
            self.perform(action)
        }
        if world.violation == nil { world.judge() }
    }

    private mutating func plan(_ action: Action, at time: Int64) {
        self.agenda.push(action, at: time)
    }

    private mutating func perform(_ action: Action) {
        let now = self.world.now
        switch action {
        case .poll(let node):
            self.poll(node)
            self.plan(action, at: now + LeaderTracker.pollInterval)
        case .askRole(let node):
            let poll = self.roles.begin(on: node, at: now)
            self.plan(.takeRole(poll), at: poll.time.upperBound)
        case .takeRole(let poll):
            self.roles.finish(poll)
            self.plan(.askRole(poll.node), at: now + RoleTracker.pollInterval)
        case .canary(let node, let isWrite):
            guard self.world.phase.rawValue < World.Phase.reading.rawValue else { return }
            self.world.sendCanary(isWrite: isWrite, to: node)
            self.plan(action, at: now + History.canaryInterval)
        case .breakDisk(let node, let isFull):
            let words = isFull ? "full-disk \(node.name)" : "slow-disk \(node.name) forever"
            guard let fault = try? Fault(parsing: words) else {
                preconditionFailure("\(words) is not a fault")
            }
            let end = now + 1 + self.random.upTo(self.world.options.faultPhase / 3)
            if isFull { node.fullUntil = end } else { node.stalledUntil = end }
            let record = FaultRecord(
                id: self.world.schedule.count + 1 + node.index,
                fault: fault,
                resolved: [node.name],
                requestedStart: now,
                effectiveStart: now
            )
            self.note(record)
            self.plan(.healDisk(record), at: end)
        case .healDisk(var record):
            (record.requestedEnd, record.effectiveEnd) = (now, now)
            self.note(record)
        }
    }

    private func note(_ record: FaultRecord) {
        self.world.record(FaultStateEvent(record, origin: 0))
        self.world.recordTruth()
    }

    private mutating func poll(_ node: Node) {
        let before = (self.tracker.leader, self.tracker.term)
        self.tracker.take(self.answer(of: node), from: node.name)
        guard before != (self.tracker.leader, self.tracker.term) else { return }
        self.world.record(LeaderEvent(member: self.tracker.leader ?? "", term: self.tracker.term))
    }

    /// As etcd, a member does not answer while it starts or stops.
    private mutating func answer(of node: Node) -> LeaderTracker.Answer {
        guard let core = node.core else { return .down }
        let now = self.world.now
        if self.starts[node.index].life != node.life {
            self.starts[node.index] = (node.life, now + self.random.upTo(Self.startTimeMax))
        }
        guard !node.isPaused, !node.isEnding else { return .silent }
        if let readyAt = self.starts[node.index].readyAt {
            guard now >= readyAt else { return .silent }
            self.starts[node.index].readyAt = nil
            self.world.record(node, .ready)
        }
        return .status(leader: core.leader == 0 ? nil : "n\(core.leader)", term: core.term)
    }
}
