import NIOCore

/// One call as its server's event loop sees it.
final class ServerCall: HTTP2Stream {
    /// The method's place in the table; nil while unknown, and for paths nobody serves.
    var method: Int?

    // What the request's header fields said.
    var unknownPath = ""
    var isPost = false
    var isGRPC = false
    var encoding: String?
    var timeout: TimeAmount?
    var isTimeoutMalformed = false
    var hasClientAPIVersion = false
    var metadata = GRPCMetadata()
    var hasRequest = false

    // For a request that is not gRPC; see `HTTP2Exchange`.
    var otherMethod = ""
    var httpHeaders: [(String, String)] = []
    var isExchange = false

    var deadline: NIODeadline?

    var request: ByteBuffer?
    var isUnary = false

    /// Bytes of this unary call's response that count against the connection's limit.
    var countedBytes = 0
    var observer: (any OutputObserver)?
    /// Whether it is in its handler's `changedCalls`.
    var hasChangedOutput = false

    /// Whether the response's header fields are submitted, and whether its status is settled.
    var hasResponse = false
    var isAnswered = false
    var failure: GRPCError?
    var responseTrailers = GRPCMetadata()

    var onCancel: (@Sendable () -> Void)?
    var streamHandler: (any GRPCServerStreamHandler)?
    var task: Task<Void, Never>?

    /// Set when the handler was told that the stream is full.
    var owesWritable = false
    /// For a response that is sent in pieces, which has no stream handler.
    var onWritable: (() -> Void)?
    var isReadingPaused = false
    /// Set while so much is unsent that further requests, which would add to it, are held back.
    var isBackedUp = false
    var holdsRequests: Bool { self.isReadingPaused || self.isBackedUp }
    var heldBack: [(message: ByteBuffer, credit: Int)] = []
    /// Whether the end of the requests is held back behind them.
    var holdsEnd = false

    override func reset() {
        super.reset()
        self.method = nil
        if !self.unknownPath.isEmpty { self.unknownPath = "" }
        self.isPost = false
        self.isGRPC = false
        self.encoding = nil
        self.timeout = nil
        self.isTimeoutMalformed = false
        self.hasClientAPIVersion = false
        if !self.metadata.isEmpty { self.metadata = [] }
        self.hasRequest = false
        if !self.httpHeaders.isEmpty { self.httpHeaders = [] }
        self.isExchange = false
        self.deadline = nil
        self.request = nil
        self.isUnary = false
        self.countedBytes = 0
        self.observer = nil
        self.hasChangedOutput = false
        self.hasResponse = false
        self.isAnswered = false
        self.failure = nil
        if !self.responseTrailers.isEmpty { self.responseTrailers = [] }
        self.onCancel = nil
        self.streamHandler = nil
        self.task = nil
        self.owesWritable = false
        self.onWritable = nil
        self.isReadingPaused = false
        self.isBackedUp = false
        if !self.heldBack.isEmpty { self.heldBack = [] }
        self.holdsEnd = false
    }
}
