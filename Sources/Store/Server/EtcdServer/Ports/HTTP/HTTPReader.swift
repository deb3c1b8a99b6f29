import NIOCore

/// Follows a request from its head on.
protocol HTTPReader: AnyObject {
    func received(_ piece: ByteBuffer)
    func bodyEnded()
    func becameWritable()
    /// The connection is gone before the response has ended.
    func closed()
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
