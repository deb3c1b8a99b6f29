import Platform
import Synchronization

/// How far something long has come, on one line of a terminal; elsewhere nothing is shown.
final class ProgressLine: Sendable {
    private let title: String
    private let isShown = Terminal.isErrorOutput
    /// The percentage that stands there.
    private let shown = Mutex<Int?>(nil)

    init(_ title: String) {
        self.title = title
    }

    func show(_ done: some BinaryInteger, of all: some BinaryInteger) {
        guard self.isShown, all > 0 else { return }
        let percent = Int(min(100, max(0, Double(done) / Double(all) * 100)))
        self.shown.withLock { shown in
            if shown != percent {
                Console.note("\r\(self.title): \(percent)%\u{1B}[K", terminator: "")
            }
            shown = percent
        }
    }

    /// Clears the line.
    func end() {
        if self.shown.withLock({ $0.take() }) != nil { Console.note("\r\u{1B}[K", terminator: "") }
    }
}
