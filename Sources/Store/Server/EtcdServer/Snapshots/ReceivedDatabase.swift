import Backends
import DataDirectories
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

    /// Its rows in a file of ours, which is still to be installed.
    func build() throws -> LMDBBuild {
        guard try BackendKind(ofDatabase: self.path) == .ternd else { return try self.convert() }
        return try LMDBBuild(moved: self.path, self.options)
    }

    /// The same for a bbolt file.
    func convert() throws(SnapshotImportError) -> LMDBBuild {
        try SnapshotImport.build(from: self.path, beside: self.databasePath, self.options)
    }

    /// Refuses what a member of version `program` could not go on with.
    static func check(_ build: LMDBBuild, for snapshot: Snapshot, program: String) throws {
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
    }
}
