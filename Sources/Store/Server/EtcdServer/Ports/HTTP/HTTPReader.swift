import NIOCore

/// Follows a request from its head on.
protocol HTTPReader: AnyObject {
    func received(_ piece: ByteBuffer)
    func bodyEnded()
    /// A WebSocket message has ended.
    func messageEnded()
    func becameWritable()
    /// The connection is gone before the response has ended.
    func closed()
}

extension HTTPReader {
    /// The first message is the whole body, unless a reader takes several requests.
    func messageEnded() { self.bodyEnded() }
}

/// Has no use for a body, and answers when it has passed.
final class BodilessReader: HTTPReader {
    private let answer: () -> Void

    init(_ answer: @escaping () -> Void) {
        self.answer = answer
    }

    func received(_ piece: ByteBuffer) {}
    func bodyEnded() { self.answer() }
    func becameWritable() {}
    func closed() {}
}
