package import ClusterModel
import Clusters
import Faults
import Launchers
package import Planning

extension ObservedCluster {
    /// What the supervisor knows, which says nothing about disks and units.
    package init(of cluster: ResolvedCluster, in status: ClusterStatus) {
        self.init(
            of: cluster,
            processes: status.processes,
            answers: status.members.compactMap(\.observation),
            leader: status.leader,
            unknownMembers: status.unknownMembers ?? []
        )
    }

    init(
        of cluster: ResolvedCluster,
        processes: [MemberSnapshot],
        answers: [MemberObservation],
        leader: String,
        unknownMembers: [UnknownMember]
    ) {
        let reportsLeader = cluster.hasEtcdAPI && !cluster.lacks.contains(.leader)
        let healthy = cluster.healthyObservation
        let members = processes.map { process in
            var member = healthy[process.member] ?? Member(process.member, role: .dependency)
            let answer = answers.first { $0.member == process.member && $0.isReachable }
            member.process = Process(process)
            member.logIndex = answer?.raftIndex ?? 0
            if let answer, member.process != .absent {
                let follows = answer.leaderID == 0 && reportsLeader ? Service.leaderless : .follower
                member.service = member.name == leader ? .leader : follows
            } else {
                let mayServe = member.process == .unknown || process.state == .running
                member.service = mayServe ? .unknown : .down
            }
            return member
        }
        self.init(members, unrecordedVoters: unknownMembers.voterServices)
    }
}

extension ObservedCluster.Process {
    fileprivate init(_ process: MemberSnapshot) {
        if process.hostProblem != nil {
            self = .unknown
        } else if process.state == .starting {
            self = .starting
        } else {
            self = process.state.hasProcess ? .running : .absent
        }
    }
}

extension [UnknownMember] {
    /// The lab asks none of them, and knows only that one which has never started is down.
    var voterServices: [ObservedCluster.Service] {
        self.filter { !$0.isLearner }.map { $0.name.isEmpty ? .down : .unknown }
    }
}
