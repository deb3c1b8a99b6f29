import Histories
import Verdicts

extension HTMLReport {
    /// The events and the output of the user's program.
    func program() -> String {
        guard let command = self.report.history.program else { return "" }
        let events = self.report.judgement.course.program.events.filter { $0.kind != .act }
        let logs = self.report.details.instances.map { page in
            let tail = String(page.logTail.joined(separator: "\n").suffix(Self.fileLimit / 4))
            return
                "<details><summary>\(Self.text(page.name))<span>the end of logs/\(Self.text(page.name)).log</span></summary>"
                + "<div class=\"in\"><pre tabindex=\"0\">\(Markup.escape(tail))</pre></div></details>"
        }
        return Self.section(
            "program",
            "Program",
            lead:
                "The events of <code>\(Self.text(command))</code>. Its actions are on the timeline.",
            self.table("Events of the program", of: events)
                + "<div class=\"panel\">\(logs.joined())</div>"
        )
    }

    /// The claims and actions that violate the expectation `exclusive`.
    func exclusivityWitness() -> String {
        let witness = self.report.exclusivityWitness
        guard !witness.isEmpty else { return "" }
        return self.table("Witness", of: witness.reversed().map(\.claim) + witness.map(\.act))
    }

    private func table(_ label: String, of events: [ProgramEvent]) -> String {
        let rows = events.prefix(Self.rowLimit).map { event in
            let number = event.endsProcess ? nil : event.number.map { " \($0)" }
            return
                "<tr><td class=\"nw\">\(self.report.clock.preciseMoment(event.time))</td><td>\(Self.text(event.instance))</td>"
                + "<td class=\"wide\">\(event.kind.rawValue) <code>\(Self.text(event.text))\(number ?? "")</code></td></tr>"
        }
        return Self.table(
            label,
            [("Time", ""), ("Instance", ""), ("Event", "")],
            rows,
            of: events.count
        )
    }
}
