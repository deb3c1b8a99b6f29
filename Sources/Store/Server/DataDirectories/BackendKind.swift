import Backends

/// The format of a member's database file: etcd's or `ternd`'s.
///
/// All other files of a member are the same for both.
package enum BackendKind: String, Sendable {
    /// A bbolt file, as a snapshot is too.
    case etcd
    /// An LMDB file.
    case ternd

    /// Detects the format without changing the file; a missing file counts as `ternd`'s.
    ///
    /// - Throws: When the file is neither store's, or not all of one of `ternd`'s.
    package init(ofDatabase path: String) throws {
        do throws(LMDBError) {
            try LMDBDatabase.inspect(path)
            self = .ternd
        } catch {
            if error.kind == .damaged { throw DataError(damage: "\(error)", in: path) }
            guard error.kind == .foreignDatabase else { throw error }
            self = .etcd
        }
    }
}
