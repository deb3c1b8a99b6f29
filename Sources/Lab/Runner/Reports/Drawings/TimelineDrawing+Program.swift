import Checkers
import Faults
import Histories
import LabEvents
import TerminalText
import Timelines
import Verdicts

extension TimelineDrawing {
    /// A lane for each instance of the user's program.
    mutating func instances() {
        let program = self.report.evaluation.analysis.program
        guard !program.instances.isEmpty else { return }
        self.holders()
        let limit = Self.spanLimit * 4 / program.instances.count
        for instance in program.instances {
            let events = self.shown(program.events.filter { $0.instance == instance })
            let changes = events.filter { !$0.isFrequent }
            self.canvas.name(instance, y: self.canvas.y + 13)
            self.periods(changes.prefix(limit), isComplete: changes.count <= limit)
            self.noteOmission(changes.count, limit, "events of \(instance)", "history.jsonl")
            let top = Figures.coordinate(self.canvas.y + 16)
            let ticks = events.filter { $0.kind == .act || $0.kind == .value }.map {
                Figures.fixed(self.x($0.time), 1)
            }
            self.canvas.path(ticks.distinct.map { "M\($0) \(top)v5" }.joined(), style: "request")
            for note in changes.prefix(limit) where note.kind == .note {
                self.mark(note, style: "paused")
            }
            for action in self.report.exclusivityWitness where action.act.instance == instance {
                self.mark(action.act, style: "none")
            }
            self.canvas.y += 26
        }
        self.canvas.y += 6
        self.notes.append(
            "In the lane of an instance, a grey line is its process, a box a claim, a tick an action or a value, and an"
                + " orange mark a note. Pink marks are the witness."
        )
    }

    /// A lane with the holders of the watched election, and with the times without a working holder.
    private mutating func holders() {
        let holders = self.report.evaluation.analysis.program.holders
        guard holders.isObserved else { return }
        self.canvas.name("holder", y: self.canvas.y + 13)
        let tenures = (holders.election?.tenures ?? []).filter { self.shows($0.time.upperBound) }
        for tenure in tenures.prefix(Self.spanLimit) {
            let span = self.span(tenure.time)
            let title = "\(tenure.instance) holds the key"
            self.canvas.box(
                span,
                y: self.canvas.y + 1,
                height: 14,
                style: "operation",
                title: title
            )
            self.canvas.text(
                tenure.instance,
                short: "",
                over: span,
                y: self.canvas.y + 12,
                style: "ink",
                placement: .inside
            )
        }
        self.noteOmission(tenures.count, Self.spanLimit, "holders", "history.jsonl")
        let takeovers = holders.takeovers.filter { self.shows($0.time.upperBound) }
        for takeover in takeovers.prefix(Self.spanLimit) {
            self.canvas.box(
                self.span(takeover.time),
                y: self.canvas.y + 1,
                height: 14,
                style: "none",
                title: "no working holder after \(takeover.fault.title)"
            )
        }
        self.canvas.y += 26
        self.notes.append(
            "In the lane of the holder, pink is the time from a fault until a takeover."
        )
    }

    /// An instance's events in the picture, and the start and the claims of the process before them.
    private func shown(_ events: [ProgramEvent]) -> [ProgramEvent] {
        let first = events.lastIndex { $0.kind == .started && !self.shows($0.time) } ?? 0
        return events[first...].filter { self.shows($0.time) || ![.act, .note].contains($0.kind) }
    }

    /// Draws the lives of an instance's processes, and its claims above them.
    private mutating func periods(_ events: ArraySlice<ProgramEvent>, isComplete: Bool) {
        let end = isComplete ? self.report.duration : events.last?.time ?? 0
        for (index, event) in zip(events.indices, events)
        where event.kind == .started || event.kind == .claim {
            let next = events[(index + 1)...].first {
                $0.endsProcess || event.kind == .claim && $0.kind != .note && $0.text == event.text
            }
            guard self.shows(next?.time ?? end) else { continue }
            let span = self.span(event.time..<max(event.time, next?.time ?? end))
            guard event.kind == .claim else {
                self.canvas.box(
                    span,
                    y: self.canvas.y + 7,
                    height: 3,
                    style: "fault",
                    title: "running"
                )
                continue
            }
            let name = String(event.text.prefix(40))
            self.canvas.box(
                span,
                y: self.canvas.y + 1,
                height: 14,
                style: "operation",
                title: "claims \(name)"
            )
            self.canvas.text(
                "claims \(name)",
                short: name,
                over: span,
                y: self.canvas.y + 12,
                style: "ink",
                placement: .inside
            )
        }
    }

    private mutating func mark(_ event: ProgramEvent, style: String) {
        let x = self.x(event.time)
        let title = "\(event.kind.rawValue) \(event.text.prefix(200))"
        self.canvas.box(
            (x, x),
            y: self.canvas.y,
            height: 22,
            style: style,
            title: title,
            minWidth: 3
        )
    }
}

extension RunReport {
    /// The two actions that violate the expectation `exclusive`; empty if it is not violated.
    var exclusivityWitness: [ExclusivityCheck.Action] {
        let isViolated = self.outcome.violations.contains { $0.kind == .exclusive }
        return isViolated ? self.evaluation.analysis.exclusivity.witness : []
    }
}
