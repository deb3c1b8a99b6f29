import Checkers
import ClusterModel
import Faults
import Histories
import LabEvents
import Reports
import Timelines
package import Verdicts

/// A failure of a run, reduced to the features by which a search groups its findings.
package struct Symptom: Sendable {
    let kind: String
    private(set) var sentence: String
    private(set) var detail = ""
    /// A name other than the kind, such as the message of a crash without its numbers.
    private(set) var signature: String?
    private(set) var issue: KnownIssue?
    /// Whether an earlier symptom of its run may have caused it.
    private(set) var mayFollow = false
    /// Nil unless it is a violation.
    private(set) var subject: Violation.Kind.Subject?

    /// A known issue may show as several kinds of violation.
    package var name: String {
        self.issue.map { "etcd issue \($0.number)" } ?? self.signature
            ?? self.kind
    }

    /// The folder of a finding within its search, named after the first words of its symptom.
    static func folder(for name: String, number: Int) -> String {
        let words = name.lowercased().split { !$0.isASCII || !$0.isLetter && !$0.isNumber }
        return "findings/\(number)-\(words.prefix(5).joined(separator: "-"))"
    }

    /// The symptoms of a run that no other explains.
    package static func all(ofRun path: String) throws -> [Symptom] {
        try Self.all(in: RunFiles(path: path).report().evaluation).filter { !$0.mayFollow }
    }

    /// All symptoms of a run of a set, each once; the evaluation is nil if it has no files.
    static func all(in evaluation: RunEvaluation?, _ sample: RunSample) -> [Symptom] {
        let symptoms = evaluation.map(Self.all(in:)) ?? []
        guard sample.isOverdue == true, symptoms.isEmpty, evaluation?.analysis.damageByDesign == nil
        else { return symptoms }
        let sentence =
            "The run was stopped at its time limit. The store or the lab may have hung."
        return [Symptom(kind: "unfinished-run", sentence: sentence)]
    }

    package static func all(in evaluation: RunEvaluation) -> [Symptom] {
        let analysis = evaluation.analysis
        let damage = analysis.damageByDesign
        func isBeforeDamage(_ time: Int64) -> Bool { damage.map { time < $0 } ?? true }
        // The store is not held to progress that the lab or the machine prevented.
        let hasFailedCommand =
            !analysis.history.hasEtcdAPI && Self.hasLoneFailure(among: analysis.faults)
        let wasHindered =
            hasFailedCommand || analysis.faults.contains { $0.isStuck && !$0.isOperation }
            || analysis.faults.contains { !$0.gapsOfJump.isEmpty }
            || evaluation.outcome.undecided.contains {
                [.environment, .labFailure, .generator].contains($0.reason)
            }

        let violations = evaluation.outcome.violations.map {
            ViolationContext(of: $0, in: analysis)
        }
        var symptoms = Self.symptoms(of: violations.filter { isBeforeDamage($0.end) })
        let hasViolation = symptoms.contains { $0.mayCauseOthers }
        let crashes = analysis.runtimeErrors.filter { isBeforeDamage($0.time) }.map(\.crash)
        symptoms += crashes.map {
            Symptom(
                kind: "crash",
                sentence: "\($0.member) crashed with \($0.firstLine ?? "").",
                signature: "crash: \(Self.signature(ofCrashLog: $0.log) ?? "runtime error")",
                mayFollow: hasViolation
            )
        }
        for (time, anomaly) in analysis.anomalies where isBeforeDamage(time) {
            if anomaly.isFailedOperation, wasHindered { continue }
            var symptom = Symptom(kind: anomaly.check, sentence: anomaly.sentence)
            if !anomaly.cause.isEmpty {
                symptom.signature = "\(anomaly.check): \(Self.pattern(of: anomaly.cause))"
            }
            symptom.mayFollow = hasViolation
            symptoms.append(symptom)
        }
        let crashLogs = violations.flatMap(\.crashLog) + crashes.flatMap(\.log)
        let forbidden =
            Expectations.recorded(in: analysis.history)?.expectations.forbiddenLogs ?? []
        for (time, match) in analysis.history.events(of: LogMatchEvent.self)
        where forbidden.contains(match.text) && isBeforeDamage(time) {
            symptoms.append(Self.symptom(of: match, crashLogs: crashLogs))
        }
        if damage == nil {
            if symptoms.isEmpty,
                let missed = evaluation.results.first(where: { $0.status == .violated })
            {
                symptoms = [
                    Symptom(
                        kind: missed.name.description,
                        sentence: missed.sentence,
                        detail: missed.detail
                    )
                ]
            }
            let hasOtherCause =
                hasViolation || !crashes.isEmpty
                || analysis.anomalies.contains { $0.event.isFailedOperation }
                || violations.contains { $0.isKind(.memberCrash) }
            if !wasHindered, !hasOtherCause { symptoms += Self.hangs(in: evaluation) }
        }
        var names: Set<String> = []
        return symptoms.filter { names.insert($0.name).inserted }
    }

    /// A line in the last words of a crash belongs to that crash.
    private static func symptom(of match: LogMatchEvent, crashLogs: [String]) -> Symptom {
        let (text, line) = (match.text.phrase, match.line?.escapedLogLine)
        return Symptom(
            kind: CheckName.forbiddenLogs.description,
            sentence: "\(match.member) logged \(text)\(line.map { ": \($0)" } ?? ".")",
            signature: "logged \(text)",
            mayFollow: line.map { line in crashLogs.contains { $0.contains(line) } } ?? false
        )
    }

    /// Whether an operation failed without a fault beside it, so that its command may have left its work half done.
    ///
    /// If it overlapped a fault, a cluster that does not recover is what the search is looking for.
    /// The same goes for a hand-over, after which the cluster must find a leader by itself.
    private static func hasLoneFailure(among records: [FaultRecord]) -> Bool {
        records.contains {
            $0.isOperation && !$0.isLeaderTransfer && $0.outcome != .effective
                && !$0.beganUnderFault(among: records)
        }
    }

    private var mayCauseOthers: Bool {
        [.data, .members].contains(self.subject)
    }

    /// Only the first crash counts, and the first violation of each subject and of each known issue.
    ///
    /// Violations of watches, leases and locks may follow from wrong data.
    private static func symptoms(of violations: [ViolationContext]) -> [Symptom] {
        let hasWrongData = violations.contains { $0.finding.kind.subject == .data }
        var subjects: Set<Violation.Kind.Subject> = []
        var hasCrash = false
        return violations.map { context in
            let violation = context.finding
            var symptom = Symptom(
                kind: violation.name,
                sentence: violation.sentence,
                detail: violation.detail,
                subject: violation.kind.subject
            )
            if case .crash(let exit, let log) = violation.feature {
                symptom.signature = "crash: \(Self.signature(ofCrashLog: log) ?? exit)"
                (symptom.mayFollow, hasCrash) = (hasCrash, true)
                return symptom
            }
            // The lab does not know how the properties of the user's checker depend on each other.
            guard violation.feature != .claim else { return symptom }
            let subject = violation.kind.subject
            symptom.issue = KnownIssue(resembling: context)
            // Permissions add ways for data to differ, which must not hide those without users.
            if subject == .data, context.history.hasUsers {
                symptom.signature = "\(violation.name) under the workload users"
            }
            let isFirst =
                (symptom.issue != nil && subject != .data) || subjects.insert(subject).inserted
            symptom.mayFollow =
                !isFirst || hasWrongData && [.watches, .leases, .locks].contains(subject)
            return symptom
        }
    }

    /// The failure of the cluster to serve again after the faults were healed.
    private static func hangs(in evaluation: RunEvaluation) -> [Symptom] {
        let doubts = evaluation.outcome.undecided
        guard !doubts.contains(where: { $0.reason == .faultNotHealed }) else { return [] }
        if let doubt = doubts.first(where: { $0.reason == .noRecovery }) {
            return [Symptom(kind: "no-recovery", sentence: doubt.sentence)]
        }
        guard evaluation.analysis.history.events(of: ProgressEvent.self).count > 0 else {
            return []
        }
        return evaluation.results.filter { $0.name == .progress && $0.status == .inconclusive }
            .map { Symptom(kind: "no-progress", sentence: $0.sentence) }
    }

    /// A message without the paths, IDs and numbers of one run.
    private static func pattern(of message: some StringProtocol) -> String {
        String(
            String(message).replacing(/\s\/\S+/, with: " PATH")
                .replacing(/[0-9a-fx]*[0-9][0-9a-fx]*/, with: "N").prefix(100)
        )
    }

    /// Nil if the log has no panic or fatal error.
    private static func signature(ofCrashLog log: [String]) -> String? {
        let lines = log.map { $0.drop(while: \.isWhitespace) }
        guard
            let line = lines.first(where: { $0.contains(/(?i)panic|fatal|precondition|SIG[A-Z]+:/) }
            )
        else { return nil }
        let message = Self.pattern(of: line.firstMatch(of: /"msg":"([^"]*)"/)?.1 ?? line)
        // The runtime's messages are the same for every place.
        let frame = lines.lazy.compactMap { $0.prefixMatch(of: /go\.etcd\.io\S*\/(\S+\w)\(/)?.1 }
            .first
        return message + (line.contains("runtime error") ? frame.map { " in \($0)" } ?? "" : "")
    }
}

extension ViolationContext {
    /// The last words of the member, if the violation is a crash.
    fileprivate var crashLog: [String] {
        if case .crash(_, let log) = self.finding.feature { log } else { [] }
    }
}

extension RunSample {
    /// Counts a symptom among its violations if its run has it, even after another violation.
    mutating func lookFor(_ symptom: String?, in evaluation: RunEvaluation?) {
        guard let symptom else { return }
        self.violations.removeAll { $0 == symptom }
        guard let found = Symptom.all(in: evaluation, self).first(where: { $0.name == symptom })
        else { return }
        self.violations.append(symptom)
        if self.verdict != .violated {
            (self.verdict, self.sentence) = (.violated, "Violated: \(found.sentence)")
        }
    }
}
