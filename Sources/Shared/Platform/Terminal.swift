import Glibc

package enum Terminal {
    /// Whether the standard output is a terminal.
    package static var isOutput: Bool { isatty(STDOUT_FILENO) == 1 }
    package static var isErrorOutput: Bool { isatty(STDERR_FILENO) == 1 }
}
