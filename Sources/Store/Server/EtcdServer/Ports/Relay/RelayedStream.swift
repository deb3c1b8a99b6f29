import GRPCTransport
import NIOCore

/// A stream whose connection is on a client thread: the port's handler there, and the member's sink.
///
/// Requests that are already queued still arrive after `pauseReading`.
final class RelayedStream: Sendable {
    let context: CallContext
    private let link: MemberLink
    private let port: NIOLoopBound<any StreamSink>
    private let handler: NIOLoopBoundBox<(any StreamHandler)?>
    /// Whether the member has ended the stream, after which its handler hears only `closed`.
    private let hasEnded: NIOLoopBoundBox<Bool>
    private let window = SendWindow()

    /// Opens the stream, from the client thread.
    init(_ method: Method, _ port: any StreamSink, _ link: MemberLink) {
        self.context = port.context
        self.link = link
        self.port = NIOLoopBound(port, eventLoop: link.clientLoop)
        self.handler = .makeEmptyBox(eventLoop: link.member.eventLoop)
        self.hasEnded = .makeBoxSendingValue(false, eventLoop: link.member.eventLoop)
        link.toMember.send(bytes: self.context.metadataBytes) {
            self.handler.value = link.member.value.open(method, self)
        }
    }
}

// On the client thread.

extension RelayedStream: StreamHandler {
    func received(_ message: ByteBuffer) {
        self.link.toMember.send(bytes: message.readableBytes) {
            self.openHandler?.received(message)
        }
    }

    func requestsEnded() { self.link.toMember.send { self.openHandler?.requestsEnded() } }

    func becameWritable() { self.updateWindow(passed: 0) }

    func closed(_ error: GRPCError?) {
        self.link.toMember.send {
            self.hasEnded.value = true
            let handler = self.handler.value.take()
            handler?.closed(error)
        }
    }

    private func updateWindow(passed bytes: Int) {
        guard self.window.update(passed: bytes, isPortWritable: self.port.value.isWritable) else {
            return
        }
        self.link.toMember.send { self.openHandler?.becameWritable() }
    }
}

// On the consensus thread.

extension RelayedStream: StreamSink {
    private var openHandler: (any StreamHandler)? { self.hasEnded.value ? nil : self.handler.value }

    var isWritable: Bool { !self.hasEnded.value && self.window.isOpen }

    func send(_ message: ByteBuffer) { self.send(ResponseBytes(message)) }

    func send(_ message: ResponseBytes) {
        self.window.add(message.count)
        self.link.toClient.send {
            self.port.value.send(message)
            self.updateWindow(passed: message.count)
        }
    }

    func send(_ start: ByteBuffer, _ rest: SharedBytes) {
        let count = start.readableBytes + rest.count
        self.window.add(count)
        self.link.toClient.send {
            self.port.value.send(start, rest)
            self.updateWindow(passed: count)
        }
    }

    func succeed() {
        self.hasEnded.value = true
        self.link.toClient.send { self.port.value.succeed() }
    }

    func fail(_ error: GRPCError) {
        self.hasEnded.value = true
        self.link.toClient.send { self.port.value.fail(error) }
    }

    func hold(_ share: ResponseShare) { self.link.toClient.send { self.port.value.hold(share) } }

    func pauseReading() { self.link.toClient.send { self.port.value.pauseReading() } }
    func resumeReading() { self.link.toClient.send { self.port.value.resumeReading() } }
}
