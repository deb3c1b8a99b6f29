import Documents
import Faults
import Histories
import LabEvents
import TerminalText
import Timelines
import Verdicts

/// The sections of the page that quote the run's files.
extension RunReport {
    private static let membersMax = 15

    var fileSections: [Section?] {
        let details = self.details
        let members = details.members.prefix(Self.membersMax).map { page in
            let rest =
                page.logBytesOmitted == 0
                ? "" : ", first \(Figures.bytes(page.logBytesOmitted)) omitted"
            let files = [
                HTMLPage.file(page.arguments.joined(separator: "\n    "), title: "Command line"),
                HTMLPage.file(page.unit, title: "Unit"),
                HTMLPage.file(
                    Self.log(of: page),
                    title: "End of the log (logs/\(page.name).log\(rest))"
                ),
            ]
            return HTMLPage.details(page.name, self.summary(page), markup: files.joined())
        }
        let omitted = HTMLPage.omission(
            details.members.count - members.count,
            "member",
            see: "logs/ and units/"
        )
        let size = Figures.bytes(details.experimentText.utf8.count)
        let experiment = HTMLPage.details(
            details.experimentFile,
            size,
            markup: HTMLPage.file(details.experimentText)
        )
        let files = details.artefacts.map {
            [Cell($0.path, linkingTo: $0.path), Cell(Figures.bytes($0.bytes), .num)]
        }
        return [
            Section(
                "members",
                "Members",
                lead: "The command line, systemd unit and last log lines of each member.",
                Self.panel(members.joined() + omitted)
            ),
            Section(
                "experiment",
                "Experiment",
                lead: "The experiment as run, including all randomly generated values.",
                Self.panel(details.experimentText.isEmpty ? "" : experiment)
            ),
            Section(
                "artefacts",
                "Files",
                lead: "These files are in the same directory as this page.",
                isOnlyInPage: true,
                .table(Table(heads: ["File", "Size"], rows: files))
            ),
        ]
    }

    /// The events and the output of the user's program.
    var programSection: Section? {
        guard let command = self.history.program else { return nil }
        let logs = self.details.instances.map { page in
            let tail = Self.log(of: page, limit: HTMLPage.fileLimit / 4)
            return HTMLPage.details(
                page.name,
                "the end of logs/\(page.name).log",
                markup: HTMLPage.file(tail)
            )
        }
        return Section(
            "program",
            "Program",
            lead: "The events of “\(command)”. Its actions are on the timeline.",
            isOnlyInPage: true,
            .table(
                self.table(of: self.evaluation.analysis.program.events.filter { !$0.isFrequent })
            ),
            Self.panel(logs.joined())
        )
    }

    func table(of events: [ProgramEvent]) -> Table {
        let rows = events.map { event in
            let number = event.endsProcess ? nil : event.number.map { " \($0)" }
            let text = "\(event.kind.rawValue) \(event.text)\(number ?? "")"
            return [
                Cell(self.clock.preciseMoment(event.time), .nw), Cell(event.instance),
                Cell(text, .wide),
            ]
        }
        return Table(heads: ["Time", "Instance", "Event"], rows: rows)
    }

    private static func panel(_ markup: String) -> Section.Block {
        .markup(markup.isEmpty ? "" : "<div class=\"panel\">\(markup)</div>")
    }

    /// The end of a log that fits the page, with a mark at each cut.
    private static func log(of page: MemberPage, limit: Int = HTMLPage.fileLimit / 2) -> String {
        let lines = page.logTail.map {
            $0.count > HTMLPage.textLimit ? "\($0.prefix(HTMLPage.textLimit))… (truncated)" : $0
        }
        let text = lines.joined(separator: "\n")
        return text.count > limit ? "(truncated) …\(text.suffix(limit))" : text
    }

    private func summary(_ page: MemberPage) -> String {
        guard let spans = self.timeline.members.first(where: { $0.name == page.name })?.spans
        else { return "" }
        func total(_ state: MemberSpan.State) -> Int64 {
            spans.filter { $0.state == state }.map { $0.time.upperBound - $0.time.lowerBound }
                .reduce(0, +)
        }
        let led = self.timeline.leaders.filter { $0.member == page.name }
            .map { $0.time.upperBound - $0.time.lowerBound }.reduce(0, +)
        var parts = [led > 0 ? "leader for \(SpanText.rounded(led))" : "never leader"]
        if total(.down) > 0 { parts.append("down for \(SpanText.rounded(total(.down)))") }
        if total(.paused) > 0 { parts.append("paused for \(SpanText.rounded(total(.paused)))") }
        let roles = self.timeline.roles(of: page.name)
        let learning = roles.filter(\.entry.isLearner).reduce(0) { $0 + Int64($1.time.count) }
        let absent = roles.reduce(self.duration) { $0 - Int64($1.time.count) }
        if learning > 0 { parts.append("learner for \(SpanText.rounded(learning))") }
        if !roles.isEmpty, absent > 0 {
            parts.append("not a member for \(SpanText.rounded(absent))")
        }
        return parts.joined(separator: ", ")
    }
}
