import Access
import Basics
import EtcdAPI
import GRPCTransport
import MVCC
import NIOCore
import ReplicaCore

/// One stream of watches: requests go to the core, what the core tells goes out.
///
/// While the client takes nothing, the core is told so and keeps no messages for the stream; its
/// watchers read on from the store afterwards. If a compaction would delete their events first, the
/// stream buffers events, as far as there is room, until its client has caught up.
final class WatchStream: StreamHandler {
    private let member: Member
    private let stream: any StreamOutlet
    private let number: UInt64
    private var leaderBound: UInt64?
    private var isBlocked = false
    /// Made when a compaction first waits for the stream.
    private var share: ResponseShare?
    private var isBuffering = false

    init(_ member: Member, _ stream: any StreamOutlet) {
        self.member = member
        self.stream = stream
        member.lastWatchStream += 1
        self.number = member.lastWatchStream
        member.watchStreams[self.number] = self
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

    func send(_ message: ByteBuffer, _ events: SharedBytes?) {
        if let events { self.stream.send(message, events) } else { self.stream.send(message) }
        if self.isBuffering, let share = self.share {
            let (budget, bytes) = (self.member.budget, message.readableBytes + (events?.count ?? 0))
            budget.resize(share, to: budget.bytes(of: share) + bytes)
            if self.hasRoom(in: share) { return }
        }
        if !self.isBlocked, !self.stream.isWritable { self.block(true) }
    }

    /// Called while a compaction waits for this blocked stream.
    func hurry(isOverdue: Bool) {
        let share = self.share ?? self.makeShare()
        if self.hasRoom(in: share) {
            self.isBuffering = true
            self.block(false)
        } else if isOverdue || share.isStalled {
            self.member.core.blockStream(self.number, true, delaysCompaction: false)
        }
    }

    private func makeShare() -> ResponseShare {
        let share = self.member.budget.shareForWatch(of: .init(of: self.stream.context))
        self.share = share
        self.stream.hold(share)
        return share
    }

    private func hasRoom(in share: ResponseShare) -> Bool {
        self.member.budget.ledger.hasRoom(forWatchOf: self.member.budget.bytes(of: share))
    }

    /// Ends the stream because the member ends.
    func end(_ error: GRPCError) {
        self.stream.fail(error)
    }

    func becameWritable() {
        self.isBuffering = false
        if let share = self.share { self.member.budget.resize(share, to: 0) }
        if self.isBlocked { self.block(false) }
    }

    private func block(_ isBlocked: Bool) {
        self.isBlocked = isBlocked
        self.member.core.blockStream(self.number, isBlocked, delaysCompaction: true)
        if !isBlocked { self.member.scheduleTurn() }
    }

    /// A client that has said all it wants to watch still listens.
    func requestsEnded() {}

    func closed(_ error: GRPCError?) {
        self.member.watchStreams.removeValue(forKey: self.number)
        self.member.unbindFromLeader(self.leaderBound)
        self.member.core.closeStream(self.number)
    }
}
