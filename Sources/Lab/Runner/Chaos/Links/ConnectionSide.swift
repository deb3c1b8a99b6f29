import LabPlatform
import Platform

/// One of the two sockets of a proxied connection: the dialler's, or the listener's.
///
/// It is read when its outgoing pump has room, and only then. While it is not, nobody hears that it
/// died; the pump asks before it goes on.
@SocketActor
final class ConnectionSide: SocketUser {
    /// Kept until both sides are closed; the connection in turn keeps both sides.
    private var connection: ProxiedConnection?
    private var socket: TCPSocket?
    private var isConnected = false
    /// No socket will come any more, or the one there was is closed.
    private(set) var isGone = false
    private var isRead = false
    private var wasPaused = false
    /// Since when it has been read again after a pause, which is nobody's delay.
    ///
    /// What came before it was read at all has waited for the lab to find out whose it is.
    private var readSince: Int64 = 0
    private var hasReceivedEnd = false
    /// Bytes there was no room for in the socket, from `unsentStart` on.
    private var unsent: [UInt8] = []
    private var unsentStart = 0
    /// Whether no more will be sent here once everything is.
    private var isFinishing = false
    private var hasFinished = false

    init(_ connection: ProxiedConnection) {
        self.connection = connection
    }

    /// Whether it takes what comes next; behind the end of a stream that can still be a reset.
    var acceptsBytes: Bool { self.isConnected && self.unsent.isEmpty }

    /// Whether the connection at this side has died, heard of or not, before both its ends had finished.
    var hasFailed: Bool {
        guard !(self.hasReceivedEnd && self.hasFinished) else { return false }
        return self.socket?.hasFailed ?? self.isGone
    }

    func accepted(_ socket: TCPSocket) {
        self.socket = socket
        self.isConnected = true
    }

    /// Takes a connection that is being dialled.
    func dialled(_ socket: TCPSocket) {
        self.socket = socket
        self.await()
    }

    /// There will be no socket on this side: its listener could not be reached.
    func giveUp() {
        guard !self.isGone else { return }
        self.isGone = true
        self.leave()
    }

    /// Reads from now on, or leaves what comes to the kernel.
    func read(_ wanted: Bool) {
        guard wanted != self.isRead else { return }
        self.isRead = wanted
        if !wanted { self.wasPaused = true }
        if wanted && self.wasPaused { self.readSince = MonotonicClock.now() }
        self.await()
    }

    private func await() {
        guard let socket = self.socket else { return }
        var events: SocketEvents = []
        if !self.isConnected || !self.unsent.isEmpty { events.insert(.writable) }
        if self.isConnected && self.isRead && !self.hasReceivedEnd { events.insert(.readable) }
        socket.await(events, for: self)
    }

    // Sending.

    /// Sends bytes, while it accepts them, and says whether the connection still lives.
    ///
    /// Whoever hears that it does not calls `died` when nothing is left to do before.
    func send(_ bytes: UnsafeRawBufferPointer) -> Bool {
        guard let sent = self.socket?.send(bytes) else { return false }
        guard sent < bytes.count else { return true }
        self.unsent.append(contentsOf: bytes[sent...])
        self.await()
        return true
    }

    /// Passes on that the other end will send no more, once everything before it is sent.
    func finishSending() {
        self.isFinishing = true
        self.finishIfSent()
    }

    private func finishIfSent() {
        guard self.isFinishing && !self.hasFinished && self.isConnected && self.unsent.isEmpty
        else {
            return
        }
        self.hasFinished = true
        self.socket?.finishSending()
        self.closeIfOver()
    }

    private func sendRest() {
        guard !self.unsent.isEmpty else { return }
        let sent = self.unsent.withUnsafeBytes { bytes in
            self.socket?.send(UnsafeRawBufferPointer(rebasing: bytes[self.unsentStart...]))
        }
        guard let sent else { return self.died() }
        self.unsentStart += sent
        guard self.unsentStart >= self.unsent.count else { return }
        self.unsent.removeAll(keepingCapacity: true)
        self.unsentStart = 0
        self.await()
        self.finishIfSent()
        self.connection?.pump(to: self).advance()
    }

    // What the socket reports.

    func socketIsReady(_ events: SocketEvents) {
        guard self.isConnected else { return self.dialEnded(events) }
        if events.contains(.writable) { self.sendRest() }
        if !events.isDisjoint(with: [.readable, .over]) { self.receive() }
    }

    private func dialEnded(_ events: SocketEvents) {
        guard events.isDisjoint(with: .over) else {
            self.socket?.close()
            self.connection?.dialFailed()
            return
        }
        self.isConnected = true
        self.await()
        self.connection?.listenerAnswered()
    }

    private func receive() {
        guard let connection = self.connection, let socket = self.socket else { return }
        let pump = connection.pump(from: self)
        switch socket.receive() {
        case .bytes(let bytes, let age):
            pump.received(bytes, delay: self.delay(of: age))
        case .nothing:
            break
        case .end:
            self.hasReceivedEnd = true
            self.await()
            pump.sourceFinished()
            self.closeIfOver()
        case .failure:
            self.died()
        }
    }

    /// For how long bytes of that age have waited for this thread alone.
    private func delay(of age: Int64) -> Int64 {
        guard age > 1_000_000 else { return age }
        return min(age, MonotonicClock.now() - self.readSince)
    }

    // The end.

    /// The connection is dead at this side: tells both pumps.
    func died() {
        guard let connection = self.connection, !self.isGone else { return }
        self.close(reset: false)
        connection.pump(to: self).sinkWasReset()
        connection.pump(from: self).sourceWasReset()
        self.leave()
    }

    func reset() {
        guard self.socket != nil, !self.isGone else { return }
        self.close(reset: true)
        self.leave()
    }

    private func closeIfOver() {
        guard self.hasReceivedEnd && self.hasFinished && !self.isGone else { return }
        self.close(reset: false)
        self.leave()
    }

    private func close(reset: Bool) {
        self.isGone = true
        self.isConnected = false
        if reset { self.socket?.reset() } else { self.socket?.close() }
    }

    private func leave() {
        let connection = self.connection
        self.connection = nil
        connection?.sideClosed()
    }
}
