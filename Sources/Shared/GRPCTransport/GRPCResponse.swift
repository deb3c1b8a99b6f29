public import NIOCore

public struct GRPCResponse: Sendable {
    public var message: ByteBuffer
    /// Metadata sent before the message, without gRPC's own fields.
    public var headers: GRPCMetadata
    public var trailers: GRPCMetadata
}
