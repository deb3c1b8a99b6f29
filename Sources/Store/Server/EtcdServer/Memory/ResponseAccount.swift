import GRPCTransport

/// One connection's responses of one kind, which share a limit and a place in the queue.
package struct ResponseAccount: Hashable, Sendable {
    /// Each kind has a pool of its own, so none waits behind another.
    package enum Kind: Int, CaseIterable, Sendable {
        case smallRead, largeRead, write, watch

        /// The kind of a read's response that is sent whole.
        init(wholeReadOf bytes: Int) {
            self = bytes > ResponseBudget.smallBytesMax ? .largeRead : .smallRead
        }

        /// Its pool's part of the budget.
        var eighths: Int {
            switch self {
            case .largeRead: 4
            case .watch: 2
            case .smallRead, .write: 1
            }
        }
    }

    package struct Client: Hashable, Sendable {
        let connection: ObjectIdentifier?
        let isJSON: Bool

        package init(connection: ObjectIdentifier?, isJSON: Bool = false) {
            self.connection = connection
            self.isJSON = isJSON
        }

        init(of context: CallContext) {
            self.init(connection: context.connection, isJSON: context.isJSON)
        }
    }

    let kind: Kind
    let client: Client
    /// Streams take turns by connection too, but without its limit: a client may leave some unread and go
    /// on with others.
    let isStreaming: Bool

    package init(_ kind: Kind, of client: Client, isStreaming: Bool = false) {
        self.kind = kind
        self.client = client
        self.isStreaming = isStreaming
    }

    /// A write that would return up to about one value waits only for its own connection.
    ///
    /// A larger one takes turns with all others, as a stream does.
    package init(writeReturning bytes: Int, of client: Client) {
        self.init(.write, of: client, isStreaming: bytes > 2 << 20)
    }

    var streaming: Self { Self(self.kind, of: self.client, isStreaming: true) }

    /// The memory that a message takes: a buffer's capacity is a power of two, and JSON needs a second one.
    func memory(for messageBytes: Int) -> Int {
        messageBytes.roundedUpToPowerOfTwo * (self.client.isJSON ? 2 : 1)
    }
}

extension Int {
    /// Zero for a number that is not positive.
    var roundedUpToPowerOfTwo: Int {
        self > 0 ? 1 << (Self.bitWidth - (self - 1).leadingZeroBitCount) : 0
    }
}
