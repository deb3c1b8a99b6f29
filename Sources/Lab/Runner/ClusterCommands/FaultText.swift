import Basics
package import Faults
import TerminalText
import Verdicts

package enum FaultText {
    /// What a command prints after doing a fault: what it hit, what the probes saw, how to heal it.
    package static func done(
        _ record: FaultRecord,
        for duration: Int64?,
        cluster: String
    ) -> String {
        if record.fault.runsToCompletion { return self.completed(record) }
        let heading = "fault \(record.id): \(record.fault) \(self.verdict(record))"
        let targets = self.row("targets", self.arrows(record.resolved.joined(separator: ", ")))
        let ending = record.requestedEnd == nil ? [self.healing(record, duration, cluster)] : []
        return ([heading, targets] + self.probes(record) + ending).joined(separator: "\n")
    }

    /// The duration and the observed results of a cluster operation or of `isolate --until snapshot`.
    ///
    /// Link probes appear only if they failed.
    private static func completed(_ record: FaultRecord) -> String {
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
    package static func healed(_ records: [FaultRecord]) -> String {
        guard !records.isEmpty else { return "no fault is active" }
        return records.map { record in
            let gone = record.outcome != .notHealed
            let lasted = (record.effectiveEnd ?? 0) - (record.effectiveStart ?? 0)
            let after = SpanText.rounded(max(0, lasted))
            let doubt = record.tookEffect ? "" : ", and was not seen to take effect"
            let verdict =
                record.earlyEnd != nil
                ? "ENDED EARLY" : gone ? "healed after \(after)\(doubt)" : "DID NOT HEAL"
            let probes = self.probes(record, only: .after)
            return (["fault \(record.id): \(record.fault) \(verdict)"] + probes)
                .joined(separator: "\n")
        }.joined(separator: "\n")
    }

    private static func probes(
        _ record: FaultRecord,
        only phase: ProbeResult.Phase? = nil
    ) -> [String] {
        let probes = record.probes.filter {
            phase == nil || $0.phase == phase || $0 == record.earlyEnd
        }
        let rows = probes.map {
            [
                self.arrows($0.name), !$0.passed ? "FAILED" : $0.wasAsked ? "ok    " : "--    ",
                $0.detail,
            ]
        }
        return zip(probes, TextTable.lines(rows)).map { self.row($0.phase.rawValue, $1) }
    }

    /// What the looks during a fault allow to be said of it: one that could not ask proves nothing.
    private static func verdict(_ record: FaultRecord) -> String {
        guard record.outcome == .effective else {
            return record.outcome == .ineffective ? "DID NOT TAKE EFFECT" : "DID NOT HEAL"
        }
        if record.missedItsPoint {
            return record.didNothing ? "held no thread" : "took effect, but missed its crash point"
        }
        guard !record.isUnverified else { return "is active, but was not seen to take effect" }
        let during = record.probes.filter { $0.phase == .during }
        let asked = during.count(where: \.wasAsked)
        return "took effect"
            + (asked < during.count ? " (\(asked) of \(during.count) probes could run)" : "")
    }

    private static func healing(
        _ record: FaultRecord,
        _ duration: Int64?,
        _ cluster: String
    ) -> String {
        let command = "tern heal \(record.id) --cluster \(cluster)"
        guard let duration else { return self.row("heal", command) }
        return self.row(
            "heal",
            "automatically after \(SpanText.print(duration)), or with \(command)"
        )
    }

    private static func row(_ name: String, _ text: String) -> String {
        "  \(name)\(String(repeating: " ", count: max(1, 8 - name.count)))\(text)"
    }
}

/// A fault that was done but did not do what it is for: the lab cannot say anything about it.
package struct FaultFailure: ExitCoded, Hashable {
    /// One sentence that names the faults and the looks at them that failed.
    package let description: String

    /// 2: inconclusive.
    package var exitCode: Int32 { 2 }

    /// The failure of the faults among `records` that did not bite or did not heal; nil if none.
    package init?(_ records: [FaultRecord]) {
        let failed = records.filter { $0.outcome != .effective }
        guard !failed.isEmpty else { return nil }
        self.description = failed.map { record in
            let failure = record.outcome == .ineffective ? "did not take effect" : "did not heal"
            let verdict =
                record.earlyEnd != nil
                ? "ended early" : record.fault.endsAtSnapshot ? "failed" : failure
            let probes = record.probes.filter { !$0.passed }.map {
                "\(FaultText.arrows($0.name)): \($0.detail)"
            }
            return "fault \(record.id) (\(record.fault)) \(verdict): "
                + probes.joined(separator: "; ")
        }.joined(separator: "\n")
    }
}
