import Platform
import Synchronization

/// The output of a service, which is copied to its log and split into lines.
final class ServiceOutput: Sendable {
    /// The rest of a longer line is only logged.
    private static let lineBytesMax = 1_024

    /// The descriptor for the process, which the caller closes.
    let input: Int32
    /// The start of the current line, and the last byte.
    private let partial = Mutex<(line: [UInt8], last: UInt8)>(([], 0))
    private let hasEnded = Atomic(false)
    private let hasMatched = Atomic(false)

    init(
        log: MemberLog,
        awaiting text: String?,
        line handle: @escaping @Sendable (String) -> Void
    ) throws {
        let pipe = try Pipe.open()
        self.input = pipe.write
        Poller.shared.watch(pipe.read) { descriptor in
            let bytes = Files.readSome(descriptor)
            for line in self.lines(endedBy: bytes.isEmpty ? [10] : bytes)
            where !bytes.isEmpty || !line.isEmpty {
                handle(line)
                if let text, !self.hasAwaitedText, line.contains(text) {
                    self.hasMatched.store(true, ordering: .relaxed)
                }
            }
            log.append(bytes[...])
            self.hasEnded.store(bytes.isEmpty, ordering: .releasing)
            return bytes.isEmpty ? .close : .again
        }
    }

    var hasAwaitedText: Bool { self.hasMatched.load(ordering: .relaxed) }
    var isDrained: Bool { self.hasEnded.load(ordering: .acquiring) }

    private func lines(endedBy bytes: [UInt8]) -> [String] {
        self.partial.withLock { partial in
            var lines: [String] = []
            for byte in bytes {
                defer { partial.last = byte }
                if byte == 10, partial.last == 13 { continue }
                if byte == 10 || byte == 13 {
                    lines.append(String(decoding: partial.line, as: UTF8.self))
                    partial.line.removeAll(keepingCapacity: true)
                } else if partial.line.count < Self.lineBytesMax {
                    partial.line.append(byte)
                }
            }
            return lines
        }
    }
}
