import Backends
import Basics
import Bolt
import EtcdAPI
import MVCC
import Platform
import ReplicaCore
import StoreBasics
import StorePlatform

/// A file that `snapshot save` wrote, or the database of a member of either store that does not run.
package struct Backup {
    /// What `snapshot status` tells, counted as etcd 3.6 does.
    package struct Status: Hashable, Sendable {
        /// The CRC-32C of all buckets' names and rows.
        package var hash: UInt32 = 0
        /// The revision of the last key row.
        package var revision: Int64 = 0
        /// The number of keys that exist at the last revision.
        package var keys = 0
        package var bytes = 0
        /// The storage version; empty before etcd 3.6.
        package var version = ""
    }

    package struct KeysHash: Hashable, Sendable {
        package let hash: UInt32
        package let revision: Int64
        package let compactRevision: Int64
    }

    let rows: DatabaseRows

    package init(_ path: String) throws {
        self.rows = try DatabaseRows(path)
    }

    /// Whether the file ends in the SHA-256 of what is before, as a saved one does and a copied one not.
    package var hasHash: Bool { BoltFile.endsInHash(fileBytes: Files.size(self.rows.path) ?? 0) }

    /// Reads all of the file, and holds the live keys in memory.
    ///
    /// - Throws: When it is damaged, or has a hash that is not its own.
    package func status() throws -> Status {
        if self.hasHash {
            try self.checkHash()
        } else if Files.size(self.rows.path)?.isMultiple(of: 512) == false {
            throw DataError(
                """
                \(self.rows.path) has an invalid size for a snapshot: it was truncated or \
                has trailing data
                """
            )
        }
        _ = try self.v2Store()
        let version = MemberRows.storageVersion(self.rows)?.description ?? ""
        var status = Status(bytes: self.rows.bytes, version: version)
        var keys: Set<[UInt8]> = []
        for name in self.rows.names {
            status.hash = CRC32C.update(status.hash, name)
            let holdsKeys = name == Bucket.key.bytes
            try self.rows.walk(name) { key, value in
                status.hash = CRC32C.update(CRC32C.update(status.hash, key), value)
                guard holdsKeys else { return }
                guard let (revision, isDeletion) = RevisionKey.parse(key) else {
                    throw self.damage("a record's key is not a valid revision")
                }
                status.revision = revision.main
                guard let pair = try? KeyValue(decoding: value) else {
                    throw self.damage("revision \(revision.main) cannot be decoded")
                }
                if isDeletion { keys.remove(pair.key) } else { keys.insert(pair.key) }
            }
        }
        status.keys = keys.count
        return status
    }

    /// What a member with these rows answers to HashKV; 0 stands for the current revision.
    ///
    /// It takes the memory of that member's index.
    package func hashKeys(at revision: Int64) throws -> KeysHash {
        let found = Result { try Keyspace(checking: self.rows).hash(revision) }
        // Rows that end early may have been the reason of any other failure.
        try self.rows.confirm()
        switch found {
        case .success(let found):
            return KeysHash(
                hash: found.hash,
                revision: found.revision,
                compactRevision: found.compactRevision
            )
        case .failure(let error as EtcdError):
            throw DataError(error.message.replacing("etcdserver: ", with: ""))
        case .failure(let error): throw self.damage("\(error)")
        }
    }

    func damage(_ reason: String) -> DataError {
        DataError(damage: "\(self.rows.path) is damaged: \(reason)", in: self.rows.path)
    }

    func checkHash(progress: ProgressReport = { _ in }) throws {
        let path = self.rows.path
        let digest = Digest(.sha256)
        var chunk = [UInt8](repeating: 0, count: DatabaseRows.chunkBytes)
        do {
            let file = try DatabaseFileSource(path)
            let end = BoltFile.databaseBytes(fileBytes: file.size)
            for offset in stride(from: 0, to: end, by: chunk.count) {
                let count = min(chunk.count, end - offset)
                try file.read(at: offset, into: &chunk, 0..<count)
                chunk[..<count].withUnsafeBytes { digest.update($0) }
                try progress(Double(offset + count) / Double(end))
            }
            try file.read(at: end, into: &chunk, 0..<BoltFile.hashBytes)
        } catch let error as BoltError {
            throw DataError(error, in: path)
        }
        let (expected, found) = (Array(chunk[..<BoltFile.hashBytes]), digest.finish())
        guard expected != found else { return }
        let hex = { (bytes: [UInt8]) in bytes.map { GoValue.hex($0, digits: 2) }.joined() }
        throw DataError(
            "expected sha256 \(hex(expected)), got \(hex(found)): \(path) was modified "
                + "after it was saved; use another backup"
        )
    }
}
