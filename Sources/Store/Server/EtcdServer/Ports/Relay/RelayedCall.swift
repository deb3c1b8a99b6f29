import GRPCTransport
import NIOCore

/// A unary call whose connection is on a client thread.
///
/// It carries its request and its response itself, because a closure that captures only one object needs no
/// allocation. Each variable belongs to one thread at a time, and the queues of the link order the handovers.
final class RelayedCall: @unchecked Sendable {
    let context: CallContext
    private let link: MemberLink
    private let method: Method
    /// For the client thread.
    private let port: CallResponder
    /// Set by one thread and then taken by the other.
    private var request: ByteBuffer?
    private var response: ResponseBytes?
    // For the consensus thread.
    private(set) var isOpen = true
    private var cancelled: (() -> Void)?
    private var flow: Flow?

    /// The state of a response in pieces.
    private struct Flow {
        let window: SendWindow
        let onWritable: () -> Void
        var missingBytes: Int
    }

    // On the client thread.

    init(
        _ method: Method,
        _ request: ByteBuffer,
        _ context: CallContext,
        _ port: CallResponder,
        _ link: MemberLink
    ) {
        self.method = method
        self.request = request
        self.context = context
        self.port = port
        self.link = link
    }

    func start() {
        let bytes = (self.request?.readableBytes ?? 0) + self.context.metadataBytes
        self.link.toMember.send(bytes: bytes) { self.serve() }
        switch self.port {
        case .grpc(let call): call.onCancel { self.relayCancellation() }
        case .other(let sink): sink.onCancel { self.relayCancellation() }
        }
    }

    private func relayCancellation() { self.link.toMember.send { self.cancel() } }

    private func deliver() {
        if let response = self.response.take() { self.port.succeed(response) }
    }

    private func updateWindow(_ window: SendWindow, passed bytes: Int, isPortWritable: Bool) {
        guard window.update(passed: bytes, isPortWritable: isPortWritable) else { return }
        self.link.toMember.send { self.flow?.onWritable() }
    }
}

// On the consensus thread.

extension RelayedCall: CallSink {
    var pieces: (any PieceSink)? { self }

    private func serve() {
        guard let request = self.request.take() else { return }
        self.link.member.value.call(self.method, request, self.context, .other(self))
    }

    private func cancel() {
        let cancelled = self.cancelled
        self.close()
        cancelled?()
    }

    private func close() {
        self.isOpen = false
        self.cancelled = nil
        self.flow = nil
    }

    func onCancel(_ body: @escaping () -> Void) {
        if self.isOpen { self.cancelled = body } else { body() }
    }

    func finish(_ result: Result<ByteBuffer, GRPCError>) {
        switch result {
        case .success(let response): self.succeed(ResponseBytes(response))
        case .failure(let error):
            guard self.isOpen else { return }
            self.close()
            self.link.toClient.send { self.port.fail(error) }
        }
    }

    func succeed(_ response: ResponseBytes) {
        guard self.isOpen else { return }
        self.close()
        self.response = response
        self.link.toClient.send { self.deliver() }
    }

    func succeed(_ response: ResponseBytes, ofWriteWith share: ResponseShare) {
        guard self.isOpen else { return }
        self.close()
        self.link.toClient.send { self.port.succeed(response, ofWriteWith: share) }
    }

    func hold(_ share: ResponseShare) { self.link.toClient.send { self.port.hold(share) } }
}

extension RelayedCall: PieceSink {
    var isWritable: Bool { self.flow?.window.isOpen ?? false }

    func begin(length: Int, onWritable: @escaping () -> Void) {
        guard self.isOpen else { return }
        let window = SendWindow()
        self.flow = Flow(window: window, onWritable: onWritable, missingBytes: length)
        self.link.toClient.send {
            // The port keeps this closure, and the call keeps the port.
            self.port.pieces?.begin(length: length) { [weak self = self] in
                self?.updateWindow(window, passed: 0, isPortWritable: true)
            }
            // The port may have refused the length.
            if !self.port.isOpen { self.relayCancellation() }
        }
    }

    func send(_ piece: ByteBuffer) { self.send(ResponseBytes(piece)) }

    func send(_ piece: ResponseBytes) {
        guard let window = self.flow?.window else { return }
        self.flow?.missingBytes -= piece.count
        if self.flow?.missingBytes == 0 { self.close() }
        window.add(piece.count)
        self.link.toClient.send {
            guard self.port.isOpen, let port = self.port.pieces else { return }
            port.send(piece)
            self.updateWindow(window, passed: piece.count, isPortWritable: port.isWritable)
        }
    }
}
