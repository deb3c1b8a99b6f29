import Basics
import EtcdAPI
import Raft
import V2

/// What another member's program does with a v2 write in its log.
public enum V2Ability: Equatable, Sendable {
    /// The same as this one.
    case same
    /// etcd 3.4 and 3.5 apply it; 3.6 panics.
    case etcd(ClusterVersion)
    /// A `ternd` without the v2 API passes over it.
    case passesOver
}

/// The v2 store as of the last entry that was applied, or applied again.
///
/// None of it is in the database. As in etcd it is durable as a snapshot's data and the log behind that, which
/// every start applies to it once more, whatever the consistent index is.
struct V2Keys {
    var store: V2Store { didSet { self.generation += 1 } }
    /// Tells whether the store is still what a dump was made of.
    private(set) var generation: UInt64 = 0
    /// What each peer was last found to run; one that is down is taken to come back as that.
    var abilities: [UInt64: V2Ability] = [:]
    /// Before which tick the leader proposes no further SYNC.
    var syncTick: UInt64 = 0

    /// How large the store may be, whatever the quota: a snapshot's data has to fit one message.
    static let bytesMax = 256 << 20
    /// What users and roles may add to that, or to the quota.
    static let reserve = 1 << 20

    /// The store of a snapshot, and the members that it tells of.
    static func read(_ snapshot: Snapshot) throws(ClusterError) -> (V2Store, ClusterModel) {
        let store = snapshot.data.isEmpty ? V2Store() : try V2Store(snapshotData: snapshot.data)
        return (store, try ClusterModel(store))
    }

    /// Applies a request that does not concern the cluster.
    ///
    /// - Throws: What its client is told.
    mutating func apply(
        _ request: V2Request,
        in cluster: ClusterModel
    ) throws(V2Error) -> [V2Change] {
        if request.method == "SYNC" { return self.store.expire(at: request.time) }
        guard let command = request.command else { return [] }
        // What etcd 3.5 has proposed has failed there, and so it does here.
        if command.time == 0, cluster.version ?? .least >= ClusterVersion(major: 3, minor: 5),
            self.store.updatesDirectory(command)
        {
            throw V2Error(.notFile, request.path, index: self.store.index)
        }
        if command.time != 0, request.since != 0, self.store.isUntouched {
            // A write that fails leaves the index as a member of etcd's would count it.
            var store = self.store
            store.renumber(to: UInt64(cluster.v2Files.count) &+ request.since &- 1)
            if let change = try? store.apply(command) {
                self.store = store
                return [change]
            }
        }
        return [try self.store.apply(command)]
    }

    /// What `since` of a first write is, to make all members count from this store's index.
    ///
    /// Changes of the cluster count in the index. A snapshot of etcd 3.6, or of a `ternd` without the v2 API, has
    /// a made-up one, so that members differ by when they got theirs. The index is told by how much it exceeds
    /// the cluster's files, plus 1: both rise when members start, as they may while the write is on its way.
    func renumbering(in cluster: ClusterModel) -> UInt64 {
        self.store.index - min(self.store.index, UInt64(cluster.v2Files.count)) &+ 1
    }

    /// Applies an entry to a cluster without rows, and to the store as far as it changes that cluster.
    ///
    /// - Returns: Its request, if that is about keys and still to be applied.
    mutating func follow(_ entry: Entry, in cluster: inout ClusterModel) -> V2Request? {
        if entry.type == .confChange, let change = try? ConfChange(decoding: entry.data) {
            let result = cluster.replay(change)
            self.mirror(cluster.v2Commands(for: result))
        }
        var result: ClusterRequestResult?
        switch entry.loggedRequest {
        case .v2(let request)? where !V2Paths.concernsCluster(request): return request
        case .v2(let request)?: result = cluster.replay(request)
        case .request(let logged)?: result = logged.request.flatMap { cluster.replay($0) }
        default: break
        }
        if let result { self.mirror(cluster.v2Commands(for: result)) }
        return nil
    }

    mutating func mirror(_ commands: [V2Command]) {
        for command in commands { _ = try? self.store.apply(command) }
    }

    /// Has the store tell of these members, which it does anyway unless a snapshot and its rows disagreed.
    mutating func conform(to cluster: ClusterModel) {
        guard (try? ClusterModel(self.store))?.hasSameDump(as: cluster) != true else { return }
        self.store.replaceCluster(with: cluster.v2Files)
    }
}

extension Entry {
    /// Nil unless it is a normal one that can be read.
    var loggedRequest: LoggedRequest? {
        guard self.type == .normal else { return nil }
        return (try? LoggedRequest(decoding: self.data))
            ?? V2Request(mending: self.data).map { .v2($0) }
    }
}
