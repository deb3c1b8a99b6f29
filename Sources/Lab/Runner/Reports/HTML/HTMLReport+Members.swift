import Faults
import Verdicts

extension HTMLReport {
    /// The most members with a page of their own.
    private static let memberLimit = 15

    func members() -> String {
        let pages = self.report.details.members.prefix(Self.memberLimit).map(self.member)
        if pages.isEmpty { return "" }
        let omitted = self.report.details.members.count - pages.count
        let note =
            omitted > 0
            ? "<p class=\"note\">\(Figures.quantity(omitted, "more member")) omitted. "
                + "See logs/ and units/.</p>"
            : ""
        return Self.section(
            "members",
            "Members",
            lead: "The command line, systemd unit and last log lines of each member.",
            "<div class=\"panel\">\(pages.joined(separator: "\n"))\(note)</div>"
        )
    }

    private func member(_ page: MemberPage) -> String {
        let log = page.logTail.map { Self.text($0) }.joined(separator: "\n")
        let omitted = page.logBytesOmitted
        let rest = omitted == 0 ? "" : ", first \(Figures.bytes(omitted)) omitted"
        var content = ""
        if !page.arguments.isEmpty {
            let command = page.arguments.joined(separator: "\n    ")
            content += Self.file("Command line", command)
        }
        if !page.unit.isEmpty { content += Self.file("Unit", page.unit) }
        if !page.logTail.isEmpty {
            content +=
                "<h3>End of the log (logs/\(Self.text(page.name)).log\(rest))</h3>"
                + "<pre tabindex=\"0\">\(log)</pre>"
        }
        return
            "<details><summary>\(Self.text(page.name))<span>\(self.summary(page))</span></summary>"
            + "<div class=\"in\">\(content)</div></details>"
    }

    private func summary(_ page: MemberPage) -> String {
        guard let spans = self.report.timeline.members.first(where: { $0.name == page.name })?.spans
        else { return "" }
        func total(_ state: MemberSpan.State) -> Int64 {
            spans.filter { $0.state == state }.map { $0.time.upperBound - $0.time.lowerBound }
                .reduce(0, +)
        }
        let led = self.report.timeline.leaders.filter { $0.member == page.name }
            .map { $0.time.upperBound - $0.time.lowerBound }.reduce(0, +)
        var parts = [led > 0 ? "leader for \(SpanText.rounded(led))" : "never leader"]
        if total(.down) > 0 { parts.append("down for \(SpanText.rounded(total(.down)))") }
        if total(.paused) > 0 { parts.append("paused for \(SpanText.rounded(total(.paused)))") }
        let roles = self.report.timeline.roles(of: page.name)
        let learning = roles.filter(\.entry.isLearner).reduce(0) { $0 + Int64($1.time.count) }
        let absent = roles.reduce(self.report.duration) { $0 - Int64($1.time.count) }
        if learning > 0 { parts.append("learner for \(SpanText.rounded(learning))") }
        if !roles.isEmpty, absent > 0 {
            parts.append("not a member for \(SpanText.rounded(absent))")
        }
        return parts.joined(separator: ", ")
    }

    func experiment() -> String {
        let text = self.report.details.experimentText
        if text.isEmpty { return "" }
        return Self.section(
            "experiment",
            "Experiment",
            lead: "The experiment as run, including all randomly generated values.",
            "<div class=\"panel\"><details><summary>\(Self.text(self.report.details.experimentFile))"
                + "<span>\(Figures.bytes(text.utf8.count))</span></summary>"
                + "<div class=\"in\"><pre tabindex=\"0\">\(Self.text(text, limit: Self.fileLimit))"
                + "</pre></div></details></div>"
        )
    }

    private static func file(_ title: String, _ text: String) -> String {
        "<h3>\(title)</h3><pre tabindex=\"0\">\(Self.text(text, limit: Self.fileLimit))</pre>"
    }
}
