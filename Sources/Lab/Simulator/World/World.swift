import Basics
import EtcdAPI
import Faults
import Histories
import LabEvents
import MVCC
import Raft
import ReplicaCore
import Storage
package import Verdicts
import WorkloadMessages
import Workloads

/// A cluster, its clients and everything between them, in one thread and in virtual time.
///
/// All that happens is an event of the queue, and everything drawn comes from the seed: the same
/// seed gives the same run, whichever process runs it and however it was compiled.
package final class World {
    enum Phase: Int, Hashable {
        case faults
        /// A quorum is healed, and must get on.
        case quorum
        /// Everything is healed, and must converge.
        case healed
        /// Everything is read once more.
        case reading
        /// The required requests are sent to distant members.
        case requesting
        case over
    }

    let options: SwarmOptions
    var random: SeededRandom
    var queue = EventQueue<Event>()
    /// Nanoseconds since the run began.
    var now: Int64 = 0
    var digest = Digest()
    var trace = Trace(size: 4096)
    var violation: SimulationViolation?
    var phase = Phase.faults
    var phaseBegan: Int64 = 0
    var eventCount: UInt64 = 0

    var nodes: [Node] = []
    var network = Network()
    var logCheck = LogCheck()
    var voteCheck = VoteCheck()
    var coverage = Coverage()

    // Clients.
    var history = History()
    var workload: any Workload
    var clients: [Client] = []
    var calls = CallTable()
    var streams = WatchTable()
    var watches = WatchRegister()
    var canary = Canary()
    /// The canary's open requests, by their process numbers.
    var canaryRequests: [Int32: Canary.Request] = [:]

    // What goes wrong, and what is done about it.
    var schedule: [ScheduledFault] = []
    var effects: [FaultEffect?] = []
    var triggeredFaults: [TriggeredFault] = []
    var removalPartition: RemovalPartition?
    /// What members forgot that were put back to older copies.
    var forgotten: [Reach] = []
    var recordedLeader: (index: Int?, term: UInt64) = (nil, 0)
    var recordedVoters: [UInt64] = []
    var `operator` = Operator()
    /// How many nodes the phase of the quorum leaves alone: they stay broken.
    var abandoned: [Int] = []
    /// Whether the fault `lost-minority` chose them.
    var isMinorityLost = false
    var interruptedChange: InterruptedChange?
    var interruptedChangeCount = 0
    /// See `SimulationResult.lossesDuringChanges`.
    var lossesDuringChanges = 0
    /// How many final reads are under way, and whether they have begun.
    var finalReads = 0
    var hasReadAll = false
    /// The kinds of requests that are still to be sent, and the open calls of the last one.
    var requiredRequests: ArraySlice<RequiredRequest> = []
    var openRequiredCalls = 0
    /// The kinds that met an allowed refusal.
    var refusedRequests: Set<RPCShape> = []
    /// What members must have applied for the phase of the quorum to end.
    var quorumTarget: UInt64?
    /// When the last call of those that were answered was made.
    var answeredCall: Int64 = -1
    /// How many faults cut each node from its clients.
    var clientCuts = [Int](repeating: 0, count: Network.nodesMax)
    /// The hash of the rows that all members agree on in the end.
    var finalHash: UInt64 = 0
    /// What the whole history amounts to; nil until it is judged.
    package var evaluation: RunEvaluation?
    /// Nil unless the run is measured.
    var truth: Truth?

    package init(_ options: SwarmOptions) {
        self.options = options
        self.random = SeededRandom(seed: options.seed &+ options.run &* 0xD1B5_4A32_D192_ED03)
        self.workload = options.workload.workload(
            clients: options.clients,
            seed: self.random.next()
        )
        if options.isMeasured { self.truth = Truth() }
        self.placeMembers()
        self.found()
        self.addClients()
        self.planFaults()
        self.queue.push(.look, at: 1_000_000_000)
    }

    var founders: [ClusterMember] {
        (1...self.options.voters).map { number in
            ClusterMember(id: UInt64(number), name: "", peerURLs: [Self.peerURL(number)])
        }
    }

    private func found() {
        let members = self.founders
        guard let founding = try? NewCluster(members: members) else {
            preconditionFailure("members 1 to \(members.count) have different ids")
        }
        for _ in members { _ = self.addNode(founding: founding, firstMembers: []) }
        if self.options.isRestored {
            self.logCheck.noteRestored(founding.entries)
            for node in self.nodes { node.restoreBackup(with: members) }
        }
        let last = self.nodes.count - 1
        for node in self.nodes {
            self.network.links[Network.link(node.index, last)].bandwidth = self.options.bandwidth
            let delay: Int64 = node.index == last && self.options.bandwidth > 0 ? 6_000_000_000 : 0
            self.queue.push(
                .start(Int32(node.index), life: 0),
                at: delay + self.random.upTo(50_000_000)
            )
        }
    }

    static func peerURL(_ number: Int) -> String { "http://10.0.0.\(number):2380" }

    /// Adds a machine; its process is started by an event.
    func addNode(founding: NewCluster?, firstMembers: [ClusterMember]) -> Node {
        let number = self.nodes.count + 1
        precondition(number <= Network.nodesMax, "a run of \(number) nodes")
        var options = ReplicaOptions(
            memberID: UInt64(number),
            clusterID: 0x7E12,
            seed: 0,
            firstRequestID: 0
        )
        options.ticksPerSecond = self.options.ticksPerSecond
        options.electionTicks = self.options.electionTicks
        options.heartbeatTicks = self.options.heartbeatTicks
        options.preVote = self.options.preVote
        options.redirectsWithoutLeader = self.options.redirects
        // It would refuse most of the changes that the targeted faults wait for.
        options.strictReconfiguration =
            self.options.isReconfigurationStrict && self.options.removalPartition == 0
            && !self.options.tearsReconfigurations
        options.appendBytesMax = self.options.appendBytesMax
        options.snapshotCount = self.options.snapshotCount
        options.snapshotCatchUp = self.options.snapshotCatchUp
        // With large values, these limits are reached before the counts.
        options.snapshotBytes = 200 * Int(self.options.snapshotCount)
        options.catchUpBytes = 200 * Int(self.options.snapshotCatchUp)
        if let limit = self.options.backlogBytesMax {
            (options.backlogBytesMax, options.proposedBytesMax) = (limit, limit)
            options.commitBytes = limit / 4
            options.appendBytesMax = min(options.appendBytesMax, limit / 8)
        }
        options.snapshotsKept = self.options.snapshotsKept
        options.commitTicks = self.options.commitTicks
        options.leaseCheckpointTicks = self.options.leaseCheckpointTicks
        options.watchProgressTicks = self.options.watchProgressTicks
        options.watchFragmentBytes = self.options.watchFragmentBytes
        options.published = ("n\(number)", ["http://10.0.0.\(number):2379"])
        let node = Node(
            index: number - 1,
            options: options,
            founding: founding,
            firstMembers: firstMembers,
            segmentBytes: self.options.segmentBytes,
            // Whoever joins is as new as can be.
            release: self.options.upgrades && founding != nil ? .older : .newer
        )
        self.nodes.append(node)
        _ = self.history.member("n\(number)")
        return node
    }

    // Running.

    /// Runs until the end, or until the first violation.
    package func run() {
        while self.violation == nil, self.phase != .over, let (time, event) = self.queue.pop() {
            self.step(time, event)
        }
        if self.violation == nil { self.judge() }
    }

    /// Runs for a time, for a scenario that does something afterwards.
    func run(for time: Int64) {
        let end = self.now + time
        while self.violation == nil, self.phase != .over, let next = self.queue.nextTime,
            next <= end, let (time, event) = self.queue.pop()
        {
            self.step(time, event)
        }
        self.now = max(self.now, end)
    }

    private func step(_ time: Int64, _ event: Event) {
        self.now = time
        self.eventCount &+= 1
        self.digest.mix(time)
        self.digest.mix(event.number)
        self.trace.event(event, at: time)
        self.handle(event)
        if self.options.isMeasured { self.recordTruth(after: event) }
    }

    /// Notes the first thing that must not be.
    func fail(_ property: Property, _ sentence: String) {
        guard self.violation == nil else { return }
        self.violation = SimulationViolation(
            property: property,
            sentence: sentence,
            time: self.now
        )
        // No operation shows what was seen inside the members: whoever judges the history has to be told.
        guard self.evaluation == nil else { return }
        self.history.events.append(
            Violation(
                name: property.rawValue,
                sentence: property.breach,
                detail: sentence,
                witness: []
            ).event(at: self.now)
        )
    }

    func fail(_ finding: LogCheck.Finding) { self.fail(finding.property, finding.sentence) }

    private func handle(_ event: Event) {
        switch event {
        case .tick(let node, let life): self.tick(Int(node), life)
        case .turn(let node, let life): self.turn(Int(node), life, event)
        case .log(let node, let life): self.log(Int(node), life, event)
        case .housekeeping(let node, let life): self.clean(Int(node), life, event)
        case .commit(let node, let life): self.commit(Int(node), life, event)
        case .install(let node, let life): self.install(Int(node), life, event)
        case .arrived(let node, let life, let flight):
            self.arrived(Int(node), life, flight, event)
        case .start(let node, let life): self.start(Int(node), life)
        case .resume(let node, let life): self.resume(Int(node), life)
        case .end(let node, let life): self.end(Int(node), life, event)
        case .dismissed(let node, let peer, let life):
            self.dismissed(Int(node), Int(peer), life, event)
        case .deliver(let flight): self.deliver(flight, event)
        case .connect(let one, let other): self.connect(Int(one), Int(other))
        case .expire(let one, let other, let generation):
            self.expire(Int(one), Int(other), generation)
        case .broken(let node, let peer, let life): self.broken(Int(node), Int(peer), life, event)
        case .unclog(let from, let to): self.unclog(Int(from), Int(to))
        case .due(let client): self.due(Int(client))
        case .request(let call, let serial): self.request(call, serial, event)
        case .answer(let call, let serial): self.answer(call, serial)
        case .timeout(let call, let serial): self.timeout(call, serial)
        case .cancel(let call, let serial): self.cancel(call, serial, event)
        case .refused(let call, let serial): self.refused(call, serial)
        case .watching(let message): self.watching(message, event)
        case .watched(let message): self.watched(message)
        case .fault(let number): self.begin(fault: Int(number))
        case .heal(let number): self.heal(fault: Int(number))
        case .unscheduledFault(let kind): self.strike(Int(kind))
        case .adminOperation(let kind): self.runAdminOperation(Int(kind))
        case .look: self.look()
        }
    }
}

extension Event {
    /// The event as a number, for the digest.
    var number: UInt64 {
        func joined(_ kind: UInt64, _ one: Int32, _ other: UInt32 = 0) -> UInt64 {
            kind << 58 ^ UInt64(UInt32(bitPattern: one)) << 32 ^ UInt64(other)
        }
        return switch self {
        case .tick(let node, let life): joined(1, node, life)
        case .turn(let node, let life): joined(2, node, life)
        case .log(let node, let life): joined(3, node, life)
        case .housekeeping(let node, let life): joined(4, node, life)
        case .commit(let node, let life): joined(5, node, life)
        case .install(let node, let life): joined(6, node, life)
        case .arrived(let node, let life, _): joined(7, node, life)
        case .start(let node, let life): joined(8, node, life)
        case .resume(let node, let life): joined(9, node, life)
        case .end(let node, let life): joined(10, node, life)
        case .deliver(let flight): joined(11, flight)
        case .connect(let one, let other): joined(12, one, UInt32(bitPattern: other))
        case .expire(let one, let other, _): joined(13, one, UInt32(bitPattern: other))
        case .broken(let node, let peer, _): joined(14, node, UInt32(bitPattern: peer))
        case .unclog(let one, let other): joined(15, one, UInt32(bitPattern: other))
        case .dismissed(let node, _, let life): joined(16, node, life)
        case .due(let client): joined(17, client)
        case .request(let call, let serial): joined(18, call, serial)
        case .answer(let call, let serial): joined(19, call, serial)
        case .timeout(let call, let serial): joined(20, call, serial)
        case .cancel(let call, let serial): joined(21, call, serial)
        case .refused(let call, let serial): joined(22, call, serial)
        case .watched(let message): joined(23, message)
        case .fault(let number): joined(24, number)
        case .heal(let number): joined(25, number)
        case .unscheduledFault(let kind): joined(26, kind)
        case .adminOperation(let kind): joined(27, kind)
        case .look: joined(28, 0)
        case .watching(let message): joined(29, message)
        }
    }
}
