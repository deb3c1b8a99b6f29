import GRPCTransport
import NIOCore

/// A unary call whose connection is on a client thread.
final class RelayedCall: Sendable {
    /// The port's callbacks hold only this, because the call holds the port.
    fileprivate struct MemberState {
        var isOpen = true
        var onCancel: (() -> Void)?
        var onWritable: (() -> Void)?
        /// The bytes yet to come of a response in pieces.
        var missingBytes = 0
    }

    let context: CallContext
    private let link: MemberLink
    private let port: NIOLoopBound<CallWay>
    private let state: NIOLoopBoundBox<MemberState>
    private let window = SendWindow()

    // On the client thread.

    init(_ context: CallContext, _ port: CallWay, _ link: MemberLink) {
        self.context = context
        self.link = link
        self.port = NIOLoopBound(port, eventLoop: link.clientLoop)
        self.state = .makeBoxSendingValue(MemberState(), eventLoop: link.member.eventLoop)
    }

    func start(_ method: Method, _ request: ByteBuffer) {
        let (link, state) = (self.link, self.state)
        link.toMember.send(bytes: request.readableBytes + self.context.metadataBytes) {
            link.member.value.call(method, request, self.context, .other(self))
        }
        self.port.value.onCancel(on: link.clientLoop) { link.toMember.send { state.cancel() } }
    }
}

// On the consensus thread.

extension RelayedCall: CallOutlet {
    var isOpen: Bool { self.state.value.isOpen }
    var pieces: (any PieceOutlet)? { self }

    func onCancel(_ body: @escaping () -> Void) {
        if self.isOpen { self.state.value.onCancel = body } else { body() }
    }

    func finish(_ result: Result<ByteBuffer, GRPCError>) {
        switch result {
        case .success(let response): self.succeed(ResponseBytes(response))
        case .failure(let error): self.end { self.port.value.fail(error) }
        }
    }

    func succeed(_ response: ResponseBytes) {
        self.end { self.port.value.succeed(response) }
    }

    func hold(_ share: ResponseShare) { self.link.toClient.send { self.port.value.hold(share) } }

    private func end(with work: @escaping LoopQueue.Work) {
        guard self.isOpen else { return }
        self.state.close()
        self.link.toClient.send(work)
    }
}

extension RelayedCall: PieceOutlet {
    var isWritable: Bool { self.isOpen && self.window.isOpen }

    func begin(length: Int, onWritable: @escaping () -> Void) {
        let (link, state, window) = (self.link, self.state, self.window)
        state.value.missingBytes = length
        state.value.onWritable = onWritable
        link.toClient.send {
            self.port.value.pieces?.begin(length: length) {
                guard window.update(isPortWritable: true) else { return }
                link.toMember.send { state.resume() }
            }
            // The port may have refused the length.
            if !self.port.value.isOpen { link.toMember.send { state.cancel() } }
        }
    }

    func send(_ piece: ByteBuffer) { self.send(ResponseBytes(piece)) }

    func send(_ piece: ResponseBytes) {
        guard self.isOpen else { return }
        self.state.value.missingBytes -= piece.count
        if self.state.value.missingBytes == 0 { self.state.close() }
        self.window.add(piece.count)
        self.link.toClient.send {
            guard self.port.value.isOpen, let port = self.port.value.pieces else { return }
            port.send(piece)
            guard self.window.update(passed: piece.count, isPortWritable: port.isWritable) else {
                return
            }
            self.link.toMember.send { self.state.resume() }
        }
    }
}

extension NIOLoopBoundBox<RelayedCall.MemberState> {
    fileprivate func close() {
        self.value.isOpen = false
        self.value.onCancel = nil
    }

    fileprivate func cancel() {
        let onCancel = self.value.onCancel
        self.close()
        onCancel?()
    }

    fileprivate func resume() { self.value.onWritable?() }
}
