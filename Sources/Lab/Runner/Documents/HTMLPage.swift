package import Histories
package import Results
import TerminalText

/// `report.html`: one file that needs nothing else, neither the network nor a script to be read.
///
/// A content security policy in the page forbids every request. Anything that might grow without bound is cut,
/// and each cut names the file with the rest, so that the page stays at a few megabytes.
package enum HTMLPage {
    /// The most rows of a table; further ones are counted.
    package static let rowLimit = 300
    /// The most characters of a name, a sentence or a cell that came from outside.
    package static let textLimit = 600
    /// The most characters of a unit, an experiment or a log.
    package static let fileLimit = 40_000

    /// Text from outside, cut and escaped.
    package static func text(_ text: String, limit: Int = Self.textLimit) -> String {
        // Counting the bytes first spares long texts a walk over their characters.
        if text.utf8.count <= limit { return Markup.escape(text) }
        return Markup.escape("\(text.prefix(limit))… (truncated)")
    }

    package static func text(of document: Document) -> String {
        let links = document.sections.map { "<a href=\"#\($0.id)\">\(Self.text($0.title))</a>" }
        let script =
            PackageResources.timeline_js + PackageResources.moment_js + PackageResources.report_js
        return """
            <!DOCTYPE html>
            <html lang="en">
            <head>
            <meta charset="utf-8">
            <meta http-equiv="Content-Security-Policy" content="default-src 'none'; \
            style-src 'unsafe-inline'; script-src 'unsafe-inline'; img-src data:">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <meta name="color-scheme" content="light dark">
            <link rel="icon" href="data:,">
            <title>\(Self.text("\(document.status.rawValue) · \(document.name)"))</title>
            <style>\(String(decoding: PackageResources.report_css, as: UTF8.self))</style>
            </head>
            <body>
            <a class="skip" href="#content">Skip to the results</a>
            <main>
            <nav aria-label="Sections">\(links.joined(separator: "\n"))</nav>
            \(Self.header(of: document))
            \(document.sections.map(Self.markup).joined(separator: "\n"))
            <footer>\(Self.text(document.footer))</footer>
            </main>
            <script type="application/json" id="timeline-data">\(document.timelineData)\
            </script>
            <script type="application/json" id="moment-data">\(document.momentData)</script>
            <script>\(String(decoding: script, as: UTF8.self))</script>
            </body>
            </html>

            """
    }

    private static func header(of document: Document) -> String {
        let hasWitness = document.sections.contains { $0.id == "violation" }
        let stories = document.stories.map { Self.markup(of: $0, linksTimes: true) }
        let paragraphs =
            document.paragraphs.prefix(Self.rowLimit).map { Self.text($0) }
            + (hasWitness ? ["<a href=\"#violation\">See the witness.</a>"] : [])
        let settings = document.settings.map {
            "<div><dt>\(Self.text($0.name))</dt> <dd>\(Self.text($0.note.isEmpty ? $0.value : "\($0.value) (\($0.note))"))</dd></div>"
        }
        return """
            <header class="panel verdict \(document.status.rawValue)">
            <div class="over"><span>\(Self.text(document.name))</span>\
            <button id="theme" type="button" aria-label="Switch between light and dark">Dark</button></div>
            <h1>\(Self.badge(document.status, document.status.word)) \(Self.text(document.headline))</h1>
            <div class="account"><div>\(stories.joined())\(paragraphs.map { "<p>\($0)</p>" }.joined())</div>\
            \(document.figures.isEmpty ? "" : Self.facts(document.figures))</div>
            <div class="setup"><dl class="settings">\(settings.joined())</dl>\(Self.rerun(document.rerunCommand))</div>
            </header><div id="content"></div>
            """
    }

    package static func markup(of story: RunResult.Explanation, linksTimes: Bool) -> String {
        let rows = story.moments.prefix(Self.rowLimit).map { row in
            let time =
                linksTimes ? Self.link(row.timeText, choosing: row.time) : Self.text(row.timeText)
            return "<dt>\(time)</dt> <dd>\(Self.text(row.text))</dd>"
        }
        let notes = Self.text(story.notes.joined(separator: " "), limit: 2_000)
        return "<p><b>\(Self.text(story.title)).</b></p>"
            + (rows.isEmpty ? "" : "<dl class=\"moments\">\(rows.joined(separator: "\n"))</dl>")
            + (notes.isEmpty ? "" : "<p>\(notes)</p>")
    }

    /// A link that shows the operations and the logs at a time.
    package static func link(_ text: String, choosing time: Int64) -> String {
        "<a href=\"#timeline\" data-moment=\"\(time)\">\(Self.text(text))</a>"
    }

    /// The same for a period, to which it also zooms the timeline.
    package static func link(_ text: String, choosing period: Range<Int64>) -> String {
        let margin = max(500_000_000, Int64(period.count) / 2)
        return """
            <a href="#timeline" data-moment="\(period.lowerBound),\(period.upperBound)" \
            data-zoom="\(period.lowerBound - margin),\(period.upperBound + margin)">\(Self.text(text))</a>
            """
    }

    package static func markup(of section: Section) -> String {
        let blocks = section.blocks.map { block in
            switch block {
            case .paragraphs(let texts):
                "<div class=\"panel story\">\(texts.prefix(Self.rowLimit).map { "<p>\(Self.text($0))</p>" }.joined())</div>"
            case .list(let texts):
                "<ul>\(texts.prefix(Self.rowLimit).map { "<li>\(Self.text($0))</li>" }.joined())</ul>"
            case .facts(let facts): "<div class=\"panel figures\">\(Self.facts(facts))</div>"
            case .table(let table): Self.markup(of: table, label: section.title)
            case .caption(let text):
                "<p class=\"caption\">\(Self.text(text, limit: Self.fileLimit))</p>"
            case .markup(let markup): markup
            }
        }
        let lead =
            section.lead.isEmpty
            ? "" : "<p class=\"lead\">\(Self.text(section.lead, limit: Self.fileLimit))</p>"
        let aliases = section.aliases.map { "<span id=\"\($0)\"></span>" }.joined()
        let title = "<h2 id=\"\(section.id)-h\">\(Self.text(section.title))</h2>"
        let body = ([lead] + blocks).joined(separator: "\n")
        let content =
            section.isFolded
            ? "<details class=\"fold\"><summary>\(title)</summary>\(body)</details>" : title + body
        return """
            <section id="\(section.id)" aria-labelledby="\(section.id)-h">\(aliases)\(content)
            </section>
            """
    }

    /// A table in a container that scrolls by itself; on a narrow screen each row is a list with the columns' names.
    package static func markup(of table: Table, label: String) -> String {
        let heads = table.heads + table.names
        let cells = zip(heads, table.rows.first ?? []).map { name, first in
            "<th scope=\"col\"\(first.styles.contains(.num) ? " class=\"num\"" : "")>\(Self.text(name))</th>"
        }
        let names = heads.enumerated().map { index, head in
            // A member's name must not end the CSS string.
            let name = head.unicodeScalars.map {
                $0.properties.isAlphabetic || " #-0123456789".unicodeScalars.contains($0)
                    ? String($0) : "\\\(String($0.value, radix: 16)) "
            }
            return "--h\(index + 1):'\(name.joined())'"
        }
        let rows = table.rows.prefix(table.pageRowsMax).map {
            "<tr>\($0.map(Self.markup).joined())</tr>"
        }
        let meanings = table.legend.map {
            "<div><dt>\(Self.text($0.name))</dt> <dd>\(Self.text($0.meaning))</dd></div>"
        }
        let legend = meanings.isEmpty ? "" : "<dl class=\"legend\">\(meanings.joined())</dl>"
        return """
            <div class="panel"><div class="scroll" tabindex="0" role="region" aria-label="\(Self.text(label))">\
            <table style="\(names.joined(separator: ";"))"><thead><tr>\(cells.joined())</tr></thead><tbody>
            \(rows.joined(separator: "\n"))
            </tbody></table></div>\(Self.omission(table.rows.count - rows.count, "row", see: Table.fullData))\(legend)</div>
            """
    }

    private static func markup(of cell: Cell) -> String {
        let classes = cell.styles.filter { $0 != .head }.map(\.rawValue).joined(separator: " ")
        let style = classes.isEmpty ? "" : " class=\"\(classes)\""
        let content =
            (cell.markup ?? Self.text(cell.text))
            + cell.notes.map { "<small>\(Self.text($0))</small>" }.joined()
            + Self.disclosure(of: cell.details)
        return cell.styles.contains(.head)
            ? "<th scope=\"row\"\(style)>\(content)</th>" : "<td\(style)>\(content)</td>"
    }

    private static func disclosure(of details: [Fact]) -> String {
        guard !details.isEmpty else { return "" }
        let lines = details.map { fact in
            let note = fact.note.isEmpty ? "" : "<small>\(Self.text(fact.note))</small>"
            return "<li>\(Self.text(fact.name)): \(Self.text(fact.value))\(note)</li>"
        }
        return
            "<details class=\"more\"><summary>Details</summary><ul>\(lines.joined())</ul></details>"
    }

    package static func omission(_ count: Int, _ noun: String, see source: String) -> String {
        count > 0
            ? "<p class=\"note\">\(Figures.quantity(count, "more \(noun)")) omitted. See \(source).</p>"
            : ""
    }

    /// A part that is closed until the reader opens it.
    package static func details(
        _ title: String,
        _ summary: String,
        isOpen: Bool = false,
        markup: String
    ) -> String {
        "<details\(isOpen ? " open" : "")><summary>\(Self.text(title))<span>\(Self.text(summary))</span></summary>"
            + "<div class=\"in\">\(markup)</div></details>"
    }

    package static func file(_ text: String, title: String = "") -> String {
        guard !text.isEmpty else { return "" }
        return (title.isEmpty ? "" : "<h3>\(Self.text(title))</h3>")
            + "<pre tabindex=\"0\">\(Self.text(text, limit: Self.fileLimit))</pre>"
    }

    private static func rerun(_ command: String) -> String {
        if command.isEmpty { return "" }
        return """
            <div class="rerun"><code id="rerun" tabindex="0" aria-label="Command to reproduce the run">\
            \(Self.text(command, limit: 4_000))</code>\
            <button id="copy" type="button">Copy</button></div>
            """
    }

    private static func facts(_ facts: [Fact]) -> String {
        let facts = facts.map { fact in
            let note = fact.note.isEmpty ? "" : "<dd class=\"n\">\(Self.note(fact.note))</dd>"
            return "<div><dt>\(Self.text(fact.name))</dt>"
                + "<dd class=\"v\">\(Self.text(fact.value))</dd>\(note)</div>"
        }
        return "<dl class=\"facts\">\(facts.joined(separator: "\n"))</dl>"
    }

    /// A fact's note, with a line for each part that breaks at a comma if it can.
    private static func note(_ note: String) -> String {
        note.prefix(Self.textLimit).split(separator: "; ").map { line in
            let clauses = line.split(separator: ", ").map { Self.text(String($0)) }
            return "<span>\(clauses.joined(separator: ",</span> <span>"))</span>"
        }.joined(separator: "<br>") + (note.count > Self.textLimit ? "… (truncated)" : "")
    }

    /// A coloured word with its sign, so that colour is never all there is.
    package static func badge(_ status: RunStatus, _ word: String) -> String {
        "<span class=\"badge \(status.rawValue)\">\(Self.sign(status))\(word)</span>"
    }

    /// The sign of a status: a tick, a cross, a question mark.
    package static func sign(_ status: RunStatus) -> String {
        let path =
            switch status {
            case .holds: "M3 8.5l3.2 3.2L13 4.8"
            case .violated: "M4 4l8 8M12 4l-8 8"
            case .inconclusive:
                "M5.2 6c0-3.6 5.6-3.6 5.6 0 0 2-2.8 2-2.8 4M8 12.6v.4"
            }
        return """
            <svg viewBox="0 0 16 16" aria-hidden="true" fill="none" stroke="currentColor" \
            stroke-width="2.2" stroke-linecap="round"><path d="\(path)"/></svg>
            """
    }

    /// A picture in a container that scrolls by itself, and where the screen is narrower says so.
    package static func chart(_ label: String, id: String = "", _ picture: String) -> String {
        """
        <p class="swipe">Scroll sideways to see the whole chart.</p>
        <div class="scroll chart"\(id.isEmpty ? "" : " id=\"\(id)\"") tabindex="0" role="region" \
        aria-label="\(label)">\(picture)</div>
        """
    }
}

extension Cell {
    package init(_ status: RunStatus, word: String? = nil) {
        let word = word ?? status.word
        self.init(word, markup: HTMLPage.badge(status, word))
    }

    package init(resultOf check: RunResult.Check) {
        self =
            check.isApplicable
            ? Cell(check.status, word: check.status.rawValue)
            : Cell("not applicable", .soft, .nw)
    }

    /// A relative link that can be nothing else: a path such as `javascript:x` stays a path.
    package init(_ text: String, linkingTo path: String) {
        let link = path.utf8.map { byte in
            let character = Character(Unicode.Scalar(byte))
            let isPlain =
                character.isASCII
                && (character.isLetter || character.isNumber || "/.-_".contains(character))
            return isPlain
                ? "\(character)"
                : "%\(byte < 16 ? "0" : "")\(String(byte, radix: 16, uppercase: true))"
        }
        self.init(text, markup: "<a href=\"./\(link.joined())\">\(HTMLPage.text(text))</a>")
    }
}
