import Basics
import EtcdAPI
public import MVCC
import Raft
public import Storage

/// A log beside rows that another program wrote, or is to read.
extension ReplicaLog {
    /// Begins the log of a new cluster whose keys are those of a backup, and makes the rows that cluster's.
    ///
    /// The founding entries are covered by a snapshot at once, so that whoever joins later is sent the
    /// database: the log alone has none of its keys.
    public static func restore<Store: Backend>(
        _ metadata: WALMetadata,
        members: [ClusterMember],
        rows: inout Store,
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
        log.writer.save(Snapshot(data: cluster.v2Dump(), metadata: place), into: &steps)
        // The new members agree on a version of their own, so that any program starts on these files.
        cluster.replaceRows(in: &rows)
        ClusterRows.delete(ofCluster: ClusterRows.downgrade, from: &rows)
        MemberRows.write(storage: ClusterVersion(major: 3, minor: 5), to: &rows)
        MemberRows.write(index: place.index, term: place.term, to: &rows)
        MemberRows.write(founded.confState, to: &rows)
    }

    /// Makes etcd's rows say of the cluster what holds as of their consistent index.
    ///
    /// Before 3.6 etcd takes members and version from its snapshot and its log, and nothing keeps their rows
    /// true. In 3.4 they run ahead of the consistent index, which moves with writes of keys alone; its
    /// restore leaves the members of the old cluster there; and the term is that of whoever wrote it last.
    ///
    /// - Parameters:
    ///   - rows: The database, at or above the log's snapshot.
    ///   - learnersMax: How many learners the cluster takes, as far as is known.
    /// - Throws: `ClusterError` when the snapshot or an entry cannot be read, or the rows are another
    ///   cluster's.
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
            // A received database is ahead of the log, which cannot tell what it has applied.
            if !keepsTerm { MemberRows.write(index: index, term: 0, to: &rows) }
            return
        }
        cluster.replaceRows(in: &rows)
        MemberRows.write(index: index, term: last.term, to: &rows)
    }

    /// Refuses the rows of another cluster.
    public func check<Store: Backend>(belongsTo rows: Store) throws(ClusterError) {
        _ = try self.cluster(asOf: rows, learnersMax: 1)
    }

    /// What this log tells of the cluster, up to the last entry that the rows have applied.
    private func cluster<Store: Backend>(
        asOf rows: Store,
        learnersMax: Int
    ) throws(ClusterError) -> ClusterModel {
        let index = MemberRows.consistentIndex(rows)
        let listed = try ClusterModel(rows: rows)
        var cluster = try self.snapshotCluster
        for entry in self.entries.prefix(while: { $0.index <= index }) {
            // Whom the rows know was let in, however many learners there were then.
            let change = entry.type == .confChange ? try? ConfChange(decoding: entry.data) : nil
            cluster.learnersMax =
                change.map { listed.knows($0.nodeID) } == true ? .max : learnersMax
            try cluster.replay(entry)
            cluster.replayRequest(entry)
        }
        // The rows that a restore of etcd left are the old cluster's until a new member tells its URLs.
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

    /// The newest version of the cluster that a program comes by when it starts on this log.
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
    /// Whether that is a member, or was one.
    fileprivate func knows(_ id: UInt64) -> Bool { self.member(id) != nil || self.isRemoved(id) }

    /// Applies an entry as far as it tells a member's name or the cluster's version.
    ///
    /// One that cannot be carried out is left to the member that comes by it.
    fileprivate mutating func replayRequest(_ entry: Entry) {
        guard entry.type == .normal else { return }
        switch try? LoggedRequest(decoding: entry.data) {
        case .request(let logged)?: if let request = logged.request { _ = self.replay(request) }
        case .v2(let request)?: _ = self.replay(request)
        default: break
        }
    }

    /// Writes members, former members and version in place of those that the rows have.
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
