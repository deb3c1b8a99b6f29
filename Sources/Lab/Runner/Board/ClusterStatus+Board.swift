import Launchers
import Basics
import ClusterCommands
import ClusterModel
import Faults
import Supervision
import Verdicts

extension ClusterStatus {
    /// The cluster as the board draws it; `writes` is a workload's measurement, if there is one.
    func boardFields(writes: BoardTile?) -> [(String, JSONText)] {
        let cluster = self.reachability
        return [
            ("members", .array(self.members.map(self.json(of:)))),
            ("faults", .array(self.activeFaults.map(Self.json(of:)))),
            ("warnings", .strings(self.conflicts ?? [])),
            ("leader", self.leaderTile.json),
            ("lacksLeader", .boolean(self.lacksLeader == true)),
            ("quorum", Self.quorum(of: cluster).json),
            ("writes", (writes ?? self.expectedWrites(in: cluster)).json),
        ]
    }

    /// The words are those of `tern status`.
    private func json(of member: MemberStatus) -> JSONText {
        let names = ["name", "state", "role", "version", "term", "revision", "lag"]
        var words = ClusterText.cells(member, of: self)
        // A member's status does not tell a candidate from a follower that has lost its leader.
        if words[2] == "follower", member.observation?.leaderID == 0 { words[2] = "no leader" }
        let cells = zip(names, words).map { ($0, JSONText.string($1)) }
        return .object(
            cells + [
                ("id", .string(String(member.observation?.memberID ?? 0, radix: 16))),
                ("hasProcess", .boolean(member.process.state.hasProcess)),
                ("isLearner", .boolean(member.isLearner == true)),
                ("store", .string((member.store?.kind ?? self.storeKind).rawValue)),
            ]
        )
    }

    private static func json(of record: FaultRecord) -> JSONText {
        let isInForce =
            record.outcome != .ineffective && record.effectiveStart != nil && record.end == nil
        return .object([
            ("id", .integer(record.id)),
            ("title", .string(record.title)),
            ("kind", .string(record.fault.kind.rawValue)),
            ("targets", .strings(record.resolved)), ("ends", .strings(record.ends)),
            ("isInForce", .boolean(isInForce)),
            ("blocks", .boolean(record.fault.link?.effect.blocks ?? false)),
            ("isOperation", .boolean(record.isOperation)),
            ("isHealing", .boolean(record.requestedEnd != nil)),
        ])
    }

    private var leaderTile: BoardTile {
        if self.lacksLeader == true {
            return BoardTile(nil, "Leader not reported", "revision \(self.revision)")
        }
        let detail = "term \(self.term), revision \(self.revision)"
        return self.leader.isEmpty
            ? BoardTile(.violated, "No leader", detail)
            : BoardTile(.holds, "\(self.leader) leads", detail)
    }

    private static func quorum(of cluster: Reachability) -> BoardTile {
        let (awake, voters) = (cluster.awake, cluster.members.count)
        let connected = awake.map { one in awake.count { cluster.hear(one, $0) } }.max() ?? 0
        let detail = "\(connected) of \(voters) voters connected, \(voters / 2 + 1) needed"
        return cluster.possibleLeaders.isEmpty
            ? BoardTile(.violated, "No quorum", detail) : BoardTile(.holds, "Quorum", detail)
    }

    private func expectedWrites(in cluster: Reachability) -> BoardTile {
        let detail = "inferred, not measured"
        let isPossible =
            (self.lacksLeader == true || cluster.possibleLeaders.contains(self.leader))
            && cluster.members.contains(where: cluster.canServe)
        return isPossible
            ? BoardTile(nil, "Writes should work", detail)
            : BoardTile(.violated, "Writes cannot work", detail)
    }
}
