/// Every error of the v3 API with the text that clients see.
///
/// Client libraries compare these texts, so they are part of the API. Two come with another code
/// than the server's table says: too many requests and not enough started members reach clients as
/// `unknown`, because the server hands its transport an error of the client library's type (seen in
/// 3.4 to 3.7). What stands here is what arrives.
extension EtcdError {
    public static let emptyKey = EtcdError(.invalidArgument, "key is not provided")
    public static let keyNotFound = EtcdError(.invalidArgument, "key not found")
    public static let valueProvided = EtcdError(.invalidArgument, "value is provided")
    public static let leaseProvided = EtcdError(.invalidArgument, "lease is provided")
    public static let tooManyOps = EtcdError(.invalidArgument, "too many operations in txn request")
    public static let duplicateKey = EtcdError(
        .invalidArgument,
        "duplicate key given in txn request"
    )
    public static let invalidClientAPIVersion = EtcdError(
        .invalidArgument,
        "invalid client api version",
        since: "3.6"
    )
    public static let invalidSortOption = EtcdError(
        .invalidArgument,
        "invalid sort option",
        since: "3.6"
    )
    public static let compacted = EtcdError(
        .outOfRange,
        "mvcc: required revision has been compacted"
    )
    public static let futureRev = EtcdError(
        .outOfRange,
        "mvcc: required revision is a future revision"
    )
    public static let noSpace = EtcdError(.resourceExhausted, "mvcc: database space exceeded")
    public static let leaseNotFound = EtcdError(.notFound, "requested lease not found")
    public static let leaseExist = EtcdError(.failedPrecondition, "lease already exists")
    public static let leaseTTLTooLarge = EtcdError(.outOfRange, "too large lease TTL")
    public static let watchCanceled = EtcdError(.cancelled, "watch canceled")
    public static let memberExist = EtcdError(.failedPrecondition, "member ID already exist")
    public static let peerURLExist = EtcdError(.failedPrecondition, "Peer URLs already exists")
    public static let memberNotEnoughStarted = EtcdError(
        .unknown,
        "re-configuration failed due to not enough started members"
    )
    public static let memberBadURLs = EtcdError(.invalidArgument, "given member URLs are invalid")
    public static let memberNotFound = EtcdError(.notFound, "member not found")
    public static let memberNotLearner = EtcdError(
        .failedPrecondition,
        "can only promote a learner member"
    )
    public static let learnerNotReady = EtcdError(
        .failedPrecondition,
        "can only promote a learner member which is in sync with leader"
    )
    public static let tooManyLearners = EtcdError(
        .failedPrecondition,
        "too many learner members in cluster"
    )
    public static let clusterIDMismatch = EtcdError(.failedPrecondition, "cluster ID mismatch")
    public static let requestTooLarge = EtcdError(.invalidArgument, "request is too large")
    /// The server's `ErrRequestTooManyRequests`.
    public static let tooManyRequests = EtcdError(.unknown, "too many requests")
    public static let rootUserNotExist = EtcdError(.failedPrecondition, "root user does not exist")
    public static let rootRoleNotExist = EtcdError(
        .failedPrecondition,
        "root user does not have root role"
    )
    public static let userAlreadyExist = EtcdError(.failedPrecondition, "user name already exists")
    public static let userEmpty = EtcdError(.invalidArgument, "user name is empty")
    public static let userNotFound = EtcdError(.failedPrecondition, "user name not found")
    public static let roleAlreadyExist = EtcdError(.failedPrecondition, "role name already exists")
    public static let roleNotFound = EtcdError(.failedPrecondition, "role name not found")
    public static let roleEmpty = EtcdError(.invalidArgument, "role name is empty")
    public static let authFailed = EtcdError(
        .invalidArgument,
        "authentication failed, invalid user ID or password"
    )
    public static let permissionNotGiven = EtcdError(.invalidArgument, "permission not given")
    public static let permissionDenied = EtcdError(.permissionDenied, "permission denied")
    public static let roleNotGranted = EtcdError(
        .failedPrecondition,
        "role is not granted to the user"
    )
    public static let permissionNotGranted = EtcdError(
        .failedPrecondition,
        "permission is not granted to the role"
    )
    public static let authNotEnabled = EtcdError(
        .failedPrecondition,
        "authentication is not enabled"
    )
    public static let invalidAuthToken = EtcdError(.unauthenticated, "invalid auth token")
    public static let invalidAuthMgmt = EtcdError(.invalidArgument, "invalid auth management")
    public static let authOldRevision = EtcdError(.invalidArgument, "revision of auth store is old")
    public static let noLeader = EtcdError(.unavailable, "no leader")
    public static let notLeader = EtcdError(.failedPrecondition, "not leader")
    public static let leaderChanged = EtcdError(.unavailable, "leader changed")
    public static let notCapable = EtcdError(
        .unavailable,
        "not capable",
        from36: .failedPrecondition
    )
    public static let stopped = EtcdError(.unavailable, "server stopped")
    public static let timeout = EtcdError(.unavailable, "request timed out")
    public static let timeoutDueToLeaderFail = EtcdError(
        .unavailable,
        "request timed out, possibly due to previous leader failure"
    )
    public static let timeoutDueToConnectionLost = EtcdError(
        .unavailable,
        "request timed out, possibly due to connection lost"
    )
    public static let timeoutWaitAppliedIndex = EtcdError(
        .unavailable,
        "request timed out, waiting for the applied index took too long"
    )
    /// The server's `ErrTimeoutLeaderTransfer`, which its table does not map.
    public static let timeoutLeaderTransfer = EtcdError(
        .unknown,
        "request timed out, leader transfer took too long"
    )
    public static let unhealthy = EtcdError(.unavailable, "unhealthy cluster")
    public static let corrupt = EtcdError(.dataLoss, "corrupt cluster")
    public static let notSupportedForLearner = EtcdError(
        .unavailable,
        "rpc not supported for learner",
        from36: .failedPrecondition
    )
    public static let badLeaderTransferee = EtcdError(.failedPrecondition, "bad leader transferee")
    public static let wrongDowngradeVersionFormat = EtcdError(
        .invalidArgument,
        "wrong downgrade target version format",
        since: "3.5"
    )
    public static let invalidDowngradeTargetVersion = EtcdError(
        .invalidArgument,
        "invalid downgrade target version",
        since: "3.5"
    )
    public static let clusterVersionUnavailable = EtcdError(
        .unavailable,
        "cluster version not found during downgrade",
        from36: .failedPrecondition,
        since: "3.5"
    )
    public static let downgradeInProcess = EtcdError(
        .failedPrecondition,
        "cluster has a downgrade job in progress",
        since: "3.5"
    )
    /// Not etcd's, whose database has room for longer ones.
    public static let nameTooLong = EtcdError(.invalidArgument, "name is longer than 510 bytes")
    public static let unknownMethod = EtcdError(.unknown, "unknown method")
    public static let noInflightDowngrade = EtcdError(
        .failedPrecondition,
        "no inflight downgrade job",
        since: "3.5"
    )
    public static let canceled = EtcdError(.cancelled, "request canceled", since: "3.5")
    public static let deadlineExceeded = EtcdError(
        .deadlineExceeded,
        "context deadline exceeded",
        since: "3.5"
    )

    public static let all: [EtcdError] = [
        .emptyKey,
        .keyNotFound,
        .valueProvided,
        .leaseProvided,
        .tooManyOps,
        .duplicateKey,
        .invalidClientAPIVersion,
        .invalidSortOption,
        .compacted,
        .futureRev,
        .noSpace,
        .leaseNotFound,
        .leaseExist,
        .leaseTTLTooLarge,
        .watchCanceled,
        .memberExist,
        .peerURLExist,
        .memberNotEnoughStarted,
        .memberBadURLs,
        .memberNotFound,
        .memberNotLearner,
        .learnerNotReady,
        .tooManyLearners,
        .clusterIDMismatch,
        .requestTooLarge,
        .tooManyRequests,
        .rootUserNotExist,
        .rootRoleNotExist,
        .userAlreadyExist,
        .userEmpty,
        .userNotFound,
        .roleAlreadyExist,
        .roleNotFound,
        .roleEmpty,
        .authFailed,
        .permissionNotGiven,
        .permissionDenied,
        .roleNotGranted,
        .permissionNotGranted,
        .authNotEnabled,
        .invalidAuthToken,
        .invalidAuthMgmt,
        .authOldRevision,
        .noLeader,
        .notLeader,
        .leaderChanged,
        .notCapable,
        .stopped,
        .timeout,
        .timeoutDueToLeaderFail,
        .timeoutDueToConnectionLost,
        .timeoutWaitAppliedIndex,
        .timeoutLeaderTransfer,
        .unhealthy,
        .corrupt,
        .notSupportedForLearner,
        .badLeaderTransferee,
        .wrongDowngradeVersionFormat,
        .invalidDowngradeTargetVersion,
        .clusterVersionUnavailable,
        .downgradeInProcess,
        .noInflightDowngrade,
        .canceled,
        .deadlineExceeded,
    ]
}
