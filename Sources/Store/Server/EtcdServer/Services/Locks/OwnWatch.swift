import Access
import Basics
import EtcdAPI
import GRPCTransport
import NIOCore

/// A watch whose client is the member itself; it lives until it is cancelled.
final class OwnWatch: StreamSink {
    typealias Told = (Result<WatchResponse, GRPCError>) -> Void

    let context = CallContext(path: RPC.watch, metadata: [], deadline: nil, peer: "")
    private let loop: any EventLoop
    private var stream: WatchStream?
    private var told: Told?
    /// Whom its events are passed on to, if anybody: while that one takes none, neither does this.
    private let reader: (any StreamSink)?

    init(
        _ member: Member,
        _ request: WatchCreateRequest,
        by caller: Caller,
        for reader: (any StreamSink)? = nil,
        _ told: @escaping Told
    ) {
        self.loop = member.loop
        self.reader = reader
        self.told = told
        self.stream = WatchStream(member, self)
        self.stream?.take(WatchRequest(requestUnion: .createRequest(request)), by: caller)
    }

    /// Nothing is told afterwards.
    func cancel() {
        // Its reader outlives it, and would keep its part of the budget.
        self.stream?.emptyShare()
        self.stream?.closed(nil)
        self.stream = nil
        self.told = nil
    }

    func readerHasRoom() { self.stream?.becameWritable() }

    var isWritable: Bool { self.reader?.isWritable ?? true }

    func send(_ message: ByteBuffer) {
        self.tell(Result { () throws(GRPCError) in try message.message() })
    }

    func send(_ start: ByteBuffer, _ rest: SharedBytes) {
        var (message, rest) = (start, rest)
        rest.read(atMost: rest.count, into: &message)
        self.send(message)
    }

    func fail(_ error: GRPCError) { self.tell(.failure(error)) }
    func succeed() { self.fail(.callerLeft) }
    func pauseReading() {}
    func resumeReading() {}
    func hold(_ share: ResponseShare) { self.reader?.hold(share) }

    /// Behind the turn, in which the core's watches are being read and must not change.
    private func tell(_ result: Result<WatchResponse, GRPCError>) {
        self.loop.assumeIsolated().execute { self.told?(result) }
    }
}
