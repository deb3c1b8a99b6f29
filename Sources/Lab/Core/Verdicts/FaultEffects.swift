import Faults
import Histories
import LabEvents
import TerminalText
import Timelines

/// What a verdict may claim about the faults of a run, by what their probes saw.
struct FaultEffects {
    /// The most faults that the remarks name.
    private static let namesMax = 5

    /// The faults, apart from those that were left out.
    private let records: [FaultRecord]
    /// The number of optional steps that could not apply.
    private let skipped: Int

    init(of analysis: RunAnalysis) {
        let notes = analysis.history.events(of: NoteEvent.self)
        self.records = analysis.faults.filter { !$0.wasLeftOut }
        self.skipped =
            notes.count { $0.event.skipped != nil } + analysis.faults.count(where: \.wasLeftOut)
    }

    /// A reason for doubt if over three quarters of the steps were skipped, or no fault was seen to act.
    var doubt: Undecided? {
        if self.skipped > 3 * self.records.count {
            return Undecided(
                .faultNotInjected,
                "Too few faults were injected, because \(self.skippedShare) skipped."
            )
        }
        guard let first = self.records.first, self.records.allSatisfy(\.isUnverified) else {
            return nil
        }
        let sentence =
            self.records.count == 1
            ? "The fault \(first.title) was not seen to take effect."
            : "None of the \(Figures.count(self.records.count)) faults was seen to take effect."
        return Undecided(.faultNotVerified, self.remarkOnOnlyStep ?? sentence)
    }

    private var skippedShare: String {
        let steps = Figures.quantity(self.skipped + self.records.count, "step")
        return "\(Figures.count(self.skipped)) of \(steps) \(self.skipped == 1 ? "was" : "were")"
    }

    /// Why the only step of a run had no effect; nil unless it was skipped.
    private var remarkOnOnlyStep: String? {
        guard self.records.count == 1, self.records[0].isUnverified, self.records[0].wasSkipped
        else { return nil }
        return Self.remark(on: self.records[0])
    }

    /// The faults of a run that holds, in one sentence; nil if it had only cluster operations, or nothing.
    var summary: String? {
        let faults = self.records.filter { !$0.isOperation }
        let (total, count) = (faults.count, faults.count(where: \.tookEffect))
        return switch (count, total) {
        case (_, 0): nil
        case (1, 1): "The fault took effect and was healed."
        case (2, 2): "Both faults took effect and were healed."
        case (total, _): "All \(Figures.count(total)) faults took effect and were healed."
        case (0, _): "No fault was seen to take effect as planned."
        default:
            "Only \(Figures.count(count)) of \(Figures.count(total)) faults \(count == 1 ? "was" : "were") seen to take effect as planned."
        }
    }

    /// The cluster operations of a run that holds, in one sentence; nil if it had none.
    var operationSummary: String? {
        let operations = self.records.filter(\.isOperation)
        let (total, count) = (operations.count, operations.count { !$0.wasSkipped })
        return switch (count, total) {
        case (_, 0): nil
        case (1, 1): "The cluster operation completed."
        case (2, 2): "Both cluster operations completed."
        case (total, _): "All \(Figures.count(total)) cluster operations completed."
        case (0, _): "No cluster operation had an effect."
        default:
            "Only \(Figures.count(count)) of \(Figures.count(total)) cluster operations had an effect."
        }
    }

    /// A sentence for each fault that failed no probe, but did not demonstrably do what was planned.
    var remarks: [String] {
        guard self.remarkOnOnlyStep == nil else { return [] }
        let all = self.records.filter { $0.outcome != .ineffective }.compactMap(Self.remark)
        let omitted = all.count - Self.namesMax
        return all.prefix(Self.namesMax)
            + (omitted > 0 ? ["The report's probes show \(omitted) more of these."] : [])
            + (self.skipped > 0 && self.doubt == nil ? ["\(self.skippedShare) skipped."] : [])
    }

    private static func remark(on fault: FaultRecord) -> String? {
        if let probe = fault.probes.first(where: { $0.mark == .missedCondition }) {
            return probe.detail
        }
        let skipped = fault.probes.filter { $0.mark == .skipped }
        if let probe = skipped.first {
            let member = probe.name.split(separator: " ").last ?? ""
            let others =
                skipped.count > 1
                ? " (and \(Figures.quantity(skipped.count - 1, "more member")))" : ""
            let start =
                fault.wasSkipped
                ? "The step \(fault.title) had no effect:" : "In the step \(fault.title),"
            return "\(start) \(member)\(others) \(probe.detail)."
        }
        if fault.isUnverified, let probe = fault.probes.first(where: { $0.phase == .during }) {
            return "No probe saw \(fault.title) take effect (\(probe.name): \(probe.detail))."
        }
        guard fault.probes.contains(where: { $0.mark == .notPreemptible }) else { return nil }
        return "The fault \(fault.title) may have stalled the whole member, because Go's garbage"
            + " collector waits for a thread that is held in this function."
    }
}
