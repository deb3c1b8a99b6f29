import EtcdAPI
import GRPCTransport
import NIOCore
import Platform
import ReplicaCore

/// An answer that the core makes in pieces.
struct LongAnswer {
    /// The pieces that came before the answer's length was known; later, the piece that completes it.
    var buffered = ResponseBytes()
    /// Where pieces go from then on.
    var sink: (any PieceSink)?
    /// How many bytes the sink has yet to get.
    var missingBytes = 0
    /// Its part of the budget, which covers the latest piece.
    var share: ResponseShare?
}

/// Long answers, which the core makes as fast as their connections take them.
extension Member {
    /// Sends a piece on, or buffers it.
    ///
    /// With the first piece the call begins to be watched: what a client no longer waits for is not
    /// gone on with. Short answers do without, since that would cost each of them an allocation.
    func take(piece: ResponseBytes, _ token: UInt64) {
        if let sink = self.longAnswers[token]?.sink { return self.send(piece, sink, token) }
        if self.longAnswers[token]?.buffered.append(piece) != nil { return }
        self.longAnswers[token] = LongAnswer(buffered: piece)
        guard case .call(let call)? = self.pending.waiter(token) else { return }
        call.responder.onCancel(on: self.loop) { self.giveUp(token) }
    }

    /// Begins to send an answer whose length has become known, if there is room for it.
    func beginSending(_ token: UInt64, remainder: Int, sortingBytes: Int) {
        guard case .call(let call)? = self.pending.waiter(token), let sink = call.responder.pieces,
            let buffered = self.longAnswers[token]?.buffered
        else { return }
        let length = buffered.count + remainder
        var answer = LongAnswer(sink: sink, missingBytes: length)
        switch self.findRoom(for: token, bytes: buffered.count, as: .largeRead) {
        case .uncounted: break
        case .admitted(let share):
            answer.share = share
            guard sortingBytes > ResponseBudget.smallBytesMax else { break }
            self.budget.keep(self.budget.share(ofMemory: sortingBytes, for: .largeRead), for: share)
        case .postponed: return
        case .write: preconditionFailure("the response to the write \(token) is built in pieces")
        }
        self.longAnswers[token] = answer
        sink.begin(length: length) { self.resume(answer: token) }
        // The port may have refused the length.
        guard call.responder.isOpen else { return self.giveUp(token) }
        self.send(buffered, sink, token)
    }

    private func resume(answer token: UInt64) {
        guard let answer = self.longAnswers[token] else { return }
        guard let share = answer.share else { return self.unblock(token) }
        self.budget.awaitNextChunk(share, at: MonotonicClock.now()) { self.unblock(token) }
    }

    private func unblock(_ token: UInt64) {
        self.core.blockAnswer(token, false)
        self.scheduleTurn()
    }

    private func send(_ piece: ResponseBytes, _ sink: any PieceSink, _ token: UInt64) {
        self.counts.sentBytes &+= piece.count
        self.longAnswers[token]?.missingBytes -= piece.count
        // The core may take further steps that add nothing; the call ends with the last of them.
        guard self.longAnswers[token]?.missingBytes != 0 else {
            self.longAnswers[token]?.buffered = piece
            return
        }
        sink.send(piece)
        guard let answer = self.longAnswers[token] else { return }
        if let share = answer.share { self.budget.resize(share, to: piece.count) }
        if !sink.isWritable { self.core.blockAnswer(token, true) }
    }

    /// Ends a call with the last piece of its answer.
    func finish(_ answer: consuming LongAnswer, with last: ResponseBytes, _ call: Call) {
        guard let sink = answer.sink else {
            answer.buffered.append(last)
            return self.reply(to: call, bytes: answer.buffered)
        }
        self.countSent(bytes: last.count, call.method)
        self.noteEnd(of: call, .ok)
        let piece = answer.missingBytes == 0 ? answer.buffered : last
        if let share = answer.share { self.budget.resize(share, to: piece.count) }
        sink.send(piece)
    }

    func giveUp(_ token: UInt64, _ error: GRPCError = .callerLeft) {
        guard case .call(let call)? = self.pending.take(token) else { return }
        self.longAnswers[token] = nil
        self.core.cancel(token)
        // A compaction may have waited for it.
        self.scheduleTurn()
        self.refuse(call, error)
    }

    func takeLongAnswer(_ token: UInt64) -> LongAnswer? {
        // There nearly never is one.
        self.longAnswers.isEmpty ? nil : self.longAnswers.removeValue(forKey: token)
    }
}
