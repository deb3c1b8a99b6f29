import Access
import Basics
import EtcdAPI
import EtcdClient
import GRPCTransport
import ReplicaCore

/// A call that waits until it is first in the `WaitQueue` of a lock or an election.
///
/// Each waiter watches only its predecessor, so that a release wakes only one.
final class LockWaiter {
    enum Aim {
        case lock
        /// With what the leader has to say.
        case lead([UInt8])
    }

    private let member: Member
    private let call: Call
    private let queue: WaitQueue
    private let aim: Aim
    /// Its key; the revision is 0 until that is there.
    private var place: LeaderKey
    /// The header of the answer that gave it its place.
    private var entered: ResponseHeader?
    /// Whether its lease was granted for this call, and so is known to nobody else.
    private var ownsLease = false
    private var watch: OwnWatch?
    private var isOver = false

    /// For how many seconds a lease is granted to whoever brings none, as in etcd.
    private static let ownLeaseTTL: Int64 = 60

    init(_ member: Member, _ call: Call, name: [UInt8], lease: Int64, _ aim: Aim) {
        self.member = member
        self.call = call
        self.queue = WaitQueue(name: name)
        self.aim = aim
        self.place = LeaderKey(name: name, lease: lease)
    }

    func begin() {
        self.call.responder.onCancel(on: self.member.loop) { self.fail(.callerLeft) }
        guard self.place.lease == 0 else { return self.enter() }
        self.ask(.leaseGrant(LeaseGrantRequest(ttl: Self.ownLeaseTTL))) {
            (lease: LeaseGrantResponse) in
            self.place.lease = lease.id
            self.ownsLease = true
            if self.isOver { self.leave() } else { self.enter() }
        }
    }

    private var value: [UInt8] {
        if case .lead(let value) = self.aim { value } else { [] }
    }

    /// Takes a place, or finds the one that an earlier call with this lease has taken.
    private func enter() {
        let key = self.queue.key(of: self.place.lease)
        self.place.key = key
        let looks: [RequestOp.Request] = [
            .requestRange(RangeRequest(key: key)), .requestRange(self.queue.first),
        ]
        let put = PutRequest(key: key, value: self.value, lease: self.place.lease)
        let entry = TxnRequest(if: key, createdAt: 0, then: [.requestPut(put)] + looks, else: looks)
        self.ask(.txn(entry)) { (answer: TxnResponse) in
            let at = answer.succeeded ? 1 : 0
            guard let own = answer.key(at: at) else { return self.lose() }
            self.place.rev = own.createRevision
            self.entered = answer.header
            guard !self.isOver else { return self.leave() }
            guard case .lead(let value) = self.aim, value != own.value else {
                let isFirst = answer.key(at: at + 1)?.createRevision == own.createRevision
                return isFirst ? self.win(answer.header) : self.look()
            }
            self.ask(.txn(.proclaiming(value, by: self.place))) { (_: TxnResponse) in self.look() }
        }
    }

    /// Reads, at one revision, whether it still has its place and who is before it.
    private func look() {
        self.watch?.cancel()
        guard !self.isOver else { return }
        let before = self.queue.last(before: self.place.rev)
        let look = TxnRequest(
            if: self.place.key,
            createdAt: self.place.rev,
            then: [.requestRange(before)]
        )
        self.ask(.txn(look)) { (answer: TxnResponse) in
            guard !self.isOver else { return }
            guard answer.succeeded else { return self.lose() }
            guard let other = answer.key(at: 0) else { return self.win(answer.header) }
            self.awaitEnd(of: other.key, behind: answer.header?.revision ?? 0)
        }
    }

    private func awaitEnd(of key: [UInt8], behind revision: Int64) {
        let request = WatchCreateRequest(key: key, startRevision: revision + 1, filters: [.noPut])
        // Nothing of what it hears reaches the client, whose rights the next look needs.
        self.watch = OwnWatch(self.member, request, by: .member) { result in
            switch result {
            // A watch that compaction has overtaken may have missed the end.
            case .success(let told): if told.canceled || !told.events.isEmpty { self.look() }
            case .failure(let error): self.fail(error)
            }
        }
    }

    private func ask<Answer: WireMessage>(
        _ request: ReplicaRequest,
        _ body: @escaping (Answer) -> Void
    ) {
        self.member.askAsClient(
            request,
            by: self.call.caller,
            isRedirectable: self.call.isRedirectable,
            hasWritten: self.ownsLease || self.place.rev != 0,
            failed: self.fail,
            body
        )
    }

    // The end.

    private func win(_ header: ResponseHeader?) {
        self.isOver = true
        switch self.aim {
        case .lock:
            self.member.reply(
                to: self.call,
                with: LockResponse(header: header, key: self.place.key)
            )
        case .lead:
            let answer = CampaignResponse(header: self.entered, leader: self.place)
            self.member.reply(to: self.call, with: answer)
        }
    }

    /// Its key is gone, with its lease or by somebody's hand.
    private func lose() {
        if case .lock = self.aim { self.fail(.sessionExpired) } else { self.fail(.notElected) }
    }

    private func fail(_ error: GRPCError) {
        guard !self.isOver else { return }
        self.isOver = true
        self.watch?.cancel()
        self.leave()
        self.member.refuse(self.call, error)
    }

    private func leave() {
        if self.ownsLease {
            self.member.ask(.leaseRevoke(LeaseRevokeRequest(id: self.place.lease)), by: .member) {
                _ in
            }
        } else if self.place.rev != 0 {
            self.member.ask(.txn(self.queue.leaving(self.place)), by: .member) { _ in }
        }
    }
}
