package import Basics
package import EtcdAPI

/// The messages that the gateway reads or writes, each with its type.
package let gatewayMessages: [(schema: MessageSchema, type: any RandomMessage.Type)] =
    GatewayRoute.all.flatMap { [$0.request, $0.response] }.compactMap { schema in
        everyMessage.first { "\($0)" == schema.name }.map { (schema, $0) }
    }

extension RandomMessage {
    /// A random message, and what the gateway writes for it.
    package static func randomJSON(
        _ schema: MessageSchema,
        using random: inout SeededRandom
    ) throws(WireError) -> (wire: [UInt8], text: [UInt8]) {
        let wire = Self.random(using: &random, depth: 4).encode()
        var writer = JSONWriter()
        try schema.write(wire.span, to: &writer)
        return (wire, writer.bytes)
    }

    /// The bytes as this type writes them.
    package static func canonical(_ bytes: [UInt8]) throws(WireError) -> [UInt8] {
        try Self(decoding: bytes).encode()
    }
}
