/// Finds Python's report of an exception.
///
/// It has one of two forms:
///
///     Traceback (most recent call last):        + Exception Group Traceback (most recent call last):
///       File "a.py", line 9, in <module>        |   File "a.py", line 9, in <module>
///         main()                                | ExceptionGroup: errors (1 sub-exception)
///     ValueError: a message                     +-+---------------- 1 ----------------
///     that may have more lines                    | ValueError: a message
///                                                 +------------------------------------
enum PythonReport {
    /// The status with which the interpreter ends after an uncaught exception.
    private static let status: Int32 = 1
    /// The most lines that may follow an exception: the rest of its message, and the interpreter's last warnings.
    private static let trailingLinesMax = 40

    /// The position of the exception in the report with which the lines end.
    static func cause(atEndOf lines: [String], status: Int32?) -> Int? {
        guard let frame = lines.lastIndex(where: Self.isFrame) else { return nil }
        let isGroup = Self.isInGroup(lines[frame])
        guard
            let report = isGroup
                ? Self.group(around: frame, in: lines) : Self.traceback(around: frame, in: lines)
        else { return nil }
        let rest = lines[report.lines.upperBound...]
        guard !rest.isEmpty else { return report.cause }
        // The rest may be the output of a program that has logged the exception and gone on. But
        // a traceback begins where its exception was caught, and an uncaught one at the top level.
        let isUncaught =
            status == Self.status
            && lines[report.lines].first(where: Self.isFrame).map(Self.isTopLevel) ?? false
            && rest.count <= Self.trailingLinesMax && !rest.contains(where: Self.isLogRecord)
        return isUncaught ? report.cause : nil
    }

    private typealias Report = (lines: Range<Int>, cause: Int)

    /// Indented frames, and then the first line of the exception.
    private static func traceback(around frame: Int, in lines: [String]) -> Report? {
        guard let cause = lines[frame...].firstIndex(where: { !$0.hasPrefix("  ") }),
            Self.exceptionName(in: lines[cause][...]) != nil
        else { return nil }
        let header = lines[..<frame].lastIndex { !$0.hasPrefix("  ") }
        return ((header ?? 0)..<cause + 1, cause)
    }

    /// The cause is the first exception that is no group itself.
    private static func group(around frame: Int, in lines: [String]) -> Report? {
        let start = lines[..<frame].lastIndex { !Self.isInGroup($0) }.map { $0 + 1 } ?? 0
        let end = lines[frame...].firstIndex { !Self.isInGroup($0) } ?? lines.count
        guard let first = lines[start..<end].firstIndex(where: { $0.hasPrefix("  +-+-") })
        else { return nil }
        let cause = lines[first..<end].firstIndex { line in
            let name = Self.exceptionName(in: Self.withoutMargin(line))
            return name.map { !$0.hasSuffix("ExceptionGroup") } ?? false
        }
        return (start..<end, cause ?? first)
    }

    private static func isInGroup(_ line: String) -> Bool {
        line.hasPrefix("  ") && ["|", "+"].contains(line.first { $0 != " " })
    }

    /// A line without the bar that a group draws in front of it.
    private static func withoutMargin(_ line: String) -> Substring {
        let text = line.drop { $0 == " " }
        return line.hasPrefix("  ") && text.hasPrefix("| ") ? text.dropFirst(2) : line[...]
    }

    private static func isFrame(_ line: String) -> Bool {
        Self.withoutMargin(line).hasPrefix("  File \"")
    }

    /// The outermost frame of a script, or of `python -m`.
    private static func isTopLevel(_ frame: String) -> Bool {
        frame.hasSuffix(", in <module>") || frame.hasSuffix(", in _run_module_as_main")
    }

    private static func exceptionName(in line: Substring) -> Substring? {
        let name = line.prefix { $0 != ":" }
        return name.contains(" ") ? nil : name
    }

    /// Whether it has a time of day among its first words.
    private static func isLogRecord(_ line: String) -> Bool {
        line.split(separator: " ").prefix(3).contains { word in
            let parts = word.split(separator: ":")
            return parts.count > 2 && parts[0].last?.isNumber ?? false && parts[1].count == 2
                && parts[1].allSatisfy(\.isNumber)
        }
    }
}
