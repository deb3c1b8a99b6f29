import EtcdAPI

/// A condition that must hold for a transaction to take its first branch.
public struct EtcdCondition: Sendable {
    let compare: Compare

    private init(
        _ key: [UInt8],
        _ target: Compare.CompareTarget,
        _ result: Compare.CompareResult,
        _ operand: Compare.TargetUnion
    ) {
        self.compare = Compare(result: result, target: target, key: key, targetUnion: operand)
    }

    /// The key exists.
    public static func exists(_ key: some EtcdBytes) -> EtcdCondition {
        Self(key.etcdBytes, .create, .greater, .createRevision(0))
    }

    /// The key does not exist.
    public static func absent(_ key: some EtcdBytes) -> EtcdCondition {
        Self(key.etcdBytes, .create, .equal, .createRevision(0))
    }

    /// The key exists and has this value.
    public static func value(of key: some EtcdBytes, is value: some EtcdBytes) -> EtcdCondition {
        Self(key.etcdBytes, .value, .equal, .value(value.etcdBytes))
    }

    /// The key has not been written or deleted since it was read.
    public static func unchanged(_ entry: EtcdEntry) -> EtcdCondition {
        Self(entry.keyBytes, .mod, .equal, .modRevision(entry.revision))
    }

    /// The lock or leadership is still held when the transaction is applied.
    public static func holds(_ hold: EtcdHold) -> EtcdCondition {
        Self(hold.key, .create, .equal, .createRevision(hold.fencingRevision))
    }
}

/// An operation in a branch of a transaction; a branch may write each key only once.
public struct EtcdStep: Sendable {
    let request: RequestOp.Request

    /// Reads a key, including the effects of earlier steps.
    public static func get(_ key: some EtcdBytes) -> EtcdStep {
        Self(request: .requestRange(RangeRequest(key: key.etcdBytes)))
    }

    /// Reads all keys that begin with a prefix.
    public static func get(prefix: some EtcdBytes) -> EtcdStep {
        let keys = Prefixed(prefix)
        return Self(request: .requestRange(RangeRequest(key: keys.key, rangeEnd: keys.end)))
    }

    /// Writes a key.
    public static func put(
        _ key: some EtcdBytes,
        _ value: some EtcdBytes,
        lease: EtcdLease? = nil
    ) -> EtcdStep {
        Self(
            request: .requestPut(
                PutRequest(key: key.etcdBytes, value: value.etcdBytes, lease: lease?.id ?? 0)
            )
        )
    }

    /// Deletes a key.
    public static func delete(_ key: some EtcdBytes) -> EtcdStep {
        Self(request: .requestDeleteRange(DeleteRangeRequest(key: key.etcdBytes)))
    }

    /// Deletes all keys that begin with a prefix.
    public static func delete(prefix: some EtcdBytes) -> EtcdStep {
        let keys = Prefixed(prefix)
        return Self(
            request: .requestDeleteRange(DeleteRangeRequest(key: keys.key, rangeEnd: keys.end))
        )
    }
}

/// The result of a transaction.
public struct EtcdTransactionResult: Hashable, Sendable {
    /// Whether every condition held, and the first branch was taken.
    public let succeeded: Bool
    /// The revision of its writes, or the revision that it read if it wrote nothing.
    public let revision: Int64
    /// The entries that the branch read, in order; missing keys are omitted.
    public let entries: [EtcdEntry]
}

extension EtcdClient {
    /// Atomically runs `steps` if all conditions hold, and `others` otherwise.
    ///
    /// - Parameters:
    ///   - conditions: The conditions to check.
    ///   - steps: The operations to run if all conditions hold.
    ///   - others: The operations to run otherwise.
    /// - Returns: The branch taken and the entries read.
    /// - Throws: `EtcdClientError`; check `mayHaveHappened` before repeating the transaction.
    public func transaction(
        if conditions: [EtcdCondition] = [],
        then steps: [EtcdStep],
        else others: [EtcdStep] = []
    ) async throws(EtcdClientError) -> EtcdTransactionResult {
        var steps = steps
        if steps.isEmpty, others.isEmpty, let key = conditions.first?.compare.key {
            // Without any step etcd takes it for serializable, and a member that is cut off answers it.
            steps = [EtcdStep(request: .requestRange(RangeRequest(key: key, countOnly: true)))]
        }
        let response = try await self.txn(
            TxnRequest(
                compare: conditions.map(\.compare),
                success: steps.map { RequestOp(request: $0.request) },
                failure: others.map { RequestOp(request: $0.request) }
            )
        )
        var entries: [EtcdEntry] = []
        for case .responseRange(let range)? in response.responses.map(\.response) {
            entries += range.kvs.map(EtcdEntry.init)
        }
        return EtcdTransactionResult(
            succeeded: response.succeeded,
            revision: response.header?.revision ?? 0,
            entries: entries
        )
    }
}
