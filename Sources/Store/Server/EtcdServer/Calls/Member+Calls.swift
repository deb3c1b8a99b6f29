import Access
import Basics
import EtcdAPI
import GRPCTransport
import NIOCore
import ReplicaCore

/// Where every port's calls come in, are admitted and are answered.
///
/// A call with one answer makes no task: it is decoded, noted by the core, and
/// answered in the turn in which the core has its answer.
extension Member {
    func call(
        _ method: Method,
        _ request: ByteBuffer,
        _ context: CallContext,
        _ responder: CallResponder
    ) {
        guard self.hasUncheckedToken(context) else {
            return self.call(method, request, context, responder, ofPeerFor: nil)
        }
        self.checkToken(context, requestBytes: request.readableBytes) { error in
            if let error { return responder.fail(self.status(error)) }
            self.call(method, request, context, responder, ofPeerFor: nil)
        }
    }

    func call(
        _ method: Method,
        _ request: ByteBuffer,
        _ context: CallContext,
        _ responder: CallResponder,
        ofPeerFor behalf: Caller?
    ) {
        guard case .unary(let serve) = method.serving else {
            preconditionFailure("\(method.shape.name) is a stream")
        }
        self.beginTurn()
        if behalf == nil {
            self.counts.methods[method.number].started &+= 1
            self.countReceived(request, method.number)
        }
        let call = Call(
            method: method.number,
            began: self.now,
            deadline: context.deadline ?? .distantFuture,
            demandsLeader: context.metadata.demandsLeader,
            isRedirectable: self.noteAttempt(context, request) == .redirect,
            isPeers: behalf != nil,
            client: ResponseAccount.Client(of: context),
            caller: behalf ?? self.caller(context),
            responder: responder
        )
        guard !self.core.isBehind(call.caller) else { return self.serveLater(call, request, serve) }
        do throws(GRPCError) {
            try serve(self, request, call)
        } catch {
            self.refuse(call, error)
        }
    }

    /// A client may bring its token sooner than the log does.
    private func serveLater(_ call: Call, _ request: ByteBuffer, _ serve: @escaping Method.Unary) {
        self.ask(.readBarrier, isRedirectable: call.isRedirectable) { outcome in
            do throws(GRPCError) {
                if case .failed(let error) = outcome {
                    throw self.status(self.error(ofBarrier: error))
                }
                try serve(self, request, call)
            } catch {
                self.refuse(call, error)
            }
        }
    }

    /// The end of a call whose preliminary read has failed.
    ///
    /// etcd has no such read, so without a leader the call ends as a write does, and its client tries elsewhere.
    func error(ofBarrier error: EtcdError) -> EtcdError {
        self.core.leader == 0 && error != .redirected ? .notProposed : error
    }

    func open(_ method: Method, _ sink: any StreamSink) -> any StreamHandler {
        guard case .stream(let servesLearner, let make) = method.serving else {
            preconditionFailure("\(method.shape.name) is not a stream")
        }
        self.beginTurn()
        let stream = CountedStream(self, method, sink)
        do throws(GRPCError) {
            if self.tryRedirect(sink) { return stream }
            // A stream that a redirect has ended comes back, and lasts as long as it would on etcd.
            let wasRedirected = self.redirectedPeers.contains(sink.context.peer)
            let isResumed = wasRedirected && sink.context.isResumable && !self.isLeaderOverdue
            try self.admit(
                demandsLeader: sink.context.metadata.demandsLeader && !isResumed,
                isRedirectable: false,
                servesLearner: servesLearner
            )
            stream.handler = make(self, stream)
            let context = sink.context
            if self.hasUncheckedToken(context) || self.core.isBehind(self.caller(context)) {
                self.holdUntilCallerIsKnown(stream)
            } else {
                stream.retainToken()
            }
        } catch {
            sink.fail(error)
        }
        return stream
    }

    private func holdUntilCallerIsKnown(_ stream: CountedStream) {
        stream.hold()
        self.checkToken(stream.context) { error in
            if let error { return stream.fail(self.status(error)) }
            stream.retainToken()
            guard self.core.isBehind(self.caller(stream.context)) else { return stream.release() }
            self.ask(.readBarrier) { outcome in
                guard case .failed(let error) = outcome else { return stream.release() }
                stream.fail(self.status(error))
            }
        }
    }

    /// Refuses what this member does not take as it stands, in etcd's order.
    ///
    /// Rights, alarms and limits are the core's to judge, which knows what a request touches and costs.
    func admit(demandsLeader: Bool, isRedirectable: Bool, servesLearner: Bool) throws(GRPCError) {
        if self.core.isLearner, !servesLearner { throw self.status(.notSupportedForLearner) }
        if demandsLeader, self.core.leader == 0 {
            throw self.status(isRedirectable && self.core.isRedirecting ? .redirected : .noLeader)
        }
    }

    /// Has the core answer a call.
    func ask(_ request: ReplicaRequest, for call: Call) {
        let token = self.pending.add(.call(call), isRedirectable: call.isRedirectable)
        self.request(request, of: call, token)
        self.scheduleTurn()
    }

    /// What the core has answered, for a service that goes on from there.
    func message<Message: WireMessage>(
        of outcome: PendingCalls.Outcome
    ) throws(GRPCError) -> Message {
        switch outcome {
        case .message(let bytes): return try ByteBuffer(bytes: bytes).message()
        case .failed(let error): throw self.status(error)
        case .forward: throw self.status(.notLeader)
        }
    }

    // The end of a call.

    func reply(to call: Call, bytes: ResponseBytes) {
        if !call.isPeers { self.countSent(bytes: bytes.count, call.method) }
        self.noteEnd(of: call, .ok)
        call.responder.succeed(bytes)
    }

    func refuse(_ call: Call, _ error: GRPCError) {
        if !call.isPeers, Method.all[call.method].shape.path == RPC.memberPromote {
            // Other messages may quote the request, and would make ever new series.
            let reason = EtcdError(code: error.code.rawValue, message: error.message)?.message
            self.counts.failedPromotions[reason ?? "other", default: 0] += 1
        }
        self.noteEnd(of: call, error.code)
        call.responder.fail(error)
    }

    func reply(to call: Call, with message: some WireMessage) {
        self.reply(to: call, .success(message.encode()))
    }

    func reply(to call: Call, _ result: Result<[UInt8], GRPCError>) {
        switch result {
        case .success(let bytes):
            self.reply(to: call, bytes: ResponseBytes(ByteBuffer(bytes: bytes)))
        case .failure(let error): self.refuse(call, error)
        }
    }

    /// An error as calls end with it, with the code of the version that is shown.
    func status(_ error: EtcdError) -> GRPCError {
        let code = self.configuration.compatibility == .v35 ? error.code : error.codeFrom36
        return GRPCError(
            code: GRPCStatusCode(rawValue: code.rawValue) ?? .unknown,
            message: error.message
        )
    }

    func noteEnd(of call: Call, _ code: GRPCStatusCode) {
        guard !call.isPeers else { return }
        self.countEnd(
            call.responder.isOpen ? code : call.abandonment,
            call.method,
            began: call.began
        )
        let took = self.now - call.began
        if took > self.configuration.slowCall { self.tellSlow(call, took) }
    }

    /// One line a second at most: what holds one call up holds up thousands.
    private func tellSlow(_ call: Call, _ took: Int64) {
        guard self.now - self.slowCalls.toldAt >= 1_000_000_000 else {
            self.slowCalls.untold += 1
            return
        }
        self.logger.warn(
            "request stats",
            .text("time spent", "\(took / 1_000_000)ms"),
            .text("remote", call.responder.peer),
            .text("response type", Method.all[call.method].shape.path),
            .number("slow calls since the last line", self.slowCalls.untold)
        )
        self.slowCalls = (toldAt: self.now, untold: 0)
    }
}

extension Call {
    /// Why a caller did not wait for its answer.
    fileprivate var abandonment: GRPCStatusCode {
        self.deadline <= .now() ? .deadlineExceeded : .cancelled
    }
}
