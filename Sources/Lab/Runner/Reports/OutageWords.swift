package import Faults
import Histories
import Verdicts

/// The cells of the outage table in words, the same in every form of the report.
struct OutageWords {
    /// Follows the length of an outage that outlasted the load.
    static let openMark = ", did not end"

    let report: RunReport

    /// A fault with its targets and, unless it took effect and was healed, its outcome.
    static func title(_ fault: FaultRecord) -> String {
        Self.problem(fault).map { "\(fault.title) (\($0))" } ?? fault.title
    }

    /// Nil if the fault took effect and was healed.
    static func problem(_ fault: FaultRecord) -> String? {
        switch fault.outcome {
        case .effective: fault.missedItsPoint ? "missed its point" : nil
        case _ where fault.isOperation: "failed"
        case .ineffective: "did not take effect"
        case .notHealed: "did not heal"
        }
    }

    /// The time to a new leader.
    func newLeader(_ outage: FaultOutage) -> String {
        switch outage.leadership {
        case _ where outage.isElectionCutShort: FaultOutage.notMeasurable
        case .notHit: self.report.leaderText(sparedBy: self.report.faults[outage.fault])
        case .kept(let member): "still \(member)"
        case .lost(after: 0): "no quorum"
        case .lost: "none elected"
        case .changed(let after, let member, let term):
            "\(Figures.duration(after)) (\(member), term \(term))"
        }
    }

    /// Whether the run has any time to catch up to show.
    var hasCatchUps: Bool { self.report.outages.contains { $0.catchUp != nil } }

    func catchUp(_ outage: FaultOutage) -> String {
        outage.catchUp == nil && !outage.needsCatchUp ? "-" : Self.time(outage.catchUp)
    }

    /// The interval in which a fault was in effect, or an operation in progress.
    func effective(_ fault: FaultRecord) -> String {
        let start = fault.isOperation ? fault.requestedStart : fault.effectiveStart
        return self.report.clock.window(start, fault.effectiveEnd)
    }

    /// An outage; for a restore, its downtime and the outage after it.
    func gap(_ gap: Silence?, downtime: Silence?, of outage: FaultOutage) -> [String] {
        if outage.areOutagesCutShort { return [FaultOutage.notMeasurable] }
        guard let downtime else { return [Self.gap(gap)] }
        return [Self.gap(downtime)] + (gap == nil ? [] : ["\(Self.gap(gap)) after it"])
    }

    static func gap(_ gap: Silence?) -> String {
        guard let gap else { return "not measured" }
        return Figures.duration(gap.length) + (gap.isClosed ? "" : Self.openMark)
    }

    func recovery(_ outage: FaultOutage) -> String { Self.time(outage.recovery) }

    private static func time(_ length: Int64?) -> String {
        length.map { $0 == 0 ? "immediate" : Figures.duration($0) } ?? "not observed"
    }

    /// The errors, most frequent first.
    func errors(_ outage: FaultOutage) -> [String] {
        if outage.errors.isEmpty { return ["none"] }
        var parts = outage.errors.prefix(3).map { error in
            let meaning = error.outcome == .info ? "unknown" : "failed"
            return "\(Figures.count(error.count)) \(meaning): \(ErrorName.text(error.error))"
        }
        if outage.errors.count > 3 {
            parts.append(Figures.quantity(outage.errors.count - 3, "more error type"))
        }
        return parts
    }
}

extension RunReport {
    /// The column "new leader" for a fault that hit no leader.
    package func leaderText(sparedBy fault: FaultRecord) -> String {
        if fault.isRestore { return "new cluster" }
        let leader = self.timeline.leaders.last { $0.time.lowerBound <= fault.requestedStart }
        return leader?.member.isEmpty == true ? "none before" : "unaffected"
    }

    /// The heading of the outage table's first column.
    package var outageSubject: String {
        switch self.faults.count(where: \.isOperation) {
        case 0: "Fault"
        case self.faults.count: "Operation"
        default: "Fault or operation"
        }
    }

    var outageTitle: String {
        self.faults.allSatisfy(\.isOperation) ? "Operations and outages" : "Faults and outages"
    }

    /// Explains the figures of the outage table that a restore or a program affects.
    package var outageNotes: [String] {
        var notes: [String] = []
        if self.history.program != nil {
            notes.append(
                "These figures describe the cluster and the built-in workload, not your program."
            )
        }
        if let gap = self.judgement.course.program.longestGap {
            notes.append(
                "The longest time between two actions of your program was \(Figures.duration(gap))."
            )
        }
        if self.faults.contains(where: \.isRestore) {
            notes.append(
                "A restore's own downtime counts against no limit, but an outage after it does."
            )
        }
        if self.outages.contains(where: { $0.isElectionCutShort || $0.areOutagesCutShort }) {
            notes.append("A figure is \(FaultOutage.notMeasurable) if a restore overlaps it.")
        }
        return notes
    }
}
