import Checkers
import Basics
import Faults
import Histories
import TerminalText
import Verdicts

/// `summary.md`: the verdict and its tables, for terminals and for the step summaries of CI systems.
///
/// Headings start at the third level, because a step summary is a part of somebody else's page.
struct SummaryMarkdown {
    private let report: RunReport
    private let words: OutageWords

    private init(_ report: RunReport) {
        self.report = report
        self.words = OutageWords(report: report)
    }

    static func text(_ report: RunReport) -> String {
        let summary = SummaryMarkdown(report)
        let parts = [
            summary.verdict(), summary.remarks(), summary.violation(), summary.furtherViolations(),
            summary.doubts(),
            summary.configuration(), summary.findings(), summary.events(),
            summary.expectations(),
            summary.outages(), summary.figureTables(), summary.restores(), summary.probes(),
            summary.errors(),
            summary.facts(),
        ]
        return parts.filter { !$0.isEmpty }.joined(separator: "\n\n") + "\n"
    }

    private func verdict() -> String {
        let sign =
            switch self.report.status {
            case .holds: "✔"
            case .violated: "✘"
            case .inconclusive: "?"
            }
        var text = "### \(sign) \(Self.escape(self.report.sentence))"
        let command = self.report.details.rerunCommand
        if !command.isEmpty {
            // Code ends where a line is not indented.
            let lines = command.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
            text += "\n\n    " + lines.joined(separator: "\n    ")
        }
        return text
    }

    private func remarks() -> String {
        self.report.remarks.map(Self.paragraph).joined(separator: "\n\n")
    }

    private func configuration() -> String {
        let details = self.report.details
        let rows = ReportFacts.configuration(of: self.report).map { [$0.name, $0.value, $0.note] }
        let parts =
            [details.title, details.description].filter { !$0.isEmpty }.map(Self.paragraph)
            + (rows.isEmpty ? [] : [Self.table(["", "", ""], rows)])
        return parts.isEmpty ? "" : (["### Configuration"] + parts).joined(separator: "\n\n")
    }

    private func findings() -> String {
        let items = self.report.findings.map { "\n- \(Self.paragraph($0))" }
        return items.isEmpty ? "" : "### Findings\n" + items.joined()
    }

    private func events() -> String {
        let table = EventTable(report: self.report)
        if table.isEmpty { return "" }
        let rows =
            self.report.outages.map(table.cells)
            + self.report.assessment.notRun.map {
                [$0.step, "not run: \($0.reason)", "-", "-", "-"]
            }
        return [
            "### Events", Self.table(EventTable.heads.map { $0.lowercased() }, rows),
            self.report.timesNote,
        ]
        .compactMap(\.self).joined(separator: "\n\n")
    }

    private func violation() -> String {
        let evidence = Self.paragraph(self.report.judgement.evidence)
        guard let finding = self.report.outcome.violations.first, !finding.witness.isEmpty else {
            return evidence
        }
        let history = self.report.history
        let text = OperationText(history: history)
        let rows = finding.witness.filter { history.operations.indices.contains($0) }.map { id in
            let operation = history.operations[id]
            return [
                "\(id)", text.route(operation), self.report.clock.preciseMoment(operation.call),
                operation.ret == .max ? "never" : self.report.clock.preciseMoment(operation.ret),
                text.request(operation), text.answer(operation),
            ]
        }
        return "### Witness\n\n\(evidence.isEmpty ? "" : "\(evidence)\n\n")"
            + Self.table(
                ["operation", "route", "called", "returned", "request", "response"],
                rows
            )
    }

    private func furtherViolations() -> String {
        let rows = self.report.outcome.violations.dropFirst().map {
            [$0.name, $0.explanation]
        }
        if rows.isEmpty { return "" }
        return "### Other violations\n\n" + Self.table(["kind", "evidence"], rows)
    }

    private func doubts() -> String {
        let doubts = self.report.doubts
        if doubts.isEmpty { return "" }
        return "### Inconclusive results\n\n"
            + doubts.map { "- \(Self.paragraph($0))" }.joined(separator: "\n")
    }

    private func expectations() -> String {
        let rows = self.report.expectations.map {
            [$0.name, $0.expected, $0.observed, $0.word, $0.evidence]
        }
        if rows.isEmpty { return "" }
        return "### Expectations\n\n"
            + Self.table(["expectation", "expected", "observed", "result", "evidence"], rows)
    }

    private func outages() -> String {
        let hasCatchUps = self.words.hasCatchUps
        let rows = self.report.clusterOutages.map { outage in
            let fault = self.report.faults[outage.fault]
            var row = [
                "\(self.report.number(of: fault))", OutageWords.title(fault),
                self.report.clock.window(fault.requestedStart, fault.requestedEnd),
                self.words.effective(fault),
                self.words.newLeader(outage),
                self.words.gap(in: .write, of: outage)
                    .joined(separator: "; "),
                self.words.gap(in: .read, of: outage)
                    .joined(separator: "; "),
                self.words.recovery(outage), "\(outage.termsBurnt)",
                self.words.errors(outage).joined(separator: "; "),
            ]
            if hasCatchUps { row.insert(self.words.catchUp(outage), at: 5) }
            return row
        }
        if rows.isEmpty { return self.report.outageNotes.joined(separator: "\n\n") }
        var heads = [
            "#", self.report.outageSubject.lowercased(), "requested", "effective", "new leader",
            "write outage", "read outage", "recovery", "new terms", "errors",
        ]
        if hasCatchUps { heads.insert("catch-up", at: 5) }
        let parts = ["### \(self.report.outageTitle)", Self.table(heads, rows)]
        return (parts + self.report.outageNotes).joined(separator: "\n\n")
    }

    private func figureTables() -> String {
        self.report.figureTables.map {
            "### \($0.title)\n\n"
                + Self.table($0.heads.map { $0.lowercased() } + $0.members, $0.rows)
        }.joined(separator: "\n\n")
    }

    private func restores() -> String {
        self.report.restores.flatMap { words in
            let facts = words.facts.map { [$0.name, $0.value, $0.note] }
            let parts = ["### \(words.title)", Self.table(["", "", ""], facts)]
            guard !words.watchers.isEmpty else { return parts }
            let heads = RestoreWords.watcherHeads.map { $0.lowercased() }
            return parts + [RestoreWords.watcherLead, Self.table(heads, words.watchers)]
        }.joined(separator: "\n\n")
    }

    private func probes() -> String {
        let rows = self.report.faults.flatMap { fault in
            fault.probes.filter { !$0.passed }.map { probe in
                [
                    "\(self.report.number(of: fault))", fault.title, probe.phase.rawValue,
                    probe.name, probe.detail,
                ]
            }
        }
        if rows.isEmpty { return "" }
        return "### Failed probes\n\n"
            + Self.table(["#", "fault", "phase", "probe", "observed"], rows)
    }

    private func errors() -> String {
        let rows = self.report.errors.prefix(10).map {
            [
                ErrorName.textWithSource($0.error), $0.outcome == .info ? "unknown" : "failed",
                Figures.count($0.count),
            ]
        }
        if rows.isEmpty { return "" }
        return "### Errors\n\n" + Self.table(["error", "outcome", "operations"], Array(rows))
    }

    private func facts() -> String {
        let rows = (ReportFacts.figures(of: self.report) + ReportFacts.facts(of: self.report)).map {
            [$0.name, $0.value, $0.note]
        }
        return "### Run\n\n" + Self.table(["", "", ""], rows)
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
        // GitHub makes links of addresses that nobody marked as such.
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
