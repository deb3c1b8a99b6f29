import Histories
import Timelines

/// Whether the members of a system have applied the same entries, as far as their digests show.
struct DigestChecker: Checker {
    let name = CheckName.digests
    let comparison: DigestComparison

    func check(_ analysis: RunAnalysis) -> ExpectationResult {
        if let violation = self.comparison.violation(in: analysis.history) {
            return .violated(violation)
        }
        guard self.comparison.hasPeers else {
            return .notApplicable("no two members of a service gave digests above position 0")
        }
        guard self.comparison.sharedCount > 0 else {
            return .undecided(
                "No two members gave a digest for the same position. Let them report at shared positions,"
                    + " such as multiples of 64."
            )
        }
        return .met(
            [
                Evidence(self.comparison.sharedCount, "position"),
                Evidence(self.comparison.compared.count, "member"),
            ],
            note: self.comparison.omission ?? ""
        )
    }
}
