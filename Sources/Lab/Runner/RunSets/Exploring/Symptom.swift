import Checkers
import ClusterModel
import Faults
import Histories
import Reports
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

    /// A known issue may show as several kinds of violation.
    package var name: String {
        self.issue.map { "etcd issue \($0.number)" } ?? self.signature
            ?? self.kind
    }

    /// The first words of its name, for a file name.
    var slug: String {
        self.name.lowercased().split { !$0.isASCII || !$0.isLetter && !$0.isNumber }.prefix(5)
            .joined(separator: "-")
    }

    /// The symptoms of a run that no other explains.
    package static func all(ofRun path: String) throws -> [Symptom] {
        try Self.all(in: RunFiles(path: path).report().judgement).filter { !$0.mayFollow }
    }

    /// All symptoms of a run of a set, each once; empty if it has no files.
    static func all(ofRun path: String, _ sample: RunSample) throws -> [Symptom] {
        Self.all(
            in: sample.directory == nil ? nil : try RunFiles(path: path).report().judgement,
            sample
        )
    }

    static func all(in judgement: Judgement?, _ sample: RunSample) -> [Symptom] {
        guard sample.isOverdue == true else { return judgement.map(Self.all(in:)) ?? [] }
        let sentence =
            "The run was stopped after \(SpanText.print(Explorer.runLimit)). The store or the lab may have hung."
        return [Symptom(kind: "unfinished-run", sentence: sentence)]
    }

    package static func all(in judgement: Judgement) -> [Symptom] {
        let course = judgement.course
        let damage = course.damageByDesign
        func isBeforeDamage(_ time: Int64) -> Bool { damage.map { time < $0 } ?? true }

        let violations = judgement.outcome.violations.map { ViolationContext(of: $0, in: course) }
        var symptoms = Self.symptoms(of: violations.filter { isBeforeDamage($0.end) })
        let hasViolation = symptoms.contains { $0.mayCauseOthers }
        for (time, anomaly) in course.anomalies where isBeforeDamage(time) {
            var symptom = Symptom(kind: anomaly.check, sentence: anomaly.sentence)
            if !anomaly.cause.isEmpty {
                symptom.signature = "\(anomaly.check): \(Self.pattern(of: anomaly.cause))"
            }
            symptom.mayFollow = hasViolation
            symptoms.append(symptom)
        }
        if symptoms.isEmpty, damage == nil { symptoms = Self.symptoms(without: judgement) }
        var names: Set<String> = []
        return symptoms.filter { names.insert($0.name).inserted }
    }

    private var mayCauseOthers: Bool {
        [.data, .members].contains(Violation.Kind(rawValue: self.kind)?.subject)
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
                detail: violation.detail
            )
            if case .crash(let exit, let log) = violation.feature {
                symptom.signature = "crash: \(Self.signature(ofCrashLog: log) ?? exit)"
                (symptom.mayFollow, hasCrash) = (hasCrash, true)
                return symptom
            }
            let subject = violation.kind.subject
            symptom.issue = KnownIssue(resembling: context)
            if context.isDivergence, context.history.hasUsers {
                symptom.signature = "inconsistent data under the workload users"
            }
            let isFirst =
                (symptom.issue != nil && subject != .data) || subjects.insert(subject).inserted
            symptom.mayFollow =
                !isFirst || hasWrongData && [.watches, .leases, .locks].contains(subject)
            return symptom
        }
    }

    /// The missed expectation or the hang of a run that has no other symptom.
    private static func symptoms(without judgement: Judgement) -> [Symptom] {
        if let result = judgement.results.first(where: { $0.status == .violated }) {
            return [Symptom(kind: result.name, sentence: result.sentence, detail: result.detail)]
        }
        let doubts = judgement.outcome.undecided
        // The store is not held to a recovery that the lab or the machine prevented.
        guard !judgement.course.faults.contains(where: \.isStuck),
            !doubts.contains(where: {
                [.environment, .labFailure, .faultNotHealed].contains($0.reason)
            })
        else { return [] }
        if let doubt = doubts.first(where: { $0.reason == .noRecovery }) {
            return [Symptom(kind: "no-recovery", sentence: doubt.sentence)]
        }
        guard judgement.course.history.events(of: ProgressEvent.self).count > 0 else { return [] }
        return judgement.results.filter { $0.name == "progress" && $0.status == .inconclusive }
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
    static func signature(ofCrashLog log: [String]) -> String? {
        let lines = log.map { $0.drop(while: \.isWhitespace) }
        guard let line = lines.first, line.contains(/(?i)panic|fatal|precondition|SIG[A-Z]+:/)
        else { return nil }
        let message = Self.pattern(of: line.firstMatch(of: /"msg":"([^"]*)"/)?.1 ?? line)
        // The runtime's messages are the same for every place.
        let frame = lines.lazy.compactMap { $0.prefixMatch(of: /go\.etcd\.io\S*\/(\S+\w)\(/)?.1 }
            .first
        return message + (line.contains("runtime error") ? frame.map { " in \($0)" } ?? "" : "")
    }
}

extension RunSample {
    /// Counts a symptom among its violations if its run has it, even after another violation.
    mutating func lookFor(_ symptom: String?, inRun path: String) throws {
        guard let symptom else { return }
        self.violations.removeAll { $0 == symptom }
        guard let found = try Symptom.all(ofRun: path, self).first(where: { $0.name == symptom })
        else { return }
        self.violations.append(symptom)
        if self.verdict != .violated {
            (self.verdict, self.sentence) = (.violated, "Violated: \(found.sentence)")
        }
    }
}
