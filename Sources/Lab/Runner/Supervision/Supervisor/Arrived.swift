import Platform
import Synchronization

/// One line that arrives on a pipe, piece by piece.
final class Arrived: Sendable {
    /// A longer line is cut here.
    private static let bytesMax = 8 << 20

    private let state = Mutex((line: [UInt8](), isWhole: false))

    func read(_ descriptor: Int32) {
        let bytes = Files.readSome(descriptor)
        let part = bytes.prefix { $0 != UInt8(ascii: "\n") }
        self.state.withLock { state in
            guard !state.isWhole else { return }
            state.line += part
            state.isWhole =
                bytes.isEmpty || part.count < bytes.count || state.line.count >= Self.bytesMax
        }
    }

    /// Whether the line is complete, or nothing more will come.
    var isWhole: Bool { self.state.withLock { $0.isWhole } }

    /// The line so far.
    var text: String { self.state.withLock { String(decoding: $0.line, as: UTF8.self) } }
}
