package import Faults
package import Histories
import LabEvents

/// Compares the digests that the members of a service report for the same position.
///
/// A member that reports a position again, as after a restart, is also compared with itself.
package struct DigestComparison: Sendable {
    private struct Report: Sendable {
        let state: StateDigest
        let time: Int64
    }

    private struct Place: Hashable {
        let service: String
        let position: Int64
    }

    private var firstReports: [Place: Report] = [:]
    private var sharedPlaces: Set<Place> = []
    /// The first two reports that differ.
    private var difference: (earlier: Report, later: Report)?
    /// The members of each service that have reported a digest that covers entries.
    private var reporters: [String: Set<String>] = [:]
    /// Those with a digest that was compared with another member's.
    private(set) var compared: Set<String> = []
    /// Whether no member has reported a digest, not even for position 0.
    private(set) var isEmpty = true
    /// The members at the start and after each change.
    private var rosters: [[RosterEvent.Entry]] = []

    package init() {}

    package init(of history: History) {
        self.rosters = history.events(of: RosterEvent.self).map(\.event.entries)
        for (time, state) in history.events(of: StateDigest.self) { self.take(state, at: time) }
    }

    /// Whether several members of one service have reported a position above 0.
    var hasPeers: Bool { self.reporters.values.contains { $0.count > 1 } }

    /// The number of positions above 0 that several members have reported.
    var sharedCount: Int { self.sharedPlaces.count }

    /// Names the members that a met check says nothing about; nil if there are none.
    ///
    /// That is no doubt, because a correct member may be down, new or behind for most of a run.
    var omission: String? {
        let names = self.peers(among: self.rosters.flatMap(\.self))
            .filter { !self.compared.contains($0) }
        guard !names.isEmpty, self.sharedCount > 0, !self.hasDifference else { return nil }
        return "No digest of \(names.joined(separator: " or ")) was compared with another member's."
    }

    /// Whether each of the first members was compared, if its service gives digests.
    ///
    /// All runs of a search have these members, whereas an added one may have a short life in one run.
    package var coverage: [String: Bool] {
        let names = self.peers(among: self.rosters.first ?? [])
        return Dictionary(uniqueKeysWithValues: names.map { ($0, self.compared.contains($0)) })
    }

    /// The members of the services that have several, of which one has reported a position above 0.
    private func peers(among entries: [RosterEvent.Entry]) -> [String] {
        let reporters = Set(self.reporters.values.joined())
        return Dictionary(grouping: entries, by: \.kind).values.map { Set($0.map(\.member)) }
            .filter { $0.count > 1 && !$0.isDisjoint(with: reporters) }
            .reduce(into: Set<String>()) { $0.formUnion($1) }.sorted()
    }

    package mutating func take(_ state: StateDigest, at time: Int64) {
        self.isEmpty = false
        guard state.coversEntries else { return }
        let place = Place(service: state.service, position: state.position)
        let report = Report(state: state, time: time)
        self.reporters[state.service, default: []].insert(state.member)
        guard let first = self.firstReports[place] else {
            self.firstReports[place] = report
            return
        }
        if first.state.member != state.member {
            self.sharedPlaces.insert(place)
            self.compared.formUnion([first.state.member, state.member])
        }
        if first.state.digest != state.digest {
            self.difference = self.difference ?? (first, report)
        }
    }

    package var hasDifference: Bool { self.difference != nil }

    package func violation(in history: History) -> Violation? {
        guard let (earlier, later) = self.difference else { return nil }
        let clock = history.clock
        let reports = [earlier, later].map {
            "\($0.state.member) reported the digest \($0.state.digest) at \(clock.moment($0.time))"
        }
        var violation = Violation(
            .membersDiffer,
            sentence: earlier.state.member == later.state.member
                ? "A member changed data that it had committed."
                : "The members hold different data.",
            detail: "For position \(later.state.position), \(reports[0]), and \(reports[1])."
        )
        (violation.member, violation.time) = (later.state.member, later.time)
        return violation
    }
}
