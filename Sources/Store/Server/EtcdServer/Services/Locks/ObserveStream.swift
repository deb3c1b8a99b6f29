import Access
import Basics
import EtcdAPI
import EtcdClient
import GRPCTransport
import NIOCore
import ReplicaCore

/// Answers `Election.Observe`: who leads and what it proclaims, whenever either changes.
final class ObserveStream: StreamHandler {
    private let member: Member
    private let stream: any StreamSink
    private var leaderBound: UInt64?
    private var isAsked = false
    private var watch: OwnWatch?
    private var isOver = false

    init(_ member: Member, _ stream: any StreamSink) {
        self.member = member
        self.stream = stream
        self.leaderBound = member.bindToLeader(stream)
    }

    func received(_ message: ByteBuffer) {
        guard !self.isAsked else { return }
        self.isAsked = true
        do throws(GRPCError) {
            let request: LeaderRequest = try message.message()
            self.look(at: WaitQueue(name: request.name))
        } catch {
            self.stream.fail(error)
        }
    }

    private var caller: Caller { self.member.caller(self.stream.context) }

    private func look(at queue: WaitQueue) {
        self.watch?.cancel()
        self.member.askAsClient(.range(queue.first), by: self.caller, failed: self.stream.fail) {
            (answer: RangeResponse) in
            guard !self.isOver else { return }
            guard let leader = answer.kvs.first else {
                return self.awaitLeader(of: queue, behind: answer.header?.revision ?? 0)
            }
            self.follow(leader, of: queue, answer.header)
        }
    }

    private func awaitLeader(of queue: WaitQueue, behind revision: Int64) {
        let request = WatchCreateRequest(
            key: queue.prefix,
            rangeEnd: queue.end,
            startRevision: revision + 1,
            filters: [.noDelete]
        )
        self.watch(request, queue) { told in
            guard let leader = told.events.first?.kv else { return }
            var header = told.header
            header?.revision = leader.modRevision
            self.follow(leader, of: queue, header)
        }
    }

    /// Tells of a leader, and of what it says behind the header's revision until its key is gone.
    private func follow(_ leader: KeyValue, of queue: WaitQueue, _ header: ResponseHeader?) {
        self.tell(leader, header)
        let request = WatchCreateRequest(
            key: leader.key,
            startRevision: (header?.revision ?? 0) + 1
        )
        self.watch(request, queue) { told in
            for event in told.events {
                guard event.type == .put else { return self.look(at: queue) }
                self.tell(event.kv, told.header)
            }
        }
    }

    private func watch(
        _ request: WatchCreateRequest,
        _ queue: WaitQueue,
        _ body: @escaping (WatchResponse) -> Void
    ) {
        self.watch?.cancel()
        guard !self.isOver else { return }
        self.watch = OwnWatch(self.member, request, by: self.caller, for: self.stream) { result in
            switch result {
            case .success(let told): if told.canceled { self.look(at: queue) } else { body(told) }
            case .failure(let error): self.stream.fail(error)
            }
        }
    }

    private func tell(_ leader: KeyValue?, _ header: ResponseHeader?) {
        self.stream.send(ByteBuffer(bytes: LeaderResponse(header: header, kv: leader).encode()))
    }

    func requestsEnded() {}

    func becameWritable() { self.watch?.readerHasRoom() }

    func closed(_ error: GRPCError?) {
        self.isOver = true
        self.watch?.cancel()
        self.member.unbindFromLeader(self.leaderBound)
    }
}
