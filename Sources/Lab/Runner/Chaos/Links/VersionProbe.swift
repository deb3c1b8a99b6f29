import Launchers
import LabPlatform
import Platform
import TLS

package struct VersionAnswer: Hashable, Sendable {
    /// Whether an answer came.
    package var answered = false
    /// Whether nobody listened, or the connection was reset.
    package var refused = false
    /// From the request to its answer, or to the end of the wait.
    package var elapsed: Duration = .zero
    /// What the connection carried, as seen by the proxy; empty when asked directly.
    package var traffic = ConnectionTraffic()
}

/// A request `GET /version`, which etcd answers on its peer and its client port without touching
/// any state, and which needs no leader: a sign of life of the process and of the way to it.
///
/// At a port with TLS the server's hello is the answer, so that a probe stays one round trip, which is
/// what a slow link is judged by. Only a padded request, which no hello could hold, is sent after it.
@SocketActor
final class VersionProbe: SocketUser {
    private let socket: TCPSocket
    private let padding: Int
    private let traffic: () -> ConnectionTraffic
    private var answer = VersionAnswer()
    private var started = MonotonicClock.now()
    private var isConnected = false
    private let session: DialledSession?
    private var isAsked = false
    private var done: CheckedContinuation<VersionAnswer, Never>?

    /// Asks once, and returns the result within `limit`.
    ///
    /// - Parameters:
    ///   - target: Whom to ask.
    ///   - source: The local address; loopback by default.
    ///   - namespace: The network namespace of that address; nil for that of this process.
    ///   - tls: What to speak; nil for plain text.
    ///   - padding: Further bytes in the request, to measure a rate.
    ///   - limit: How long to wait for the answer.
    ///   - dialling: Told the local port before the first packet leaves.
    ///   - traffic: Says what the connection has carried, before it ends.
    /// - Returns: How far it came, and in what time.
    static func ask(
        _ target: IPSocketAddress,
        from source: IPSocketAddress? = nil,
        in namespace: NetworkNamespace? = nil,
        tls: TLSContext?,
        padding: Int = 0,
        limit: Duration,
        dialling: (Int) -> Void = { _ in },
        traffic: @escaping () -> ConnectionTraffic = { ConnectionTraffic() }
    ) async -> VersionAnswer {
        func dial() throws -> TCPSocket {
            try TCPSocket.dial(
                target,
                from: source ?? .loopback(like: target),
                receiveBuffer: Proxy.receiveBuffer,
                bound: { dialling($0.port) }
            )
        }
        guard let socket = try? namespace?.enter(dial) ?? dial() else {
            return VersionAnswer(refused: true)
        }
        let session = tls.flatMap {
            try? DialledSession($0, host: target.hostText, protocols: ["http/1.1"])
        }
        let probe = VersionProbe(socket, session, padding: padding, traffic: traffic)
        let deadline = MonotonicClock.now() + limit.nanoseconds
        let expiry = TimerQueue.shared.make(at: deadline) { probe.finish() }
        defer { TimerQueue.shared.cancel(expiry) }
        return await withCheckedContinuation { continuation in
            probe.done = continuation
            socket.await(.writable, for: probe)
        }
    }

    private init(
        _ socket: TCPSocket,
        _ session: DialledSession?,
        padding: Int,
        traffic: @escaping () -> ConnectionTraffic
    ) {
        self.socket = socket
        self.session = session
        self.padding = padding
        self.traffic = traffic
    }

    func socketIsReady(_ events: SocketEvents) {
        guard events.isDisjoint(with: .over) || self.isConnected else { return self.refused() }
        if !self.isConnected {
            self.isConnected = true
            _ = try? self.session?.shakeHands([])
            self.started = MonotonicClock.now()
            self.send(self.session?.takeOutbound() ?? self.request)
            self.socket.await(.readable, for: self)
        } else if case .bytes(let bytes, _) = self.socket.receive() {
            guard let session = self.session else { return self.take(bytes) }
            guard self.padding > 0 else { return self.takeHello(bytes, session) }
            do { try self.converse(bytes, session) } catch { self.refused() }
        } else {
            self.refused()
        }
    }

    private var request: [UInt8] {
        let filling =
            self.padding == 0 ? "" : "X-Padding: \(String(repeating: "x", count: self.padding))\r\n"
        return Array(
            "GET /version HTTP/1.1\r\nHost: probe\r\nConnection: close\r\n\(filling)\r\n".utf8
        )
    }

    private func send(_ bytes: [UInt8]) {
        // However slow the link, a socket's buffer takes a request whole.
        _ = bytes.withUnsafeBytes { self.socket.send($0) }
    }

    private func take(_ answer: some Sequence<UInt8>) {
        // A server that speaks only gRPC answers with a SETTINGS or a GOAWAY frame (RFC 9113, section 3.4).
        let isFrame =
            answer.starts(with: [0, 0])
            && answer.dropFirst(3).prefix(1).contains { $0 == 4 || $0 == 7 }
        self.answer.answered = answer.starts(with: "HTTP/1.".utf8) || isFrame
        self.finish()
    }

    private func takeHello(_ bytes: UnsafeRawBufferPointer, _ session: DialledSession) {
        // A record of the handshake, RFC 8446 §5.1.
        self.answer.answered = bytes.starts(with: [22, 3])
        self.finish {
            // The member would log a handshake that is broken off as a refusal.
            guard (try? session.shakeHands(bytes)) == true else { return self.socket.reset() }
            self.send(session.takeOutbound())
            self.socket.close()
        }
    }

    private func converse(_ bytes: UnsafeRawBufferPointer, _ session: DialledSession) throws {
        if self.isAsked {
            let answer = try session.read(bytes)
            if !answer.isEmpty { self.take(answer) }
            return
        }
        self.isAsked = try session.shakeHands(bytes)
        if self.isAsked { try session.write(self.request) }
        self.send(session.takeOutbound())
    }

    private func refused() {
        self.answer.refused = true
        self.finish()
    }

    private func finish(ending: (() -> Void)? = nil) {
        guard let done = self.done else { return }
        self.done = nil
        self.answer.elapsed = .nanoseconds(MonotonicClock.now() - self.started)
        self.answer.traffic = self.traffic()
        // By a reset, so that a cut holds no request that nobody waits for.
        if let ending { ending() } else { self.socket.reset() }
        done.resume(returning: self.answer)
    }
}
