/// Rows of equally many cells, each column as wide as it needs to be.
package enum TextTable {
    /// The cells, with blanks behind them up to the width of their column.
    package static func padded(_ rows: [[String]], widthMin: Int = 0) -> [[String]] {
        let widths = (rows.first ?? []).indices.map { column in
            rows.reduce(widthMin) { max($0, $1[column].count) }
        }
        return rows.map { zip($0, widths).map { $0 + repeatElement(" ", count: $1 - $0.count) } }
    }

    /// A line a row: two blanks between columns, and none at its end.
    package static func lines(_ rows: [[String]]) -> [String] {
        self.padded(rows).map { cells in
            var line = cells.joined(separator: "  ")
            while line.last == " " { line.removeLast() }
            return line
        }
    }

    /// As `lines(_:)`, with the cells of one column continued on further lines to fit a width.
    package static func lines(_ rows: [[String]], wrapping column: Int, to width: Int) -> [String] {
        guard let first = self.padded(rows).first else { return [] }
        let others = first.reduce(0) { $0 + $1.count + 2 } - first[column].count - 2
        let room = max(16, width - others)
        let wrapped = rows.flatMap { row in
            let parts = TextWrap.lines(row[column][...], width: room, indent: 2)
                .flatMap { Self.breakingWord($0, to: room) }
            return parts.enumerated().map { number, part in
                row.indices.map { $0 == column ? part : number == 0 ? row[$0] : "" }
            }
        }
        return self.lines(wrapped)
    }

    /// Breaks a word that would widen its whole column, if possible after a slash or a dot.
    private static func breakingWord(_ line: String, to width: Int) -> [String] {
        var (lines, rest) = ([String](), line)
        while rest.count > width {
            let fitting = rest.prefix(width)
            let mark = fitting.dropFirst(width / 2).lastIndex { $0 == "/" || $0 == "." }
            let part = mark.map { fitting[...$0] } ?? fitting
            lines.append(String(part))
            rest = "  " + rest.dropFirst(part.count)
        }
        return lines + [rest]
    }

    package static func render(_ headings: [String], _ rows: [[String]]) -> String {
        self.lines([headings] + rows).joined(separator: "\n")
    }
}
