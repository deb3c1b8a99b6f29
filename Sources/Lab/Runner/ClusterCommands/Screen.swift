import Glibc
import Platform
import TerminalText

/// Fits text to standard output or standard error, so that a terminal does not break it inside a word.
package struct Screen: Sendable {
    package static let output = Screen(descriptor: STDOUT_FILENO)
    package static let errors = Screen(descriptor: STDERR_FILENO)

    /// The labels of commands and paths that are meant to be copied, and must stay on one line.
    private static let copyableLabels = ["use it: ", "report  ", "rerun   "]

    private let descriptor: Int32

    /// The terminal's width, or the standard width for a file or a pipe.
    package var width: Int {
        var size = winsize()
        guard ioctl(self.descriptor, UInt(TIOCGWINSZ), &size) == 0, size.ws_col > 20 else {
            return TextWrap.standardWidth
        }
        return Int(size.ws_col)
    }

    /// The terminal's height, or 24 lines if it has none.
    var height: Int {
        var size = winsize()
        guard ioctl(self.descriptor, UInt(TIOCGWINSZ), &size) == 0, size.ws_row > 1 else {
            return 24
        }
        return Int(size.ws_row)
    }

    /// The terminal's width; nil for a file or a pipe.
    package var terminalWidth: Int? { isatty(self.descriptor) == 1 ? self.width : nil }

    /// The path relative to the working directory if it is inside it, and otherwise unchanged.
    package static func shortened(path: String) -> String {
        guard let directory = try? Files.workingDirectory() else { return path }
        return String(path.trimmingPrefix(directory + "/"))
    }

    /// Wraps the last column of a table.
    package func table(_ text: String) -> String {
        TextWrap.wrapped(text, to: self.width)
    }

    /// Wraps sentences on a terminal; in a file or a pipe each stays on one line, for `grep`.
    package func prose(_ text: String) -> String {
        guard let width = self.terminalWidth else { return text }
        return text.split(separator: "\n", omittingEmptySubsequences: false).map { line in
            let isCopyable = Self.copyableLabels.contains { line.hasPrefix($0) }
            return isCopyable ? String(line) : TextWrap.wrapped(String(line), to: width)
        }.joined(separator: "\n")
    }
}
