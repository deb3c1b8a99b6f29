import Glibc

/// The size and checksum that each file must have if only the intercepted calls have changed it.
///
/// A call subtracts the checksum of the bytes that it replaces, and adds that of its own. So another
/// program's write leaves a difference, even if the member overwrites it later.
struct ExpectedContents {
    /// The most bytes that the lab reads while a member waits: for one call, and for all syncs of one file.
    static let readMax = 64 << 20
    /// Each change holds a descriptor, and a thread that exits never reports the end of its call.
    private static let changesMax = 32

    /// A file without an entry must be empty.
    private var contents: [FileID: FileContent] = [:]
    /// The files that are known to have changed unseen.
    private var unknown: Set<FileID> = []
    /// The files that may have, and that their next sync therefore reads.
    private var suspect: Set<FileID> = []
    private var changes: [FileID: PendingChange] = [:]
    private var bytesReadAtSyncs: [FileID: Int] = [:]

    func contains(_ id: FileID) -> Bool { self.contents[id] != nil }

    mutating func markSuspect(_ id: FileID) { self.suspect.insert(id) }

    mutating func keepOnly(_ ids: Set<FileID>) {
        self.contents = self.contents.filter { ids.contains($0.key) }
        self.unknown.formIntersection(ids)
        self.suspect.formIntersection(ids)
        self.bytesReadAtSyncs = [:]
    }

    /// Reads a whole file and expects that content from now on; returns whether it found unseen changes.
    @discardableResult
    mutating func accept(_ id: FileID, at path: String) -> Bool {
        guard let file = OpenFile(path, flags: O_RDONLY), let content = FileContent.read(file)
        else {
            self.unknown.insert(id)
            return true
        }
        self.suspect.remove(id)
        let wasUnknown = self.unknown.remove(id) != nil
        let expected = self.contents.updateValue(content, forKey: id) ?? FileContent()
        return wasUnknown || content != expected
    }

    /// Accepts the unseen changes to a file that is about to be synced; returns whether it found any.
    ///
    /// A file that seems unchanged is not read, so an overwrite stays a difference.
    @discardableResult
    mutating func acceptBeforeSync(_ id: FileID, at path: String) -> Bool {
        guard self.finishChange(of: id), let size = FileStatus(of: path)?.size else { return false }
        self.compare(size: size, of: id)
        let allowance = Self.readMax - self.bytesReadAtSyncs[id, default: 0]
        let mayDiffer = self.unknown.contains(id) || self.suspect.contains(id)
        guard mayDiffer, size <= allowance else { return false }
        self.bytesReadAtSyncs[id, default: 0] += size
        return self.accept(id, at: path)
    }

    /// Notes a call after `finishChange`; without a change, its effect counts as unseen.
    mutating func begin(_ change: PendingChange?, of handle: DiskCall.File) {
        guard let id = FileID(of: handle) else { return }
        guard let change else { return self.markSuspect(id) }
        if self.changes.count >= Self.changesMax {
            for other in Array(self.changes.keys) { _ = self.finishChange(of: other) }
        }
        self.compare(size: change.before.size, of: id)
        self.changes[id] = change
    }

    /// Records the result of the last call on a file; false if the kernel may still perform that call.
    mutating func finishChange(of id: FileID) -> Bool {
        guard self.changes[id]?.isOver != false else { return false }
        self.recordChange(of: id)
        return true
    }

    /// Records the result of a thread's last call, which has returned.
    mutating func noteReturn(of thread: pid_t) {
        for (id, change) in self.changes where change.thread == thread { self.recordChange(of: id) }
    }

    mutating func endProcess() {
        for id in Array(self.changes.keys) { self.recordChange(of: id) }
    }

    private mutating func recordChange(of id: FileID) {
        guard let change = self.changes.removeValue(forKey: id) else { return }
        guard let result = change.result else {
            self.unknown.insert(id)
            return
        }
        self.contents[id, default: FileContent()].size = result.size
        self.contents[id]?.checksum &+= result.checksum &- change.before.checksum
    }

    private mutating func compare(size: Int, of id: FileID) {
        if size != self.contents[id, default: FileContent()].size { self.unknown.insert(id) }
    }
}
