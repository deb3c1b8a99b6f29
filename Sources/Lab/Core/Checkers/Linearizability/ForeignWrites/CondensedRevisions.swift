import Histories

/// Renumbers a history with foreign writes, so that the checkers can index arrays by revision.
///
/// It keeps every revision that the history mentions. The revisions between two of those are
/// indistinguishable, so it keeps only as many as requests of unknown outcome could have created.
/// It keeps at least one, so that neighbours in the new numbering are neighbours in the real one.
/// The checkers therefore reach the same verdict on both.
struct CondensedRevisions {
    /// The most revisions that the sweep handles in a history with foreign writes.
    static let countMax = 20_000_000

    /// The renumbered history.
    private(set) var history: History
    /// The real number of each revision from 1 on; empty if the history is unchanged.
    private var real: [Int64] = []

    init(of history: History) {
        self.history = history
        // A history with locks is condensed once `ClientKeys` has removed them.
        guard history.hasForeignWrites, history.lockCalls.isEmpty,
            let real = Self.kept(of: history)
        else { return }
        self.real = real
        self.history.mapRevisions { revision, _ in
            guard Self.range.contains(revision) else { return revision }
            return Int64(real.countInFront { $0 <= revision })
        }
    }

    /// The valid revisions; the sweep rejects the others, so they stay as they are.
    private static let range = 1..<Int64.max / 4

    private static func kept(of history: History) -> [Int64]? {
        var mentioned: Set<Int64> = []
        var copy = history
        copy.mapRevisions { revision, _ in
            mentioned.insert(revision)
            return revision
        }
        let ended = LeaseEnds.added(to: history)
        let calls = Classification(of: ended, options: SweepOptions()).maybeWrites
            .map { ended.operations[Int($0)].call }.sorted()
        var responses = history.operations.filter(\.isEvidence).map { ($0.revision, $0.ret) }
        responses.sort { $0.0 < $1.0 }
        var kept: [Int64] = []
        // The first return of a response with the current revision or a higher one.
        var shownBy = Int64.max
        let descending = mentioned.union([1]).filter(Self.range.contains).sorted(by: >)
        for (revision, lower) in zip(descending, descending.dropFirst()) {
            while let (shown, time) = responses.last, shown >= revision {
                shownBy = min(shownBy, time)
                responses.removeLast()
            }
            let writers = Int64(calls.countInFront { $0 <= shownBy })
            let spare = min(revision - lower - 1, max(1, writers))
            kept.append(revision)
            kept += stride(from: lower + spare, to: lower, by: -1)
            guard kept.count < Self.countMax else { return nil }
        }
        return [1] + kept.reversed()
    }

    /// The same report with real revisions.
    func expanded(_ report: SweepReport) -> SweepReport {
        var report = report
        report.highestRevision = self.expanded(report.highestRevision)
        switch report.verdict {
        case .valid: break
        case .invalid(let violation): report.verdict = .invalid(self.expanded(violation))
        case .unknown(let undecided): report.verdict = .unknown(self.expanded(undecided))
        }
        return report
    }

    func expanded(_ report: CheckOutcome) -> CheckOutcome {
        var report = report
        report.violations = report.violations.map(self.expanded)
        report.undecided = report.undecided.map(self.expanded)
        return report
    }

    func expanded(_ violation: Violation) -> Violation {
        var violation = violation
        violation.detail = self.expanded(violation.detail)
        if case .missedDeletion(let revision) = violation.feature {
            violation.feature = .missedDeletion(revision: self.expanded(revision))
        }
        return violation
    }

    private func expanded(_ undecided: Undecided) -> Undecided {
        Undecided(sentence: self.expanded(undecided.sentence), operations: undecided.operations)
    }

    /// The checkers write every revision as `revision 12`.
    private func expanded(_ text: String) -> String {
        guard !self.real.isEmpty else { return text }
        var words = text.split(separator: " ", omittingEmptySubsequences: false)
        for index in words.indices.dropFirst() where words[index - 1] == "revision" {
            let digits = words[index].prefix(while: \.isNumber)
            guard let revision = Int64(digits) else { continue }
            words[index] = "\(self.expanded(revision))\(words[index].dropFirst(digits.count))"
        }
        return words.joined(separator: " ")
    }

    private func expanded(_ revision: Int64) -> Int64 {
        guard !self.real.isEmpty, Self.range.contains(revision) else { return revision }
        let index = min(Int(revision), self.real.count)
        return self.real[index - 1] + (revision - Int64(index))
    }
}
