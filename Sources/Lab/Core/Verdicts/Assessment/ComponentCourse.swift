import Histories

/// The changes of one Kubernetes component during a run.
package struct ComponentCourse: Sendable {
    package let name: String
    /// Ascending, and without the shutdown at the end of the run.
    package let changes: [(time: Int64, change: ComponentEvent.Change)]

    init(of name: String, in course: RunCourse) {
        let end = course.timeline.loadEnd
        self.name = name
        self.changes = course.history.events(of: ComponentEvent.self)
            .filter { $0.event.component == name && ($0.event.change != .stopped || $0.time < end) }
            .sorted { $0.time < $1.time }.map { ($0.time, $0.event.change) }
    }

    package func count(_ change: ComponentEvent.Change) -> Int {
        self.changes.count { $0.change == change }
    }

    /// Whether it held its lease at the end; nil if it was never seen with one.
    package var holdsLease: Bool? {
        self.count(.acquiredLease) + self.count(.lostLease) == 0
            ? nil : self.changes.last?.change == .acquiredLease
    }
}
