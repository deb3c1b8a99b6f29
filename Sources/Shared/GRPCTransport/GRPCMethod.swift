public import NIOCore

public struct GRPCMethod: Sendable {
    /// Answers on the event loop, before it returns.
    public typealias Unary =
        @Sendable (ByteBuffer, GRPCCallContext) throws(GRPCError) -> ByteBuffer
    /// Answers through the responder, at once or later, from any thread.
    public typealias DeferredUnary = @Sendable (ByteBuffer, GRPCResponder) -> Void
    /// Makes the object that follows one stream on the event loop.
    public typealias Stream = @Sendable (GRPCServerStream) -> any GRPCServerStreamHandler
    /// Follows one stream in a task; returning ends the call with OK.
    public typealias StreamTask = @Sendable (GRPCRequests, GRPCResponses) async throws -> Void

    enum Kind: Sendable {
        case unary(Unary)
        case deferredUnary(DeferredUnary)
        case stream(Stream)
        case streamTask(StreamTask)
    }

    /// "/package.Service/Method".
    public let path: String
    let kind: Kind

    /// A method of one request and one response, answered synchronously on the event loop.
    public static func unary(_ path: String, _ body: @escaping Unary) -> GRPCMethod {
        GRPCMethod(path: path, kind: .unary(body))
    }

    /// A method of one request and one response, answered when the server is ready to.
    ///
    /// Neither a task nor a stream is made for the call.
    public static func deferredUnary(_ path: String, _ body: @escaping DeferredUnary) -> GRPCMethod
    {
        GRPCMethod(path: path, kind: .deferredUnary(body))
    }

    /// A method with a stream in one or both directions, followed on the event loop without a task.
    public static func stream(_ path: String, _ make: @escaping Stream) -> GRPCMethod {
        GRPCMethod(path: path, kind: .stream(make))
    }

    public static func streamTask(_ path: String, _ body: @escaping StreamTask) -> GRPCMethod {
        GRPCMethod(path: path, kind: .streamTask(body))
    }
}

public struct GRPCCallContext: Sendable {
    public let path: String
    /// The caller's metadata, without gRPC's and HTTP's own fields.
    public let metadata: GRPCMetadata
    public let deadline: NIODeadline?
    /// The caller's address, "ip:port".
    public let peer: String
    /// The common name of the caller's certificate, if it has shown one that was verified and has one.
    public let commonName: String?
    /// Whether the call has the header `client-api-version`, which etcd's Go client and this package's send.
    package let hasClientAPIVersion: Bool
    /// Tells open connections apart, which the address of a Unix socket's client does not.
    package let connection: ObjectIdentifier?
    /// Whether the call came through a JSON gateway.
    package let isJSON: Bool

    package init(
        path: String,
        metadata: GRPCMetadata,
        deadline: NIODeadline?,
        peer: String,
        commonName: String? = nil,
        hasClientAPIVersion: Bool = false,
        connection: ObjectIdentifier? = nil,
        isJSON: Bool = false
    ) {
        self.isJSON = isJSON
        self.connection = connection
        self.hasClientAPIVersion = hasClientAPIVersion
        self.commonName = commonName
        self.path = path
        self.metadata = metadata
        self.deadline = deadline
        self.peer = peer
    }
}
