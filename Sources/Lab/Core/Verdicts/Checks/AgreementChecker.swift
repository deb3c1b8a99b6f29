import Faults
import Histories
import LabEvents
import Timelines

/// Whether the members have equal hashes at the end, and had them before any data was discarded.
struct AgreementChecker: Checker {
    let name = CheckName.agreement
    let feature: StoreFeature? = .hashes

    /// The last comparison of each epoch, and those before operations.
    static func comparisons(in course: RunCourse) -> [MemberAgreement] {
        course.history.events(of: EarlyAgreement.self).map(\.event.agreement)
            + course.epochs.all.compactMap {
                MemberAgreement(in: course.history, after: $0.start, until: $0.end)
            }
    }

    /// A difference is a violation even in a run that does not require a comparison.
    static func difference(in course: RunCourse) -> Violation? {
        Self.comparisons(in: course).first { $0.agrees == false }?.difference
    }

    func check(_ course: RunCourse) -> ExpectationResult {
        if let difference = Self.difference(in: course) {
            return .violated(difference)
        }
        let routes = course.history.events(of: ProgressEvent.self).last?.event.members ?? []
        let areMembers = !routes.isEmpty && !routes.contains(where: course.setup.apiRoutes.contains)
        let voters = areMembers ? routes.count : course.timeline.voters(at: course.duration).count
        guard let last = course.agreement, last.entries.count >= max(1, voters) else {
            return .undecided("The members' hashes could not be compared.")
        }
        guard last.isComparable else {
            return .undecided(
                "The members' hashes cannot be compared, because they were compacted to different"
                    + " revisions: \(last.hashes)."
            )
        }
        let counts = Self.comparisons(in: course).filter(\.isComparable).map(\.entries.count).filter
        { $0 > 1 }
        return counts.isEmpty
            ? .notApplicable("one member")
            : .met([Evidence(counts.reduce(0, +), "hash", plural: "hashes")])
    }
}
