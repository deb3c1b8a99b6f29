import Histories
package import Results

extension TimeWords {
    /// The time to a new leader, with its name.
    package func newLeader(_ step: StepRow) -> String {
        if let election = Self.shownElection(of: step) { return self.outcome(of: election) }
        return switch step.leadership {
        case .lost(let election): self.outcome(of: election)
        case .kept(let member): "still \(member)"
        case .inAnotherRow: Self.otherRow
        case .unaffected: "unaffected"
        case .otherService: "no election"
        case .noneBefore: "none before"
        case .newCluster: "new cluster"
        case .notReported: "not reported"
        }
    }

    /// The time to another leader of the first service, without its name; nil if the leader did not change.
    package func failover(_ step: StepRow) -> String? {
        guard let election = step.election, election.newLeader != nil, !election.isSameTerm,
            !election.isCutShort
        else { return nil }
        return self.timeToLeader(election)
    }

    /// The elections of further services that `newLeader` leaves out.
    package func otherElections(of step: StepRow) -> [(service: String, text: String)] {
        step.furtherElections.dropFirst(Self.shownElection(of: step) == nil ? 0 : 1).map {
            ($0.service ?? "", self.outcome(of: $0))
        }
    }

    package func length(of election: ElectionTime) -> String {
        self.times.electionResolution.text(of: election.bounds)
    }

    /// The next leader, with its term if the members report one; nil if there was none.
    package func leader(after election: ElectionTime) -> String? {
        election.newLeader.map { member in
            guard let term = election.term else {
                return election.isSameTerm ? member + Self.sameLeader : member
            }
            return "\(member), \(election.isSameTerm ? "still " : "")term \(term)"
        }
    }

    /// The election of a further service takes the cell of a step that spared the first one's leader.
    private static func shownElection(of step: StepRow) -> ElectionTime? {
        switch step.leadership {
        case .lost, .kept, .inAnotherRow: nil
        default: step.furtherElections.first
        }
    }

    private func outcome(of election: ElectionTime) -> String {
        guard !election.isCutShort else { return Self.notMeasurable }
        guard let leader = self.leader(after: election) else {
            return self.lacksQuorum(election) ? "no quorum" : "none elected"
        }
        return election.isSameTerm
            ? self.length(of: election) + Self.sameLeader
            : "\(self.timeToLeader(election)) (\(leader))"
    }

    private func timeToLeader(_ election: ElectionTime) -> String {
        self.lacksQuorum(election) ? "with the quorum" : self.length(of: election)
    }

    private func lacksQuorum(_ election: ElectionTime) -> Bool {
        (self.times.hasQuorums || election.service != nil) && election.period.isExcluded
    }
}
