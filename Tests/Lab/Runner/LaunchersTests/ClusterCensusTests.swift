import Launchers
import Clusters
import Testing

@Suite struct ClusterCensusTests {
    private func answer(
        _ id: UInt64,
        cluster: UInt64,
        leader: UInt64,
        term: UInt64
    ) -> MemberObservation {
        var observation = MemberObservation(member: "n\(id)", isReachable: true)
        observation.clusterID = cluster
        (observation.memberID, observation.leaderID, observation.term) = (id, leader, term)
        return observation
    }

    @Test func `the leader of another cluster is not this cluster's, whatever its term`() {
        let census = ClusterCensus([
            self.answer(1, cluster: 0xb, leader: 1, term: 9),
            self.answer(2, cluster: 0xa, leader: 3, term: 2),
            self.answer(3, cluster: 0xa, leader: 3, term: 2),
        ])
        #expect(census.confirmedLeader()?.member == "n3")
        #expect(
            census.conflicts == [
                "n1 is in another cluster and is its leader: its cluster ID is b, not a; it does not share"
                    + " this cluster's data"
            ]
        )
    }

    @Test func `of two leaders with one cluster id the majority's is meant`() {
        let census = ClusterCensus([
            self.answer(1, cluster: 0xa, leader: 1, term: 9),
            self.answer(2, cluster: 0xa, leader: 3, term: 2),
            self.answer(3, cluster: 0xa, leader: 3, term: 2),
        ])
        #expect(census.confirmedLeader()?.member == "n3")
        #expect(census.conflicts == ["2 members claim leadership: n1 in term 9, n3 in term 2"])
    }

    @Test func `a tie keeps the id that the cluster had`() {
        let answers = [
            self.answer(1, cluster: 0xb, leader: 1, term: 2),
            self.answer(2, cluster: 0xa, leader: 0, term: 2),
        ]
        let census = ClusterCensus(answers, previous: 0xa)
        #expect(census.foreign.map(\.member) == ["n1"])
        #expect(census.confirmedLeader() == nil)
    }
}
