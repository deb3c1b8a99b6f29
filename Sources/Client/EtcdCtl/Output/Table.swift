/// Rows under headings, in etcdctl's box or with commas between.
struct Table {
    var headings: [String]
    var rows: [[String]]
    /// etcdctl's cells stand at the right; keys and values read better at the left.
    var isFlushLeft = false

    func list(_ lines: inout Lines) {
        for row in self.rows { lines.add(row.joined(separator: ", ")) }
    }

    func draw(_ lines: inout Lines) {
        let headings = self.headings.map { $0.uppercased() }
        let rows = self.rows.map { $0.map(Self.wrapped) }
        let widths = headings.indices.map { column in
            rows.lazy.flatMap { $0[column] }.reduce(headings[column].count) { max($0, $1.count) }
        }
        /// `before` says how many of a cell's blanks stand before it.
        func line(_ cells: [String], before: (Int) -> Int) -> String {
            let padded = zip(cells, widths).map { cell, width in
                let (gap, left) = (width - cell.count, before(width - cell.count))
                return String(repeating: " ", count: left) + cell
                    + repeatElement(" ", count: gap - left)
            }
            return "| \(padded.joined(separator: " | ")) |"
        }
        let rule = "+" + widths.map { String(repeating: "-", count: $0 + 2) + "+" }.joined()
        lines.add(rule)
        lines.add(line(headings) { $0 / 2 })
        lines.add(rule)
        for row in rows {
            for place in 0..<(row.map(\.count).max() ?? 0) {
                let cells = row.map { place < $0.count ? $0[place] : "" }
                lines.add(line(cells) { self.isFlushLeft ? 0 : $0 })
            }
        }
        lines.add(rule)
    }

    /// A sentence takes several lines of 30 columns, as with etcdctl; no word is broken.
    private static func wrapped(_ cell: String) -> [String] {
        guard cell.count > 30 else { return [cell] }
        var lines: [String] = []
        for word in cell.split(separator: " ", omittingEmptySubsequences: false) {
            if let last = lines.last, last.count + 1 + word.count <= 30 {
                lines[lines.count - 1] += " " + word
            } else {
                lines.append(String(word))
            }
        }
        return lines
    }
}
