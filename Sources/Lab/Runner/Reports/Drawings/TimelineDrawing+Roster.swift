import Faults
import LabEvents
import TerminalText
import Timelines

extension TimelineDrawing {
    /// Whether members join, leave, or differ in role or store.
    ///
    /// Otherwise the roster is not drawn.
    var hasRosterChanges: Bool {
        let timeline = self.report.timeline
        let roles = timeline.members.flatMap { timeline.roles(of: $0.name) }
        return Set(roles.map(self.label)).count > 1
            || roles.contains {
                $0.time.lowerBound > 0 || $0.time.upperBound < self.report.duration
            }
    }

    /// Draws a member's absences in its lane, and its roles and stores in a row below.
    mutating func roster(of member: String, top: Double) {
        let roles = self.report.timeline.roles(of: member).filter { self.shows($0.time.upperBound) }
        var start = self.start
        for role in roles.prefix(Self.spanLimit) {
            self.absence(of: member, from: start, to: role.time.lowerBound, top)
            start = role.time.upperBound
            let (span, label) = (self.span(role.time), self.label(role))
            self.canvas.box(
                span,
                y: top + 15,
                height: 13,
                style: role.entry.isLearner ? "learner" : "track",
                title: "\(member): \(label)"
            )
            self.canvas.box((span.from, span.from), y: top + 15, height: 13, style: "change")
            self.canvas.text(
                label,
                short: role.entry.isLearner ? "learner" : role.entry.version,
                over: span,
                y: top + 25.5,
                style: "",
                placement: .inside
            )
        }
        guard roles.count <= Self.spanLimit else {
            return self.noteOmission(
                roles.count,
                Self.spanLimit,
                "roles of \(member)",
                "verdict.json"
            )
        }
        self.absence(of: member, from: start, to: self.report.duration, top)
    }

    private mutating func absence(
        of member: String,
        from start: Int64,
        to end: Int64,
        _ top: Double
    ) {
        guard start < end else { return }
        let span = self.span(start..<end)
        let title = "\(member) was not a member for \(SpanText.rounded(end - start))"
        self.canvas.box(span, y: top + 1, height: 27, style: "absent", title: title)
        self.canvas.text(
            "not a member",
            short: "absent",
            over: span,
            y: top + 18.5,
            style: "",
            placement: .inside
        )
    }

    private func label(_ role: RoleSpan) -> String {
        let recorded = [role.entry.kind, role.entry.version].filter { !$0.isEmpty }
        let store = StoreName.text(recorded.joined(separator: " "))
        return role.entry.isLearner ? "learner, \(store)" : store
    }

    /// A line through all lanes at each restore.
    func restoreMarks(_ height: Double) -> String {
        self.report.timeline.restores.filter(self.shows).prefix(Self.faultLimit).map { time in
            "<path class=\"epoch\" d=\"M\(Figures.coordinate(self.x(time))) 18"
                + "V\(Figures.coordinate(height))\"><title>restore</title></path>"
        }.joined()
    }
}
