import Histories
import LabEvents
import Launchers
import Basics
import ClusterCommands
import ClusterModel
import Clusters
import Faults
import Supervision

extension ClusterStatus {
    /// The cluster as the board draws it; `writes` is a workload's measurement, if there is one.
    func boardFields(writes: BoardTile?) -> [(String, JSONText)] {
        let cluster = self.reachability
        return [
            ("members", .array(self.members.map(self.json(of:)))),
            ("faults", .array(self.activeFaults.map(Self.json(of:)))),
            ("warnings", .strings(self.conflicts)),
            ("leader", self.leaderTile.json),
            ("lacksLeader", .boolean(self.lacksLeader == true)),
            ("hasTerms", .boolean(self.hasTerms)), ("hasRevisions", .boolean(self.hasRevisions)),
            ("canDowngrade", .boolean(self.canDowngrade)),
            ("quorum", self.quorum(of: cluster).json),
            ("writes", (writes ?? self.expectedWrites(in: cluster)).json),
        ]
    }

    /// A system's downgrade does not depend on a version.
    private var canDowngrade: Bool {
        let versions = self.members.compactMap { $0.observation?.version }
        return !self.hasEtcdAPI || MinorVersion(downgrading: versions) != nil
    }

    /// The words are those of `tern status`.
    private func json(of member: MemberStatus) -> JSONText {
        let columns: KeyValuePairs<String, MemberColumn> = [
            "name": .member, "state": .state, "role": .role, "version": .store, "term": .term,
            "revision": .revision, "lag": .lag, "address": .address,
        ]
        let cells = columns.map { ($0, JSONText.string($1.text(of: member, in: self))) }
        return .object(
            cells + [
                ("id", .string(String(member.observation?.memberID ?? 0, radix: 16))),
                ("hasProcess", .boolean(member.process.state.hasProcess)),
                ("isLeader", .boolean(member.isLeader)),
                (
                    "claimsToLead",
                    .boolean(member.hasLeaderRole || member.observation?.claimsToLead == true)
                ),
                ("isTroubled", .boolean(self.isTroubled(member))),
                ("isLearner", .boolean(member.isLearner)),
                ("store", .string(member.store.kind.rawValue)),
            ]
        )
    }

    /// Whether a member that has a process is neither the leader nor a working replica.
    private func isTroubled(_ member: MemberStatus) -> Bool {
        guard member.process.state == .running, let answer = member.observation, answer.isReachable
        else { return true }
        guard !member.isLeader else { return false }
        guard self.hasRaftStatus else { return member.hasLeaderRole && self.hasRival(member) }
        return member.isForeign || answer.claimsToLead || answer.leaderID == 0
    }

    /// Whether another member of its service counts as the leader, or claims to be.
    private func hasRival(_ member: MemberStatus) -> Bool {
        self.members.contains {
            $0.process.member != member.process.member && $0.store.name == member.store.name
                && ($0.isLeader || $0.hasLeaderRole)
        }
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
        var facts: [String] = []
        if let term = self.reportedTerm { facts.append("term \(term)") }
        if self.hasRevisions { facts.append("revision \(self.revision)") }
        for member in self.members
        where !member.isLeader && member.hasLeaderRole && self.hasRival(member) {
            facts.append("\(member.process.member) also claims to lead")
        }
        let detail = facts.joined(separator: ", ")
        guard self.reportsLeader else { return BoardTile(nil, "Leader not reported", detail) }
        return self.leader.isEmpty
            ? BoardTile(.violated, "No leader", detail)
            : BoardTile(.holds, "\(self.leader) leads", detail)
    }

    private func quorum(of cluster: Reachability) -> BoardTile {
        guard self.hasQuorums else {
            let running = self.members.count { $0.process.state == .running }
            return BoardTile(
                nil,
                "\(running) of \(self.members.count) running",
                "the quorum is unknown"
            )
        }
        let (awake, voters) = (cluster.awake, cluster.members.count)
        let connected = awake.map { one in awake.count { cluster.hear(one, $0) } }.max() ?? 0
        let detail = "\(connected) of \(voters) voters connected, \(voters / 2 + 1) needed"
        return cluster.possibleLeaders.isEmpty
            ? BoardTile(.violated, "No quorum", detail) : BoardTile(.holds, "Quorum", detail)
    }

    private func expectedWrites(in cluster: Reachability) -> BoardTile {
        guard self.hasRaftStatus else {
            return BoardTile(nil, "Writes unknown", "only a workload can tell")
        }
        let detail = "inferred, not measured"
        let isPossible =
            cluster.possibleLeaders.contains(self.leader)
            && cluster.members.contains(where: cluster.canServe)
        return isPossible
            ? BoardTile(nil, "Writes should work", detail)
            : BoardTile(.violated, "Writes cannot work", detail)
    }
}

extension MemberStatus {
    fileprivate var hasLeaderRole: Bool {
        self.observation?.role.map(RoleTracker.isLeader) ?? false
    }
}
