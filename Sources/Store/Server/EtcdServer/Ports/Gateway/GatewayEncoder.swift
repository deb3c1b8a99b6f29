import Basics
import EtcdAPI
import GRPCTransport
import NIOCore

/// Turns the wire bytes of answers into JSON: short ones at once, long ones on a thread of its own.
final class GatewayEncoder {
    typealias Text = Result<[UInt8], GRPCError>

    /// From how many bytes on an answer would keep the member from its peers.
    private static let longBytes = 64 << 10
    /// The longest answer that is encoded whole.
    private static let answerBytesMax = 512 << 20
    /// How many bytes of shared blocks have their text remembered, besides the last block.
    private static let rememberedBytesMax = 4 << 20

    private let loop: any EventLoop
    private lazy var thread = WorkThread()
    /// The latest shared blocks, the oldest first; holding a block keeps its address unique.
    private var remembered = CircularBuffer<(block: [UInt8], text: EventLoopFuture<Text>)>()
    private var rememberedBytes = 0

    init(on loop: any EventLoop) { self.loop = loop }

    /// Hands the text of a message to `body`, on the loop: at once if the message is short.
    func encode(_ answer: ByteBuffer, _ schema: MessageSchema, _ body: @escaping (Text) -> Void) {
        guard answer.readableBytes >= Self.longBytes else {
            return body(Self.text(answer.readableBytesUInt8Span, schema))
        }
        self.onThread { Self.text(answer.readableBytesUInt8Span, schema) }
            .assumeIsolated().whenSuccess(body)
    }

    /// Does the same for a block that other streams may send too, which then share its text.
    func encode(shared block: [UInt8], _ schema: MessageSchema, _ body: @escaping (Text) -> Void) {
        let address = Self.address(of: block)
        if let known = self.remembered.last(where: { Self.address(of: $0.block) == address }) {
            return known.text.assumeIsolated().whenSuccess(body)
        }
        while self.rememberedBytes > Self.rememberedBytesMax {
            self.rememberedBytes -= self.remembered.removeFirst().block.count
        }
        let text = self.onThread { Self.text(block.span, schema) }
        self.remembered.append((block, text))
        self.rememberedBytes += block.count
        text.assumeIsolated().whenSuccess(body)
    }

    private static func address(of block: [UInt8]) -> Int {
        block.withUnsafeBytes { Int(bitPattern: $0.baseAddress) }
    }

    private func onThread(_ work: @escaping @Sendable () -> Text) -> EventLoopFuture<Text> {
        let promise = self.loop.makePromise(of: Text.self)
        self.thread.run { promise.succeed(work()) }
        return promise.futureResult
    }

    private static func text(_ answer: Span<UInt8>, _ schema: MessageSchema) -> Text {
        guard answer.count <= Self.answerBytesMax else {
            let words =
                "the response of \(answer.count) bytes is too large for JSON; request fewer keys"
            return .failure(GRPCError(code: .resourceExhausted, message: words))
        }
        var writer = JSONWriter()
        do throws(WireError) {
            try schema.write(answer, to: &writer)
        } catch {
            return .failure(GRPCError(code: .internal, message: "\(schema.name): \(error)"))
        }
        return .success(writer.bytes)
    }
}
