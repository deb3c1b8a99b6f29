import Basics
import ClusterModel
import Clusters
import Faults
import EtcdAPI
import Launchers
package import Supervision
import TerminalText
import YAMLFiles

/// A column of a table of members; its raw value is its heading.
package enum MemberColumn: String {
    case member = "MEMBER"
    case state = "STATE"
    case role = "ROLE"
    case store = "STORE"
    case service = "SERVICE"
    case term = "TERM"
    case revision = "REVISION"
    case lag = "LAG"
    case pid = "PID"
    case restarts = "RESTARTS"
    case clientURL = "CLIENT URL"
    case address = "ADDRESS"
    case listenURL = "LISTEN URL"
    case peerURL = "PEER URL"
    case databaseSize = "DB SIZE"
    case dataDirectory = "DATA DIRECTORY"
    case zone = "ZONE"

    /// The headings and the cells, without the columns that this cluster can never fill.
    static func rows(
        _ columns: [MemberColumn],
        _ members: [MemberStatus],
        of status: ClusterStatus
    ) -> [[String]] {
        let shown = columns.filter { $0.applies(to: status) }
        return [shown.map(\.rawValue)]
            + members.map { member in shown.map { $0.text(of: member, in: status) } }
    }

    static func table(
        _ columns: [MemberColumn],
        _ members: [MemberStatus],
        of status: ClusterStatus
    ) -> String {
        let rows = self.rows(columns, members, of: status)
        return TextTable.render(rows[0], Array(rows.dropFirst()))
    }

    private func applies(to status: ClusterStatus) -> Bool {
        switch self {
        case .member, .state, .pid, .restarts, .dataDirectory: true
        case .role: status.reportsLeader || StatusLayout(of: status).columns.contains(self)
        case .term: status.hasTerms
        case .lag: status.hasRaftStatus
        case .revision: status.hasRevisions
        case .store, .clientURL, .listenURL, .peerURL, .databaseSize, .service, .address:
            StatusLayout(of: status).columns.contains(self)
        case .zone: status.members.contains { $0.zone != nil }
        }
    }

    package func text(of member: MemberStatus, in status: ClusterStatus) -> String {
        let process = member.process
        let answer = member.observation.flatMap {
            $0.isReachable && process.state.hasProcess && self.applies(to: status) ? $0 : nil
        }
        let size = Int(member.observation?.databaseBytes ?? 0)
        let text: String? =
            switch self {
            case .member: process.member
            case .state: status.state(of: process)
            case .role: status.role(of: member)
            case .store, .service:
                StoreName.text(status.store(of: member).recordedName, short: true)
            case .term:
                status.hasRaftStatus ? answer?.term.description : answer?.systemTerm?.description
            case .revision: answer?.revision.description
            case .lag: member.lag?.description
            case .pid: process.pid?.description
            case .restarts: process.restarts.description
            case .clientURL, .address: member.clientURL
            case .listenURL: member.listenClientURL
            case .peerURL: member.peerURL
            case .databaseSize: size == 0 ? nil : Quantity.text(ofBytes: size)
            case .dataDirectory: member.dataDirectory
            case .zone: member.zone
            }
        return text ?? "-"
    }
}

extension ClusterStatus {
    /// A member's store, with the version that it reports if it responds.
    func store(of member: MemberStatus) -> MemberStore {
        var store = member.store
        if let answer = member.observation, answer.isReachable, !answer.version.isEmpty,
            store.kind.has(.likeEtcd)
        {
            store.version = answer.version
        }
        return store
    }

    /// A member that a fault has killed is `down`, as in reports; `failed` is for one that ended by itself.
    fileprivate func state(of process: MemberSnapshot) -> String {
        guard process.hostProblem == nil else { return "unknown" }
        let isKilled = self.activeFaults.contains {
            $0.fault.keepsDown && $0.resolved.contains(process.member)
        }
        return process.state == .failed && isKilled ? "down" : process.state.rawValue
    }

    fileprivate func role(of member: MemberStatus) -> String? {
        guard member.process.state.hasProcess else { return nil }
        return StatusLayout(of: self).role(member)
    }

    func raftRole(of member: MemberStatus) -> String? {
        if ClusterText.refusal(by: member) != nil { return "unknown" }
        if member.isLeader { return "leader" }
        guard let answer = member.observation, answer.isReachable else { return "unreachable" }
        if member.isForeign { return "other cluster" }
        if member.isLearner { return "learner" }
        guard self.reportsLeader else { return nil }
        guard answer.claimsToLead else { return answer.leaderID == 0 ? "no leader" : "follower" }
        return self.leader.isEmpty ? "stale leader" : "second leader"
    }
}
