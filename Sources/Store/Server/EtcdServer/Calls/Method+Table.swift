import EtcdAPI
import ReplicaCore

extension Method.Serving {
    /// Who serves which RPC, by its path; one that is missing here is answered with "not provided".
    static var table: [String: Self] {
        [
            RPC.range: .core(ReplicaRequest.range, servesLearner: { $0.serializable }),
            RPC.rangeStream: .stream(servesLearner: false) { RangeStream($0, $1) },
            RPC.put: .core(ReplicaRequest.put),
            RPC.deleteRange: .core(ReplicaRequest.deleteRange),
            RPC.txn: .core(ReplicaRequest.txn),
            RPC.compact: .core(ReplicaRequest.compact),
            RPC.watch: .stream(servesLearner: false) { WatchStream($0, $1) },

            RPC.leaseGrant: .core(ReplicaRequest.leaseGrant),
            RPC.leaseRevoke: .core(ReplicaRequest.leaseRevoke),
            RPC.leaseKeepAlive: .stream(servesLearner: false) { KeepAliveStream($0, $1) },
            RPC.leaseTimeToLive: .shell { $0.timeToLive($1, $2) },
            RPC.leaseLeases: .core(ReplicaRequest.leaseLeases),

            RPC.memberAdd: .shell { $0.addMember($1, $2) },
            RPC.memberRemove: .core(ReplicaRequest.memberRemove),
            RPC.memberUpdate: .core(ReplicaRequest.memberUpdate),
            RPC.memberList: .core(ReplicaRequest.memberList),
            RPC.memberPromote: .shell { $0.promote($1, $2) },

            RPC.alarm: .core(ReplicaRequest.alarm),
            RPC.status: .core(ReplicaRequest.status, servesLearner: { _ in true }),
            RPC.hash: .shell { $0.hash($1, $2) },
            RPC.hashKV: .core(ReplicaRequest.hashKV),
            RPC.moveLeader: .core(ReplicaRequest.moveLeader),
            RPC.defragment: .shell { $0.defragment($1, $2) },
            RPC.downgrade: .core(ReplicaRequest.downgrade),
            RPC.snapshot: .stream(servesLearner: true) { SnapshotStream($0, $1) },

            RPC.lock: .shell { $0.lock($1, $2) },
            RPC.unlock: .shell { $0.unlock($1, $2) },
            RPC.campaign: .shell { $0.campaign($1, $2) },
            RPC.proclaim: .shell { $0.proclaim($1, $2) },
            RPC.leader: .shell { $0.leader($1, $2) },
            RPC.observe: .stream(servesLearner: false) { ObserveStream($0, $1) },
            RPC.resign: .shell { $0.resign($1, $2) },

            RPC.authenticate: .shell { $0.authenticate($1, $2) },
            RPC.authEnable: .core { .accounts(.authEnable($0)) },
            RPC.authDisable: .core { .accounts(.authDisable($0)) },
            RPC.authStatus: .core { .accounts(.authStatus($0)) },
            RPC.userAdd: .shell { $0.addUser($1, $2) },
            RPC.userChangePassword: .shell { $0.changePassword($1, $2) },
            RPC.userGet: .core { .accounts(.authUserGet($0)) },
            RPC.userList: .core { .accounts(.authUserList($0)) },
            RPC.userDelete: .core { .accounts(.authUserDelete($0)) },
            RPC.userGrantRole: .core { .accounts(.authUserGrantRole($0)) },
            RPC.userRevokeRole: .core { .accounts(.authUserRevokeRole($0)) },
            RPC.roleAdd: .core { .accounts(.authRoleAdd($0)) },
            RPC.roleGet: .core { .accounts(.authRoleGet($0)) },
            RPC.roleList: .core { .accounts(.authRoleList($0)) },
            RPC.roleDelete: .core { .accounts(.authRoleDelete($0)) },
            RPC.roleGrantPermission: .core { .accounts(.authRoleGrantPermission($0)) },
            RPC.roleRevokePermission: .core { .accounts(.authRoleRevokePermission($0)) },

            RPC.healthCheck: .shell(servesLearner: { _ in true }, { $0.healthCheck($1, $2) }),
            RPC.healthWatch: .stream(servesLearner: true) { HealthStream($0, $1) },
        ]
    }
}
