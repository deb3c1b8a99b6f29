import ClusterCommands
import Foundation
import Glibc
import Platform
import Synchronization

/// Shows the progress of a run on standard error: one line redrawn on a terminal, otherwise a plain
/// line every five seconds.
package final class ProgressPrinter: Sendable {
    private let isTerminal: Bool
    private let isDrawn = Mutex(false)

    package init() {
        self.isTerminal = isatty(2) == 1 && ProcessInfo.processInfo.environment["TERM"] != "dumb"
    }

    /// How long to wait between two lines, in nanoseconds.
    var interval: Int64 { self.isTerminal ? 250_000_000 : 5_000_000_000 }

    /// Shows a line in place of the one before it.
    func show(_ progress: RunProgress) {
        guard self.isTerminal else {
            Self.write(progress.line(width: Screen.errors.width) + "\n")
            return
        }
        self.redraw(progress.line(width: Screen.errors.width))
    }

    /// Replaces the line on a terminal, and does nothing elsewhere.
    package func redraw(_ line: String) {
        guard self.isTerminal else { return }
        Self.write("\r\u{1B}[K" + line)
        self.isDrawn.withLock { $0 = true }
    }

    /// Leaves what was shown and begins a line of its own for a message.
    package func say(_ message: String) {
        self.clear()
        Self.write(Screen.errors.prose(message) + "\n")
    }

    package func clear() {
        let wasDrawn = self.isDrawn.withLock { drawn in
            defer { drawn = false }
            return drawn
        }
        if wasDrawn { Self.write("\r\u{1B}[K") }
    }

    private static func write(_ text: String) {
        // Nowhere is left to report that the error output is gone.
        try? Files.write(Array(text.utf8), to: STDERR_FILENO, path: "standard error")
    }
}
