import Checkers
import Faults
import Histories

extension Expectations {
    func results(of checks: CheckerResults, course: RunCourse) -> [ExpectationResult] {
        func guarantee(_ name: String) -> ExpectationResult {
            Self.promise(name, checks.reports[name]?.verdict ?? .valid)
        }
        var results: [ExpectationResult] = []
        if self.linearizable { results.append(Self.order(checks)) }
        if self.watch { results.append(guarantee("watch")) }
        if self.lease { results.append(guarantee("lease")) }
        if self.users, let users = checks.reports["users"] {
            var result = Self.promise("users", users.verdict)
            if result.status == .holds {
                result.observed += ", in \(Figures.quantity(users.judged, "request"))"
            }
            results.append(result)
        }
        if let limit = self.lostAcks {
            results.append(Self.losses(checks.lost, limit, course.history))
        }
        if let status = self.exitStatus {
            results.append(course.program.result(exitStatus: status))
        }
        if self.exclusive { results.append(course.program.exclusivity.result) }
        return results + self.limitResults(of: course)
    }

    /// Linearizability, or the lock guarantees, which replace it in a history with locks.
    private static func order(_ checks: CheckerResults) -> ExpectationResult {
        guard let lock = checks.reports["lock"] else {
            return Self.promise("linearizable", checks.order)
        }
        var result = Self.promise("lock", checks.order)
        if result.status == .holds {
            result.observed += ", in \(Figures.quantity(lock.judged, "acquisition"))"
            result.sentence = lock.note ?? ""
        }
        return result
    }

    private static func promise(_ name: String, _ verdict: Verdict) -> ExpectationResult {
        switch verdict {
        case .valid: Self.result(name, "yes", "yes", .holds)
        case .invalid(let violation):
            Self.result(name, "yes", "no", .violated, violation.sentence, violation.detail)
        case .unknown(let undecided):
            Self.result(name, "yes", "undecided", .inconclusive, undecided.sentence)
        }
    }

    private static func losses(
        _ lost: LostWrites?,
        _ limit: Int,
        _ history: History
    ) -> ExpectationResult {
        guard let lost else {
            let sentence = "The run has no final read, so lost writes cannot be detected."
            return Self.result("lostAcks", "\(limit)", "unknown", .inconclusive, sentence)
        }
        let count = lost.operations.count
        guard count > limit, let first = lost.operations.first else {
            return Self.result("lostAcks", "\(limit)", "\(count)", .holds)
        }
        let revision = history.operations[first].revision
        return Self.result(
            "lostAcks",
            "\(limit)",
            "\(count)",
            .violated,
            "Acknowledged writes are missing from the final reads.",
            "The first lost write is operation \(first), acknowledged at revision \(revision)."
        )
    }

    private static func result(
        _ name: String,
        _ expected: String,
        _ observed: String,
        _ status: RunStatus,
        _ sentence: String = "",
        _ detail: String = ""
    ) -> ExpectationResult {
        ExpectationResult(
            name: name,
            expected: expected,
            observed: observed,
            status: status,
            sentence: sentence,
            detail: detail
        )
    }
}
