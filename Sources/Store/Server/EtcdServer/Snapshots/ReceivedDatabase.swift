import Backends
import Raft
import ReplicaCore

/// A database that came with a snapshot, on its way to be this member's own.
///
/// The log speaks of it only once it is known to do: what is found unfit later would end the member, and
/// every start after that.
struct ReceivedDatabase: Sendable {
    let path: String
    /// Where the member's own is.
    let databasePath: String
    let options: LMDBOptions

    /// Takes its rows into a file of ours, which is still to be installed.
    func build() throws(SnapshotImportError) -> LMDBBuild {
        try SnapshotImport.build(from: self.path, beside: self.databasePath, self.options)
    }

    /// Does that, and refuses what a member of version `program` could not go on with.
    func build(for snapshot: Snapshot, program: String) throws -> LMDBBuild {
        let build = try self.build()
        let rows = try LMDBBackend(build)
        let index = MemberRows.consistentIndex(rows)
        guard index >= snapshot.metadata.index else {
            throw ProgramError(
                "the database has applied entry \(index), but its snapshot is at entry "
                    + "\(snapshot.metadata.index)"
            )
        }
        try ClusterModel(rows: rows).check(program: program)
        if !snapshot.data.isEmpty { _ = try ClusterModel(v2Dump: snapshot.data) }
        return build
    }
}
