extension ExpectationResult {
    /// Its line on a terminal: a mark and a sentence.
    package var line: String {
        guard self.isApplicable else {
            return "  --   \(self.subject): not checked, \(self.observed)."
        }
        switch self.status {
        case .holds:
            return "  ok   \(self.claim)\(self.evidence.isEmpty ? "" : " (\(self.evidence))")."
        case .violated: return "  FAIL \(self.statement)"
        case .inconclusive: return "  ?    \(self.subject): undecided. \(self.statement)"
        }
    }

    private var subject: String { self.words.subject }
    private var claim: String { self.words.claim }

    /// The noun for the check, and the sentence of one that is met.
    private var words: (subject: String, claim: String) {
        let limit = self.expected.trimmingPrefix("at most ")
        func longest(_ noun: String) -> String {
            self.observed == "none"
                ? "There was no \(noun)"
                : "The longest \(noun) was \(self.observed), within \(limit)"
        }
        return switch self.name {
        case "linearizable": ("Linearizability", "Every read saw all earlier writes")
        case "set": ("Sets", "No read of a set was stale or had an unexpected element")
        case "lock": ("Locks", "No lock had two holders")
        case "lostAcks":
            (
                "Lost writes",
                self.observed == "0"
                    ? "No acknowledged write was lost"
                    : "The number of lost writes was \(self.observed), within \(limit)"
            )
        case "watch": ("Watches", "Every watch had all its events, in order")
        case "lease": ("Leases", "Every lease lasted its TTL, and ended with its keys")
        case "users": ("Permissions", "Every request was allowed or denied as its roles say")
        case "agreement": ("Equal data", "All members ended with the same data")
        case "progress": ("Recovery", "The cluster worked again after the faults")
        case "newLeaderWithin": ("Elections", longest("time without a leader"))
        case "writeOutage": ("Write outages", longest("write outage"))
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
