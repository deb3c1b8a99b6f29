import Basics
import Faults
import MVCC
import Raft
import ReplicaCore

/// A change of the voters, after which a minority is lost.
struct InterruptedChange {
    /// What a follower does not get from the leader.
    ///
    /// Appends and heartbeats have separate streams, so one can stall without the other.
    enum Gap: CaseIterable {
        case nothing
        case change
        case laterEntries
        case commit
    }

    /// When the minority is lost.
    var deadline: Int64
    /// The change's entry, once a leader has sent it.
    var entry: (index: UInt64, leader: Int)?
    /// By the followers' IDs.
    var gaps: [UInt64: Gap] = [:]

    func drops(_ flight: Flight) -> Bool {
        guard let entry = self.entry, flight.from == entry.leader else { return false }
        let last = flight.message.entries.last?.index ?? 0
        return switch self.gaps[flight.message.to] ?? .nothing {
        case .nothing: false
        case .change: last >= entry.index
        case .laterEntries: last > entry.index
        case .commit: flight.message.commit >= entry.index
        }
    }
}

/// The targeted fault `lost-minority`: all members but a bare majority are killed, and it must recover alone.
///
/// That happens when the other faults end, and then again just after each of a few changes of the voters.
extension World {
    /// A member with damaged data may not survive a restart.
    var mayLoseMinority: Bool {
        self.options.losesMinority && !self.nodes.contains { $0.isStruck && $0.state != .retired }
    }

    /// The nodes that run and are not about to end.
    var survivors: [Node] { self.nodes.filter { $0.isUp && !$0.isEnding } }

    func loseMinority() {
        let leader = self.leader
        // Often all members crash, and only the majority comes back.
        let crashChance = self.random.pick([0, 0.5, 1])
        for node in self.survivors {
            guard self.random.chance(crashChance) else { continue }
            self.kill(node, cutsPower: self.random.chance(0.5), restarts: false)
            self.start(node.index, node.life)
        }
        var nodeIndices = self.shuffled(self.survivors.map(\.index))
        if let leader, let position = nodeIndices.firstIndex(of: leader), self.random.chance(0.8) {
            nodeIndices.swapAt(0, position)
        }
        for nodeIndex in nodeIndices {
            guard self.isMajority(self.survivors.filter { $0.index != nodeIndex }) else { continue }
            self.kill(self.nodes[nodeIndex], cutsPower: true, restarts: false)
            self.trace.note("stays down", Int32(nodeIndex), at: self.now)
            self.abandoned.append(nodeIndex)
        }
        self.isMinorityLost = !self.abandoned.isEmpty
    }

    /// Has the operator change the voters, once for every ten seconds of faults and at most four times.
    ///
    /// - Returns: Whether another change is due.
    func planInterruptedChange() -> Bool {
        let countMax = min(4, self.options.faultPhase / 10_000_000_000)
        guard self.mayLoseMinority, self.options.contains(.adminOperation(.reconfigure)),
            self.interruptedChangeCount < countMax
        else { return false }
        self.interruptedChangeCount += 1
        // Members refuse most changes until they have been connected for five seconds.
        self.interruptedChange = InterruptedChange(deadline: self.now + 10_000_000_000)
        return true
    }

    /// Draws what each follower misses, if this is the first message with the awaited change.
    func interruptChange(in flight: Flight) {
        guard var interrupted = self.interruptedChange, interrupted.entry == nil,
            flight.message.type == .app,
            let entry = flight.message.entries.last(where: { $0.type == .confChange }),
            entry.index > self.logCheck.committedIndex,
            let change = try? ConfChange(decoding: entry.data), change.type != .addLearnerNode
        else { return }
        interrupted.entry = (entry.index, flight.from)
        interrupted.deadline = self.now + self.random.upTo(500_000_000)
        // The hardest case is that the member with the longest log is the only one to miss the commit.
        let isHardest = self.random.chance(0.5)
        for node in self.nodes {
            interrupted.gaps[node.id] =
                isHardest ? .laterEntries : self.random.pick(InterruptedChange.Gap.allCases)
        }
        if isHardest {
            interrupted.gaps[change.type == .addNode ? change.nodeID : flight.message.to] = .commit
        }
        self.interruptedChange = interrupted
        // A write that follows the change before its commit.
        self.grantLease(flight.from)
    }
}
