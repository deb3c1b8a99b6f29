import TerminalText

extension Section {
    /// Its tables, lists and paragraphs, each indented below an empty line.
    package var terminalLines: [String] {
        self.blocks.flatMap { block -> [String] in
            let lines: [String] =
                switch block {
                case .table(let table): table.terminalLines(width: TextWrap.standardWidth - 2)
                case .list(let texts), .paragraphs(let texts): [self.title.uppercased()] + texts
                case .facts, .caption, .markup: []
                }
            return lines.isEmpty ? [] : [""] + lines.map { "  \($0)" }
        }
    }
}

extension Table {
    /// The first column wraps if the table is too wide.
    package func terminalLines(width: Int) -> [String] {
        let head = self.heads.map { $0.uppercased() } + self.names
        return TextTable.lines(
            [head] + self.rows.map { $0.map(\.plainText) },
            wrapping: 0,
            to: width
        )
    }
}
