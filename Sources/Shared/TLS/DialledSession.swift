import NIOCore

/// The client's side of a connection, for who moves the bytes themselves.
package struct DialledSession {
    private let session: TLSSession

    package init(_ tls: TLSContext, host: String, protocols: [String]) throws(TLSError) {
        let name = tls.settings.serverName ?? host
        self.session = try TLSSession(tls, server: name, protocols: protocols)
    }

    /// Takes what came, nothing at first, and goes on with the handshake; whether it is complete.
    package func shakeHands(_ arrived: some Sequence<UInt8>) throws(TLSError) -> Bool {
        self.session.inbound.writeBytes(arrived)
        return try self.session.shakeHands()
    }

    /// Takes what came after the handshake, and returns what it completes of the server's words.
    package func read(_ arrived: some Sequence<UInt8>) throws(TLSError) -> [UInt8] {
        self.session.inbound.writeBytes(arrived)
        var plain = ByteBuffer()
        try self.session.read(into: &plain)
        return Array(plain.readableBytesView)
    }

    package func write(_ plain: [UInt8]) throws(TLSError) {
        try self.session.write(ByteBuffer(bytes: plain))
    }

    /// What has to be sent by now.
    package func takeOutbound() -> [UInt8] {
        defer { self.session.outbound.clear() }
        return Array(self.session.outbound.readableBytesView)
    }
}
