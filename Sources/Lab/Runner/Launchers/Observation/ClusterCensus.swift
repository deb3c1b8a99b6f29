/// The members' answers, divided into those of this cluster and those of another one.
///
/// A member that is restored alone, or started with another cluster's data, forms a cluster with an id,
/// terms and a leader of its own.
package struct ClusterCensus: Sendable {
    /// The id that most members last answered with; nil until one has answered.
    package let clusterID: UInt64?
    /// The observations of this cluster's members, and of members that never answered.
    package let own: [MemberObservation]
    /// The observations of members with another cluster id.
    package let foreign: [MemberObservation]

    /// Divides the observations; of ids that are equally frequent `previous` wins, then the first.
    package init(_ observations: [MemberObservation], previous: UInt64? = nil) {
        let ids = observations.compactMap(\.clusterID)
        let counts = ids.map { id in ids.count { $0 == id } }
        let frequent = zip(ids, counts).filter { $1 == counts.max() }.map(\.0)
        let clusterID = frequent.first { $0 == previous } ?? frequent.first
        self.clusterID = clusterID
        self.own = observations.filter { $0.clusterID == nil || $0.clusterID == clusterID }
        self.foreign = observations.filter { $0.clusterID != nil && $0.clusterID != clusterID }
    }

    /// The members of this cluster that claim to lead it.
    package var claimants: [MemberObservation] { self.own.filter(\.claimsToLead) }

    /// The leader by its own word and the answers given after `time`; nil when there is none, or when no
    /// majority has answered.
    ///
    /// The claimant that a majority follows wins, also over a later term: a member that was forced
    /// to form a new cluster keeps the id. Otherwise only the latest term counts, since a deposed
    /// leader may not have noticed.
    package func confirmedLeader(after time: Int64 = .min) -> MemberObservation? {
        let size = self.own.count + self.foreign.count
        let answers = self.own.filter { $0.time > time && $0.isReachable }
        guard answers.count * 2 > size else { return nil }
        let claimants = answers.filter(\.claimsToLead)
        let followed = claimants.first { leader in
            answers.count { $0.leaderID == leader.memberID && $0.term == leader.term } * 2 > size
        }
        let term = answers.map(\.term).max()
        return followed ?? claimants.first { $0.term == term }
    }

    /// One sentence for each member that answers for another cluster, and one when several claim to lead.
    package var conflicts: [String] {
        let ours = String(self.clusterID ?? 0, radix: 16)
        var sentences = self.foreign.filter(\.isReachable).map { other in
            "\(other.member) is in another cluster\(other.claimsToLead ? " and is its leader" : ""): its"
                + " cluster ID is \(String(other.clusterID ?? 0, radix: 16)), not \(ours); it does not"
                + " share this cluster's data"
        }
        if self.claimants.count > 1 {
            let claims = self.claimants.map { "\($0.member) in term \($0.term)" }
            sentences.append(
                "\(claims.count) members claim leadership: \(claims.joined(separator: ", "))"
            )
        }
        return sentences
    }
}

extension MemberObservation {
    package var claimsToLead: Bool {
        self.isReachable && self.leaderID != 0 && self.leaderID == self.memberID
    }
}
