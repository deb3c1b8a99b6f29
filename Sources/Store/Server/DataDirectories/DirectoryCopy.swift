import Backends
import Glibc
import Platform
import Storage

/// A copy of the files of a member of either store, which may be running.
///
/// Both databases write a commit to free pages and name it in their first pages last, and a log is cut only
/// behind a commit. So files that were read while those pages stayed the same are what a crash at that time
/// would have left, and a copy during which they changed is made again.
package struct DirectoryCopy {
    private static let attemptsMax = 10
    /// The two pages that name the newest commit, at the largest size that pages have.
    private static let headBytes = 128 << 10

    private let snap: String
    private let wal: String

    package init(dataDirectory: String, walDirectory: String?) throws {
        self.snap = "\(dataDirectory)/member/snap"
        self.wal = walDirectory ?? "\(dataDirectory)/member/wal"
        guard
            try MemberDirectory.holdsMember(
                dataDirectory: dataDirectory,
                walDirectory: walDirectory
            )
        else {
            throw DataError(
                "no WAL found in \(self.wal); set --wal-dir to the member's WAL directory"
            )
        }
    }

    /// Writes it where nothing is; when this throws, nothing is left there.
    package func write(to dataDirectory: String, walDirectory: String?) throws {
        try RestoreSite(dataDirectory, wal: walDirectory).build { copy in
            var cause = "its database kept changing"
            for _ in 0..<Self.attemptsMax {
                let head = try self.head()
                do {
                    try self.copyFiles(to: copy)
                    // A log that was read while it grew may have a hole.
                    if try self.head() == head, try Recovery.open(PaddedLog(FileDisk(copy))) != nil
                    {
                        return
                    }
                } catch {
                    cause = "\(error)"
                }
            }
            throw DataError(
                "cannot make a consistent copy of \(Files.parent(of: self.snap)) "
                    + "(\(cause)); stop the member, or use `ternctl snapshot save`"
            )
        }
    }

    private func head() throws -> [UInt8] {
        var head: [UInt8] = []
        try Self.read("\(self.snap)/db") { piece in
            head += piece
            return head.count < Self.headBytes
        }
        return Array(head.prefix(Self.headBytes))
    }

    private func copyFiles(to copy: MemberDirectory) throws {
        for (place, source) in [(StoredFile.Directory.snap, self.snap), (.wal, self.wal)] {
            let target = copy.path(of: place)
            for name in try Files.list(target) { try Files.remove("\(target)/\(name)") }
            for name in try Files.list(source) {
                switch StoredFile(name: name, in: place) {
                case .segment, .snapshot, .receivedDatabase,
                    nil where name == "db":
                    try Self.copy("\(source)/\(name)", to: "\(target)/\(name)")
                default: continue
                }
            }
            try Files.syncDirectory(target)
        }
    }

    private static func copy(_ source: String, to target: String) throws {
        let file = open(target, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
        guard file >= 0 else { throw PlatformError("creating", target) }
        defer { Files.close(file) }
        try self.read(source) { piece in
            try Files.write(piece, to: file, path: target)
            return true
        }
        guard fsync(file) == 0 else { throw PlatformError("syncing", target) }
    }

    /// Gives `body` a file piece by piece, for as long as it says true.
    private static func read(_ path: String, _ body: ([UInt8]) throws -> Bool) throws {
        let file = open(path, O_RDONLY | O_CLOEXEC)
        guard file >= 0 else { throw PlatformError("opening", path) }
        defer { Files.close(file) }
        var piece = [UInt8](repeating: 0, count: Self.headBytes)
        while case let count = Glibc.read(file, &piece, piece.count), count != 0 {
            guard count > 0 else { throw PlatformError("reading", path) }
            guard try body(Array(piece[..<count])) else { return }
        }
    }
}
