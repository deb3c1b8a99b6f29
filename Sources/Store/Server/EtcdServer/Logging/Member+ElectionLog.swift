import Basics
import DataDirectories
import Raft
import ReplicaCore

/// The server log's lines about elections.
extension Member {
    func log(_ event: ElectionEvent) {
        let (message, term, details) = self.describe(event)
        let own = self.fields("local-member", self.core.id)
        self.logger.write(.info, message, own + [.number("term", term)] + details)
    }

    /// The fields `PREFIX-id` and, if the name is known, `PREFIX-name`.
    func fields(_ prefix: String, _ id: UInt64) -> [LogField] {
        guard let name = self.name(ofMember: id) else { return [.id("\(prefix)-id", id)] }
        return [.id("\(prefix)-id", id), .text("\(prefix)-name", name)]
    }

    /// A member publishes its name after the first election.
    ///
    /// Until then `--initial-cluster` has it.
    func name(ofMember id: UInt64) -> String? {
        if id == self.core.id { return self.configuration.name }
        guard let member = self.core.members.first(where: { $0.id == id }) else { return nil }
        if member.isStarted { return member.name }
        return self.configuration.initialCluster.members.first { initial in
            initial.peerURLs.contains { member.peerURLs.contains($0.text) }
        }?.name
    }

    private func describe(_ event: ElectionEvent) -> (String, term: UInt64, [LogField]) {
        switch event {
        case .started(let round, let cause, let last):
            let details: [LogField] = [
                .text("reason", Self.reason(cause)), .number("last-log-term", last.term),
                .number("last-log-index", last.index),
            ]
            return ("starting \(round.campaign)", round.term, details)
        case .granted(let round, let candidate, let last):
            let reason = LogField.text("reason", "the candidate's log (\(last.text)) is up to date")
            let details = self.fields("candidate-member", candidate) + [reason]
            return ("granted \(round.vote)", round.term, details)
        case .refused(let round, let candidate, let refusal):
            let reason = LogField.text("reason", self.reason(refusal))
            let details = self.fields("candidate-member", candidate) + [reason]
            return ("refused \(round.vote)", round.term, details)
        case .received(let round, let voter, let isGranted):
            let message = "received \(round.vote)\(isGranted ? "" : " refusal")"
            return (message, round.term, self.fields("voter-member", voter))
        case .decided(let round, let isWon, let granted, let refused):
            let details: [LogField] = [
                .texts("granted-by", granted.map(self.label)),
                .texts("refused-by", refused.map(self.label)),
            ]
            return ("\(isWon ? "won" : "lost") \(round.campaign)", round.term, details)
        case .yielded(let round, let candidate):
            let reason = "\(self.label(candidate)) is also campaigning and has a lower ID"
            return ("abandoned \(round.campaign)", round.term, [.text("reason", reason)])
        case .abandoned(let round):
            let reason = LogField.text("reason", "the membership changed")
            return ("abandoned \(round.campaign)", round.term, [reason])
        case .termAdvanced(let term, let sender):
            return ("became follower in a higher term", term, self.fields("remote-peer", sender))
        case .quorumLost(let term):
            let reason = "no quorum responded within the election timeout"
            return ("stepping down", term, [.text("reason", reason)])
        }
    }

    private static func reason(_ cause: ElectionEvent.Cause) -> String {
        switch cause {
        case .timeout: "no leader was heard within the election timeout"
        case .leaderUnreachable: "the connection to the leader was lost"
        case .transfer: "the leader is transferring leadership"
        case .preVoteWon: "a quorum granted the pre-vote"
        case .requested: "the cluster is new or has one voter"
        }
    }

    private func reason(_ refusal: ElectionEvent.Refusal) -> String {
        switch refusal {
        case .alreadyVoted(let id): "already voted for \(self.label(id)) in this term"
        case .leaderActive(let id): "the leader \(self.label(id)) is active"
        case .staleTerm(let current): "this member is already in term \(current)"
        case .logBehind(let candidate, let own):
            "the candidate's log (\(candidate.text)) is behind this member's (\(own.text))"
        case .lacksApplied(let candidate, let applied):
            "the candidate's log (\(candidate.text)) lacks an entry that this member has applied "
                + "(\(applied.text))"
        }
    }

    /// For example "n1 (8e9e05c52164694d)".
    private func label(_ id: UInt64) -> String {
        let hexadecimal = String(id, radix: 16)
        return self.name(ofMember: id).map { "\($0) (\(hexadecimal))" } ?? hexadecimal
    }
}

extension ElectionEvent.Round {
    fileprivate var campaign: String { self.isPreVote ? "pre-vote" : "election" }
    fileprivate var vote: String { self.isPreVote ? "pre-vote" : "vote" }
}

extension ElectionEvent.Position {
    fileprivate var text: String { "term \(self.term), index \(self.index)" }
}
