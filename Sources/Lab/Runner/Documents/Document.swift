package import Histories
package import Results

/// The report of a run or of a set, which Markdown and HTML render; the terminal shows some sections.
///
/// All text is plain, and each renderer escapes it. Only values named `markup` are HTML, for the page alone.
package struct Document {
    package var status: RunStatus
    package var name: String
    /// The verdict without its word.
    package var headline: String
    /// The violations with which it opens.
    package var stories: [RunResult.Explanation] = []
    package var paragraphs: [String]
    package var figures: [Fact] = []
    package var settings: [Fact]
    package var rerunCommand: String
    package var sections: [Section]
    package var footer: String
    /// The JSON for the script of the page's timeline.
    package var timelineData = "null"
    /// The JSON with the operations and log lines that the page shows for a chosen time.
    package var momentData = "null"

    package init(
        status: RunStatus,
        name: String,
        headline: String,
        paragraphs: [String],
        figures: [Fact] = [],
        settings: [Fact],
        rerunCommand: String,
        sections: [Section],
        footer: String
    ) {
        self.status = status
        self.name = name
        self.headline = headline
        self.paragraphs = paragraphs
        self.figures = figures
        self.settings = settings
        self.rerunCommand = rerunCommand
        self.sections = sections
        self.footer = footer
    }
}

package struct Section {
    package enum Block {
        case paragraphs([String])
        case list([String])
        case facts([Fact])
        case table(Table)
        /// Small print below a table.
        case caption(String)
        case markup(String)

        var isEmpty: Bool {
            switch self {
            case .paragraphs(let texts), .list(let texts): texts.isEmpty
            case .facts(let facts): facts.isEmpty
            case .table(let table): table.rows.isEmpty
            case .caption(let text), .markup(let text): text.isEmpty
            }
        }
    }

    /// Its anchor in the page.
    package let id: String
    package let title: String
    /// The page's explanation of how to read it.
    package var lead: String
    package let blocks: [Block]
    /// Whether it is too long for Markdown.
    package var isOnlyInPage = false
    /// Whether the page shows only its title until the reader opens it.
    package var isFolded = false
    /// Further anchors that lead to it.
    package var aliases: [String] = []

    /// Nil if it has nothing but captions.
    package init?(
        _ id: String,
        _ title: String,
        lead: String = "",
        isOnlyInPage: Bool = false,
        _ blocks: Block...
    ) {
        self.id = id
        self.title = title
        self.lead = lead
        self.isOnlyInPage = isOnlyInPage
        self.blocks = blocks.filter { !$0.isEmpty }
        if self.blocks.allSatisfy({ if case .caption = $0 { true } else { false } }) { return nil }
    }
}

package struct Fact {
    package var name: String
    package var value: String
    package var note = ""

    package init(name: String, value: String, note: String = "") {
        self.name = name
        self.value = value
        self.note = note
    }
}

package struct Table {
    /// The place of the rows that a renderer leaves out.
    static let fullData = "the JSON files in this directory"

    package var heads: [String]
    /// The names of members or variants that head further columns, and keep their case.
    let names: [String]
    package var rows: [[Cell]]
    let pageRowsMax: Int
    /// The meaning of its figures, which stands below it.
    package var legend: [(name: String, meaning: String)] = []

    package init(
        heads: [String],
        names: [String] = [],
        rows: [[Cell]],
        pageRowsMax: Int = HTMLPage.rowLimit
    ) {
        self.heads = heads
        self.names = names
        self.rows = rows
        self.pageRowsMax = pageRowsMax
    }

    package init(_ heads: [String], names: [String] = [], texts: [[String]]) {
        self.init(heads: heads, names: names, rows: texts.map { $0.map { Cell($0) } })
    }
}

package struct Cell {
    /// The page's CSS classes; a cell of the style `head` names its row.
    package enum Style: String { case head, nw, num, long, mid, wide, soft, letter }

    package let text: String
    /// Details, which the page shows in small lines below the text.
    package var notes: [String]
    /// Further figures, each with its meaning as the note, which the page shows on demand.
    package var details: [Fact] = []
    package let styles: [Style]
    /// Replaces the text in the page.
    package let markup: String?

    package init(_ text: String, _ styles: Style..., notes: [String] = [], markup: String? = nil) {
        self.text = text
        self.notes = notes
        self.styles = styles
        self.markup = markup
    }

    package var plainText: String {
        let notes = self.notes + self.details.map { "\($0.name): \($0.value)" }
        return notes.reduce(self.text) { text, note in
            if text.isEmpty { return note }
            return text.hasSuffix(".") ? "\(text) \(note)" : "\(text); \(note)"
        }
    }
}

extension String {
    package var capitalizedFirst: String { self.prefix(1).uppercased() + self.dropFirst() }
}
