import Faults
import LabEvents
import TerminalText

package struct RunProgress: Sendable, Equatable {
    /// Nanoseconds since the load began, or after the load, since the recovery began.
    package var elapsed: Int64
    /// How long the load lasts, in nanoseconds.
    package var duration: Int64
    /// Whether the waits of a sequential schedule can still extend the load.
    package var mayLastLonger = false
    /// Whether the load is over, although the run still waits for a step or for the end of an outage.
    package var hasLoadEnded = false
    /// Operations ended in the last second.
    package var operationsPerSecond: Double
    package var counts: RunRecorder.Counts
    package var liveState: LiveRunState.Snapshot
    /// Whether the members report their leader, and their terms.
    package var hasLeaders = true
    package var hasTerms = true
    /// False in a run without a workload.
    package var hasRequests = true
    /// Whether the history is checked during the load, and not only after it.
    package var isChecking = true
    /// The time on the monotonic clock.
    package var now: Int64 = 0

    package init(
        elapsed: Int64,
        duration: Int64,
        operationsPerSecond: Double,
        counts: RunRecorder.Counts,
        liveState: LiveRunState.Snapshot
    ) {
        self.elapsed = elapsed
        self.duration = duration
        self.operationsPerSecond = operationsPerSecond
        self.counts = counts
        self.liveState = liveState
    }

    /// The progress line; to fit a width, it drops details first and is then truncated.
    package func line(width: Int? = nil) -> String {
        guard let width else { return self.line(omitting: []) }
        let lines = (0...Detail.allCases.count).map {
            self.line(omitting: Detail.allCases.prefix($0))
        }
        return lines.first { $0.count <= width }
            ?? TextWrap.truncated(lines[lines.count - 1], to: width)
    }

    /// The optional parts of the line, least important first.
    private enum Detail: CaseIterable {
        case noViolation, term, throughput
    }

    private func line(omitting omitted: ArraySlice<Detail>) -> String {
        let isViolated = self.liveState.violation != nil
        let throughput = "\(Int(self.operationsPerSecond.rounded())) op/s"
        let outcomes = "ok \(self.counts.ok) fail \(self.counts.fail) unknown \(self.counts.info)"
        let parts: [String?] = [
            self.timeAndPhase,
            isViolated ? "VIOLATION FOUND" : nil,
            self.exits,
            self.wait,
            self.leadership(withTerm: !omitted.contains(.term)),
            self.faults,
            omitted.contains(.throughput) || !self.hasRequests ? nil : throughput,
            self.hasRequests ? outcomes : nil,
            isViolated || !self.isChecking || omitted.contains(.noViolation) ? nil : "no violation",
        ]
        return parts.compactMap(\.self).joined(separator: " | ")
    }

    private var exits: String? {
        let members = self.liveState.exitedMembers.sorted()
        return members.isEmpty ? nil : "\(members.joined(separator: ", ")) exited"
    }

    /// Most waits are over before anybody could read them.
    private var wait: String? {
        guard let wait = self.liveState.waits.last, self.now - wait.start >= 1_000_000_000 else {
            return nil
        }
        return "waiting \(Self.seconds(self.now - wait.start)) for \(wait.subject)"
    }

    private var timeAndPhase: String {
        let elapsed = Self.seconds(self.elapsed)
        guard self.liveState.phase == .load else {
            return "\(elapsed) \(self.liveState.phase.rawValue)"
        }
        guard !self.hasLoadEnded else { return "\(elapsed) finishing" }
        let length = Self.seconds(self.duration) + (self.mayLastLonger ? "+" : "")
        return "\(elapsed)/\(length) load"
    }

    /// The active faults, and those whose injection is in progress: a power loss can take seconds.
    private var faults: String {
        let active = self.liveState.active
        let requested = self.liveState.injections.sorted { $0.key < $1.key }.map(\.value)
        let pending = requested.filter { !active.map(\.fault).contains($0) }
        let titles =
            active.map(\.title) + pending.map { "injecting \($0)" }
        return titles.isEmpty ? "no fault" : titles.joined(separator: ", ")
    }

    private func leadership(withTerm: Bool) -> String? {
        guard self.hasLeaders else { return nil }
        let leader = self.liveState.leader.isEmpty ? "no leader" : "leader \(self.liveState.leader)"
        let isTermKnown = self.hasTerms && self.liveState.term > 0
        return withTerm && isTermKnown ? "\(leader) term \(self.liveState.term)" : leader
    }

    private static func seconds(_ nanoseconds: Int64) -> String {
        "\(max(0, nanoseconds) / 1_000_000_000)s"
    }
}
