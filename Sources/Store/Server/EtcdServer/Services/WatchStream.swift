import Access
import Basics
import EtcdAPI
import GRPCTransport
import MVCC
import NIOCore
import ReplicaCore

/// One stream of watches: requests go to the core, what the core tells goes out.
///
/// While the client takes nothing, or the budget has no room for its next message, the core keeps no
/// messages for the stream; its watchers read on from the store afterwards.
final class WatchStream: StreamHandler {
    private let member: Member
    private let stream: any StreamSink
    private let number: UInt64
    private var leaderBound: UInt64?
    /// Learns what the port has sent, and counts the rest during a pause.
    ///
    /// Nil once the stream is closed.
    private var share: ResponseShare?
    /// Whether the port is full.
    private var isPaused = false
    /// All bytes that the port was given.
    private var givenBytes = 0
    /// The memory that the port holds during a pause, beside the shared events.
    private var heldBytes = 0
    private var turn = Turn.none

    /// What gRPC puts before a message.
    private static let prefixBytes = 5
    /// What a stream can have unsent without a pause: one buffer in the port, and one on the way there.
    private static let backlogBytesMax = 2 * SendWindow.bytesMax

    /// Its right to large messages while the budget has no room for them.
    private enum Turn {
        case none, awaited
        /// The room is reserved until the message that waited has been sent.
        case granted(reserved: ResponseShare?)
    }

    var isStalled: Bool { self.share?.isStalled == true }

    init(_ member: Member, _ stream: any StreamSink) {
        self.member = member
        self.stream = stream
        member.lastWatchStream += 1
        self.number = member.lastWatchStream
        member.watchStreams[self.number] = self
        let share = member.budget.share(0, in: self.account)
        self.share = share
        stream.hold(share)
        self.leaderBound = member.bindToLeader(stream)
    }

    func received(_ message: ByteBuffer) {
        do throws(GRPCError) {
            self.take(try message.message(), by: self.member.caller(self.stream.context))
        } catch {
            self.stream.fail(error)
        }
    }

    func take(_ request: WatchRequest, by caller: Caller) {
        switch request.requestUnion {
        case .createRequest(let create)?: self.member.core.watch(self.number, create, by: caller)
        case .cancelRequest(let cancel)?:
            self.member.core.cancelWatch(self.number, cancel.watchID)
        case .progressRequest?: self.member.core.requestProgress(self.number)
        case nil: return
        }
        self.member.scheduleTurn()
    }

    func send(_ message: ByteBuffer, _ events: SharedBytes?, _ shared: inout SharedEvents) {
        if let events { self.stream.send(message, events) } else { self.stream.send(message) }
        let bytes = message.readableBytes + (events?.count ?? 0)
        if self.isPaused || !self.stream.isWritable {
            self.pause(holding: message, events, &shared)
        }
        self.givenBytes += Self.prefixBytes + bytes
        guard case .granted(.some) = self.turn else { return }
        let isBehind = self.member.core.keyspace.hasWatchersBehind(on: self.number)
        if bytes > ResponseBudget.smallBytesMax || !isBehind { self.turn = .granted(reserved: nil) }
    }

    private func pause(
        holding message: ByteBuffer,
        _ events: SharedBytes?,
        _ shared: inout SharedEvents
    ) {
        guard let share = self.share else { return }
        let (budget, account) = (self.member.budget, self.account)
        if !self.isPaused {
            // The counts differ where the port sends other bytes than it gets: JSON, or an election's leaders.
            self.heldBytes = min(max(0, self.givenBytes - share.takenBytes), Self.backlogBytesMax)
        }
        self.heldBytes += account.memory(for: message.readableBytes)
        if let events { budget.keep(shared.share(of: events, in: budget), for: share) }
        // The gateway holds the text of one event at a time.
        let textBytes = self.stream.context.isJSON ? events?.blocks.lazy.map(\.count).max() : nil
        budget.resize(share, toMemory: self.heldBytes + account.memory(for: textBytes ?? 0))
        guard !self.isPaused else { return }
        self.isPaused = true
        self.updateBlocking()
    }

    private var account: ResponseAccount {
        ResponseAccount(.watch, of: .init(of: self.stream.context), isStreaming: true)
    }

    /// Called when the core has blocked the stream, because a message of this size has no room.
    func awaitTurn(for bytes: Int) {
        guard case .none = self.turn else { return }
        self.turn = .awaited
        self.member.budget.wait(for: bytes, in: self.account) {
            self.member.watchStreams[self.number] != nil
        } then: { reserved in
            self.turn = .granted(reserved: reserved)
            self.member.core.keyspace.exemptFromLimit(self.number, true)
            self.updateBlocking()
            let time = TimeAmount.nanoseconds(ResponseBudget.turnTime)
            self.member.loop.assumeIsolated().scheduleTask(in: time) {
                self.turn = .none
                self.member.core.keyspace.exemptFromLimit(self.number, false)
            }
        }
    }

    /// Ends the stream because the member ends.
    func end(_ error: GRPCError) {
        self.stream.fail(error)
    }

    func becameWritable() {
        // A message may have filled the port again while this call was on its way.
        guard self.isPaused, self.stream.isWritable else { return }
        self.isPaused = false
        self.emptyShare()
        self.updateBlocking()
    }

    func emptyShare() {
        if let share = self.share { self.member.budget.empty(share) }
    }

    private func updateBlocking() {
        let isBlocked = if case .awaited = self.turn { true } else { self.isPaused }
        self.member.core.blockStream(self.number, isBlocked, delaysCompaction: true)
        if !isBlocked { self.member.scheduleTurn() }
    }

    /// A client that has said all it wants to watch still listens.
    func requestsEnded() {}

    func closed(_ error: GRPCError?) {
        self.member.watchStreams.removeValue(forKey: self.number)
        self.member.unbindFromLeader(self.leaderBound)
        self.member.core.closeStream(self.number)
        (self.turn, self.share) = (.none, nil)
    }
}
