import NIOCore
import NIOHTTP1
import TLS

/// The pipeline of a connection accepted from a peer.
enum PeerChannels {
    static func accept(
        _ channel: any Channel,
        tls: TLSContext?,
        for transport: PeerTransport
    ) throws {
        let pipeline = channel.pipeline.syncOperations
        if let tls { try pipeline.addHandler(TLSHandler(serving: tls, protocols: ["http/1.1"])) }
        let encoder = HTTPResponseEncoder()
        let handler = PeerServerHandler(transport: transport)
        try pipeline.addHandlers(
            encoder,
            ByteToMessageHandler(HTTPRequestDecoder(leftOverBytesStrategy: .dropBytes)),
            handler
        )
        handler.rawOutput = try pipeline.context(handler: encoder)
    }
}
