import CLMDB
import Glibc

/// The file of a database by its path, and what stands beside it.
struct DatabaseFile {
    let path: String

    /// The file with the slots of readers, which LMDB keeps beside the rows.
    var lockPath: String { "\(self.path)-lock" }
    var directory: String {
        guard let slash = self.path.lastIndex(of: "/") else { return "." }
        return slash == self.path.startIndex ? "/" : String(self.path[..<slash])
    }

    /// A name beside the file for one that is being built.
    func temporary(_ number: UInt64) -> DatabaseFile {
        DatabaseFile(path: "\(self.path).tmp.\(number)")
    }

    var exists: Bool { access(self.path, F_OK) == 0 }

    /// Looks at what the file is without changing anything.
    ///
    /// Both kinds of file begin with a page header of 16 bytes and then a mark of their own.
    ///
    /// - Throws: When it is no file of LMDB's, or not all of one. That there is none is no error.
    func inspect() throws(LMDBError) {
        let operation = "opening \(self.path)"
        let descriptor = open(self.path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else {
            if errno == ENOENT { return }
            throw LMDBError(operation, code: errno)
        }
        defer { close(descriptor) }
        var head = [UInt8](repeating: 0, count: 24)
        let count = head.withUnsafeMutableBytes { pread(descriptor, $0.baseAddress, $0.count, 0) }
        guard count >= 0 else { throw LMDBError(operation, code: errno) }
        if count >= 20 {
            let mark =
                UInt32(head[16]) | UInt32(head[17]) << 8 | UInt32(head[18]) << 16
                | UInt32(head[19]) << 24
            if mark == 0xBEEF_C0DE {
                // What another process has open changes meanwhile; that it is open is told later.
                guard flock(descriptor, LOCK_SH | LOCK_NB) == 0 else { return }
                // Closing alone would leave it with a child that is being forked at this moment, and the
                // file would seem to be another process's.
                defer { flock(descriptor, LOCK_UN) }
                return try self.checkPages(descriptor, onlyIfShort: true, skipsLargeRows: true)
            }
            if mark == 0xED0C_DAED {
                throw LMDBError(
                    .foreignDatabase,
                    operation,
                    """
                    the file is an etcd (bbolt) database; `ternctl util migrate --to ternd` \
                    converts it
                    """
                )
            }
        }
        throw LMDBError(
            .notADatabase,
            operation,
            "the file is not a database: use another data directory if it belongs to "
                + "another program, or, if it is damaged, remove this member from the cluster and "
                + "add it again"
        )
    }

    /// Looks for pages that are gone or damaged, in the file as it is open for this process alone.
    ///
    /// With `onlyIfShort` a file that has all its pages passes.
    func checkPages(
        _ descriptor: Int32,
        onlyIfShort: Bool = false,
        skipsLargeRows: Bool
    ) throws(LMDBError) {
        do throws(DatabasePages.Fault) {
            let pages = try DatabasePages(descriptor, skipsLargeRows: skipsLargeRows)
            if !onlyIfShort || pages.isShort { try pages.check() }
        } catch {
            if case .unreadable(let code) = error {
                throw LMDBError("reading \(self.path)", code: code)
            }
            throw LMDBError(.damaged, "opening \(self.path)", error.description)
        }
    }

    /// Removes the file and the lock file beside it.
    func remove() {
        unlink(self.path)
        unlink(self.lockPath)
    }

    /// Removes files that were being built when a process stopped.
    func removeLeftovers() {
        guard let entries = opendir(self.directory) else { return }
        defer { closedir(entries) }
        let name = self.path.split(separator: "/").last.map(String.init) ?? self.path
        var leftovers: [String] = []
        while let entry = readdir(entries) {
            let found = withUnsafePointer(to: &entry.pointee.d_name) {
                $0.withMemoryRebound(to: CChar.self, capacity: 256) { String(cString: $0) }
            }
            guard found.hasPrefix("\(name).tmp.") else { continue }
            let mark = found.dropFirst("\(name).tmp.".count).dropLast(
                found.hasSuffix("-lock") ? 5 : 0
            )
            if mark == "new" || UInt64(mark) != nil {
                leftovers.append("\(self.directory)/\(found)")
            }
        }
        for path in leftovers { unlink(path) }
    }

    /// Makes the names in the directory durable.
    func syncDirectory() throws(LMDBError) {
        let operation = "syncing the directory \(self.directory)"
        let descriptor = open(self.directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        guard descriptor >= 0 else { throw LMDBError(.failed, operation, reason(errno)) }
        defer { close(descriptor) }
        guard fsync(descriptor) == 0 else { throw LMDBError(.failed, operation, reason(errno)) }
    }

    /// Gives this file the name of another, in its place, durably.
    ///
    /// The lock file goes along: the environment that is open on this file keeps its readers there,
    /// and one that is opened later under the new name must not find another's.
    /// `moved` is where the rows are, if they were moved away from their lock file.
    func rename(to target: DatabaseFile, moved: String?) throws(LMDBError) {
        let path = moved ?? self.path
        let operation = "replacing \(target.path) with \(path)"
        guard Glibc.rename(path, target.path) == 0 else {
            throw LMDBError(operation, code: errno)
        }
        // From here on there is no way back: which file has the name after a crash is open.
        guard Glibc.rename(self.lockPath, target.lockPath) == 0 else {
            throw LMDBError(.failed, operation, reason(errno))
        }
        try target.syncDirectory()
    }
}

private func reason(_ code: Int32) -> String { String(cString: strerror(code)) }
