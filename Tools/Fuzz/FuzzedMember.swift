import EtcdAPI
import MVCC
import PeerTransport
import Raft
import ReplicaCore
import Storage

/// A member whose disks do at once what they are told, and whose peers say what the fuzzer says.
final class FuzzedMember {
    let core: ReplicaCore<MemoryBackend>
    private var effects = Effects()
    private var lastToken: UInt64 = 0
    /// The last snapshot that peers sent: its database counts once the core asks for it.
    private var snapshotIndex: UInt64 = 0

    /// Founds a cluster of members 1 to `count`, of which this is the first.
    init(of count: Int, seed: UInt64) throws {
        let members = (1...UInt64(count)).map {
            ClusterMember(id: $0, name: "m\($0)", peerURLs: ["http://127.0.0.1:\($0)"])
        }
        let cluster = try NewCluster(members: members)
        var steps: [DiskStep] = []
        let log = ReplicaLog(
            creating: WALMetadata(nodeID: 1, clusterID: 7),
            entries: cluster.entries,
            state: cluster.state,
            into: &steps
        )
        var options = ReplicaOptions(memberID: 1, clusterID: 7, seed: seed, firstRequestID: seed)
        options.snapshotCount = 20
        options.snapshotCatchUp = 5
        options.leaseCheckpointTicks = 3
        options.sliceRows = 5
        options.sliceBytes = 500
        self.core = try ReplicaCore(options: options, log: log, store: MemoryBackend())
        self.settle()
    }

    /// Goes on from a log that was found, with a database that is as far as its snapshot.
    init(on found: RecoveredLog, seed: UInt64) throws {
        let metadata = found.metadata
        var rows = MemoryBackend()
        Self.note(found.snapshot.metadata.index, in: &rows)
        self.core = try ReplicaCore(
            options: ReplicaOptions(
                memberID: metadata.nodeID,
                clusterID: metadata.clusterID,
                seed: seed,
                firstRequestID: seed
            ),
            log: ReplicaLog(found),
            store: rows
        )
        self.settle()
    }

    /// Whether it ended with a sentence.
    var isOver: Bool { self.core.isStopped }

    func ask(_ request: ReplicaRequest) {
        self.lastToken += 1
        self.core.request(self.lastToken, request)
    }

    /// Hears a peer, as far as the transport lets it.
    func hear(_ message: Message) {
        guard message.fault == nil, message.to == 1 else { return }
        if message.type == .snap {
            guard let index = message.snapshot?.metadata.index, index > 0,
                !self.core.isInstallingSnapshot
            else { return }
            self.snapshotIndex = index
        }
        self.core.receive(message)
    }

    /// Carries out what the core wants, until it wants nothing more.
    func settle() {
        var turns = 0
        repeat {
            self.core.flush(into: &self.effects)
            self.core.keyspace.watchMessages.removeAll()
            if let number = self.effects.commit {
                self.core.keyspace.store.seal()
                self.core.keyspace.store.commit()
                self.core.commitDone(number)
            }
            if let batch = self.effects.disk { self.core.diskDone(batch.number) }
            if let batch = self.effects.housekeeping { self.core.housekeepingDone(batch.number) }
            for message in self.effects.snapshotsToSend {
                self.core.snapshotSent(to: message.to, succeeded: turns % 2 == 0)
            }
            if self.effects.install != nil { self.install() }
            turns += 1
        } while turns < 100 && (self.core.wantsTurn || self.effects.hasMore)
    }

    /// Gives the core the database behind a snapshot: its own rows, said to be as far.
    private func install() {
        var rows = self.core.keyspace.store
        Self.note(self.snapshotIndex, in: &rows)
        self.core.databaseInstalled(rows)
    }

    private static func note(_ index: UInt64, in rows: inout MemoryBackend) {
        let bytes = (0..<8).map { UInt8(truncatingIfNeeded: index >> (56 - 8 * UInt64($0))) }
        rows.put(.meta, Array("consistent_index".utf8).span, bytes.span)
        rows.seal()
        rows.commit()
    }
}
