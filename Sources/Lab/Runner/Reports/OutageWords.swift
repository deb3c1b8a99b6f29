import Faults
import Histories
import Verdicts

/// The cells of the outage table in words, the same in every form of the report.
struct OutageWords {
    let report: RunReport

    /// A fault with its targets and, unless it took effect and was healed, its outcome.
    static func title(_ fault: FaultRecord) -> String {
        Self.problem(fault).map { "\(fault.title) (\($0))" } ?? fault.title
    }

    /// Nil if the fault took effect and was healed.
    static func problem(_ fault: FaultRecord) -> String? {
        switch fault.outcome {
        case .effective: nil
        case .ineffective: "did not take effect"
        case .notHealed: "did not heal"
        }
    }

    /// The time to a new leader.
    func newLeader(_ outage: FaultOutage) -> String {
        switch outage.leadership {
        case .notHit: "unaffected"
        case .kept(let member): "still \(member)"
        case .lost(after: 0): "no quorum"
        case .lost: "none elected"
        case .changed(let after, let member, let term):
            "\(Figures.duration(after)) (\(member), term \(term))"
        }
    }

    func gap(_ gap: Silence?) -> String {
        guard let gap else { return "not measured" }
        return Figures.duration(gap.length) + (gap.isClosed ? "" : ", did not end")
    }

    func recovery(_ outage: FaultOutage) -> String {
        outage.recovery.map { $0 == 0 ? "immediate" : Figures.duration($0) } ?? "not observed"
    }

    /// The errors, most frequent first.
    func errors(_ outage: FaultOutage) -> String {
        if outage.errors.isEmpty { return "none" }
        var parts = outage.errors.prefix(3).map { error in
            let meaning = error.outcome == .info ? "unknown" : "failed"
            return "\(Figures.count(error.count)) \(meaning): \(ErrorName.text(error.error))"
        }
        if outage.errors.count > 3 {
            parts.append(Figures.quantity(outage.errors.count - 3, "more error type"))
        }
        return parts.joined(separator: "; ")
    }
}
