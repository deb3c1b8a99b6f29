import Histories
import LabEvents

/// The terms that the members reported.
///
/// The `term` of a span or an election is etcd's own. For a system it is the lab's number of the leader,
/// because a system's terms may be missing, repeat or go back. Show only the results of this type.
package struct ReportedTerms: Sendable {
    /// A system's terms by those numbers; nil for etcd's API.
    private let byNumber: [Int64: Int64]?
    private let hasTerms: Bool

    init(in history: History) {
        let pairs = history.events(of: LeaderEvent.self).compactMap { _, event in
            event.systemTerm.map { (event.term, $0) }
        }
        self.byNumber = history.hasEtcdAPI ? nil : Dictionary(pairs) { first, _ in first }
        self.hasTerms = history.subject.hasTerms
    }

    /// Nil if the leader reported no term.
    package subscript(term: Int64) -> Int64? {
        guard let byNumber = self.byNumber else { return term }
        return byNumber[term]
    }

    /// The value of a `term` in JSON, which is the lab's number unless the subject has terms.
    package func termOrNumber(_ term: Int64) -> Int64? { self.hasTerms ? self[term] : term }

    /// The number of terms that began between two leaders; nil if it is unknown.
    func count(from old: Int64, to new: Int64) -> Int64? {
        guard let first = self.termOrNumber(old), let last = self.termOrNumber(new), first <= last
        else { return nil }
        return last &- first
    }

    /// A leader's name with its term, such as "n1 · term 3".
    package func label(of leader: LeaderSpan) -> String {
        leader.member + (self[leader.term].map { " · term \($0)" } ?? "")
    }
}
