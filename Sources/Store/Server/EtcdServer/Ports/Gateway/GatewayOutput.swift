import Basics
import EtcdAPI
import GRPCTransport
import NIOCore

/// The body of a response in JSON, which is encoded and written in steps, as fast as its connection takes it.
final class GatewayOutput {
    /// How much is encoded on the loop, or written, in one step.
    static let stepBytes = 32 << 10
    /// How many bytes could be written while one is encoded.
    private static let encodingCost = 8

    private enum Item {
        case part(MessageSplitter.Part)
        case blocks(ArraySlice<[UInt8]>)
        case text(ArraySlice<UInt8>)
        case messageEnd
        case action(() -> Void)
    }

    /// Called when there is room after `isWritable` was false.
    var onWritable: (() -> Void)?
    /// Held until the response has ended.
    var share: ResponseShare? {
        didSet { self.share?.noteOutput(sentBytes: 0, hasUnsent: !self.reply.isWritable) }
    }
    private let encoder: GatewayEncoder
    private let pacer: LoopPacer
    private let schema: MessageSchema
    private let reply: any ResponseWriter
    private let hasLines: Bool
    private var queue = CircularBuffer<Item>()
    private var splitter: MessageSplitter
    private var joiner = JSONJoiner()
    private var isInMessage = false
    /// Text that has not been handed to the connection; a short line leaves in one chunk.
    private var gathered = ByteBuffer()
    /// Whether the next step waits for the encoder's thread or for the pacer.
    private var isWaiting = false
    private var isStepping = false

    /// With `hasLines` each message is a line of a stream.
    init(_ gateway: Gateway, _ schema: MessageSchema, _ reply: any ResponseWriter, hasLines: Bool) {
        self.encoder = gateway.encoder
        self.pacer = gateway.member.pacer
        self.schema = schema
        self.splitter = MessageSplitter(schema)
        self.reply = reply
        self.hasLines = hasLines
    }

    var isWritable: Bool { self.queue.isEmpty && !self.isWaiting && self.reply.isWritable }

    func send(_ message: ByteBuffer) {
        self.queue.append(contentsOf: [self.item(fields: message), .messageEnd])
        self.advance()
    }

    /// Sends the next piece of a long message.
    func send(piece: ByteBuffer, isLast: Bool) {
        guard let parts = try? self.splitter.split(piece) else { return self.reply.abort() }
        self.queue.append(contentsOf: parts.map(Item.part))
        if isLast { self.queue.append(.messageEnd) }
        self.advance()
    }

    /// Sends a message whose last fields are shared with others.
    func send(_ start: ByteBuffer, endingWith blocks: ArraySlice<[UInt8]>) {
        self.queue.append(contentsOf: [self.item(fields: start), .blocks(blocks), .messageEnd])
        self.advance()
    }

    func send(text: [UInt8]) {
        self.queue.append(.text(text[...]))
        self.advance()
    }

    /// Calls `action` when everything that was sent is written.
    func then(_ action: @escaping () -> Void) {
        self.queue.append(.action(action))
        self.advance()
    }

    /// Ends the response behind everything that was sent.
    func end() {
        self.then { [unowned self] in
            self.share = nil
            self.reply.end()
        }
    }

    private func item(fields: ByteBuffer) -> Item {
        .part(.fields(self.isWritable ? fields : fields.detached, self.schema))
    }

    /// Goes on after a wait.
    func resume() {
        self.advance()
        if self.isWritable { self.onWritable?() }
    }

    private func advance() {
        guard !self.isStepping else { return }
        self.isStepping = true
        defer { self.isStepping = false }
        while !self.queue.isEmpty, !self.isWaiting, self.reply.isWritable {
            if self.pacer.isExhausted {
                self.isWaiting = true
                self.pacer.afterPoll {
                    self.isWaiting = false
                    self.resume()
                }
            } else {
                self.step(self.queue.removeFirst())
            }
        }
        self.flush()
        self.share?.noteOutput(sentBytes: 0, hasUnsent: !self.reply.isWritable)
    }

    private func step(_ item: Item) {
        switch item {
        case .part(.fields(let fields, let schema)):
            self.pacer.spend(min(fields.readableBytes, 2 * Self.stepBytes) * Self.encodingCost)
            self.isWaiting = true
            self.encoder.encode(fields, schema, self.encoded)
        case .part(.fieldStart(let name, let isRepeated)):
            self.gathered.writeString(self.joiner.beginField(name, isRepeated: isRepeated))
        case .part(.fieldEnd): self.gathered.writeString(self.joiner.end())
        case .blocks(let blocks): self.encode(blocks)
        case .text(let text):
            if text.count > Self.stepBytes {
                self.queue.prepend(.text(text.dropFirst(Self.stepBytes)))
            }
            self.pacer.spend(
                text.prefix(Self.stepBytes).withUnsafeBytes { self.gathered.writeBytes($0) }
            )
            if self.gathered.readableBytes >= Self.stepBytes { self.flush() }
        case .messageEnd:
            self.gathered.writeString(self.joiner.end() + (self.hasLines ? "}\n" : ""))
            self.isInMessage = false
        case .action(let action):
            self.flush()
            action()
        }
    }

    /// Encodes the first block if it is long, or else as many short ones as a step allows.
    private func encode(_ blocks: ArraySlice<[UInt8]>) {
        var rest = blocks
        var fields = ByteBuffer()
        while fields.readableBytes < Self.stepBytes, let block = rest.first,
            block.count < Self.stepBytes
        {
            fields.writeBytes(block)
            rest = rest.dropFirst()
        }
        let long = fields.readableBytes == 0 ? rest.popFirst() : nil
        if !rest.isEmpty { self.queue.prepend(.blocks(rest)) }
        guard let long else { return self.step(self.item(fields: fields)) }
        self.isWaiting = true
        self.encoder.encode(shared: long, self.schema, self.encoded)
    }

    private func encoded(_ text: GatewayEncoder.Text) {
        self.isWaiting = false
        guard case .success(let object) = text else { return self.reply.abort() }
        if self.hasLines, !self.isInMessage { self.gathered.writeStaticString(#"{"result":"#) }
        self.isInMessage = true
        let (joint, members) = self.joiner.join(object)
        self.gathered.writeString(joint)
        self.queue.prepend(.text(members))
        if !self.isStepping { self.resume() }
    }

    private func flush() {
        guard self.gathered.readableBytes > 0 else { return }
        let text = self.gathered
        self.gathered = ByteBuffer()
        self.reply.write(text)
        self.share?.noteOutput(sentBytes: text.readableBytes, hasUnsent: true)
    }
}
