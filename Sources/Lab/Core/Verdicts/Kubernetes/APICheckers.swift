import Checkers
import Histories
import LabEvents
import Timelines
import Workloads

extension CheckName {
    package static let pagedLists = Self(
        "pagedLists",
        "Paged lists",
        "The pages of each list formed one snapshot"
    )
    package static let resourceVersions = Self(
        "resourceVersions",
        "Reads at a resourceVersion",
        "Every read matched its resourceVersion"
    )
    package static let bookmarks = Self(
        "bookmarks",
        "Bookmarks",
        "Every bookmark came after its events"
    )
}

/// The part of the check of all responses that concerns paged lists.
struct PagedListChecker: Checker {
    let name = CheckName.pagedLists
    let checks: CheckerResults

    func check(_ analysis: RunAnalysis) -> ExpectationResult {
        let lists = analysis.history.apiReads.filter { $0.isPaged && $0.pages.count > 1 }
        guard !lists.isEmpty else { return .notApplicable("no list had a second page") }
        return self.checks.failure(among: lists)
            ?? .met([
                Evidence(lists.count, "list"),
                Evidence(lists.reduce(0) { $0 + $1.pages.count }, "page"),
            ])
    }
}

/// The same for reads at a `resourceVersion`.
struct ResourceVersionChecker: Checker {
    let name = CheckName.resourceVersions
    let checks: CheckerResults

    func check(_ analysis: RunAnalysis) -> ExpectationResult {
        let reads = analysis.history.apiReads.filter { !$0.isPaged }
        guard !reads.isEmpty else { return .notApplicable("none returned data") }
        func count(_ match: APIRead.Match, _ noun: String) -> Evidence {
            Evidence(reads.count { $0.match == match }, noun, plural: noun)
        }
        return self.checks.failure(among: reads)
            ?? .met([
                count(.any, "Any"), count(.notOlderThan, "NotOlderThan"), count(.exact, "Exact"),
            ])
    }
}

/// The part of the check of watches that concerns bookmarks, which an apiserver need not send.
struct BookmarkChecker: Checker {
    let name = CheckName.bookmarks
    let report: CheckOutcome?

    func check(_ analysis: RunAnalysis) -> ExpectationResult {
        let count = analysis.history.watchBatches.count { $0.kind == .progress }
        guard let report = self.report, count > 0 else { return .notApplicable("none arrived") }
        if let violation = report.violations.first(where: { $0.kind == .watchBookmarkable }) {
            return .violated(violation)
        }
        guard report.verdict == .valid else { return .notApplicable("another check did not pass") }
        return .met([Evidence(count, "bookmark")])
    }
}

extension CheckerResults {
    /// Nil if the sweep has accepted every response; it stops at the first wrong one.
    fileprivate func failure(among reads: [APIReadEvent]) -> ExpectationResult? {
        if case .invalid(let first) = self.order {
            for violation in [first] + self.furtherViolations {
                guard reads.contains(where: { $0.operation == violation.witness.last }) else {
                    continue
                }
                return .violated(violation)
            }
        }
        return self.order == .valid ? nil : .notApplicable("another check did not pass")
    }
}
