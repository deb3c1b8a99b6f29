/// What a language's runtime prints when it ends a process, as for a panic or an uncaught exception.
package struct CrashReport: Sendable, Hashable {
    /// The names of the usual signals that end a process.
    package static let signalNames: [Int32: String] = [
        1: "SIGHUP", 2: "SIGINT", 3: "SIGQUIT", 4: "SIGILL", 5: "SIGTRAP", 6: "SIGABRT",
        7: "SIGBUS", 8: "SIGFPE", 11: "SIGSEGV", 13: "SIGPIPE", 14: "SIGALRM", 15: "SIGTERM",
    ]

    /// The status with which Go's runtime ends a process.
    package static let goStatus: Int32 = 2

    /// The position of the line that states the cause.
    package let cause: Int
    /// The signal that Go's runtime has caught, before it exited with a status.
    package private(set) var signal: Int32?
    /// Whether only a dying process prints it; a program may also log a Python, Java or Rust trace and go on.
    package private(set) var isAlwaysFatal = false

    /// The report of Go, Swift, Python, Java, Rust or Node.js with which the lines end; nil if other output follows it.
    ///
    /// Without a trace, a line is Go's report only if the process exited with Go's `status`.
    package init?(endOf lines: [String], status: Int32?) {
        guard let last = lines.indices.last else { return nil }
        if let cause = lines.lastIndex(where: Self.beginsGoReport),
            cause == last || Self.isGoTrace(lines[last]),
            cause == last && status == Self.goStatus
                || lines[cause...].contains(where: { $0.hasPrefix("goroutine ") })
        {
            self.cause = cause
            // A program that recovers from a panic gets its trace from this function.
            self.isAlwaysFatal = !lines[cause...].contains { $0.hasPrefix("runtime/debug.Stack(") }
            self.signal = Self.signal(caughtIn: lines[cause])
        } else if let cause = lines.lastIndex(where: Self.beginsSwiftReport) {
            (self.cause, self.isAlwaysFatal) = (cause, true)
        } else if let cause = PythonReport.cause(atEndOf: lines, status: status)
            ?? Self.java(lines) ?? Self.rust(lines) ?? Self.node(lines)
        {
            self.cause = cause
        } else {
            return nil
        }
    }

    /// The positions of the first report of Go or Swift among the output of several processes.
    package static func first(in lines: ArraySlice<String>) -> ClosedRange<Int>? {
        guard let start = lines.firstIndex(where: { beginsGoReport($0) || beginsSwiftReport($0) })
        else { return nil }
        let trace = lines[(start + 1)...].prefix { Self.isGoTrace($0) && !Self.beginsGoReport($0) }
        return start...start + trace.count
    }

    private static func beginsGoReport(_ line: String) -> Bool {
        line.hasPrefix("panic: ") || line.hasPrefix("fatal error: ")
            || line.hasPrefix("SIG") && Self.signal(caughtIn: line) != nil
    }

    private static func signal(caughtIn line: String) -> Int32? {
        Self.signalNames.first { line.hasPrefix("\($0.value): ") }?.key
    }

    /// A goroutine, a call, its file, or a register.
    private static func isGoTrace(_ line: String) -> Bool {
        let starts = [
            "\t", "goroutine ", "created by ", "[signal ", "PC=", "runtime stack:", "...",
        ]
        let words = line.split(separator: " ")
        return starts.contains(where: line.hasPrefix)
            || line.hasSuffix(")") && !line.prefix { $0 != "(" }.contains(" ")
            || words.count == 2 && words[1].hasPrefix("0x")
    }

    /// Swift cannot recover from these, so whatever follows belongs to the report.
    private static func beginsSwiftReport(_ line: String) -> Bool {
        let words = line.split(separator: " ", maxSplits: 2)
        return words.count == 3 && words[0].hasSuffix(":") && words[0].contains(".swift:")
            && ["Fatal", "Precondition"].contains(words[1])
    }

    private static func java(_ lines: [String]) -> Int? {
        let first = lines.lastIndex { !$0.hasPrefix("\t") && !$0.hasPrefix("Caused by: ") }
        return first.flatMap { lines[$0].hasPrefix("Exception in thread \"main\"") ? $0 : nil }
    }

    /// The error, its frames, and last the runtime's version.
    private static func node(_ lines: [String]) -> Int? {
        guard lines.last?.hasPrefix("Node.js v") ?? false else { return nil }
        let error = lines.indices.dropLast().last {
            !lines[$0].hasPrefix(" ") && lines[$0 + 1].hasPrefix("    at ")
        }
        return error ?? lines.count - 1
    }

    /// The message, and then a note on backtraces or the indented backtrace.
    private static func rust(_ lines: [String]) -> Int? {
        let first = lines.lastIndex { $0.hasPrefix("thread '") && $0.contains(" panicked at ") }
        guard let first, let last = lines.last else { return nil }
        return last.hasPrefix("note: ") && last.contains("RUST_BACKTRACE") || last.hasPrefix("  ")
            ? first : nil
    }
}
