import Backends

/// Which store keeps its rows in a database file.
///
/// All other files of a member are the same for both.
package enum Keeper: String, Sendable {
    /// A bbolt file, as a snapshot is too.
    case etcd
    /// An LMDB file.
    case ternd

    /// Looks without touching anything; where there is no file yet, `ternd` may make one.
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
