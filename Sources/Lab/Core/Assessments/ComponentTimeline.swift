import Faults
import Histories
package import LabEvents
import Timelines

/// The changes of one Kubernetes component during a run.
package struct ComponentTimeline: Sendable {
    package let name: String
    /// Ascending, and without its freezes and the shutdown at the end of the run.
    package let changes: [(time: Int64, change: ComponentEvent.Change)]
    /// The times in which it was frozen while it held its lease.
    let freezes: [Range<Int64>]
    /// Those that were so long that the lease expired.
    package let expiries: [Range<Int64>]
    /// Whether it was frozen for so long that the lease may have expired.
    let mayHaveExpired: Bool

    init(of name: String, in analysis: RunAnalysis) {
        let end = analysis.timeline.loadEnd
        let all = analysis.history.events(of: ComponentEvent.self)
            .filter { $0.event.component == name && ($0.event.change != .stopped || $0.time < end) }
            .sorted { $0.time < $1.time }.map { (time: $0.time, change: $0.event.change) }
        let changes = all.filter { $0.change != .paused && $0.change != .resumed }
        let freezes = zip(all, all.dropFirst().map(\.time) + [analysis.duration]).filter {
            start,
            _ in
            start.change == .paused
                && changes.last { $0.time <= start.time }?.change == .acquiredLease
        }.map { $0.time..<max($0.time, $1) }
        self.name = name
        self.changes = changes
        self.freezes = freezes
        guard let lease = analysis.setup.controllerLease else {
            // Older histories have neither the lease's duration nor the freezes.
            self.expiries = []
            self.mayHaveExpired =
                !freezes.isEmpty || analysis.faults.contains { $0.resolved.contains(name) }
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

/// A time in which no controller-manager was active, after one had been.
package struct ControllerGap: Sendable {
    package let time: Range<Int64>
    /// Whether one acquired the lease again.
    package let isClosed: Bool

    var text: String { (self.isClosed ? "" : "over ") + SpanText.rounded(Int64(self.time.count)) }

    static func all(among components: [ComponentTimeline], until end: Int64) -> [ControllerGap] {
        let changes = components.flatMap { component in
            component.changes.map { (time: $0.time, name: component.name, change: $0.change) }
        }
        var gaps: [ControllerGap] = []
        var holder: String?
        var since: Int64?
        for (time, name, change) in changes.sorted(by: { $0.time < $1.time }) {
            if change == .acquiredLease {
                if let since { gaps.append(ControllerGap(time: since..<time, isClosed: true)) }
                (holder, since) = (name, nil)
            } else if name == holder {
                (holder, since) = (nil, time)
            }
        }
        if let since, since < end { gaps.append(ControllerGap(time: since..<end, isClosed: false)) }
        return gaps
    }

    /// The gaps that begin with a freeze of the active controller-manager.
    ///
    /// Such a gap ends when another one takes over, or else with the freeze. If the resumed process then
    /// gives up its lease within `leaseDuration`, it lasts until the end of that gap too.
    static func ofFreezes(in overview: RunOverview, leaseDuration: Int64) -> [ControllerGap] {
        let acquisitions = overview.components.flatMap(\.changes)
            .filter { $0.change == .acquiredLease }.map(\.time)
        return overview.components.flatMap(\.freezes).map { freeze in
            if let takeover = acquisitions.filter({ freeze.contains($0) }).min() {
                return ControllerGap(time: freeze.lowerBound..<takeover, isClosed: true)
            }
            let next = overview.controllerGaps.first {
                (0...leaseDuration).contains($0.time.lowerBound - freeze.upperBound)
            }
            let end = next?.time.upperBound ?? freeze.upperBound
            return ControllerGap(time: freeze.lowerBound..<end, isClosed: next?.isClosed ?? true)
        }
    }
}
