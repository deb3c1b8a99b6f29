import CLMDB
import Glibc

/// Why the database cannot be opened, or a change of it did not become durable.
public struct LMDBError: Error, Hashable, Sendable {
    public enum Kind: Hashable, Sendable {
        /// The file is etcd's own database, a bbolt file.
        case foreignDatabase
        case notADatabase
        case newerFormat
        /// A file of ours that lost its end, or says what cannot be.
        case damaged
        case inUse
        /// The disk, or the share of it that this process may use, is full.
        case noSpace
        case noMemory
        /// The map has to grow, and a snapshot that is still open forbids it.
        case busy
        case failed
    }

    public var kind: Kind
    /// What was tried and where, such as "committing to /var/lib/n1/member/snap/db".
    public var operation: String
    /// What was wrong, and what can be done where that is known.
    public var reason: String

    init(_ kind: Kind, _ operation: String, _ reason: String) {
        self.kind = kind
        self.operation = operation
        self.reason = reason
    }

    /// An error of the library's, or an error number of the system's.
    init(_ operation: String, code: Int32) {
        let kind: Kind =
            switch code {
            case ENOSPC, EDQUOT: .noSpace
            case ENOMEM: .noMemory
            case MDB_CORRUPTED, MDB_INVALID, MDB_PAGE_NOTFOUND, MDB_VERSION_MISMATCH: .damaged
            default: .failed
            }
        self.init(kind, operation, String(cString: mdb_strerror(code)))
    }

    /// Whether nothing happened and the same call may succeed later.
    ///
    /// A transaction that found no room has changed no page that counts, and its repetition writes
    /// every page of its own again: no sync that failed is taken for one that succeeded. After any
    /// other failure of a commit nobody can say what is durable, and the member must stop.
    public var isRetriable: Bool { self.kind == .noSpace || self.kind == .busy }
}

extension LMDBError: CustomStringConvertible {
    public var description: String { "\(self.operation): \(self.reason)" }
}
