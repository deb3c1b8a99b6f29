import Assessments
import Histories
import LabEvents
import TerminalText
import Timelines
import Verdicts

extension TimelineDrawing {
    /// A lane for each Kubernetes component, with its lease, its exits and its unanswered requests.
    mutating func components() {
        let components = self.report.overview.components
        guard !components.isEmpty else { return }
        for component in components {
            let top = self.canvas.y
            self.canvas.name(component.name, y: top + 11)
            self.canvas.box((0, SVGCanvas.plot), y: top + 6, height: 3, style: "fault")
            self.unanswered(by: component.name)
            let ends = component.changes.dropFirst().map(\.time) + [self.report.duration]
            for (start, end) in zip(component.changes, ends).prefix(Self.spanLimit)
            where self.shows(end) && start.change != .restarted {
                let holds = start.change == .acquiredLease
                let text =
                    holds
                    ? "holds the lease" : start.change == .lostLease ? "lost the lease" : "down"
                let span = self.span(start.time..<end)
                self.canvas.box(
                    span,
                    y: top + 1,
                    height: 13,
                    style: holds ? "operation" : "none",
                    title: text
                )
                self.canvas.text(
                    text,
                    over: span,
                    y: top + 11.5,
                    style: holds ? "ink" : "dark",
                    placement: .inside
                )
            }
            self.canvas.y += 18
            self.removals(of: component.name)
        }
        self.canvas.y += 8
        let server =
            self.report.evaluation.analysis.setup.isBalanced ? "the endpoint" : "an apiserver"
        self.notes.append(
            "An orange tick in the lane of \(server) is a request that failed or has an unknown outcome."
        )
    }

    /// The times in which the endpoint did not use an apiserver, in a lane below the apiserver's own.
    private mutating func removals(of apiserver: String) {
        let removals = self.report.overview.endpoint?.removals ?? []
        let times = removals.filter { $0.apiserver == apiserver }.map { removal in
            let start = removal.start ?? 0
            return start..<max(start, removal.end ?? self.report.duration)
        }.filter { self.shows($0.upperBound) }
        guard !times.isEmpty else { return }
        let top = self.canvas.y
        for time in times.prefix(Self.spanLimit) {
            let span = self.span(time)
            self.canvas.box(
                span,
                y: top - 1,
                height: 13,
                style: "none",
                title: "taken out by the endpoint"
            )
            self.canvas.text(
                "taken out",
                over: span,
                y: top + 9.5,
                style: "dark",
                placement: .inside
            )
        }
        self.canvas.y += 16
    }

    private mutating func unanswered(by apiserver: String) {
        guard let index = self.report.history.members.firstIndex(of: apiserver) else { return }
        let places = self.report.history.operations.filter {
            $0.member == index && $0.outcome != .ok && self.shows($0.call)
        }
        .map { Figures.fixed(self.x($0.call), 0) }
        let top = Figures.coordinate(self.canvas.y + 2)
        self.canvas.path(places.distinct.map { "M\($0) \(top)v11" }.joined(), style: "line i")
    }
}
