import Histories
import Results
import TerminalText

/// `summary.md`, for terminals and for the step summaries of CI systems.
///
/// Headings start at the third level, because a step summary is a part of another page.
package enum Markdown {
    package static func text(of document: Document) -> String {
        let sign = document.status == .holds ? "✔" : document.status == .violated ? "✘" : "?"
        let configuration = Section("", "Configuration", .facts(document.settings))
        let sections =
            [Section("", "Figures", .facts(document.figures)), configuration].compactMap(\.self)
            + document.sections
        let stories = document.stories.flatMap(Self.parts)
        let parts =
            [
                "### \(sign) \(document.status.word): \(Self.escape(document.headline))",
                Self.code(document.rerunCommand),
            ]
            + stories + document.paragraphs.flatMap(Self.quoting)
            + sections.filter { !$0.isOnlyInPage }.flatMap(Self.parts)
            + [Self.paragraph("\(document.name). \(document.footer)")]
        return parts.filter { !$0.isEmpty }.joined(separator: "\n\n") + "\n"
    }

    private static func parts(of story: RunResult.Explanation) -> [String] {
        let width = story.moments.map(\.timeText.count).max() ?? 0
        let rows = story.moments.map { row in
            String(repeating: " ", count: width - row.timeText.count)
                + "\(row.timeText)  \(row.text)"
        }
        return [
            "**\(Self.escape("\(story.title)."))**", Self.code(rows.joined(separator: "\n")),
            Self.paragraph(story.notes.joined(separator: " ")),
        ]
    }

    private static func parts(of section: Section) -> [String] {
        let parts = section.blocks.flatMap { block -> [String] in
            switch block {
            case .paragraphs(let texts): texts.map(Self.paragraph)
            case .list(let texts): [texts.map { "- \(Self.paragraph($0))" }.joined(separator: "\n")]
            case .facts(let facts):
                [Self.table(["", "", ""], facts.map { [$0.name, $0.value, $0.note] })]
            case .table(let table): Self.parts(of: table)
            case .caption(let text): [Self.paragraph(text)]
            case .markup: []
            }
        }
        return parts.isEmpty ? [] : ["### \(Self.escape(section.title))"] + parts
    }

    /// A paragraph, and its further lines, which quote a log, as code.
    private static func quoting(_ text: String) -> [String] {
        let first = text.prefix { !$0.isNewline }
        return [Self.paragraph(String(first)), Self.code(String(text.dropFirst(first.count)))]
    }

    /// Code ends where a line is not indented.
    private static func code(_ text: String) -> String {
        let lines = text.split(whereSeparator: \.isNewline).map { line in
            "    "
                + String(
                    String.UnicodeScalarView(
                        line.unicodeScalars.map { $0 < " " && $0 != "\t" ? "\u{FFFD}" : $0 }
                    )
                )
        }
        return lines.joined(separator: "\n")
    }

    /// The size of a step summary is limited.
    private static func parts(of table: Table) -> [String] {
        let rows = table.rows.prefix(HTMLPage.rowLimit).map { $0.map(\.plainText) }
        let omitted = table.rows.count - rows.count
        return [Self.table(table.heads.map { $0.lowercased() } + table.names, rows)]
            + (omitted > 0
                ? ["\(Figures.quantity(omitted, "more row")) omitted. See \(Table.fullData)."] : [])
            + [Self.legend(of: table)]
    }

    /// The meanings of the columns, and then those of the cells' details.
    private static func legend(of table: Table) -> String {
        var legend = table.legend
        for fact in table.rows.joined().flatMap(\.details)
        where !fact.note.isEmpty && !legend.contains(where: { $0.name == fact.name }) {
            legend.append((fact.name, fact.note))
        }
        return legend.map { "- \(Self.escape($0.name)): \(Self.escape($0.meaning))" }
            .joined(separator: "\n")
    }

    /// A table whose columns line up in a terminal too.
    private static func table(_ heads: [String], _ rows: [[String]]) -> String {
        var lines = TextTable.padded(([heads] + rows).map { $0.map(Self.escape) }, widthMin: 3)
        lines.insert(lines[0].map { String(repeating: "-", count: $0.count) }, at: 1)
        return lines.map { "| \($0.joined(separator: " | ")) |" }.joined(separator: "\n")
    }

    /// Text that stays text: no table cell, tag, link, emphasis or code, and no line of its own.
    private static func escape(_ text: String) -> String {
        var escaped = ""
        for scalar in text.unicodeScalars {
            switch scalar {
            case "\\", "`", "*", "_", "[", "~", "|": escaped += "\\\(scalar)"
            case "<": escaped += "&lt;"
            case "&": escaped += "&amp;"
            case "\n", "\r", "\t": escaped += " "
            case "\u{0}"..<"\u{20}", "\u{7F}": escaped += "\u{FFFD}"
            default: escaped.unicodeScalars.append(scalar)
            }
        }
        // GitHub turns bare URLs into links.
        return escaped.replacing("://", with: "\\://").replacing("www.", with: "www\\.")
    }

    /// The same where a line begins: no heading, list, quotation or rule.
    private static func paragraph(_ text: String) -> String {
        let line = Self.escape(text).drop { $0 == " " }
        let digits = line.prefix { $0.isASCII && $0.isNumber }
        let rest = line.dropFirst(digits.count)
        guard let mark = rest.first, (digits.isEmpty ? "#>+-" : ".)").contains(mark) else {
            return String(line)
        }
        return "\(digits)\\\(rest)"
    }
}
