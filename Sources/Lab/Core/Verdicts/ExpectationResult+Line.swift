extension ExpectationResult {
    /// The facts of a run that limit the claim of a check.
    package struct Caveats: Sendable {
        var allowsStaleReads = false
        var hasRestore = false
        var hasLostQuorum = false

        package init() {}

        init(of course: RunCourse, held expectations: Expectations) {
            self.allowsStaleReads = expectations.serializableReadsMayBeStale
            self.hasRestore = !course.timeline.restores.isEmpty
            self.hasLostQuorum =
                course.vacancies.contains { $0.length < $0.time.count }
                || course.writes.outages.contains { $0.withoutQuorum > 0 }
        }
    }

    /// Its line on a terminal: a mark and a sentence.
    package func line(_ caveats: Caveats = Caveats()) -> String {
        let (subject, claim) = self.words(caveats)
        guard self.isApplicable else { return "  --   \(subject): not checked, \(self.observed)." }
        let hasFigure =
            self.expected != "yes" && self.observed.contains(where: \.isNumber)
            && !self.statement.contains(self.observed)
        let figure = hasFigure ? " Expected \(self.expected), observed \(self.observed)." : ""
        switch self.status {
        case .holds: return "  ok   \(claim)\(self.evidence.isEmpty ? "" : " (\(self.evidence))")."
        case .violated: return "  FAIL \(self.statement)\(figure)"
        case .inconclusive:
            let reason = self.sentence.isEmpty && hasFigure ? "" : " \(self.statement)"
            return "  ?    \(subject): undecided.\(reason)\(figure)"
        }
    }

    /// The noun for the check, and the sentence of one that is met.
    private func words(_ caveats: Caveats) -> (subject: String, claim: String) {
        let limit = self.expected.trimmingPrefix("at most ")
        let rollback = caveats.hasRestore ? ", apart from the rollback by a restore" : ""
        let quorum = caveats.hasLostQuorum ? " while a quorum existed" : ""
        let read = caveats.allowsStaleReads ? "linearizable read" : "read"
        func longest(_ noun: String) -> String {
            self.observed == "none"
                ? "There was no \(noun)"
                : "The longest \(noun) was \(self.observed), within \(limit)"
        }
        return switch self.name {
        case "linearizable": ("Linearizability", "Every \(read) saw all earlier writes\(rollback)")
        case "set": ("Sets", "No read of a set was stale or had an unexpected element")
        case "lock": ("Locks", "No lock had two holders with valid leases")
        case "lostAcks":
            (
                "Lost writes",
                self.observed == "0"
                    ? "No acknowledged write was lost\(rollback)"
                    : "The number of lost writes was \(self.observed), within \(limit)"
            )
        case "watch": ("Watches", "Every watch had all its events, in order\(rollback)")
        case "lease": ("Leases", "Every lease lasted its TTL, and ended with its keys")
        case "users": ("Permissions", "Every request was allowed or denied as its roles say")
        case "agreement": ("Equal data", "All members ended with the same data")
        case "progress": ("Recovery", "The cluster worked again after the faults")
        case "newLeaderWithin": ("Elections", longest("time without a leader\(quorum)"))
        case "writeOutage": ("Write outages", longest("write outage\(quorum)"))
        case "convergesWithin":
            ("The program's state", longest("time with a stale state in the program"))
        case "failedRequests":
            ("Failed requests", "\(self.observed) of the requests failed, within \(limit)")
        case "exclusive": ("Exclusivity", "No holder acted after a later one")
        case "exitStatus":
            (
                "The program's exit",
                self.observed == self.expected
                    ? "The program exited with \(self.observed)"
                    : "The program had \(self.observed)"
            )
        default: (self.name, "\(self.name) was \(self.observed), within \(limit)")
        }
    }
}
