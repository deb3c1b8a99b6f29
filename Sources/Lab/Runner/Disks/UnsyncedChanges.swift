import Basics
import CDiskCalls
import Glibc
import Platform

/// Everything that a member has changed in its directories and not synced, in any of its processes.
///
/// Where the durability of a change is uncertain, it counts as durable: a power loss must never produce
/// a state that a real one cannot.
struct UnsyncedChanges {
    private var files: [FileID: UnsyncedFile] = [:]
    /// The number of files that were opened since the deleted ones were closed.
    private var recentlyOpened = 0
    private var entries = UnsyncedEntries()
    /// The number of the current interval; each sync starts a new one.
    private var interval = 0
    /// Each thread's durable write, until its next call shows that the kernel has performed it.
    ///
    /// Until then, another thread's write can save bytes or a size from before it.
    private var durableWrites: [pid_t: (id: FileID, range: Range<Int>)] = [:]
    private var untested = UntestedFiles()
    private var expected = ExpectedContents()
    /// Canonical paths.
    private var directories: [String] = []
    /// The directories as the last process left them; nil while one runs, and before the first.
    private var listingAtExit: DirectoryListing?

    func contains(_ id: FileID) -> Bool { self.files[id] != nil }

    /// Goes on with the changes of the last process, unless another program has worked on the files since.
    ///
    /// Such a program, or the lab itself, may have synced them or built on their content.
    mutating func beginProcess(
        in directories: [String],
        finding listing: DirectoryListing,
        wasSyncedOutside: Bool
    ) {
        self.directories = directories
        let former = self.listingAtExit.take()
        let changed = listing.files.filter { former?.entries[$0] != $1 }
        for (path, file) in changed { self.expected.accept(file.id, at: path) }
        guard former != listing || wasSyncedOutside else { return }
        for id in Array(self.files.keys) { self.keepUntested(id) }
        self.entries.commitAll()
        for file in changed.values { self.untested.untilSync[file.id] = nil }
    }

    /// Forgets the calls and the mappings of a process that has ended in any way.
    mutating func endProcess(leaving listing: DirectoryListing) {
        for thread in Array(self.durableWrites.keys) { self.completeWrite(of: thread) }
        self.expected.endProcess()
        let reachable = Set(self.reachableFiles(in: listing).keys)
        // Any program may sync a file that has left the directories.
        self.files = self.files.filter { reachable.contains($0.key) }
        self.expected.keepOnly(reachable)
        // Mappings and rings end with the process, but their writes stay unsynced.
        let untested = reachable.filter(self.untested.contains)
        self.untested = UntestedFiles()
        for id in untested {
            self.untested.untilSync[id] = self.interval
            self.expected.markSuspect(id)
        }
        self.listingAtExit = listing
    }

    /// A path to each file that is listed, or that a power loss can bring back.
    private func reachableFiles(in listing: DirectoryListing) -> [FileID: String] {
        var paths = Dictionary(listing.files.map { ($0.value.id, $0.key) }, uniquingKeysWith: min)
        for file in self.entries.removedFiles {
            if let id = FileID(of: file.handle) { paths[id] = file.handle }
        }
        return paths
    }

    /// Closes the deleted files that no power loss can bring back.
    ///
    /// A member that replaces an unsynced file again and again would otherwise use up the lab's descriptors.
    private mutating func closeDeletedFiles() {
        let restorable = Set(self.entries.removedFiles.compactMap { FileID(of: $0.handle) })
        for (id, changes) in self.files where changes.file.isDeleted && !restorable.contains(id) {
            self.files[id] = nil
            if changes.file.mayBeLinked { self.untested.untilSync[id] = self.interval }
        }
        self.recentlyOpened = 0
    }

    /// Opens what a power loss can bring back as a copy: a regular file, and no link to one.
    private static func openRegularFile(at path: String) -> OpenFile? {
        guard FileStatus(of: path, followsLink: false)?.isDirectory == false else { return nil }
        return OpenFile(path, flags: O_RDONLY)
    }

    private mutating func keepUntested(_ id: FileID) {
        self.files[id] = nil
        self.untested.untilSync[id] = self.interval
        self.entries.commitAll()
    }

    /// Notes that a thread's earlier calls have returned, because it has made another.
    mutating func noteReturn(of thread: pid_t) {
        self.completeWrite(of: thread)
        self.expected.noteReturn(of: thread)
    }

    /// Whether a call may be noted now; false while the kernel may still perform another on its file.
    ///
    /// The lab could not tell in which order the kernel performs the two.
    mutating func prepare(for call: DiskCall) -> Bool {
        guard let id = call.changedFile.flatMap(FileID.init(of:)) else { return true }
        return self.expected.finishChange(of: id)
    }

    /// Notes a call after `prepare`, and before the kernel performs it.
    ///
    /// - Returns: The number of bytes, if the lab has written them in the caller's place.
    mutating func note(_ call: DiskCall, by thread: pid_t) -> Int? {
        guard !self.untested.includesAll else { return nil }
        if case .write(let file, let arguments) = call {
            return self.noteWrite(arguments, to: file)
        }
        self.noteOther(call, by: thread)
        return nil
    }

    private mutating func noteOther(_ call: DiskCall, by thread: pid_t) {
        switch call {
        case .sync, .write: break
        case .map(let file):
            // The file is kept, so its creation must be too.
            self.entries.commitAll()
            if let id = FileID(of: file) { self.untested.mapped.insert(id) }
        case .asynchronous(let files, _):
            self.entries.commitAll()
            for id in files.compactMap(FileID.init(of:)) {
                self.files[id] = nil
                self.untested.asynchronous.insert(id)
            }
        case .opaque: self.keepAllUntested()
        case .allocate(let file, let sizeMin, let zeroed):
            let size = Files.size(file) ?? 0
            let change = PendingChange(
                zeroing: zeroed,
                of: file,
                newSize: max(size, sizeMin),
                by: thread
            )
            self.expected.begin(change, of: file)
            if sizeMin > size { self.resize(file, to: sizeMin) }
        case .truncate(let file, let size):
            let change = PendingChange(zeroing: size..<Int.max, of: file, newSize: size, by: thread)
            self.expected.begin(change, of: file)
            self.resize(file, to: size)
        case .create(let path): self.entries.note(.created(path), in: self.interval)
        case .rename(let path, let destination):
            let replaced = Self.openRegularFile(at: destination)
            let isNewName = !Files.exists(destination) && !Files.isLink(destination)
            guard replaced != nil || isNewName else { return self.entries.commitAll() }
            self.entries.note(
                .renamed(path, to: destination, replacing: replaced),
                in: self.interval
            )
        case .delete(let path):
            let file = Self.openRegularFile(at: path)
            let isDirectory = FileStatus(of: path, followsLink: false)?.isDirectory == true
            guard file != nil || isDirectory else { return self.entries.commitAll() }
            self.entries.note(.deleted(path, file), in: self.interval)
        case .irreversible: self.entries.commitAll()
        }
    }

    private mutating func noteWrite(_ call: tern_disk_call, to handle: DiskCall.File) -> Int? {
        guard let id = FileID(of: handle) else { return nil }
        guard let write = FileWrite(call, to: handle) else {
            self.keepUntested(id)
            self.expected.markSuspect(id)
            return nil
        }
        guard !write.range.isEmpty else { return nil }
        self.expected.begin(PendingChange(write, to: handle, by: call.thread), of: handle)
        guard write.mode == .buffered else {
            self.entries.commitAll()
            self.durableWrites[call.thread] = (id, write.range)
            if write.mode == .direct { self.untested.untilSync[id] = self.interval }
            return nil
        }
        self.save(write.range, of: handle)
        // The kernel might read other bytes, because PostgreSQL changes its pages while it writes them.
        guard write.isPlainPwrite, let file = self.files[id]?.file else { return nil }
        do { try file.write(write.bytes, at: write.range.lowerBound) } catch {
            // The kernel repeats the write, and gives the caller its own result.
            return nil
        }
        self.expected.noteReturn(of: call.thread)
        return write.bytes.count
    }

    /// Stops following the changes, because any file may be synced unseen.
    mutating func keepAllUntested() {
        self.commitAll()
        self.untested.includesAll = true
    }

    mutating func commitAll() {
        self.files = [:]
        self.untested.untilSync = [:]
        for (path, file) in DirectoryListing(of: self.directories).files {
            self.expected.acceptBeforeSync(file.id, at: path)
        }
        self.entries.commitAll()
    }

    private mutating func completeWrite(of thread: pid_t) {
        guard let write = self.durableWrites.removeValue(forKey: thread) else { return }
        self.files[write.id]?.commit(write.range)
    }

    /// Completes the writes of the threads that have ended, or that wait in a call that is no write.
    private mutating func completeWrites(to id: FileID) {
        for (thread, write) in self.durableWrites where write.id == id {
            if !tern_disk_may_be_writing(thread) { self.completeWrite(of: thread) }
        }
    }

    /// A change of size is an entry of the journal, and counts as durable with all before it.
    private mutating func resize(_ handle: String, to size: Int) {
        if let id = FileID(of: handle) { self.files[id]?.resize(to: size) }
        self.entries.commitAll()
    }

    private mutating func save(_ range: Range<Int>, of handle: String) {
        guard let id = FileID(of: handle), !self.untested.asynchronous.contains(id) else {
            return
        }
        self.completeWrites(to: id)
        if self.files[id] == nil {
            guard let file = OpenFile(handle) else {
                // The caller has made the file read-only, or has died and writes nothing.
                if Files.exists(handle) { self.keepUntested(id) }
                return
            }
            if tern_disk_is_synchronous(file.descriptor) { return self.entries.commitAll() }
            // The member waits for this, so it must neither close many files nor check them all often.
            if self.recentlyOpened >= max(16, self.files.count / 8) { self.closeDeletedFiles() }
            self.recentlyOpened += 1
            self.files[id] = UnsyncedFile(file)
        }
        do {
            try self.files[id]?.save(range, in: self.interval)
        } catch {
            self.keepUntested(id)
        }
    }

    /// Starts a sync, and returns the last interval that it covers.
    mutating func beginSync(of scope: DiskCall.Scope) -> Int {
        let followsWrites = !self.directories.isEmpty
        if followsWrites, case .file(let file) = scope, let id = FileID(of: file) {
            let hasUnseenChanges = self.expected.acceptBeforeSync(id, at: file)
            if hasUnseenChanges { self.keepUntested(id) }
        }
        defer { self.interval += 1 }
        return self.interval
    }

    /// `id` is nil for a directory.
    mutating func endSync(of id: FileID?, through interval: Int) {
        self.entries.commit(through: interval)
        guard let id else { return }
        self.files[id]?.commit(through: interval)
        if self.files[id]?.isEmpty == true { self.files[id] = nil }
        if let written = self.untested.untilSync[id], written <= interval {
            self.untested.untilSync[id] = nil
        }
    }

    /// Such a sync commits the journal of its own file system only.
    mutating func noteSync(ofOutside handle: DiskCall.File) {
        let devices = self.directories.compactMap { FileStatus(of: $0)?.id.device }
        guard let file = FileStatus(of: handle), devices.contains(file.id.device) else { return }
        self.entries.commitAll()
        guard !file.isDirectory else { return }
        self.expected.markSuspect(file.id)
        self.expected.acceptBeforeSync(file.id, at: handle)
        self.files[file.id] = nil
        self.untested.untilSync[file.id] = nil
    }

    mutating func commit(_ mappings: [SharedMapping]) {
        self.entries.commitAll()
        for mapping in mappings {
            for id in self.files.keys.filter({ $0.inode == mapping.inode }) {
                self.files[id]?.commit(mapping.range)
            }
        }
    }

    /// Compares all files with the calls that were seen, after `endProcess`, and keeps those that differ.
    mutating func keepFilesWithUnseenChanges() {
        let paths = self.reachableFiles(in: DirectoryListing(of: self.directories))
        // The files to revert come last, because another program may still be writing.
        let ordered = paths.sorted { !self.contains($0.key) && self.contains($1.key) }
        var differing: [FileID] = []
        for (id, path) in ordered {
            if self.expected.accept(id, at: path) { differing.append(id) }
        }
        for id in differing {
            // A difference that the member's own mapping explains is no sign of another program's sync.
            if self.untested.contains(id) { self.files[id] = nil } else { self.keepUntested(id) }
        }
        // A file comes back as a copy, which would not be named.
        let removed = self.entries.removedFiles.compactMap { FileID(of: $0.handle) }
        if removed.contains(where: self.untested.contains) { self.entries.commitAll() }
    }

    /// A path within the innermost of the member's directories that has it.
    private func name(of path: String) -> String {
        let lengths = self.directories.filter { path.hasPrefix("\($0)/") }.map { $0.count + 1 }
        return String(path.dropFirst(lengths.max() ?? 0))
    }

    /// Reverts all changes or a random part of them, and takes the result as durable.
    ///
    /// It follows `keepFilesWithUnseenChanges`, and also returns the paths of the files in which it may have kept unsynced data.
    mutating func lose(
        by random: inout SeededRandom,
        dropsAll: Bool
    ) throws(PlatformError) -> (loss: PowerLoss, untested: [String]) {
        var loss = PowerLoss(isTorn: !dropsAll && random.chance(0.5))
        let before = DirectoryListing(of: self.directories).files
        let paths = Dictionary(before.map { ($0.value.id, $0.key) }, uniquingKeysWith: min)
        // Contents come first, because a deleted file is restored from its content.
        for (id, changes) in self.files.sorted(by: { $0.key.inode < $1.key.inode }) {
            let bytes = try changes.lose(isTorn: loss.isTorn, by: &random)
            loss.bytes += bytes
            if bytes > 0, let path = paths[id] {
                loss.files[self.name(of: path), default: 0] += bytes
            }
        }
        let count = self.entries.count
        let reverted = try self.entries.lose(last: loss.isTorn ? random.below(count + 1) : count)
        loss.entries = reverted.count
        loss.files.merge(reverted.map { (self.name(of: $0), 0) }) { bytes, _ in bytes }
        for (id, changes) in self.files { self.expected.accept(id, at: changes.file.handle) }
        let listing = DirectoryListing(of: self.directories)
        let untested = listing.files.filter { self.untested.contains($0.value.id) }.keys.sorted()
        for (path, file) in listing.files where !self.expected.contains(file.id) {
            self.expected.accept(file.id, at: path)
        }
        self.commitAll()
        self.untested = UntestedFiles()
        self.listingAtExit = listing
        return (loss, untested)
    }
}
