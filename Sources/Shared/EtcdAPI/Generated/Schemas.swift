// swift-format-ignore-file
// Written by scripts/generate-api from scripts/etcd.fields: change those.

extension GatewayRoute {
    package static let all: [GatewayRoute] = [
        GatewayRoute(paths: ["/v3/kv/range"], shape: .range, request: .rangeRequest, response: .rangeResponse),
        GatewayRoute(paths: ["/v3/kv/put"], shape: .put, request: .putRequest, response: .putResponse),
        GatewayRoute(paths: ["/v3/kv/deleterange"], shape: .deleteRange, request: .deleteRangeRequest, response: .deleteRangeResponse),
        GatewayRoute(paths: ["/v3/kv/txn"], shape: .txn, request: .txnRequest, response: .txnResponse),
        GatewayRoute(paths: ["/v3/kv/compaction"], shape: .compact, request: .compactionRequest, response: .compactionResponse),
        GatewayRoute(paths: ["/v3/watch"], shape: .watch, request: .watchRequest, response: .watchResponse),
        GatewayRoute(paths: ["/v3/lease/grant"], shape: .leaseGrant, request: .leaseGrantRequest, response: .leaseGrantResponse),
        GatewayRoute(paths: ["/v3/lease/revoke", "/v3/kv/lease/revoke"], shape: .leaseRevoke, request: .leaseRevokeRequest, response: .leaseRevokeResponse),
        GatewayRoute(paths: ["/v3/lease/keepalive"], shape: .leaseKeepAlive, request: .leaseKeepAliveRequest, response: .leaseKeepAliveResponse),
        GatewayRoute(paths: ["/v3/lease/timetolive", "/v3/kv/lease/timetolive"], shape: .leaseTimeToLive, request: .leaseTimeToLiveRequest, response: .leaseTimeToLiveResponse),
        GatewayRoute(paths: ["/v3/lease/leases", "/v3/kv/lease/leases"], shape: .leaseLeases, request: .leaseLeasesRequest, response: .leaseLeasesResponse),
        GatewayRoute(paths: ["/v3/cluster/member/add"], shape: .memberAdd, request: .memberAddRequest, response: .memberAddResponse),
        GatewayRoute(paths: ["/v3/cluster/member/remove"], shape: .memberRemove, request: .memberRemoveRequest, response: .memberRemoveResponse),
        GatewayRoute(paths: ["/v3/cluster/member/update"], shape: .memberUpdate, request: .memberUpdateRequest, response: .memberUpdateResponse),
        GatewayRoute(paths: ["/v3/cluster/member/list"], shape: .memberList, request: .memberListRequest, response: .memberListResponse),
        GatewayRoute(paths: ["/v3/cluster/member/promote"], shape: .memberPromote, request: .memberPromoteRequest, response: .memberPromoteResponse),
        GatewayRoute(paths: ["/v3/maintenance/alarm"], shape: .alarm, request: .alarmRequest, response: .alarmResponse),
        GatewayRoute(paths: ["/v3/maintenance/status"], shape: .status, request: .statusRequest, response: .statusResponse),
        GatewayRoute(paths: ["/v3/maintenance/defragment"], shape: .defragment, request: .defragmentRequest, response: .defragmentResponse),
        GatewayRoute(paths: ["/v3/maintenance/hash"], shape: .hash, request: .hashRequest, response: .hashResponse),
        GatewayRoute(paths: ["/v3/maintenance/hashkv"], shape: .hashKV, request: .hashKVRequest, response: .hashKVResponse),
        GatewayRoute(paths: ["/v3/maintenance/snapshot"], shape: .snapshot, request: .snapshotRequest, response: .snapshotResponse),
        GatewayRoute(paths: ["/v3/maintenance/transfer-leadership"], shape: .moveLeader, request: .moveLeaderRequest, response: .moveLeaderResponse),
        GatewayRoute(paths: ["/v3/maintenance/downgrade"], shape: .downgrade, request: .downgradeRequest, response: .downgradeResponse),
        GatewayRoute(paths: ["/v3/auth/enable"], shape: .authEnable, request: .authEnableRequest, response: .authEnableResponse),
        GatewayRoute(paths: ["/v3/auth/disable"], shape: .authDisable, request: .authDisableRequest, response: .authDisableResponse),
        GatewayRoute(paths: ["/v3/auth/status"], shape: .authStatus, request: .authStatusRequest, response: .authStatusResponse),
        GatewayRoute(paths: ["/v3/auth/authenticate"], shape: .authenticate, request: .authenticateRequest, response: .authenticateResponse),
        GatewayRoute(paths: ["/v3/auth/user/add"], shape: .userAdd, request: .authUserAddRequest, response: .authUserAddResponse),
        GatewayRoute(paths: ["/v3/auth/user/get"], shape: .userGet, request: .authUserGetRequest, response: .authUserGetResponse),
        GatewayRoute(paths: ["/v3/auth/user/list"], shape: .userList, request: .authUserListRequest, response: .authUserListResponse),
        GatewayRoute(paths: ["/v3/auth/user/delete"], shape: .userDelete, request: .authUserDeleteRequest, response: .authUserDeleteResponse),
        GatewayRoute(paths: ["/v3/auth/user/changepw"], shape: .userChangePassword, request: .authUserChangePasswordRequest, response: .authUserChangePasswordResponse),
        GatewayRoute(paths: ["/v3/auth/user/grant"], shape: .userGrantRole, request: .authUserGrantRoleRequest, response: .authUserGrantRoleResponse),
        GatewayRoute(paths: ["/v3/auth/user/revoke"], shape: .userRevokeRole, request: .authUserRevokeRoleRequest, response: .authUserRevokeRoleResponse),
        GatewayRoute(paths: ["/v3/auth/role/add"], shape: .roleAdd, request: .authRoleAddRequest, response: .authRoleAddResponse),
        GatewayRoute(paths: ["/v3/auth/role/get"], shape: .roleGet, request: .authRoleGetRequest, response: .authRoleGetResponse),
        GatewayRoute(paths: ["/v3/auth/role/list"], shape: .roleList, request: .authRoleListRequest, response: .authRoleListResponse),
        GatewayRoute(paths: ["/v3/auth/role/delete"], shape: .roleDelete, request: .authRoleDeleteRequest, response: .authRoleDeleteResponse),
        GatewayRoute(paths: ["/v3/auth/role/grant"], shape: .roleGrantPermission, request: .authRoleGrantPermissionRequest, response: .authRoleGrantPermissionResponse),
        GatewayRoute(paths: ["/v3/auth/role/revoke"], shape: .roleRevokePermission, request: .authRoleRevokePermissionRequest, response: .authRoleRevokePermissionResponse),
        GatewayRoute(paths: ["/v3/lock/lock"], shape: .lock, request: .lockRequest, response: .lockResponse),
        GatewayRoute(paths: ["/v3/lock/unlock"], shape: .unlock, request: .unlockRequest, response: .unlockResponse),
        GatewayRoute(paths: ["/v3/election/campaign"], shape: .campaign, request: .campaignRequest, response: .campaignResponse),
        GatewayRoute(paths: ["/v3/election/proclaim"], shape: .proclaim, request: .proclaimRequest, response: .proclaimResponse),
        GatewayRoute(paths: ["/v3/election/leader"], shape: .leader, request: .leaderRequest, response: .leaderResponse),
        GatewayRoute(paths: ["/v3/election/observe"], shape: .observe, request: .leaderRequest, response: .leaderResponse),
        GatewayRoute(paths: ["/v3/election/resign"], shape: .resign, request: .resignRequest, response: .resignResponse),
    ]
}

extension MessageSchema {
    package static let rangeRequest: MessageSchema = MessageSchema("RangeRequest", [
        FieldSchema(1, "key", "key", .bytes, .one),
        FieldSchema(2, "range_end", "rangeEnd", .bytes, .one),
        FieldSchema(3, "limit", "limit", .int64, .one),
        FieldSchema(4, "revision", "revision", .int64, .one),
        FieldSchema(5, "sort_order", "sortOrder", .enumeration(["NONE", "ASCEND", "DESCEND"]), .one),
        FieldSchema(6, "sort_target", "sortTarget", .enumeration(["KEY", "VERSION", "CREATE", "MOD", "VALUE"]), .one),
        FieldSchema(7, "serializable", "serializable", .bool, .one),
        FieldSchema(8, "keys_only", "keysOnly", .bool, .one),
        FieldSchema(9, "count_only", "countOnly", .bool, .one),
        FieldSchema(10, "min_mod_revision", "minModRevision", .int64, .one),
        FieldSchema(11, "max_mod_revision", "maxModRevision", .int64, .one),
        FieldSchema(12, "min_create_revision", "minCreateRevision", .int64, .one),
        FieldSchema(13, "max_create_revision", "maxCreateRevision", .int64, .one),
    ])
    package static let rangeResponse: MessageSchema = MessageSchema("RangeResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
        FieldSchema(2, "kvs", "kvs", .message { MessageSchema.keyValue }, .repeated),
        FieldSchema(3, "more", "more", .bool, .one),
        FieldSchema(4, "count", "count", .int64, .one),
    ])
    package static let putRequest: MessageSchema = MessageSchema("PutRequest", [
        FieldSchema(1, "key", "key", .bytes, .one),
        FieldSchema(2, "value", "value", .bytes, .one),
        FieldSchema(3, "lease", "lease", .int64, .one),
        FieldSchema(4, "prev_kv", "prevKv", .bool, .one),
        FieldSchema(5, "ignore_value", "ignoreValue", .bool, .one),
        FieldSchema(6, "ignore_lease", "ignoreLease", .bool, .one),
    ])
    package static let putResponse: MessageSchema = MessageSchema("PutResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
        FieldSchema(2, "prev_kv", "prevKv", .message { MessageSchema.keyValue }, .one),
    ])
    package static let deleteRangeRequest: MessageSchema = MessageSchema("DeleteRangeRequest", [
        FieldSchema(1, "key", "key", .bytes, .one),
        FieldSchema(2, "range_end", "rangeEnd", .bytes, .one),
        FieldSchema(3, "prev_kv", "prevKv", .bool, .one),
    ])
    package static let deleteRangeResponse: MessageSchema = MessageSchema("DeleteRangeResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
        FieldSchema(2, "deleted", "deleted", .int64, .one),
        FieldSchema(3, "prev_kvs", "prevKvs", .message { MessageSchema.keyValue }, .repeated),
    ])
    package static let txnRequest: MessageSchema = MessageSchema("TxnRequest", [
        FieldSchema(1, "compare", "compare", .message { MessageSchema.compare }, .repeated),
        FieldSchema(2, "success", "success", .message { MessageSchema.requestOp }, .repeated),
        FieldSchema(3, "failure", "failure", .message { MessageSchema.requestOp }, .repeated),
    ])
    package static let txnResponse: MessageSchema = MessageSchema("TxnResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
        FieldSchema(2, "succeeded", "succeeded", .bool, .one),
        FieldSchema(3, "responses", "responses", .message { MessageSchema.responseOp }, .repeated),
    ])
    package static let compactionRequest: MessageSchema = MessageSchema("CompactionRequest", [
        FieldSchema(1, "revision", "revision", .int64, .one),
        FieldSchema(2, "physical", "physical", .bool, .one),
    ])
    package static let compactionResponse: MessageSchema = MessageSchema("CompactionResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
    ])
    package static let watchRequest: MessageSchema = MessageSchema("WatchRequest", [
        FieldSchema(1, "create_request", "createRequest", .message { MessageSchema.watchCreateRequest }, .oneOf),
        FieldSchema(2, "cancel_request", "cancelRequest", .message { MessageSchema.watchCancelRequest }, .oneOf),
        FieldSchema(3, "progress_request", "progressRequest", .message { MessageSchema.watchProgressRequest }, .oneOf),
    ])
    package static let watchResponse: MessageSchema = MessageSchema("WatchResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
        FieldSchema(2, "watch_id", "watchId", .int64, .one),
        FieldSchema(3, "created", "created", .bool, .one),
        FieldSchema(4, "canceled", "canceled", .bool, .one),
        FieldSchema(5, "compact_revision", "compactRevision", .int64, .one),
        FieldSchema(6, "cancel_reason", "cancelReason", .string, .one),
        FieldSchema(7, "fragment", "fragment", .bool, .one),
        FieldSchema(11, "events", "events", .message { MessageSchema.event }, .repeated),
    ])
    package static let leaseGrantRequest: MessageSchema = MessageSchema("LeaseGrantRequest", [
        FieldSchema(1, "TTL", "TTL", .int64, .one),
        FieldSchema(2, "ID", "ID", .int64, .one),
    ])
    package static let leaseGrantResponse: MessageSchema = MessageSchema("LeaseGrantResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
        FieldSchema(2, "ID", "ID", .int64, .one),
        FieldSchema(3, "TTL", "TTL", .int64, .one),
        FieldSchema(4, "error", "error", .string, .one),
    ])
    package static let leaseRevokeRequest: MessageSchema = MessageSchema("LeaseRevokeRequest", [
        FieldSchema(1, "ID", "ID", .int64, .one),
    ])
    package static let leaseRevokeResponse: MessageSchema = MessageSchema("LeaseRevokeResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
    ])
    package static let leaseKeepAliveRequest: MessageSchema = MessageSchema("LeaseKeepAliveRequest", [
        FieldSchema(1, "ID", "ID", .int64, .one),
    ])
    package static let leaseKeepAliveResponse: MessageSchema = MessageSchema("LeaseKeepAliveResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
        FieldSchema(2, "ID", "ID", .int64, .one),
        FieldSchema(3, "TTL", "TTL", .int64, .one),
    ])
    package static let leaseTimeToLiveRequest: MessageSchema = MessageSchema("LeaseTimeToLiveRequest", [
        FieldSchema(1, "ID", "ID", .int64, .one),
        FieldSchema(2, "keys", "keys", .bool, .one),
    ])
    package static let leaseTimeToLiveResponse: MessageSchema = MessageSchema("LeaseTimeToLiveResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
        FieldSchema(2, "ID", "ID", .int64, .one),
        FieldSchema(3, "TTL", "TTL", .int64, .one),
        FieldSchema(4, "grantedTTL", "grantedTTL", .int64, .one),
        FieldSchema(5, "keys", "keys", .bytes, .repeated),
    ])
    package static let leaseLeasesRequest: MessageSchema = MessageSchema("LeaseLeasesRequest", [
    ])
    package static let leaseLeasesResponse: MessageSchema = MessageSchema("LeaseLeasesResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
        FieldSchema(2, "leases", "leases", .message { MessageSchema.leaseStatus }, .repeated),
    ])
    package static let memberAddRequest: MessageSchema = MessageSchema("MemberAddRequest", [
        FieldSchema(1, "peerURLs", "peerURLs", .string, .repeated),
        FieldSchema(2, "isLearner", "isLearner", .bool, .one),
    ])
    package static let memberAddResponse: MessageSchema = MessageSchema("MemberAddResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
        FieldSchema(2, "member", "member", .message { MessageSchema.member }, .one),
        FieldSchema(3, "members", "members", .message { MessageSchema.member }, .repeated),
    ])
    package static let memberRemoveRequest: MessageSchema = MessageSchema("MemberRemoveRequest", [
        FieldSchema(1, "ID", "ID", .uint64, .one),
    ])
    package static let memberRemoveResponse: MessageSchema = MessageSchema("MemberRemoveResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
        FieldSchema(2, "members", "members", .message { MessageSchema.member }, .repeated),
    ])
    package static let memberUpdateRequest: MessageSchema = MessageSchema("MemberUpdateRequest", [
        FieldSchema(1, "ID", "ID", .uint64, .one),
        FieldSchema(2, "peerURLs", "peerURLs", .string, .repeated),
    ])
    package static let memberUpdateResponse: MessageSchema = MessageSchema("MemberUpdateResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
        FieldSchema(2, "members", "members", .message { MessageSchema.member }, .repeated),
    ])
    package static let memberListRequest: MessageSchema = MessageSchema("MemberListRequest", [
        FieldSchema(1, "linearizable", "linearizable", .bool, .one),
    ])
    package static let memberListResponse: MessageSchema = MessageSchema("MemberListResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
        FieldSchema(2, "members", "members", .message { MessageSchema.member }, .repeated),
    ])
    package static let memberPromoteRequest: MessageSchema = MessageSchema("MemberPromoteRequest", [
        FieldSchema(1, "ID", "ID", .uint64, .one),
    ])
    package static let memberPromoteResponse: MessageSchema = MessageSchema("MemberPromoteResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
        FieldSchema(2, "members", "members", .message { MessageSchema.member }, .repeated),
    ])
    package static let alarmRequest: MessageSchema = MessageSchema("AlarmRequest", [
        FieldSchema(1, "action", "action", .enumeration(["GET", "ACTIVATE", "DEACTIVATE"]), .one),
        FieldSchema(2, "memberID", "memberID", .uint64, .one),
        FieldSchema(3, "alarm", "alarm", .enumeration(["NONE", "NOSPACE", "CORRUPT"]), .one),
    ])
    package static let alarmResponse: MessageSchema = MessageSchema("AlarmResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
        FieldSchema(2, "alarms", "alarms", .message { MessageSchema.alarmMember }, .repeated),
    ])
    package static let statusRequest: MessageSchema = MessageSchema("StatusRequest", [
    ])
    package static let statusResponse: MessageSchema = MessageSchema("StatusResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
        FieldSchema(2, "version", "version", .string, .one),
        FieldSchema(3, "dbSize", "dbSize", .int64, .one),
        FieldSchema(4, "leader", "leader", .uint64, .one),
        FieldSchema(5, "raftIndex", "raftIndex", .uint64, .one),
        FieldSchema(6, "raftTerm", "raftTerm", .uint64, .one),
        FieldSchema(7, "raftAppliedIndex", "raftAppliedIndex", .uint64, .one),
        FieldSchema(8, "errors", "errors", .string, .repeated),
        FieldSchema(9, "dbSizeInUse", "dbSizeInUse", .int64, .one),
        FieldSchema(10, "isLearner", "isLearner", .bool, .one),
        FieldSchema(11, "storageVersion", "storageVersion", .string, .one),
        FieldSchema(12, "dbSizeQuota", "dbSizeQuota", .int64, .one),
        FieldSchema(13, "downgradeInfo", "downgradeInfo", .message { MessageSchema.downgradeInfo }, .one),
    ])
    package static let defragmentRequest: MessageSchema = MessageSchema("DefragmentRequest", [
    ])
    package static let defragmentResponse: MessageSchema = MessageSchema("DefragmentResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
    ])
    package static let hashRequest: MessageSchema = MessageSchema("HashRequest", [
    ])
    package static let hashResponse: MessageSchema = MessageSchema("HashResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
        FieldSchema(2, "hash", "hash", .uint32, .one),
    ])
    package static let hashKVRequest: MessageSchema = MessageSchema("HashKVRequest", [
        FieldSchema(1, "revision", "revision", .int64, .one),
    ])
    package static let hashKVResponse: MessageSchema = MessageSchema("HashKVResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
        FieldSchema(2, "hash", "hash", .uint32, .one),
        FieldSchema(3, "compact_revision", "compactRevision", .int64, .one),
        FieldSchema(4, "hash_revision", "hashRevision", .int64, .one),
    ])
    package static let snapshotRequest: MessageSchema = MessageSchema("SnapshotRequest", [
    ])
    package static let snapshotResponse: MessageSchema = MessageSchema("SnapshotResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
        FieldSchema(2, "remaining_bytes", "remainingBytes", .uint64, .one),
        FieldSchema(3, "blob", "blob", .bytes, .one),
        FieldSchema(4, "version", "version", .string, .one),
    ])
    package static let moveLeaderRequest: MessageSchema = MessageSchema("MoveLeaderRequest", [
        FieldSchema(1, "targetID", "targetID", .uint64, .one),
    ])
    package static let moveLeaderResponse: MessageSchema = MessageSchema("MoveLeaderResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
    ])
    package static let downgradeRequest: MessageSchema = MessageSchema("DowngradeRequest", [
        FieldSchema(1, "action", "action", .enumeration(["VALIDATE", "ENABLE", "CANCEL"]), .one),
        FieldSchema(2, "version", "version", .string, .one),
    ])
    package static let downgradeResponse: MessageSchema = MessageSchema("DowngradeResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
        FieldSchema(2, "version", "version", .string, .one),
    ])
    package static let authEnableRequest: MessageSchema = MessageSchema("AuthEnableRequest", [
    ])
    package static let authEnableResponse: MessageSchema = MessageSchema("AuthEnableResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
    ])
    package static let authDisableRequest: MessageSchema = MessageSchema("AuthDisableRequest", [
    ])
    package static let authDisableResponse: MessageSchema = MessageSchema("AuthDisableResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
    ])
    package static let authStatusRequest: MessageSchema = MessageSchema("AuthStatusRequest", [
    ])
    package static let authStatusResponse: MessageSchema = MessageSchema("AuthStatusResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
        FieldSchema(2, "enabled", "enabled", .bool, .one),
        FieldSchema(3, "authRevision", "authRevision", .uint64, .one),
    ])
    package static let authenticateRequest: MessageSchema = MessageSchema("AuthenticateRequest", [
        FieldSchema(1, "name", "name", .string, .one),
        FieldSchema(2, "password", "password", .string, .one),
    ])
    package static let authenticateResponse: MessageSchema = MessageSchema("AuthenticateResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
        FieldSchema(2, "token", "token", .string, .one),
    ])
    package static let authUserAddRequest: MessageSchema = MessageSchema("AuthUserAddRequest", [
        FieldSchema(1, "name", "name", .string, .one),
        FieldSchema(2, "password", "password", .string, .one),
        FieldSchema(3, "options", "options", .message { MessageSchema.userAddOptions }, .one),
        FieldSchema(4, "hashedPassword", "hashedPassword", .string, .one),
    ])
    package static let authUserAddResponse: MessageSchema = MessageSchema("AuthUserAddResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
    ])
    package static let authUserGetRequest: MessageSchema = MessageSchema("AuthUserGetRequest", [
        FieldSchema(1, "name", "name", .string, .one),
    ])
    package static let authUserGetResponse: MessageSchema = MessageSchema("AuthUserGetResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
        FieldSchema(2, "roles", "roles", .string, .repeated),
    ])
    package static let authUserListRequest: MessageSchema = MessageSchema("AuthUserListRequest", [
    ])
    package static let authUserListResponse: MessageSchema = MessageSchema("AuthUserListResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
        FieldSchema(2, "users", "users", .string, .repeated),
    ])
    package static let authUserDeleteRequest: MessageSchema = MessageSchema("AuthUserDeleteRequest", [
        FieldSchema(1, "name", "name", .string, .one),
    ])
    package static let authUserDeleteResponse: MessageSchema = MessageSchema("AuthUserDeleteResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
    ])
    package static let authUserChangePasswordRequest: MessageSchema = MessageSchema("AuthUserChangePasswordRequest", [
        FieldSchema(1, "name", "name", .string, .one),
        FieldSchema(2, "password", "password", .string, .one),
        FieldSchema(3, "hashedPassword", "hashedPassword", .string, .one),
    ])
    package static let authUserChangePasswordResponse: MessageSchema = MessageSchema("AuthUserChangePasswordResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
    ])
    package static let authUserGrantRoleRequest: MessageSchema = MessageSchema("AuthUserGrantRoleRequest", [
        FieldSchema(1, "user", "user", .string, .one),
        FieldSchema(2, "role", "role", .string, .one),
    ])
    package static let authUserGrantRoleResponse: MessageSchema = MessageSchema("AuthUserGrantRoleResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
    ])
    package static let authUserRevokeRoleRequest: MessageSchema = MessageSchema("AuthUserRevokeRoleRequest", [
        FieldSchema(1, "name", "name", .string, .one),
        FieldSchema(2, "role", "role", .string, .one),
    ])
    package static let authUserRevokeRoleResponse: MessageSchema = MessageSchema("AuthUserRevokeRoleResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
    ])
    package static let authRoleAddRequest: MessageSchema = MessageSchema("AuthRoleAddRequest", [
        FieldSchema(1, "name", "name", .string, .one),
    ])
    package static let authRoleAddResponse: MessageSchema = MessageSchema("AuthRoleAddResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
    ])
    package static let authRoleGetRequest: MessageSchema = MessageSchema("AuthRoleGetRequest", [
        FieldSchema(1, "role", "role", .string, .one),
    ])
    package static let authRoleGetResponse: MessageSchema = MessageSchema("AuthRoleGetResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
        FieldSchema(2, "perm", "perm", .message { MessageSchema.permission }, .repeated),
    ])
    package static let authRoleListRequest: MessageSchema = MessageSchema("AuthRoleListRequest", [
    ])
    package static let authRoleListResponse: MessageSchema = MessageSchema("AuthRoleListResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
        FieldSchema(2, "roles", "roles", .string, .repeated),
    ])
    package static let authRoleDeleteRequest: MessageSchema = MessageSchema("AuthRoleDeleteRequest", [
        FieldSchema(1, "role", "role", .string, .one),
    ])
    package static let authRoleDeleteResponse: MessageSchema = MessageSchema("AuthRoleDeleteResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
    ])
    package static let authRoleGrantPermissionRequest: MessageSchema = MessageSchema("AuthRoleGrantPermissionRequest", [
        FieldSchema(1, "name", "name", .string, .one),
        FieldSchema(2, "perm", "perm", .message { MessageSchema.permission }, .one),
    ])
    package static let authRoleGrantPermissionResponse: MessageSchema = MessageSchema("AuthRoleGrantPermissionResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
    ])
    package static let authRoleRevokePermissionRequest: MessageSchema = MessageSchema("AuthRoleRevokePermissionRequest", [
        FieldSchema(1, "role", "role", .string, .one),
        FieldSchema(2, "key", "key", .bytes, .one),
        FieldSchema(3, "range_end", "rangeEnd", .bytes, .one),
    ])
    package static let authRoleRevokePermissionResponse: MessageSchema = MessageSchema("AuthRoleRevokePermissionResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
    ])
    package static let lockRequest: MessageSchema = MessageSchema("LockRequest", [
        FieldSchema(1, "name", "name", .bytes, .one),
        FieldSchema(2, "lease", "lease", .int64, .one),
    ])
    package static let lockResponse: MessageSchema = MessageSchema("LockResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
        FieldSchema(2, "key", "key", .bytes, .one),
    ])
    package static let unlockRequest: MessageSchema = MessageSchema("UnlockRequest", [
        FieldSchema(1, "key", "key", .bytes, .one),
    ])
    package static let unlockResponse: MessageSchema = MessageSchema("UnlockResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
    ])
    package static let campaignRequest: MessageSchema = MessageSchema("CampaignRequest", [
        FieldSchema(1, "name", "name", .bytes, .one),
        FieldSchema(2, "lease", "lease", .int64, .one),
        FieldSchema(3, "value", "value", .bytes, .one),
    ])
    package static let campaignResponse: MessageSchema = MessageSchema("CampaignResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
        FieldSchema(2, "leader", "leader", .message { MessageSchema.leaderKey }, .one),
    ])
    package static let proclaimRequest: MessageSchema = MessageSchema("ProclaimRequest", [
        FieldSchema(1, "leader", "leader", .message { MessageSchema.leaderKey }, .one),
        FieldSchema(2, "value", "value", .bytes, .one),
    ])
    package static let proclaimResponse: MessageSchema = MessageSchema("ProclaimResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
    ])
    package static let leaderRequest: MessageSchema = MessageSchema("LeaderRequest", [
        FieldSchema(1, "name", "name", .bytes, .one),
    ])
    package static let leaderResponse: MessageSchema = MessageSchema("LeaderResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
        FieldSchema(2, "kv", "kv", .message { MessageSchema.keyValue }, .one),
    ])
    package static let resignRequest: MessageSchema = MessageSchema("ResignRequest", [
        FieldSchema(1, "leader", "leader", .message { MessageSchema.leaderKey }, .one),
    ])
    package static let resignResponse: MessageSchema = MessageSchema("ResignResponse", [
        FieldSchema(1, "header", "header", .message { MessageSchema.responseHeader }, .one),
    ])
    package static let responseHeader: MessageSchema = MessageSchema("ResponseHeader", [
        FieldSchema(1, "cluster_id", "clusterId", .uint64, .one),
        FieldSchema(2, "member_id", "memberId", .uint64, .one),
        FieldSchema(3, "revision", "revision", .int64, .one),
        FieldSchema(4, "raft_term", "raftTerm", .uint64, .one),
    ])
    package static let keyValue: MessageSchema = MessageSchema("KeyValue", [
        FieldSchema(1, "key", "key", .bytes, .one),
        FieldSchema(2, "create_revision", "createRevision", .int64, .one),
        FieldSchema(3, "mod_revision", "modRevision", .int64, .one),
        FieldSchema(4, "version", "version", .int64, .one),
        FieldSchema(5, "value", "value", .bytes, .one),
        FieldSchema(6, "lease", "lease", .int64, .one),
    ])
    package static let compare: MessageSchema = MessageSchema("Compare", [
        FieldSchema(1, "result", "result", .enumeration(["EQUAL", "GREATER", "LESS", "NOT_EQUAL"]), .one),
        FieldSchema(2, "target", "target", .enumeration(["VERSION", "CREATE", "MOD", "VALUE", "LEASE"]), .one),
        FieldSchema(3, "key", "key", .bytes, .one),
        FieldSchema(4, "version", "version", .int64, .oneOf),
        FieldSchema(5, "create_revision", "createRevision", .int64, .oneOf),
        FieldSchema(6, "mod_revision", "modRevision", .int64, .oneOf),
        FieldSchema(7, "value", "value", .bytes, .oneOf),
        FieldSchema(8, "lease", "lease", .int64, .oneOf),
        FieldSchema(64, "range_end", "rangeEnd", .bytes, .one),
    ])
    package static let requestOp: MessageSchema = MessageSchema("RequestOp", [
        FieldSchema(1, "request_range", "requestRange", .message { MessageSchema.rangeRequest }, .oneOf),
        FieldSchema(2, "request_put", "requestPut", .message { MessageSchema.putRequest }, .oneOf),
        FieldSchema(3, "request_delete_range", "requestDeleteRange", .message { MessageSchema.deleteRangeRequest }, .oneOf),
        FieldSchema(4, "request_txn", "requestTxn", .message { MessageSchema.txnRequest }, .oneOf),
    ])
    package static let responseOp: MessageSchema = MessageSchema("ResponseOp", [
        FieldSchema(1, "response_range", "responseRange", .message { MessageSchema.rangeResponse }, .oneOf),
        FieldSchema(2, "response_put", "responsePut", .message { MessageSchema.putResponse }, .oneOf),
        FieldSchema(3, "response_delete_range", "responseDeleteRange", .message { MessageSchema.deleteRangeResponse }, .oneOf),
        FieldSchema(4, "response_txn", "responseTxn", .message { MessageSchema.txnResponse }, .oneOf),
    ])
    package static let watchCreateRequest: MessageSchema = MessageSchema("WatchCreateRequest", [
        FieldSchema(1, "key", "key", .bytes, .one),
        FieldSchema(2, "range_end", "rangeEnd", .bytes, .one),
        FieldSchema(3, "start_revision", "startRevision", .int64, .one),
        FieldSchema(4, "progress_notify", "progressNotify", .bool, .one),
        FieldSchema(5, "filters", "filters", .enumeration(["NOPUT", "NODELETE"]), .repeated),
        FieldSchema(6, "prev_kv", "prevKv", .bool, .one),
        FieldSchema(7, "watch_id", "watchId", .int64, .one),
        FieldSchema(8, "fragment", "fragment", .bool, .one),
    ])
    package static let watchCancelRequest: MessageSchema = MessageSchema("WatchCancelRequest", [
        FieldSchema(1, "watch_id", "watchId", .int64, .one),
    ])
    package static let watchProgressRequest: MessageSchema = MessageSchema("WatchProgressRequest", [
    ])
    package static let event: MessageSchema = MessageSchema("Event", [
        FieldSchema(1, "type", "type", .enumeration(["PUT", "DELETE"]), .one),
        FieldSchema(2, "kv", "kv", .message { MessageSchema.keyValue }, .one),
        FieldSchema(3, "prev_kv", "prevKv", .message { MessageSchema.keyValue }, .one),
    ])
    package static let leaseStatus: MessageSchema = MessageSchema("LeaseStatus", [
        FieldSchema(1, "ID", "ID", .int64, .one),
    ])
    package static let member: MessageSchema = MessageSchema("Member", [
        FieldSchema(1, "ID", "ID", .uint64, .one),
        FieldSchema(2, "name", "name", .string, .one),
        FieldSchema(3, "peerURLs", "peerURLs", .string, .repeated),
        FieldSchema(4, "clientURLs", "clientURLs", .string, .repeated),
        FieldSchema(5, "isLearner", "isLearner", .bool, .one),
    ])
    package static let alarmMember: MessageSchema = MessageSchema("AlarmMember", [
        FieldSchema(1, "memberID", "memberID", .uint64, .one),
        FieldSchema(2, "alarm", "alarm", .enumeration(["NONE", "NOSPACE", "CORRUPT"]), .one),
    ])
    package static let downgradeInfo: MessageSchema = MessageSchema("DowngradeInfo", [
        FieldSchema(1, "enabled", "enabled", .bool, .one),
        FieldSchema(2, "targetVersion", "targetVersion", .string, .one),
    ])
    package static let userAddOptions: MessageSchema = MessageSchema("UserAddOptions", [
        FieldSchema(1, "no_password", "noPassword", .bool, .one),
    ])
    package static let permission: MessageSchema = MessageSchema("Permission", [
        FieldSchema(1, "permType", "permType", .enumeration(["READ", "WRITE", "READWRITE"]), .one),
        FieldSchema(2, "key", "key", .bytes, .one),
        FieldSchema(3, "range_end", "rangeEnd", .bytes, .one),
    ])
    package static let leaderKey: MessageSchema = MessageSchema("LeaderKey", [
        FieldSchema(1, "name", "name", .bytes, .one),
        FieldSchema(2, "key", "key", .bytes, .one),
        FieldSchema(3, "rev", "rev", .int64, .one),
        FieldSchema(4, "lease", "lease", .int64, .one),
    ])
}
