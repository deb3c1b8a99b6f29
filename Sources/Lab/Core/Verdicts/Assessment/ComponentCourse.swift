import Faults
import Histories

/// The changes of one Kubernetes component during a run.
package struct ComponentCourse: Sendable {
    package let name: String
    /// Ascending, and without its freezes and the shutdown at the end of the run.
    package let changes: [(time: Int64, change: ComponentEvent.Change)]
    /// The times in which it was frozen while it held its lease, and for so long that the lease expired.
    package let expiries: [Range<Int64>]
    /// Whether it was frozen for so long that the lease may have expired.
    let mayHaveExpired: Bool

    init(of name: String, in course: RunCourse) {
        let end = course.timeline.loadEnd
        let all = course.history.events(of: ComponentEvent.self)
            .filter { $0.event.component == name && ($0.event.change != .stopped || $0.time < end) }
            .sorted { $0.time < $1.time }.map { (time: $0.time, change: $0.event.change) }
        let changes = all.filter { $0.change != .paused && $0.change != .resumed }
        let freezes = zip(all, all.dropFirst().map(\.time) + [course.duration]).filter { start, _ in
            start.change == .paused
                && changes.last { $0.time <= start.time }?.change == .acquiredLease
        }.map { $0.time..<max($0.time, $1) }
        self.name = name
        self.changes = changes
        guard let lease = course.setup.controllerLease else {
            // Older histories have neither the lease's duration nor the freezes.
            self.expiries = []
            self.mayHaveExpired =
                !freezes.isEmpty || course.faults.contains { $0.resolved.contains(name) }
            return
        }
        self.expiries = freezes.filter { $0.count > lease.duration }
        // The last renewal can be one retry period older than the freeze.
        self.mayHaveExpired = freezes.contains { $0.count > lease.duration - lease.retryPeriod }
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
