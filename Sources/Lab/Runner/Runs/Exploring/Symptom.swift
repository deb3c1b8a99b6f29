import Clusters
import Faults
import Histories
import Reports
package import Verdicts

/// The first violation of a run, reduced to the features by which a search groups its findings.
package struct Symptom: Hashable, Sendable {
    package let kind: String
    /// The message of a crash, without its numbers and arguments.
    package private(set) var crash: String?
    package private(set) var issue: KnownIssue?

    /// Nil if nothing was violated.
    package init?(of judgement: Judgement) {
        let findings = judgement.outcome.findings
        guard
            let kind = findings.first?.kind
                ?? judgement.results.first(where: { $0.status == .violated })?.name
        else { return nil }
        self.kind = kind
        if kind == "member-crash" { self.crash = Self.message(in: findings[0].detail) }
        self.issue = findings.first.flatMap { KnownIssue(resembling: $0, in: judgement.course) }
    }

    init?(ofRun path: String, _ sample: RunSample) throws {
        guard sample.verdict == .violated else { return nil }
        self.init(of: try RunFiles(path: path).report().judgement)
    }

    /// A known issue may show as several kinds of violation.
    package var name: String {
        self.issue.map { "etcd issue \($0.number)" } ?? self.crash.map { "crash: \($0)" }
            ?? self.kind
    }

    private static func message(in log: String) -> String {
        let line = log.split(separator: "\n").dropFirst().first ?? "no message"
        let message = line.firstMatch(of: /"msg":"([^"]*)"/)?.1 ?? line.drop(while: \.isWhitespace)
        return String(message.replacing(/[0-9a-fx]*[0-9][0-9a-fx]*/, with: "N").prefix(100))
    }
}
