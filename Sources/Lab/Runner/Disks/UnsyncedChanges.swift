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

/// Everything that a process has changed in its directories and not synced.
///
/// Where the durability of a change is uncertain, it counts as durable: a power loss must never produce
/// a state that a real one cannot.
struct UnsyncedChanges {
    private var files: [OpenFile.ID: UnsyncedFile] = [:]
    private var entries = UnsyncedEntries()
    /// The number of the current interval; each sync starts a new one.
    private var interval = 0
    /// Each thread's durable write, until its next call shows that the kernel has performed it.
    ///
    /// Until then, another thread's write can save bytes or a size from before it.
    private var durableWrites: [pid_t: (id: OpenFile.ID, range: Range<Int>)] = [:]
    var untested = UntestedFiles()

    func contains(_ id: OpenFile.ID) -> Bool { self.files[id] != nil }

    /// Notes a call before the kernel performs it.
    mutating func note(_ call: DiskCall, by thread: pid_t) throws(PlatformError) {
        guard !self.untested.includesAll else { return }
        self.completeWrite(of: thread)
        switch call {
        case .sync: break
        case .write(let file, let range, .buffered): try self.save(range, of: file)
        case .write(let file, let range, let mode):
            self.entries.commitAll()
            guard let id = OpenFile.ID(of: file) else { return }
            // Concurrent appends can move this one further back.
            let size = Files.size(file) ?? 0
            let end = range.upperBound > size ? Int.max : range.upperBound
            self.durableWrites[thread] = (id, range.lowerBound..<end)
            if mode == .direct { self.untested.direct[id] = self.interval }
        case .map(let file, isWritable: true):
            if let id = OpenFile.ID(of: file) { self.untested.mapped.insert(id) }
        case .map(_, isWritable: false): self.untested.noteReadOnlyMapping(by: thread)
        case .asynchronous(let files):
            self.entries.commitAll()
            for id in files.compactMap(OpenFile.ID.init(of:)) {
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
        case .irreversible:
            // A file may have left the directories, where its syncs are not seen.
            self.commitAll()
        }
    }

    /// Stops following the changes, because any file may be synced unseen.
    mutating func keepAllUntested() {
        self.commitAll()
        self.untested.includesAll = true
    }

    mutating func commitAll() {
        self.files = [:]
        self.untested.direct = [:]
        self.entries.commitAll()
    }

    /// Notes that a thread's earlier calls have returned.
    private mutating func completeWrite(of thread: pid_t) {
        guard let write = self.durableWrites.removeValue(forKey: thread) else { return }
        self.files[write.id]?.commit(write.range)
    }

    /// Completes the writes of the threads that have ended, or that wait in a call that is no write.
    private mutating func completeWrites(to id: OpenFile.ID) {
        for (thread, write) in self.durableWrites where write.id == id {
            if !tern_disk_may_be_writing(thread) { self.completeWrite(of: thread) }
        }
    }

    /// A change of size is an entry of the journal, and counts as durable with all before it.
    private mutating func resize(_ handle: String, to size: Int) {
        if let id = OpenFile.ID(of: handle) { self.files[id]?.resize(to: size) }
        self.entries.commitAll()
    }

    private mutating func save(_ range: Range<Int>, of handle: String) throws(PlatformError) {
        guard let id = OpenFile.ID(of: handle), !self.untested.asynchronous.contains(id) else {
            return
        }
        self.completeWrites(to: id)
        if self.files[id] == nil {
            // The caller may have died, or made the file read-only.
            guard let file = OpenFile(handle) else { return }
            if tern_disk_is_synchronous(file.descriptor) { return self.entries.commitAll() }
            self.files[id] = UnsyncedFile(file)
        }
        try self.files[id]?.save(range, in: self.interval)
    }

    /// Starts a sync, and returns the last interval that it covers.
    mutating func beginSync() -> Int {
        defer { self.interval += 1 }
        return self.interval
    }

    mutating func endSync(of id: OpenFile.ID?, through interval: Int) {
        self.entries.commit(through: interval)
        guard let id else { return }
        self.files[id]?.commit(through: interval)
        if self.files[id]?.isEmpty == true { self.files[id] = nil }
        if let written = self.untested.direct[id], written <= interval {
            self.untested.direct[id] = nil
        }
    }

    mutating func commit(_ mappings: [SharedMapping]) {
        self.entries.commitAll()
        for mapping in mappings {
            for id in self.files.keys.filter({ $0.inode == mapping.inode }) {
                self.files[id]?.commit(mapping.range)
            }
        }
    }

    /// Reverts all changes or a random part of them, after the process has ended.
    mutating func lose(by random: inout SeededRandom) throws(PlatformError) -> PowerLoss {
        for thread in self.durableWrites.keys { self.completeWrite(of: thread) }
        var loss = PowerLoss(isTorn: random.chance(0.5))
        // Contents come first, because a deleted file is restored from its content.
        for (_, file) in self.files.sorted(by: { $0.key.inode < $1.key.inode }) {
            loss.bytes += try file.lose(isTorn: loss.isTorn, by: &random)
        }
        let count = self.entries.count
        loss.entries = try self.entries.lose(last: loss.isTorn ? random.below(count + 1) : count)
        return loss
    }
}
