import Basics
import CDiskCalls
import Glibc
import Platform

/// The outcome of a power loss on one member's files.
package struct PowerLoss: Hashable, Sendable, CustomStringConvertible {
    /// Whether a random part of the unsynced changes was kept.
    package var isTorn: Bool
    package var bytes = 0
    /// The reverted creations, renames and deletions.
    package var entries = 0

    package var description: String {
        guard self.bytes + self.entries > 0 else { return "lost no unsynced data" }
        return
            "lost \(self.isTorn ? "a part" : "all") of its unsynced data: \(self.bytes) bytes and"
            + " \(self.entries) directory change\(self.entries == 1 ? "" : "s")"
    }
}

/// Everything that a member has changed in its directories and not synced, in any of its processes.
///
/// Where the durability of a change is uncertain, it counts as durable: a power loss must never produce
/// a state that a real one cannot.
struct UnsyncedChanges {
    private var files: [FileID: UnsyncedFile] = [:]
    private var entries = UnsyncedEntries()
    /// The number of the current interval; each sync starts a new one.
    private var interval = 0
    /// Each thread's durable write, until its next call shows that the kernel has performed it.
    ///
    /// Until then, another thread's write can save bytes or a size from before it.
    private var durableWrites: [pid_t: (id: FileID, range: Range<Int>)] = [:]
    var untested = UntestedFiles()
    private var seen = SeenChanges()
    /// Canonical paths.
    private var directories: [String] = []
    /// The directories as the last process left them; nil while one runs, and before the first.
    private var listingAtExit: DirectoryListing?

    func contains(_ id: FileID) -> Bool { self.files[id] != nil }

    /// The paths of the files in which `lose` may have kept unsynced data.
    var untestedPaths: [String] {
        let files = DirectoryListing(of: self.directories).files
        // The writes through a mapping are seen only by their time, which the member's own can hide.
        let isOpenElsewhere = files.keys.contains { tern_disk_may_have_writers($0) }
        let processes = isOpenElsewhere ? ProcessTable.all().map(\.pid) : []
        // Unrelated files are not examined, because their mounts may hang.
        let inodes = Set(files.values.map(\.id.inode))
        let mappings = SharedMapping.writable(of: processes).filter { inodes.contains($0.inode) }
        let mapped = Set(mappings.compactMap { FileID(of: $0.handle) })
        let untested = files.filter { _, file in
            self.untested.contains(file.id) || mapped.contains(file.id)
        }
        return untested.keys.sorted()
    }

    /// Goes on with the changes of the last process, unless another program has worked on the files since.
    ///
    /// Such a program, or the lab itself, may have synced them or built on their content.
    mutating func beginProcess(in directories: [String], wasSyncedOutside: Bool) {
        self.directories = directories
        let listing = DirectoryListing(of: directories)
        self.seen = SeenChanges(listing)
        guard let former = self.listingAtExit.take(), former != listing || wasSyncedOutside else {
            return
        }
        for id in Array(self.files.keys) { self.keepUntested(id) }
        self.entries.commitAll()
        let unchanged = Set(listing.files.filter { former.entries[$0] == $1 }.values.map(\.id))
        self.untested.untilSync = self.untested.untilSync.filter { unchanged.contains($0.key) }
    }

    /// Compares the directories with the calls that were seen, after a process has ended in any way.
    mutating func endProcess() {
        for thread in Array(self.durableWrites.keys) { self.completeWrite(of: thread) }
        let listing = DirectoryListing(of: self.directories)
        for file in listing.files.values { self.noteUnseenChanges(.current(file)) }
        let reachable = Set(listing.files.values.map(\.id) + self.entries.removedFiles)
        // Any program may sync a file that has left the directories.
        self.files = self.files.filter { reachable.contains($0.key) }
        // Mappings and rings end with the process, but their writes stay unsynced.
        let untested = reachable.filter(self.untested.contains)
        self.untested = UntestedFiles()
        for id in untested { self.untested.untilSync[id] = self.interval }
        self.listingAtExit = listing
    }

    private mutating func noteUnseenChanges(_ version: FileVersion) {
        let id = version.status.id
        guard !self.untested.mapped.contains(id) else { return }
        switch self.seen.compare(version) {
        case .explained: return
        case .unexplained: self.keepUntested(id)
        case .uncertain: self.untested.untilSync[id] = self.interval
        }
        self.seen.accept(version)
    }

    private mutating func begin(_ call: DiskCall, by thread: pid_t) {
        guard let handle = call.changedFile, let id = FileID(of: handle) else { return }
        let isWatched = ModificationCounter.shared.watch(id, at: handle, in: thread)
        // The handle is gone if the caller has died.
        guard let version = FileStatus(of: handle).map(FileVersion.current) else { return }
        self.noteUnseenChanges(version)
        self.seen.begin(call, on: version, by: thread)
        if !isWatched { self.untested.untilSync[id] = self.interval }
    }

    private mutating func keepUntested(_ id: FileID) {
        self.files[id] = nil
        self.untested.untilSync[id] = self.interval
        self.entries.commitAll()
    }

    /// Notes that a thread's earlier calls have returned, because it has made another.
    mutating func noteReturn(of thread: pid_t) {
        self.completeWrite(of: thread)
        self.seen.endCall(by: thread)
    }

    /// Notes the return of the calls whose threads have exited or are idle.
    mutating func reviewCalls() { self.seen.reviewCalls() }

    /// Notes a call before the kernel performs it.
    mutating func note(_ call: DiskCall, by thread: pid_t) {
        guard !self.untested.includesAll else { return }
        self.begin(call, by: thread)
        switch call {
        case .sync: break
        case .write(let file, let range, .buffered, _): self.save(range, of: file)
        case .write(let file, let range, let mode, _):
            self.entries.commitAll()
            guard let id = FileID(of: file) else { return }
            // Concurrent appends can move this one further back.
            let size = Files.size(file) ?? 0
            let end = range.upperBound > size ? Int.max : range.upperBound
            self.durableWrites[thread] = (id, range.lowerBound..<end)
            if mode == .direct { self.untested.untilSync[id] = self.interval }
        case .map(let file, isWritable: true):
            if let id = FileID(of: file) { self.untested.mapped.insert(id) }
        case .map(_, isWritable: false): self.untested.noteReadOnlyMapping(by: thread)
        case .asynchronous(let files):
            self.entries.commitAll()
            for id in files.compactMap(FileID.init(of:)) {
                self.files[id] = nil
                self.untested.asynchronous.insert(id)
            }
        case .opaque: self.keepAllUntested()
        case .allocate(let file, let size):
            if size > Files.size(file) ?? 0 { self.resize(file, to: size) }
        case .truncate(let file, let size): self.resize(file, to: size)
        case .create(let path): self.entries.note(.created(path), in: self.interval)
        case .rename(let path, let destination):
            let replaced = OpenFile(destination, flags: O_RDONLY)
            guard !Files.isDirectory(destination) else { return self.entries.commitAll() }
            self.entries.note(
                .renamed(path, to: destination, replacing: replaced),
                in: self.interval
            )
        case .delete(let path):
            let file = Files.isDirectory(path) ? nil : OpenFile(path, flags: O_RDONLY)
            guard file != nil || Files.isDirectory(path) else { return self.entries.commitAll() }
            self.entries.note(.deleted(path, file), in: self.interval)
        case .irreversible: self.entries.commitAll()
        }
    }

    /// Stops following the changes, because any file may be synced unseen.
    mutating func keepAllUntested() {
        self.commitAll()
        self.untested.includesAll = true
    }

    mutating func commitAll() {
        self.files = [:]
        self.untested.untilSync = [:]
        self.seen.accept(DirectoryListing(of: self.directories))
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
            self.files[id] = UnsyncedFile(file)
        }
        do {
            try self.files[id]?.save(range, in: self.interval)
        } catch {
            self.keepUntested(id)
        }
    }

    /// Starts a sync, and returns the last interval that it covers.
    mutating func beginSync() -> Int {
        defer { self.interval += 1 }
        return self.interval
    }

    /// `version` is the file as it was when the sync started.
    mutating func endSync(of version: FileVersion?, through interval: Int) {
        self.entries.commit(through: interval)
        guard let version else { return }
        let id = version.status.id
        self.seen.accept(version)
        self.files[id]?.commit(through: interval)
        if self.files[id]?.isEmpty == true { self.files[id] = nil }
        if let written = self.untested.untilSync[id], written <= interval {
            self.untested.untilSync[id] = nil
        }
    }

    /// Such a sync commits the journal of its own file system only.
    mutating func noteSync(ofOutside file: FileStatus) {
        let devices = self.directories.compactMap { FileStatus(of: $0)?.id.device }
        guard devices.contains(file.id.device) else { return }
        self.entries.commitAll()
        self.seen.accept(.current(file))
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

    /// Reverts all changes or a random part of them, after `endProcess`.
    mutating func lose(by random: inout SeededRandom) throws(PlatformError) -> PowerLoss {
        var loss = PowerLoss(isTorn: random.chance(0.5))
        // Contents come first, because a deleted file is restored from its content.
        for (_, file) in self.files.sorted(by: { $0.key.inode < $1.key.inode }) {
            loss.bytes += try file.lose(isTorn: loss.isTorn, by: &random)
        }
        // The lab's own descriptors would count as writers in `untestedPaths`.
        self.files = [:]
        let count = self.entries.count
        loss.entries = try self.entries.lose(last: loss.isTorn ? random.below(count + 1) : count)
        return loss
    }
}
