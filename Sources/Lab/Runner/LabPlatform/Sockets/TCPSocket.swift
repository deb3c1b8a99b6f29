import CPlatform
import Glibc
package import Platform

/// A TCP socket that never blocks.
///
/// It is open until `close` or `reset`. While nothing is awaited of it, nothing is heard of it, not
/// even that its connection has died.
@SocketActor
package final class TCPSocket {
    package enum Arrival {
        /// These bytes, valid until the next read of any socket; the last of them came `age`
        /// nanoseconds ago.
        case bytes(UnsafeRawBufferPointer, age: Int64)
        case nothing
        /// The other end will send no more.
        case end
        case failure
    }

    /// What is read from any socket lies here until it has gone on.
    private static let landing = UnsafeMutableRawBufferPointer.allocate(
        byteCount: 256 * 1024,
        alignment: 64
    )

    private let descriptor: Int32
    private var number: UInt64?
    private var awaited: SocketEvents = []
    package private(set) var isOpen = true

    private init(_ descriptor: Int32) { self.descriptor = descriptor }

    private init(_ operation: String, _ end: IPSocketAddress) throws(PlatformError) {
        let kind = SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue | SOCK_NONBLOCK.rawValue
        self.descriptor = socket(end.family, Int32(kind), 0)
        guard self.descriptor >= 0 else { throw PlatformError(operation, "\(end)") }
    }

    /// Takes an address without listening there: it stays ours while nobody is to be reached.
    ///
    /// Linux lets a listener share it, as both allow reuse.
    package static func hold(_ end: IPSocketAddress) throws(PlatformError) -> TCPSocket {
        let made = try TCPSocket("binding", end)
        made.set(SOL_SOCKET, SO_REUSEADDR, 1)
        guard end.withAddress({ bind(made.descriptor, $0, $1) == 0 }) else {
            throw made.abandoned("binding", end)
        }
        return made
    }

    /// Accepts connections at an address; while one of them is not read, the kernel takes in
    /// `receiveBuffer` bytes for it.
    package static func listen(
        at end: IPSocketAddress,
        receiveBuffer: Int32
    ) throws(PlatformError) -> TCPSocket {
        let made = try Self.hold(end)
        made.set(SOL_SOCKET, SO_RCVBUF, receiveBuffer)
        guard Glibc.listen(made.descriptor, 1024) == 0 else {
            throw made.abandoned("listening on", end)
        }
        return made
    }

    /// Makes an IPv4 listener drop handshakes without an answer, or take them again.
    ///
    /// It demands a TTL that no ordinary packet has, which needs no privilege.
    package func dropHandshakes(_ drops: Bool) {
        self.set(Int32(IPPROTO_IP), IP_MINTTL, drops ? 255 : 0)
    }

    /// Closes a socket that came to nothing, and says why it did.
    private func abandoned(_ operation: String, _ end: IPSocketAddress) -> PlatformError {
        let error = PlatformError(operation, "\(end)")
        self.close()
        return error
    }

    /// Begins to connect; it is writable once that has succeeded, and over when it has not.
    ///
    /// Without a `source` the system chooses one. `bound` is told the socket's own end before the first
    /// packet leaves.
    package static func dial(
        _ end: IPSocketAddress,
        from source: IPSocketAddress? = nil,
        receiveBuffer: Int32,
        bound: (IPSocketAddress) -> Void = { _ in }
    ) throws(PlatformError) -> TCPSocket {
        let made = try TCPSocket("dialling", end)
        made.set(SOL_SOCKET, SO_RCVBUF, receiveBuffer)
        made.prepare()
        // Five attempts, which take half a minute.
        made.set(Int32(IPPROTO_TCP), TCP_SYNCNT, 4)
        let isBound = source.map { $0.withAddress { bind(made.descriptor, $0, $1) == 0 } } ?? true
        if isBound, source != nil, let own = made.local { bound(own) }
        guard isBound,
            end.withAddress({ connect(made.descriptor, $0, $1) == 0 }) || errno == EINPROGRESS
        else {
            throw made.abandoned("dialling", end)
        }
        return made
    }

    /// The next connection that waits at this listener; nil when there is none.
    ///
    /// Throws when the system lacks what it takes, while the connection goes on waiting.
    package func accept() throws(PlatformError) -> TCPSocket? {
        let descriptor = tern_accept(self.descriptor)
        guard descriptor >= 0 else {
            guard [EMFILE, ENFILE, ENOBUFS, ENOMEM].contains(-descriptor) else { return nil }
            throw PlatformError("accepting", "a connection", code: -descriptor)
        }
        let accepted = TCPSocket(descriptor)
        accepted.prepare()
        return accepted
    }

    private func prepare() {
        self.set(Int32(IPPROTO_TCP), TCP_NODELAY, 1)
        _ = tern_stamp_arrivals(self.descriptor)
    }

    private func set(_ level: Int32, _ name: Int32, _ value: Int32) {
        var value = value
        setsockopt(self.descriptor, level, name, &value, socklen_t(MemoryLayout<Int32>.size))
    }

    package var local: IPSocketAddress? {
        IPSocketAddress { getsockname(self.descriptor, $0, &$1) }
    }

    package var remote: IPSocketAddress? {
        IPSocketAddress { getpeername(self.descriptor, $0, &$1) }
    }

    /// Whether the connection has died, though it may still hold bytes that came before.
    package var hasFailed: Bool {
        guard self.isOpen else { return true }
        var wait = pollfd(fd: self.descriptor, events: 0, revents: 0)
        return poll(&wait, 1, 0) > 0 && Int32(wait.revents) & POLLERR != 0
    }

    // Waiting.

    /// Has `user` told of these events from now on, and of no others.
    package func await(_ events: SocketEvents, for user: any SocketUser) {
        guard self.isOpen && events != self.awaited else { return }
        self.awaited = events
        switch (self.number, events.isEmpty) {
        case (nil, true): break
        case (nil, false): self.number = SocketLoop.add(self.descriptor, events, for: user)
        case (let number?, false): SocketLoop.change(self.descriptor, events, of: number)
        case (let number?, true):
            SocketLoop.remove(self.descriptor, number)
            self.number = nil
        }
    }

    // Bytes.

    package func receive() -> Arrival {
        guard self.isOpen else { return .failure }
        var age: Int64 = 0
        let landing = Self.landing
        let count = tern_receive(self.descriptor, landing.baseAddress, landing.count, &age)
        return switch count {
        case 1...: .bytes(UnsafeRawBufferPointer(rebasing: landing[..<count]), age: age)
        case 0: .end
        case -Int(EAGAIN): .nothing
        default: .failure
        }
    }

    /// Sends as much as there is room for; returns how much that was, or nil when the connection has
    /// died.
    package func send(_ bytes: UnsafeRawBufferPointer) -> Int? {
        guard self.isOpen else { return nil }
        while true {
            let sent = Glibc.send(
                self.descriptor,
                bytes.baseAddress,
                bytes.count,
                Int32(MSG_NOSIGNAL)
            )
            if sent >= 0 { return sent }
            if errno == EAGAIN { return 0 }
            if errno != EINTR { return nil }
        }
    }

    package func finishSending() {
        shutdown(self.descriptor, Int32(SHUT_WR))
    }

    // The end.

    /// Closes it; what was sent still arrives.
    package func close() {
        guard self.isOpen else { return }
        if let number = self.number { SocketLoop.remove(self.descriptor, number) }
        self.isOpen = false
        Glibc.close(self.descriptor)
    }

    /// Closes it so that the other end hears of a connection that cannot go on.
    package func reset() {
        guard self.isOpen else { return }
        // With a linger time of zero the kernel sends RST instead of FIN.
        var option = linger(l_onoff: 1, l_linger: 0)
        let size = socklen_t(MemoryLayout<linger>.size)
        setsockopt(self.descriptor, SOL_SOCKET, SO_LINGER, &option, size)
        self.close()
    }
}
