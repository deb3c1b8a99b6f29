import NIOCore
import NIOHTTP1

/// An HTTP request that came by a client thread and is served on the consensus thread, such as one for `/health`.
final class RelayedExchange: Sendable {
    private typealias Served = (reader: any HTTPReader, reply: HTTPReply)

    private let link: MemberLink
    /// The client thread's reply, of which only the connection is used.
    private let port: NIOLoopBound<HTTPReply>
    /// Nil once the response has ended, or the connection.
    private let served: NIOLoopBoundBox<Served?>
    private let window = SendWindow()

    /// Starts the request, from the client thread.
    init(_ port: HTTPReply, _ link: MemberLink, _ handler: @escaping MemberAccess.HTTPHandler) {
        self.link = link
        self.port = NIOLoopBound(port, eventLoop: link.clientLoop)
        self.served = .makeEmptyBox(eventLoop: link.member.eventLoop)
        let (request, headers) = (port.request, port.headers)
        let headerBytes = request.headers.reduce(0) {
            $0 + $1.name.utf8.count + $1.value.utf8.count
        }
        link.toMember.send(bytes: request.uri.utf8.count + headerBytes) {
            let reply = HTTPReply(to: request, on: self)
            reply.headers = headers
            let reader = handler(link.member.value, reply)
            if reply.connection != nil { self.served.value = (reader, reply) }
        }
    }
}

// On the client thread.

extension RelayedExchange: HTTPReader {
    func received(_ piece: ByteBuffer) {
        self.link.toMember.send(bytes: piece.readableBytes) { self.reader?.received(piece) }
    }

    func bodyEnded() { self.link.toMember.send { self.reader?.bodyEnded() } }

    func becameWritable() { self.updateWindow(passed: 0) }

    func closed() {
        self.link.toMember.send {
            let served = self.served.value.take()
            served?.reply.connectionEnded()
            served?.reader.closed()
        }
    }

    private func updateWindow(passed bytes: Int) {
        guard self.window.update(passed: bytes, isPortWritable: self.port.value.isWritable) else {
            return
        }
        self.link.toMember.send { self.reader?.becameWritable() }
    }
}

// On the consensus thread.

extension RelayedExchange: HTTPOutput {
    private var reader: (any HTTPReader)? { self.served.value?.reader }

    var isWritable: Bool { self.window.isOpen }

    func write(_ part: HTTPServerResponsePart) {
        let count = if case .body(let data) = part { data.readableBytes } else { 0 }
        self.window.add(count)
        self.link.toClient.send {
            self.port.value.connection?.write(part)
            self.updateWindow(passed: count)
        }
    }

    func endResponse(keepsAlive: Bool) {
        self.served.value = nil
        self.link.toClient.send {
            self.port.value.connection?.endResponse(keepsAlive: keepsAlive)
            self.port.value.connectionEnded()
        }
    }

    func abort() { self.link.toClient.send { self.port.value.abort() } }

    func pauseReading(_ isPaused: Bool) {
        self.link.toClient.send { self.port.value.pauseReading(isPaused) }
    }
}
