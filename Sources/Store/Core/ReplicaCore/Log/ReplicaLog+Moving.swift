import Basics
import EtcdAPI
public import MVCC
import Raft
public import Storage
public import V2

/// Restoring a backup, and migrating a data directory from or to etcd.
extension ReplicaLog {
    /// Creates the WAL of a cluster restored from a backup, and rewrites the backend's cluster
    /// metadata.
    ///
    /// A snapshot immediately covers the bootstrap entries, so that later members are sent the
    /// database. The log alone has none of the restored keys. That snapshot also holds the backup's
    /// v2 store, if it has one.
    public static func restore<Store: Backend>(
        _ metadata: WALMetadata,
        members: [ClusterMember],
        rows: inout Store,
        v2: V2Store? = nil,
        segmentBytes: Int = WALWriter.segmentBytesDefault,
        into steps: inout [DiskStep]
    ) throws(ClusterError) {
        let founded = try NewCluster(members: members)
        var log = ReplicaLog(
            creating: metadata,
            entries: founded.entries,
            state: founded.state,
            segmentBytes: segmentBytes,
            into: &steps
        )
        var cluster = ClusterModel()
        for entry in founded.entries { try cluster.replay(entry) }
        let place = SnapshotMetadata(
            confState: founded.confState,
            index: founded.state.commit,
            term: founded.state.term
        )
        var v2 = v2
        v2?.replaceCluster(with: cluster.v2Files)
        let data = v2?.dump() ?? cluster.v2Dump()
        log.writer.save(Snapshot(data: data, metadata: place), into: &steps)
        // Clear the backup's cluster version, so that any server version can start on these files.
        // The new members negotiate their own.
        cluster.replaceRows(in: &rows)
        ClusterRows.delete(ofCluster: ClusterRows.downgrade, from: &rows)
        MemberRows.write(storage: ClusterVersion(major: 3, minor: 5), to: &rows)
        MemberRows.write(index: place.index, term: place.term, to: &rows)
        MemberRows.write(founded.confState, to: &rows)
    }

    /// Repairs the cluster metadata in an etcd backend to match the log at the consistent index.
    ///
    /// Before 3.6, etcd recovers membership and cluster version from the snapshot and the WAL, so
    /// the backend's copy is unreliable. In 3.4, that copy can be ahead of the consistent index,
    /// which only key writes advance. A 3.4 restore also keeps the old cluster's members, and 3.4
    /// never updates the stored term.
    ///
    /// - Parameters:
    ///   - rows: The backend, whose consistent index is at least the snapshot index.
    ///   - learnersMax: The cluster's learner limit, as far as it is known.
    /// - Throws: `ClusterError` if the snapshot or an entry cannot be read, or the backend belongs
    ///   to another cluster.
    public func adopt<Store: Backend>(_ rows: inout Store, learnersMax: Int) throws(ClusterError) {
        let index = MemberRows.consistentIndex(rows)
        let cluster = try self.cluster(asOf: rows, learnersMax: learnersMax)
        let applied = self.entries.prefix { $0.index <= index }
        let last: (index: UInt64, term: UInt64) =
            applied.last.map { (index: $0.index, term: $0.term) }
            ?? (self.snapshotIndex, self.snapshot.metadata.term)
        let keepsTerm = cluster.version ?? .least >= ClusterVersion(major: 3, minor: 5)
        let noted = keepsTerm && !applied.isEmpty ? MemberRows.term(rows) : 0
        guard last.index == index, noted == 0 || noted == last.term else {
            // A backend received with a snapshot is ahead of the WAL, so the WAL cannot be used to
            // repair it.
            if !keepsTerm { MemberRows.write(index: index, term: 0, to: &rows) }
            return
        }
        cluster.replaceRows(in: &rows)
        MemberRows.write(index: index, term: last.term, to: &rows)
    }

    /// Throws if the backend belongs to a different cluster than this log.
    public func check<Store: Backend>(belongsTo rows: Store) throws(ClusterError) {
        _ = try self.cluster(asOf: rows, learnersMax: 1)
    }

    /// Replays the cluster metadata from this log, up to the backend's consistent index.
    private func cluster<Store: Backend>(
        asOf rows: Store,
        learnersMax: Int
    ) throws(ClusterError) -> ClusterModel {
        let index = MemberRows.consistentIndex(rows)
        let listed = try ClusterModel(rows: rows)
        var cluster = try self.snapshotCluster
        for entry in self.entries.prefix(while: { $0.index <= index }) {
            // If the backend knows the member, its addition was accepted, so ignore the learner
            // limit.
            let change = entry.type == .confChange ? try? ConfChange(decoding: entry.data) : nil
            cluster.learnersMax =
                change.map { listed.knows($0.nodeID) } == true ? .max : learnersMax
            try cluster.replay(entry)
            cluster.replayRequest(entry)
        }
        // After a restore by etcd, the backend lists only the old cluster's members until a new one
        // publishes its client URLs.
        let isTold = cluster.members.contains { !$0.clientURLs.isEmpty }
        guard isTold, !listed.members.isEmpty,
            !listed.members.contains(where: { cluster.knows($0.id) }),
            !cluster.members.contains(where: { listed.knows($0.id) })
        else { return cluster }
        throw ClusterError(
            "the database lists none of the members in the WAL: one of the two belongs to "
                + "another cluster; set --wal-dir to this member's WAL directory"
        )
    }

    private var snapshotCluster: ClusterModel {
        get throws(ClusterError) {
            self.snapshot.data.isEmpty
                ? ClusterModel() : try ClusterModel(v2Dump: self.snapshot.data)
        }
    }

    /// The highest cluster version that a server would encounter when replaying this log.
    ///
    /// - Throws: `ClusterError` when the snapshot cannot be read.
    public func newestVersion() throws(ClusterError) -> ClusterVersion? {
        var cluster = try self.snapshotCluster
        var newest = cluster.version
        for entry in self.entries {
            cluster.replayRequest(entry)
            if let version = cluster.version { newest = max(version, newest ?? version) }
        }
        return newest
    }
}

extension ClusterModel {
    /// Whether `id` is a current or a removed member.
    fileprivate func knows(_ id: UInt64) -> Bool { self.member(id) != nil || self.isRemoved(id) }

    /// Applies a normal entry in memory if it changes cluster metadata, such as attributes or the
    /// version.
    ///
    /// An invalid entry is skipped; the member reports it when it applies that entry.
    fileprivate mutating func replayRequest(_ entry: Entry) {
        guard entry.type == .normal else { return }
        switch try? LoggedRequest(decoding: entry.data) {
        case .request(let logged)?: if let request = logged.request { _ = self.replay(request) }
        case .v2(let request)?: _ = self.replay(request)
        default: break
        }
    }

    /// Overwrites the backend's members, removed members and cluster version with this model's.
    fileprivate func replaceRows<Store: Backend>(in store: inout Store) {
        for bucket in [Bucket.members, .membersRemoved] {
            for row in ClusterRows.all(bucket, of: store) { store.delete(bucket, row.key.span) }
        }
        for member in self.members { ClusterRows.write(member, to: &store) }
        for id in self.removed { ClusterRows.writeRemoval(of: id, to: &store) }
        ClusterRows.delete(ofCluster: ClusterRows.version, from: &store)
        if let version = self.version { ClusterRows.write(version, to: &store) }
    }
}
