import Faults
import Histories
import LabEvents
import Timelines

/// Whether the members have equal hashes at the end, and had them before any data was discarded.
struct AgreementChecker: Checker {
    let name = CheckName.agreement
    let feature: StoreFeature? = .hashes

    /// The last comparison of each epoch, and those before operations.
    static func comparisons(in analysis: RunAnalysis) -> [MemberAgreement] {
        analysis.history.events(of: EarlyAgreement.self).map(\.event.agreement)
            + analysis.epochs.all.compactMap {
                MemberAgreement(in: analysis.history, after: $0.start, until: $0.end)
            }
    }

    /// A difference is a violation even in a run that does not require a comparison.
    static func difference(in analysis: RunAnalysis) -> Violation? {
        Self.comparisons(in: analysis).first { $0.agrees == false }?.difference
    }

    func check(_ analysis: RunAnalysis) -> ExpectationResult {
        if let difference = Self.difference(in: analysis) {
            return .violated(difference)
        }
        let routes = analysis.history.events(of: ProgressEvent.self).last?.event.members ?? []
        let areMembers =
            !routes.isEmpty && !routes.contains(where: analysis.setup.apiRoutes.contains)
        let voters =
            areMembers ? routes.count : analysis.timeline.voters(at: analysis.duration).count
        guard let last = analysis.agreement, last.entries.count >= max(1, voters) else {
            return .undecided("The members' hashes could not be compared.")
        }
        guard last.isComparable else {
            return .undecided(
                "The members' hashes cannot be compared, because they were compacted to different"
                    + " revisions: \(last.hashes)."
            )
        }
        let counts = Self.comparisons(in: analysis).filter(\.isComparable).map(\.entries.count)
            .filter { $0 > 1 }
        return counts.isEmpty
            ? .notApplicable("one member")
            : .met([Evidence(counts.reduce(0, +), "hash", plural: "hashes")])
    }
}
