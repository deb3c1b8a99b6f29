import Checkers
import Faults
import Histories
import Verdicts

/// `report.html`: one file that needs nothing else, neither the network nor a script to be read.
///
/// A content security policy in the page forbids every request. What might grow without bound is cut,
/// and each cut says what is missing and which file has it, so that the file stays below 5 MB.
struct HTMLReport {
    let report: RunReport
    let words: OutageWords

    /// The most rows of a table; further ones are counted.
    static let rowLimit = 300
    /// The most characters of a name, a sentence or a cell that came from outside.
    static let textLimit = 600
    /// The most characters of a unit, an experiment or a log.
    static let fileLimit = 40_000

    init(_ report: RunReport) {
        self.report = report
        self.words = OutageWords(report: report)
    }

    static func text(_ report: RunReport) -> String {
        HTMLReport(report).document()
    }

    /// Text from outside, cut and escaped.
    static func text(_ text: String, limit: Int = Self.textLimit) -> String {
        // Counting the bytes first spares long texts a walk over their characters.
        if text.utf8.count <= limit { return Markup.escape(text) }
        return Markup.escape("\(text.prefix(limit))… (truncated)")
    }

    private func document() -> String {
        let sections = [
            self.header(), self.findings(), self.events(), self.timeline(), self.navigation(),
            self.violation(), self.doubts(), self.expectations(), self.outages(),
            self.figureTables(), self.restores(), self.run(),
            self.program(), self.messages(), self.coverage(), self.probes(),
            self.errors(),
            self.members(),
            self.experiment(),
            self.artefacts(),
        ]
        let title = "\(self.report.status.rawValue) · \(self.name)"
        return Self.page(
            title: title,
            sections: sections,
            footer: self.footer(),
            data: TimelineDrawing(self.report, isLive: false).data
        )
    }

    /// A whole page; `data` is the JSON of its timeline.
    static func page(
        title: String,
        sections: [String],
        footer: String,
        data: String = "null"
    ) -> String {
        """
        <!DOCTYPE html>
        <html lang="en">
        <head>
        <meta charset="utf-8">
        <meta http-equiv="Content-Security-Policy" content="default-src 'none'; \
        style-src 'unsafe-inline'; script-src 'unsafe-inline'; img-src data:">
        <meta name="viewport" content="width=device-width, initial-scale=1">
        <meta name="color-scheme" content="light dark">
        <link rel="icon" href="data:,">
        <title>\(Self.text(title))</title>
        <style>\(String(decoding: PackageResources.report_css, as: UTF8.self))</style>
        </head>
        <body>
        <a class="skip" href="#content">Skip to the results</a>
        <main>
        \(sections.filter { !$0.isEmpty }.joined(separator: "\n"))
        <footer>\(footer)</footer>
        </main>
        <script type="application/json" id="timeline-data">\(data)\
        </script>
        <script>\(String(decoding: PackageResources.timeline_js + PackageResources.report_js, as: UTF8.self))</script>
        </body>
        </html>

        """
    }

    var name: String {
        let details = self.report.details
        let names = [details.title, details.experiment, details.id].filter { !$0.isEmpty }.distinct
        return names.isEmpty ? "run" : names.joined(separator: " · ")
    }

    private func run() -> String {
        let content =
            Self.rerun(self.report.details.rerunCommand)
            + Self.facts(ReportFacts.facts(of: self.report))
        return Self.section("run", "Run", lead: "", "<div class=\"panel\">\(content)</div>")
    }

    /// The panel with the verdict; `headline` and `content` are markup.
    static func header(
        _ status: RunStatus,
        name: String,
        headline: String,
        _ content: String
    ) -> String {
        """
        <header class="panel verdict \(status.rawValue)">
        <div class="over"><span>\(Self.text(name))</span>\
        <button id="theme" type="button" aria-label="Switch between light and dark">Dark\
        </button></div>
        <h1>\(Self.badge(status, Self.word(status))) \(headline)</h1>
        \(content)
        </header><div id="content"></div>
        """
    }

    static func rerun(_ command: String) -> String {
        if command.isEmpty { return "" }
        return """
            <div class="rerun"><code id="rerun" tabindex="0" aria-label="Command to reproduce the run">\
            \(Self.text(command, limit: 4_000))</code>\
            <button id="copy" type="button">Copy</button></div>
            """
    }

    static func facts(_ facts: [ReportFacts.Fact]) -> String {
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

    private func navigation() -> String {
        var links: [(String, String)] = []
        if !self.report.outcome.violations.isEmpty { links.append(("violation", "Violation")) }
        if !self.furtherDoubts.isEmpty { links.append(("doubts", "Inconclusive results")) }
        if !self.report.expectations.isEmpty { links.append(("expectations", "Expectations")) }
        if !self.report.clusterOutages.isEmpty { links.append(("outages", "Outages")) }
        links += self.report.figureTables.map { ($0.id, $0.title) }
        if !self.report.restores.isEmpty { links.append(("restore-1", "Restores")) }
        links.append(("run", "Run"))
        if self.report.history.program != nil { links.append(("program", "Program")) }
        if self.report.history.events.contains(where: { $0.name == "message" }) {
            links.append(("messages", "Messages"))
        }
        if !self.report.faults.isEmpty { links.append(("coverage", "Coverage")) }
        if self.report.faults.contains(where: { !$0.probes.isEmpty }) {
            links.append(("probes", "Probes"))
        }
        if !self.report.errors.isEmpty { links.append(("errors", "Errors")) }
        if !self.report.details.members.isEmpty { links.append(("members", "Members")) }
        if !self.report.details.experimentText.isEmpty {
            links.append(("experiment", "Experiment"))
        }
        if !self.report.details.artefacts.isEmpty { links.append(("artefacts", "Files")) }
        let items = links.map { "<a href=\"#\($0.0)\">\($0.1)</a>" }.joined(separator: "\n")
        return "<nav aria-label=\"Sections\">\(items)</nav>"
    }

    private func footer() -> String {
        let lab = self.report.details.lab.isEmpty ? "Tern" : self.report.details.lab
        let origin = self.report.clock.origin
        let start =
            origin == 0
            ? "the run."
            : "the load. Add \(Figures.fixed(Double(origin) / 1e9, 3)) s for the numeric times in "
                + "history.jsonl and verdict.json."
        return "Generated by \(Self.text(lab)). Times are seconds on one monotonic clock since the "
            + "start of \(start)"
    }

    /// A coloured word with its sign, so that colour is never all there is.
    static func badge(_ status: RunStatus, _ word: String) -> String {
        "<span class=\"badge \(status.rawValue)\">\(Self.sign(status))\(word)</span>"
    }

    static func badge(of result: ExpectationResult) -> String {
        result.isApplicable
            ? Self.badge(result.status, result.word)
            : "<span class=\"soft nw\">\(result.word)</span>"
    }

    /// The sign of a status: a tick, a cross, a question mark.
    static func sign(_ status: RunStatus) -> String {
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

    static func word(_ status: RunStatus) -> String {
        switch status {
        case .holds: "Holds"
        case .violated: "Violated"
        case .inconclusive: "Inconclusive"
        }
    }

    /// A section with its heading and, below it, a sentence that says how to read it.
    static func section(_ id: String, _ title: String, lead: String, _ content: String) -> String {
        let opening = lead.isEmpty ? "" : "<p class=\"lead\">\(lead)</p>"
        return """
            <section id="\(id)" aria-labelledby="\(id)-h"><h2 id="\(id)-h">\(title)</h2>\(opening)
            \(content)
            </section>
            """
    }

    /// A picture in a container that scrolls by itself, and where the screen is narrower says so.
    static func chart(_ label: String, id: String = "", _ picture: String) -> String {
        """
        <p class="swipe">Scroll sideways to see the whole chart.</p>
        <div class="scroll chart"\(id.isEmpty ? "" : " id=\"\(id)\"") tabindex="0" role="region" \
        aria-label="\(label)">\(picture)</div>
        """
    }

    /// A table in a container that scrolls by itself; on a narrow screen its rows are lists, each cell
    /// with the name of its column.
    ///
    /// `count` is how many rows there are, when `rows` has no more than the first of them.
    static func table(
        _ label: String,
        _ heads: [(String, String)],
        _ rows: [String],
        of count: Int? = nil,
        source: String = "verdict.json and history.jsonl"
    ) -> String {
        let cells = heads.map { name, style in
            "<th scope=\"col\"\(style.isEmpty ? "" : " class=\"\(style)\"")>\(Self.text(name))</th>"
        }.joined()
        let names = heads.enumerated().map { index, head in
            // A member's name must not end the CSS string.
            let name = head.0.unicodeScalars.map {
                $0.properties.isAlphabetic || " #-0123456789".unicodeScalars.contains($0)
                    ? String($0) : "\\\(String($0.value, radix: 16)) "
            }
            return "--h\(index + 1):'\(name.joined())'"
        }.joined(separator: ";")
        let omitted = (count ?? rows.count) - Self.rowLimit
        let note =
            omitted > 0
            ? "<p class=\"note\">\(Figures.quantity(omitted, "more row")) omitted. "
                + "See \(source).</p>"
            : ""
        return """
            <div class="panel"><div class="scroll" tabindex="0" role="region" aria-label="\(label)">\
            <table style="\(names)"><thead><tr>\(cells)</tr></thead><tbody>
            \(rows.prefix(Self.rowLimit).joined(separator: "\n"))
            </tbody></table></div>\(note)</div>
            """
    }
}
