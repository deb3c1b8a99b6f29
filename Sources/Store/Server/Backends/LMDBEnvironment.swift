import CLMDB
import Glibc
import MVCC
import Platform
import Synchronization

/// One open file of LMDB's.
///
/// Readers get slots that belong to transactions, not to threads (`MDB_NOTLS`), for snapshots move
/// between threads. Commits sync data and meta page in order (no `MDB_NOSYNC`, no
/// `MDB_NOMETASYNC`), pages are written by `pwrite` (no `MDB_WRITEMAP`, where a stray pointer of
/// ours would become a damaged file). Read-ahead stays on: scrubs and exports read the whole file
/// in order.
// The environment's own functions may be called by any thread; what may not be done at the same
// time is kept apart by the gate and by the one writer.
final class LMDBEnvironment: @unchecked Sendable {
    private(set) var handle: OpaquePointer
    /// The one tree of the file.
    private(set) var tree: MDB_dbi
    /// How often it was opened: a transaction of an earlier opening is void.
    private(set) var openings = 1
    /// Set from the file before the environment is shared.
    var format = RowFormat.current
    /// Whether opening skipped large rows; set before the environment is shared.
    var hasUnverifiedRows = false
    let gate = ReadGate()
    let pages = MappedPages()
    /// The writer's: how long the file was the last two times that it let go of pages, the earlier first.
    var lengthsLetGo: (Int, Int)?
    /// The writer's estimate of the free pages that only one-page blocks can use; see `ValueBlockSizer`.
    var scatteredPages = 0
    /// The snapshots and `RevisionView`s that are open.
    let views = Mutex<[SnapshotView]>([])
    /// Whether a reader kept the map from growing at the last attempt.
    let waitsToGrow = Atomic(false)
    /// The file opened once more, for its lock.
    let file: Int32
    /// Room for about 500 readers' slots of a cache line each; LMDB takes the file as it finds it.
    private static let readersBytes = 32_768

    /// Opens a file, making it when it is missing.
    ///
    /// With `isBuild` nothing is synced until `endBuild`: it is a file that does not count yet.
    init(
        _ path: String,
        mapBytes: Int,
        isBuild: Bool = false,
        skipsLargeRows: Bool = false
    ) throws(LMDBError) {
        try LMDBLibrary.check()
        self.file = try Self.lock(path)
        do throws(LMDBError) {
            if !isBuild {
                try DatabaseFile(path: path).checkPages(self.file, skipsLargeRows: skipsLargeRows)
            }
            try Self.reserveReaders(path)
            (self.handle, self.tree) = try Self.open(path, mapBytes: mapBytes, isBuild: isBuild)
        } catch {
            close(self.file)
            throw error
        }
        // Slots of a process that was killed would keep its pages for ever.
        mdb_reader_check(handle, nil)
    }

    /// The last close of a replaced file frees its blocks, which takes about a second for each gigabyte.
    ///
    /// The last user is often the event loop, so a large file is freed on a thread of its own.
    deinit {
        nonisolated(unsafe) let handle = self.handle
        var status = stat()
        guard fstat(self.file, &status) == 0, status.st_nlink == 0,
            status.st_size > Self.freeingStepBytes
        else {
            mdb_env_close(handle)
            // Closing alone would leave the lock with a child that is being forked at this moment.
            flock(self.file, LOCK_UN)
            close(self.file)
            return
        }
        DetachedThread.start { [file = self.file, size = status.st_size] in
            mdb_env_close(handle)
            Self.free(file, size: size)
        }
    }

    private static let freeingStepBytes = 8 << 20

    /// Shrinks a deleted file in steps and closes it; the pauses leave the disk to the WAL's syncs.
    private static func free(_ file: Int32, size: Int) {
        // F_SETLEASE fails if another program, such as a backup tool, has the file open.
        let setLease: Int32 = 1_024
        if fcntl(file, setLease, F_WRLCK) == 0, fcntl(file, setLease, F_UNLCK) == 0 {
            for rest in stride(from: size, to: 0, by: -Self.freeingStepBytes).dropFirst() {
                ftruncate(file, rest)
                usleep(25_000)
            }
        }
        close(file)
    }

    /// Keeps other processes, and other opens of this one, away from the file.
    private static func lock(_ path: String) throws(LMDBError) -> Int32 {
        let descriptor = Glibc.open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { throw LMDBError("opening \(path)", code: errno) }
        if flock(descriptor, LOCK_EX | LOCK_NB) == 0 { return descriptor }
        let code = errno
        close(descriptor)
        guard code == EWOULDBLOCK else { throw LMDBError("locking \(path)", code: code) }
        throw LMDBError(
            .inUse,
            "opening \(path)",
            "another process has it open; stop that process first"
        )
    }

    /// Gives the file with the readers' slots its blocks before it is mapped.
    ///
    /// LMDB only sets its size; on a full disk the first touch of a slot would then kill the
    /// process with SIGBUS.
    private static func reserveReaders(_ path: String) throws(LMDBError) {
        let path = DatabaseFile(path: path).lockPath
        let descriptor = Glibc.open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { throw LMDBError("opening \(path)", code: errno) }
        defer { close(descriptor) }
        let code = posix_fallocate(descriptor, 0, Self.readersBytes)
        guard code == 0 else { throw LMDBError("reserving \(path)", code: code) }
    }

    private static func open(
        _ path: String,
        mapBytes: Int,
        isBuild: Bool
    ) throws(LMDBError) -> (handle: OpaquePointer, tree: MDB_dbi) {
        var handle: OpaquePointer?
        var tree: MDB_dbi = 0
        var code = mdb_env_create(&handle)
        if let handle, code == 0 {
            var flags = UInt32(MDB_NOSUBDIR | MDB_NOTLS)
            if isBuild { flags |= UInt32(MDB_NOSYNC) }
            mdb_env_set_mapsize(handle, mapBytes)
            mdb_env_set_assert(handle) { _, message in
                stopMember("LMDB failed: \(message.map { String(cString: $0) } ?? "")")
            }
            code = mdb_env_open(handle, path, flags, 0o600)
            if code == 0 { code = Self.open(&tree, handle) }
            if code != 0 { mdb_env_close(handle) }
        }
        guard let handle, code == 0 else { throw LMDBError("opening \(path)", code: code) }
        return (handle, tree)
    }

    /// Opens the file again if LMDB takes no more transactions on it, as after a meta page that could
    /// not be written for want of room.
    ///
    /// On the thread that writes, between two transactions. What was committed is untouched: the meta
    /// page that counts is the other one. The owner waits meanwhile, and snapshots are taken away: one
    /// that is sent to a slow peer would last for minutes.
    func openAgainIfBroken(_ path: String) throws(LMDBError) {
        var transaction: OpaquePointer?
        let code = mdb_txn_begin(self.handle, nil, UInt32(MDB_RDONLY), &transaction)
        if code == 0 { mdb_txn_abort(transaction) }
        guard code == MDB_PANIC else { return }
        for _ in 0..<Self.patience {
            for view in self.views.withLock({ $0 }) { view.take() }
            if self.gate.exclusively({ self.openAgain(path) }) != nil { return }
            usleep(1_000)
        }
        throw LMDBError(
            .failed,
            "reopening \(path)",
            "timed out waiting for a reader to finish"
        )
    }

    private func openAgain(_ path: String) {
        let mapBytes = self.room.map
        self.pages.forget()
        mdb_env_close(self.handle)
        self.openings += 1
        do throws(LMDBError) {
            (self.handle, self.tree) = try Self.open(path, mapBytes: mapBytes, isBuild: false)
        } catch {
            // Whoever waits behind the gate would read through the handle that was closed.
            stopMember(error)
        }
    }

    /// For how many milliseconds the file is waited for while it is opened again.
    static var patience: Int { 10_000 }

    private static func open(_ tree: inout MDB_dbi, _ handle: OpaquePointer) -> Int32 {
        var transaction: OpaquePointer?
        let code = mdb_txn_begin(handle, nil, UInt32(MDB_RDONLY), &transaction)
        guard code == 0 else { return code }
        let opened = mdb_dbi_open(transaction, nil, 0, &tree)
        mdb_txn_abort(transaction)
        return opened
    }

    /// Makes everything durable that a build has written; from now on commits are.
    func endBuild() -> Int32 {
        let code = mdb_env_set_flags(self.handle, UInt32(MDB_NOSYNC), 0)
        return code == 0 ? mdb_env_sync(self.handle, 1) : code
    }

    /// How many bytes of address space the file may grow to, and how many it has.
    var room: (map: Int, used: Int, page: Int) {
        var info = MDB_envinfo()
        var stat = MDB_stat()
        mdb_env_info(self.handle, &info)
        mdb_env_stat(self.handle, &stat)
        let page = Int(stat.ms_psize)
        return (info.me_mapsize, (info.me_last_pgno + 1) * page, page)
    }

    /// Gives the file more address space; false when somebody reads at this moment.
    ///
    /// The owner's reads and snapshots are behind the gate, the one write transaction of the process
    /// belongs to the caller, and a reader that waits outside begins with the new map: so the
    /// process has no transaction on the map while it is taken away and made anew.
    func grow(to bytes: Int) throws(LMDBError) -> Bool {
        let code = self.gate.exclusively {
            self.pages.forget()
            return mdb_env_set_mapsize(self.handle, bytes)
        }
        self.waitsToGrow.store(code == nil, ordering: .relaxed)
        guard let code else { return false }
        guard code == 0 else {
            throw LMDBError(.failed, "mapping \(bytes) bytes", String(cString: mdb_strerror(code)))
        }
        return true
    }
}
