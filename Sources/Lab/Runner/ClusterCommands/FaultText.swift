import Basics
package import Faults
import LabEvents
import TerminalText

package enum FaultText {
    /// The output after a fault: its effect, its consequence for the cluster, and the command that heals it.
    ///
    /// Probes appear if they failed, or with `isVerbose`.
    package static func injected(
        _ record: FaultRecord,
        for duration: Int64?,
        consequence: String? = nil,
        isVerbose: Bool = false
    ) -> String {
        if record.fault.runsToCompletion { return self.operationResult(record) }
        let heading = [self.effect(record), consequence].compactMap(\.self).joined(separator: " ")
        let targets = self.row("targets", self.arrows(record.resolved.joined(separator: ", ")))
        let ending = record.requestedEnd == nil ? [self.healHint(record, duration)] : []
        return
            ([heading] + (isVerbose ? [targets] : []) + self.probes(record, isVerbose: isVerbose)
            + ending).joined(separator: "\n")
    }

    /// A short sentence such as `n2 killed.` for a simple fault that took effect; otherwise its title and outcome.
    private static func effect(_ record: FaultRecord) -> String {
        let fault = record.fault
        let isPlain = fault.crashPoint == nil && [nil, 9].contains(fault.signal)
        // Both ends of a single link could be the isolated one.
        let isKnown = fault.link == nil || record.hit.count == 1 && fault.targets.count == 1
        guard let result = fault.kind.result, isPlain, isKnown, record.tookEffect,
            record.outcome == .effective
        else {
            return "\(record.title) \(self.outcomeText(record))."
        }
        return "\(record.hit.joined(separator: ", ")) \(result)."
    }

    /// The duration and the observed results of a cluster operation or of `isolate --until snapshot`.
    ///
    /// Link probes appear only if they failed.
    private static func operationResult(_ record: FaultRecord) -> String {
        let end = record.fault.endsAtSnapshot ? record.effectiveEnd : record.effectiveStart
        let time = SpanText.rounded(max(0, (end ?? 0) - record.requestedStart))
        let outcome = record.outcome == .effective ? "done" : "FAILED"
        let results = record.probes.filter { !$0.passed || !$0.name.hasPrefix("link ") }.map {
            probe -> String in
            guard record.fault.endsAtSnapshot else { return "  \(probe.name) \(probe.detail)" }
            return (probe.passed ? "  " : "  \(self.arrows(probe.name)): ") + probe.detail
        }
        return (["\(record.fault): \(outcome) after \(time)"] + results).joined(separator: "\n")
    }

    /// Shows the links that a record writes as `n1>n2` with an arrow.
    fileprivate static func arrows(_ text: String) -> String { text.replacing(">", with: "→") }

    /// What a command prints after healing faults.
    package static func healed(
        _ records: [FaultRecord],
        consequence: String? = nil,
        isVerbose: Bool = false
    ) -> String {
        guard !records.isEmpty else { return "no fault is active" }
        let lines = records.flatMap { record in
            let gone = record.outcome != .notHealed
            let lasted = (record.effectiveEnd ?? 0) - (record.effectiveStart ?? 0)
            let after = SpanText.rounded(max(0, lasted))
            let doubt = record.tookEffect ? "" : ", and was not seen to take effect"
            let outcomeText =
                record.earlyEnd != nil
                ? "ENDED EARLY" : gone ? "healed after \(after)\(doubt)" : "DID NOT HEAL"
            return ["fault \(record.id): \(record.title) \(outcomeText)"]
                + self.probes(record, only: .after, isVerbose: isVerbose)
        }
        return (lines + [consequence].compactMap(\.self)).joined(separator: "\n")
    }

    private static func probes(
        _ record: FaultRecord,
        only phase: ProbeResult.Phase? = nil,
        isVerbose: Bool
    ) -> [String] {
        // If no probe could observe the fault, show why each could not.
        let probes = record.probes.filter {
            (phase == nil || $0.phase == phase || $0 == record.earlyEnd)
                && (isVerbose || !$0.passed || record.isUnverified && $0.phase == .during)
        }
        let rows = probes.map {
            [
                self.arrows($0.name), !$0.passed ? "FAILED" : $0.couldObserve ? "ok    " : "--    ",
                $0.detail,
            ]
        }
        return zip(probes, TextTable.lines(rows)).map { self.row($0.phase.rawValue, $1) }
    }

    /// The fault's outcome according to its probes; one that could not run proves nothing.
    private static func outcomeText(_ record: FaultRecord) -> String {
        guard record.outcome == .effective else {
            return record.outcome == .ineffective ? "DID NOT TAKE EFFECT" : "DID NOT HEAL"
        }
        if record.missedItsPoint {
            return record.didNothing ? "held no thread" : "took effect, but missed its crash point"
        }
        guard !record.isUnverified else { return "is active, but was not seen to take effect" }
        let during = record.probes.filter { $0.phase == .during }
        let observing = during.count(where: \.couldObserve)
        return "took effect"
            + (observing < during.count
                ? " (\(observing) of \(during.count) probes could run)" : "")
    }

    private static func healHint(_ record: FaultRecord, _ duration: Int64?) -> String {
        let end = duration.map { "ends after \(SpanText.print($0)), or with" } ?? "lasts until"
        return "Fault \(record.id) \(end) tern heal \(record.id)."
    }

    private static func row(_ name: String, _ text: String) -> String {
        "  \(name)\(String(repeating: " ", count: max(1, 8 - name.count)))\(text)"
    }
}

/// An injected fault did not take effect or did not heal, so the result is inconclusive.
package struct FaultFailure: ExitCoded, Hashable {
    /// One line for each fault, with its failed probes.
    package let description: String

    /// 2: inconclusive.
    package var exitCode: Int32 { 2 }

    /// The failure of the faults among `records` that did not take effect or did not heal; nil if none.
    package init?(_ records: [FaultRecord]) {
        let failed = records.filter { $0.outcome != .effective }
        guard !failed.isEmpty else { return nil }
        self.description = failed.map { record in
            let failure = record.outcome == .ineffective ? "did not take effect" : "did not heal"
            let outcomeText =
                record.earlyEnd != nil
                ? "ended early" : record.fault.endsAtSnapshot ? "failed" : failure
            let probes = record.probes.filter { !$0.passed }.map {
                "\(FaultText.arrows($0.name)): \($0.detail)"
            }
            return "fault \(record.id) (\(record.fault)) \(outcomeText): "
                + probes.joined(separator: "; ")
        }.joined(separator: "\n")
    }
}
