import Glibc
import TerminalText

/// Fits text to standard output or standard error, so that a terminal does not break it inside a word.
package struct Screen: Sendable {
    package static let output = Screen(descriptor: STDOUT_FILENO)
    package static let errors = Screen(descriptor: STDERR_FILENO)

    /// The labels of commands and paths that are meant to be copied, and must stay on one line.
    private static let copyableLabels = ["use it: ", "report  ", "rerun   "]

    private let descriptor: Int32

    /// The terminal's width, or the standard width for a file or a pipe.
    var width: Int {
        var size = winsize()
        guard ioctl(self.descriptor, UInt(TIOCGWINSZ), &size) == 0, size.ws_col > 20 else {
            return TextWrap.standardWidth
        }
        return Int(size.ws_col)
    }

    /// Wraps the last column of a table.
    package func table(_ text: String) -> String {
        TextWrap.wrapped(text, to: self.width)
    }

    /// Wraps sentences on a terminal; in a file or a pipe each stays on one line, for `grep`.
    package func prose(_ text: String) -> String {
        guard isatty(self.descriptor) == 1 else { return text }
        let width = self.width
        return text.split(separator: "\n", omittingEmptySubsequences: false).map { line in
            let isCopyable = Self.copyableLabels.contains { line.hasPrefix($0) }
            return isCopyable ? String(line) : TextWrap.wrapped(String(line), to: width)
        }.joined(separator: "\n")
    }
}
