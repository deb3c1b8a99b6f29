import NIOCore
import TLS

/// The TLS mode of a listener: plain text, TLS, or whichever of the two the client starts with.
struct ListenerTLS: Sendable {
    /// Nil where there is no TLS.
    let tls: TLSContext?
    /// What ALPN may agree on, the preferred first.
    let protocols: [String]
    let takesPlainText: Bool

    func admit(_ channel: any Channel, _ accept: @escaping ClientPort.Accept) throws {
        guard let tls = self.tls else { return try accept(channel) }
        let secure: ClientPort.Accept = {
            try $0.pipeline.syncOperations.addHandler(
                TLSHandler(serving: tls, protocols: self.protocols, opened: accept)
            )
        }
        guard self.takesPlainText else { return try secure(channel) }
        // TLS begins with a record of the type "handshake", which is no letter.
        let detector = ProtocolDetector { $0.first.map { $0 == 22 ? secure : accept } }
        try channel.pipeline.syncOperations.addHandler(detector)
    }
}
