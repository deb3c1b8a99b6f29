import Backends
import DataDirectories
import Synchronization

/// A database in etcd's format, followed by the v2 store.
final class BackupExport: DatabaseExport {
    let byteCount: Int?

    private let database: SnapshotExport
    /// Nil once the export has been ended.
    private let section: Mutex<V2Section?>

    init(_ database: SnapshotExport, _ section: V2Section) {
        self.byteCount = database.fileBytes + section.byteCount
        self.database = database
        self.section = Mutex(section)
    }

    func next(_ count: Int) throws(LMDBError) -> [UInt8]? {
        if let piece = try self.database.next(count) { return piece }
        return self.section.withLock { $0?.next(count) }
    }

    func end() {
        self.section.withLock { $0 = nil }
        self.database.end()
    }
}
