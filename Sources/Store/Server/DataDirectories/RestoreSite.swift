import Backends
import Basics
import Glibc
import Platform
import Storage
import StoreBasics

/// The destination of a restore or a copy. The files are staged, and renamed when all are durable:
///
///     <data-dir>/half-restored/member  ->  <data-dir>/member
///     <wal-dir>.half-restored          ->  <wal-dir>
///
/// In this order, because a database without its log is refused, and such a log alone is an empty store.
/// `half-restored` is created first and removed last, so it marks every interrupted run: for the next
/// run, which starts over, and for `InterruptedRestore`.
struct RestoreSite {
    static let stagingName = "half-restored"

    private let data: String
    /// The log's own directory and its staging path; nil when the log is in `member/wal`.
    private let wal: (path: String, staging: String)?

    /// Refuses a destination that holds anything but the files of an interrupted run.
    init(_ data: String, wal: String?) throws {
        self.data = try Files.absolute(data)
        self.wal = try wal.map { try Self.paths(ofWAL: $0, in: try Files.absolute(data)) }
        let manifest = RestoreManifest(in: self.staging)
        // A mount point has `lost+found`.
        var allowed = ["lost+found", Self.stagingName]
        if manifest?.covers(self.member) == true { allowed.append("member") }
        if self.isMarked, let names = self.walEntries { allowed += names }
        guard (try? Files.list(data))?.allSatisfy(allowed.contains) == true else {
            throw DataError("data-dir \(GoValue.quoted(data)) not empty or could not be read")
        }
        if let wal, Files.exists(wal), manifest?.covers(wal) != true {
            throw DataError("wal-dir \(GoValue.quoted(wal)) exists")
        }
        // The staging path is emptied.
        if let staging = self.separateWAL?.staging,
            try Files.isLink(staging)
                || Files.list(staging).contains(where: { StoredFile(name: $0, in: .wal) == nil })
        {
            throw DataError(
                "\(GoValue.quoted(staging)) is not from an earlier restore; move it away"
            )
        }
    }

    private static func paths(ofWAL wal: String, in data: String) throws -> (String, String) {
        let path = try Files.absolute(wal)
        guard !"\(data)/member/".hasPrefix("\(path)/") else {
            throw DataError("wal-dir \(GoValue.quoted(wal)) would contain the data directory")
        }
        guard !"\(path)/".hasPrefix("\(data)/\(Self.stagingName)/") else {
            throw DataError("wal-dir \(GoValue.quoted(wal)) is reserved for the restore itself")
        }
        guard path.hasPrefix("\(data)/member/") else {
            return (path, "\(path).\(Self.stagingName)")
        }
        return (path, "\(data)/\(Self.stagingName)\(path.dropFirst(data.count))")
    }

    private var staging: String { "\(self.data)/\(Self.stagingName)" }
    private var member: String { "\(self.data)/member" }

    /// Whether an interrupted run has left its marker.
    var isMarked: Bool { Files.exists(self.staging) }

    /// The log's directory, if it needs a rename of its own.
    private var separateWAL: (path: String, staging: String)? {
        self.wal.flatMap { $0.path.hasPrefix("\(self.member)/") ? nil : $0 }
    }

    /// The names that a separate log directory inside the data directory adds to it.
    private var walEntries: [String]? {
        guard let wal = self.separateWAL, wal.path.hasPrefix("\(self.data)/") else { return nil }
        return [wal.path, wal.staging].map {
            String($0.dropFirst(self.data.count + 1).prefix { $0 != "/" })
        }
    }

    /// Has `fill` write a member's files, and puts them in place; removes them when anything fails.
    ///
    /// The marker of an earlier, interrupted run stays until a run succeeds.
    func build(_ fill: (MemberDirectory) throws -> Void) throws {
        // Deepest first. They are removed only if they are empty: another restore may share a parent.
        let staged = ["snap", "wal"].map { "\(self.staging)/member/\($0)" } + [self.wal?.staging]
        let created = Set(
            staged.compactMap { $0 }.flatMap {
                sequence(first: $0, next: Files.parent).prefix { !Files.exists($0) && $0 != "/" }
            }
        ).sorted { $0.count > $1.count }
        do {
            try self.withdrawInterruptedRun()
            // Its lock keeps a second restore from taking these files for an interrupted one's.
            let directory = try MemberDirectory(
                dataDirectory: self.staging,
                walDirectory: self.wal?.staging
            )
            try withExtendedLifetime(directory) { try self.build(in: directory, fill) }
        } catch {
            if !self.isStagingInUse { for path in created { rmdir(path) } }
            throw error
        }
    }

    /// Whether another restore holds the staging directory, and needs its folders that are still empty.
    private var isStagingInUse: Bool {
        guard let descriptor = try? Files.openDirectory("\(self.staging)/member") else {
            return false
        }
        defer { close(descriptor) }
        return flock(descriptor, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK
    }

    private func build(
        in directory: MemberDirectory,
        _ fill: (MemberDirectory) throws -> Void
    )
        throws
    {
        let places = StoredFile.Directory.allCases.map(directory.path(of:))
        var renamed: [(staging: String, path: String)] = []
        do {
            for place in places {
                for name in try Files.list(place) { try Files.remove("\(place)/\(name)") }
            }
            try fill(directory)
            try RestoreManifest.write(of: places, in: self.staging)
            let moves = [(path: self.member, staging: directory.path), self.separateWAL]
            for case (let path, let staging)? in moves {
                // A rename replaces no directory that has something in it.
                try Files.rename(staging, to: path)
                renamed.append((staging, path))
                try Files.syncDirectory(Files.parent(of: path))
            }
            try Files.remove(self.staging)
        } catch {
            for move in renamed.reversed() { try? Files.rename(move.path, to: move.staging) }
            if let wal = self.wal { try? Files.remove(wal.staging) }
            for name in (try? Files.list(self.staging)) ?? [] {
                try? Files.remove("\(self.staging)/\(name)")
            }
            throw error
        }
    }

    /// Moves what an interrupted run had already put in place back to its staging path.
    private func withdrawInterruptedRun() throws {
        guard let manifest = RestoreManifest(in: self.staging) else { return }
        let lock = Files.exists(self.member) ? try MemberDirectory.lock(self.member) : nil
        defer { lock.map(MemberDirectory.unlock) }
        let moves = [self.separateWAL, (path: self.member, staging: "\(self.staging)/member")]
        for case let (path, staging)? in moves where Files.exists(path) {
            guard manifest.covers(path) else {
                throw DataError("\(path) was modified after the restore began")
            }
            try Files.remove(staging)
            try Files.rename(path, to: staging)
            try Files.syncDirectory(Files.parent(of: path))
        }
    }
}
