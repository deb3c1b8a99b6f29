import Basics
import Glibc
import NIOCore
import NIOPosix
import PeerTransport
import Raft
import ReplicaCore
import Synchronization

/// Keeps a member's heartbeats going from another thread while its event loop is in one long turn.
///
/// Applying an entry is never split, and one can delete millions of keys. Meanwhile a leader's silence would
/// start an election, and that of its followers would make it step down. The repeated messages carry no
/// commit index and confirm no read, so to Raft they are late duplicates.
///
/// A loop that uses hardly any processor time is blocked, not busy, and is left to lose its leadership. So is one
/// whose turn lasts a minute.
final class HeartbeatRepeater: Sendable {
    typealias Heartbeat = (message: Message, urls: [MemberURL])

    private struct State {
        var heartbeats: [Heartbeat] = []
        /// What the last check saw.
        var turn: Int64 = 0
        var processorTime: Int64 = 0
        var checksInTurn: Int64 = 0
    }

    /// When the current turn began; 0 between turns.
    private let turn = Atomic<Int64>(0)
    private let state = Mutex(State())

    /// Watches the calling thread, until the process ends.
    init(_ options: PeerOptions, every interval: TimeAmount) {
        var own = clockid_t()
        pthread_getcpuclockid(pthread_self(), &own)
        let checksMax = TimeAmount.minutes(1).nanoseconds / interval.nanoseconds
        // A loop that waits for page faults on a slow disk still uses a little processor time.
        let busyMin = interval.nanoseconds / 50
        let loop = MultiThreadedEventLoopGroup(numberOfThreads: 1).next()
        loop.scheduleRepeatedTask(initialDelay: interval, delay: interval) { [clock = own] _ in
            for (message, urls) in self.dueHeartbeats(clock, busyMin: busyMin, checksMax: checksMax)
            {
                options.post(message, to: urls, on: loop)
            }
        }
    }

    func set(_ heartbeats: [Heartbeat]) { self.state.withLock { $0.heartbeats = heartbeats } }
    func beginTurn(at time: Int64) { self.turn.store(time, ordering: .relaxed) }
    func endTurn() { self.turn.store(0, ordering: .relaxed) }

    private func dueHeartbeats(_ clock: clockid_t, busyMin: Int64, checksMax: Int64) -> [Heartbeat]
    {
        let turn = self.turn.load(ordering: .relaxed)
        guard turn != 0 else { return [] }
        var time = timespec()
        clock_gettime(clock, &time)
        let processorTime = Int64(time.tv_sec) * 1_000_000_000 + Int64(time.tv_nsec)
        return self.state.withLock { state in
            let isBusy = turn == state.turn && processorTime - state.processorTime > busyMin
            state.checksInTurn = turn == state.turn ? state.checksInTurn + 1 : 0
            (state.turn, state.processorTime) = (turn, processorTime)
            return isBusy && state.checksInTurn <= checksMax ? state.heartbeats : []
        }
    }
}

extension Member {
    /// Tells the repeater what this member says in its current role.
    func updateRepeatedHeartbeats() {
        let core = self.core
        self.repeatedTerm = core.term
        let type: MessageType = core.isLeader ? .heartbeat : .heartbeatResp
        let heartbeats = core.members.map(\.id)
            .filter { $0 != core.id && (core.isLeader || $0 == core.leader) }
            .map {
                (Message(type: type, to: $0, from: core.id, term: core.term), self.urls(of: $0))
            }
        if self.repeater == nil, !heartbeats.isEmpty, let transport = self.transport {
            // The first repetition comes after two checks at most.
            let interval = max(1, self.configuration.electionMilliseconds / 5)
            self.repeater = HeartbeatRepeater(
                transport.options,
                every: .milliseconds(Int64(interval))
            )
        }
        self.repeater?.set(heartbeats)
    }
}
