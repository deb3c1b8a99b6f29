/// Fits text to a width without breaking a word.
package enum TextWrap {
    /// The width that tables are designed for.
    package static let standardWidth = 80

    /// Breaks every line that is too long at spaces; a word that is too long overflows.
    ///
    /// A row of a table, whose columns are two or more spaces apart, continues under the last column
    /// that starts in the left half. Any other line continues two columns past its own indentation.
    package static func wrapped(_ text: String, to width: Int = Self.standardWidth) -> String {
        text.split(separator: "\n", omittingEmptySubsequences: false).flatMap { line in
            Self.lines(line, width: width, indent: Self.continuationIndent(of: line, width: width))
        }.joined(separator: "\n")
    }

    /// The most columns that a truncated line leaves unused in order to end with a whole word.
    private static let slackMax = 16

    /// The line, cut and marked with an ellipsis if it is too long.
    ///
    /// It ends with a whole word, unless that would drop a long one such as a path.
    package static func truncated(_ line: String, to width: Int) -> String {
        guard line.count > width else { return line }
        let room = max(0, width - 1)
        let words = Self.lines(line[...], width: room, indent: 0)[0]
        let fits = (room - Self.slackMax...room).contains(words.count)
        return (fits ? words : String(line.prefix(room))) + "…"
    }

    /// The parts of one line, of which all but the first are indented.
    package static func lines(_ line: Substring, width: Int, indent: Int) -> [String] {
        var (lines, rest, margin) = ([String](), line, "")
        while margin.count + rest.count > width {
            let words = rest.drop { $0 == " " }
            let fitting = rest.prefix(max(0, width - margin.count) + 1).drop { $0 == " " }
            guard let end = fitting.lastIndex(of: " ") ?? words.firstIndex(of: " ") else { break }
            var part = rest[..<end]
            while part.last == " " { part.removeLast() }
            lines.append(margin + part)
            rest = rest[end...].drop { $0 == " " }
            margin = String(repeating: " ", count: indent)
        }
        return rest.isEmpty && !lines.isEmpty ? lines : lines + [margin + rest]
    }

    private static func continuationIndent(of line: Substring, width: Int) -> Int {
        let margin = line.prefix { $0 == " " }.count
        let left = Array(line.prefix(width / 2 + 1))
        let column = left.indices.last {
            $0 > margin + 2 && left[$0] != " " && left[$0 - 1] == " " && left[$0 - 2] == " "
        }
        return column ?? margin + 2
    }
}
