import LabEvents
import Platform
import Synchronization

/// The output of a service, which is copied to its log and split into lines.
final class ServiceOutput: Sendable {
    /// The descriptor for the process, which the caller closes.
    let input: Int32
    private let lines = Mutex(OutputLines())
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
            let lines = self.lines.withLock { $0.take(bytes.isEmpty ? [10] : bytes) }
            for line in lines where !bytes.isEmpty || !line.isEmpty {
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
}
