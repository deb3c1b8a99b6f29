import Checkers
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

    /// A known issue may show as several kinds of violation.
    package var name: String {
        self.issue.map { "etcd issue \($0.number)" } ?? self.signature
            ?? self.kind
    }

    /// The first crash of a run, and the first violation of each subject and of each known issue.
    ///
    /// Later violations may follow from those, as may those of watches, leases and locks from wrong data.
    /// A cluster that hangs violates nothing, but has a symptom too.
    package static func all(ofRun path: String) throws -> [Symptom] {
        Self.all(in: try RunFiles(path: path).report().judgement)
    }

    package static func all(in judgement: Judgement) -> [Symptom] {
        let findings = judgement.outcome.violations
        var symptoms = findings.filter { $0.kind == .memberCrash }.prefix(1).map {
            Symptom(
                kind: $0.name,
                sentence: $0.sentence,
                detail: $0.detail,
                signature: "crash: \(Self.signature(of: $0))"
            )
        }
        let others = findings.filter { $0.kind != .memberCrash }
        let independent = others.filter { [.members, .permissions].contains($0.kind.subject) }
        var subjects: Set<Violation.Kind.Subject> = []
        for other in others.first(where: { $0.kind.subject == .data }).map({ [$0] + independent })
            ?? others
        {
            let context = ViolationContext(of: other, in: judgement.course)
            let symptom = Symptom(
                kind: other.name,
                sentence: other.sentence,
                detail: other.detail,
                signature: context.isDivergence && context.history.hasUsers
                    ? "inconsistent data under the workload users" : nil,
                issue: KnownIssue(resembling: context)
            )
            if symptom.issue != nil || subjects.insert(other.kind.subject).inserted,
                !symptoms.contains(where: { $0.name == symptom.name })
            {
                symptoms.append(symptom)
            }
        }
        guard symptoms.isEmpty else { return symptoms }
        if let result = judgement.results.first(where: { $0.status == .violated }) {
            return [Symptom(kind: result.name, sentence: result.sentence, detail: result.detail)]
        }
        let isHealed = !judgement.course.faults.contains(where: \.isStuck)
        return judgement.results.filter {
            isHealed && $0.name == "progress" && $0.status == .inconclusive
        }.map { Symptom(kind: "no-progress", sentence: $0.sentence) }
    }

    static func all(ofRun path: String, _ sample: RunSample) throws -> [Symptom] {
        guard sample.verdict != .holds, sample.directory != nil else { return [] }
        guard sample.isOverdue != true else {
            let sentence =
                "The run was stopped after \(SpanText.print(Explorer.runLimit)). The store or the lab may have hung."
            return [Symptom(kind: "unfinished-run", sentence: sentence)]
        }
        return try Self.all(ofRun: path)
    }

    private static func signature(of crash: Violation) -> String {
        guard case .crash(let exit, let log) = crash.feature else { return "no message" }
        let lines = log.map { $0.drop(while: \.isWhitespace) }
        guard let line = lines.first, line.contains(/(?i)panic|fatal|precondition|SIG[A-Z]+:/)
        else { return exit }
        let message = (line.firstMatch(of: /"msg":"([^"]*)"/)?.1 ?? line).replacing(
            /[0-9a-fx]*[0-9][0-9a-fx]*/,
            with: "N"
        ).prefix(100)
        // The runtime's messages are the same for every place.
        let frame = lines.lazy.compactMap { $0.prefixMatch(of: /go\.etcd\.io\S*\/(\S+\w)\(/)?.1 }
            .first
        return String(message)
            + (line.contains("runtime error") ? frame.map { " in \($0)" } ?? "" : "")
    }
}
