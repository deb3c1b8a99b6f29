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
/// watchers read on from the store afterwards.
final class WatchStream: StreamHandler {
    private let member: Member
    private let stream: any StreamOutlet
    private let number: UInt64
    private var leaderBound: UInt64?
    private var isBlocked = false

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
        if !self.isBlocked, !self.stream.isWritable { self.block(true) }
    }

    /// Ends the stream because the member ends.
    func end(_ error: GRPCError) {
        self.stream.fail(error)
    }

    func becameWritable() {
        if self.isBlocked { self.block(false) }
    }

    private func block(_ isBlocked: Bool) {
        self.isBlocked = isBlocked
        self.member.core.blockStream(self.number, isBlocked)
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
