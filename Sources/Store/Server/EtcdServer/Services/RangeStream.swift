import Access
import Basics
import EtcdAPI
import GRPCTransport
import MVCC
import NIOCore
import Platform
import ReplicaCore

/// Answers `KV.RangeStream`: a piece is made when the client has room for it, so that a range of any length
/// costs the memory of one.
final class RangeStream: StreamHandler {
    private let member: Member
    private let stream: any StreamSink
    private var hasRequest = false
    /// Nil until it may be read, and when the stream is over.
    private var range: StreamedRange?
    private var asked = RangeRequest()
    private var isClosed = false
    private var isDue = false
    /// Its part of the budget, from the first piece that counts.
    private var share: ResponseShare?

    init(_ member: Member, _ stream: any StreamSink) {
        self.member = member
        self.stream = stream
    }

    func received(_ message: ByteBuffer) {
        guard !self.hasRequest else { return }
        self.hasRequest = true
        do throws(GRPCError) {
            self.begin(try message.message())
        } catch {
            self.stream.fail(error)
        }
    }

    func requestsEnded() {
        if !self.hasRequest { self.received(ByteBuffer()) }
    }

    /// Counts the first key alone, which is checked and waits as the whole would, and tells the revision.
    private func begin(_ request: RangeRequest) {
        var first = request
        (first.rangeEnd, first.countOnly) = ([], true)
        self.member.ask(.range(first), by: self.caller) { outcome in
            do throws(GRPCError) {
                try self.begin(request, outcome)
            } catch {
                self.stream.fail(error)
            }
        }
    }

    private func begin(_ request: RangeRequest, _ outcome: PendingCalls.Outcome) throws(GRPCError) {
        guard !self.isClosed else { return }
        let answer: RangeResponse = try self.member.message(of: outcome)
        guard let range = StreamedRange(request, header: answer.header ?? ResponseHeader()) else {
            throw Self.unsupported("custom sort orders")
        }
        guard !request.filters else { throw Self.unsupported("revision filters") }
        (self.range, self.asked) = (range, request)
        self.becameWritable()
    }

    private var caller: Caller { self.member.caller(self.stream.context) }

    private static func unsupported(_ what: String) -> GRPCError {
        GRPCError(code: .unimplemented, message: "RangeStream does not support \(what)")
    }

    private func advance() {
        self.isDue = false
        guard self.stream.isWritable, var range = self.range.take() else { return }
        let start = range
        var limit = self.member.core.slice
        limit.bytes = min(limit.bytes, self.member.budget.chunkBytesMax)
        var piece = WireWriter()
        let isLast: Bool
        let rows: DeferredRows?
        do throws(EtcdError) {
            guard !self.member.core.isStopped else { throw .stopped }
            let core = self.member.core
            try core.rights(of: self.caller)?.read(self.asked.key, self.asked.rangeEnd)
            (isLast, rows) = try core.keyspace.deferringRows(of: &piece) {
                writer throws(EtcdError) in
                try core.keyspace.rangeStep(&range, limit: limit, into: &writer)
            }
        } catch {
            return self.stream.fail(self.member.status(error))
        }
        let response = ResponseBytes(ByteBuffer(bytes: piece.bytes), lacking: rows)
        let isSmall = isLast && response.count <= ResponseBudget.smallBytesMax
        let kind: ResponseAccount.Kind = isSmall ? .smallRead : .largeRead
        guard self.findRoom(for: response.count, as: kind) else {
            return self.postpone(start, bytes: response.count, as: kind)
        }
        if response.count > 0 { self.send(response) }
        guard !isLast else { return self.stream.succeed() }
        guard !self.isClosed else { return }
        self.range = range
        self.becameWritable()
    }

    private func findRoom(for bytes: Int, as kind: ResponseAccount.Kind) -> Bool {
        if let share = self.share {
            self.member.budget.resize(share, to: bytes)
        } else if bytes > ResponseBudget.uncountedBytesMax {
            let share = self.member.budget.admit(bytes, to: self.account(kind))
            guard let share else { return false }
            self.hold(share)
        }
        return true
    }

    private func account(_ kind: ResponseAccount.Kind) -> ResponseAccount {
        ResponseAccount(kind, of: .init(of: self.stream.context), isStreaming: kind == .largeRead)
    }

    private func postpone(_ range: StreamedRange, bytes: Int, as kind: ResponseAccount.Kind) {
        self.member.budget.wait(for: bytes, in: self.account(kind)) {
            !self.isClosed
        } then: { share in
            self.hold(share)
            (self.range, self.isDue) = (range, true)
            self.member.pacer.afterPoll(self.advance)
        }
        self.member.scheduleSlowClientCheck()
    }

    private func hold(_ share: ResponseShare) {
        self.share = share
        self.stream.hold(share)
    }

    /// Wraps a RangeResponse in the stream's message.
    private func send(_ response: ResponseBytes) {
        var field = WireWriter()
        field.tag(1, .lengthDelimited)
        field.varint(UInt64(response.count))
        var message = ResponseBytes(ByteBuffer(bytes: field.bytes))
        message.append(response)
        self.stream.send(message)
    }

    /// The next piece waits for room, and until the loop has polled its sockets.
    func becameWritable() {
        guard !self.isDue, self.range != nil, self.stream.isWritable else { return }
        self.isDue = true
        let resume = { self.member.pacer.afterPoll(self.advance) }
        guard let share = self.share else { return resume() }
        self.member.budget.awaitNextChunk(share, at: MonotonicClock.now(), then: resume)
    }

    func closed(_ error: GRPCError?) {
        self.isClosed = true
        self.range = nil
        self.share = nil
    }
}
