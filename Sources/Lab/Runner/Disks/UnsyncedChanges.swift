import Basics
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

    /// Notes a call before the kernel performs it.
    mutating func note(_ call: DiskCall) throws(PlatformError) {
        switch call {
        case .sync: break
        case .write(let file, let range, isSynced: false): try self.save(range, of: file)
        case .write(let file, let range, isSynced: true):
            if let id = OpenFile.ID(of: file) { self.files[id]?.commit(range) }
            self.entries.commitAll()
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

    mutating func commitAll() {
        self.files = [:]
        self.entries.commitAll()
    }

    /// A change of size is an entry of the journal, and counts as durable with all before it.
    private mutating func resize(_ handle: String, to size: Int) {
        if let id = OpenFile.ID(of: handle) { self.files[id]?.resize(to: size) }
        self.entries.commitAll()
    }

    private mutating func save(_ range: Range<Int>, of handle: String) throws(PlatformError) {
        guard let id = OpenFile.ID(of: handle) else { return }
        if self.files[id] == nil {
            // The caller may have died, or made the file read-only.
            guard let file = OpenFile(handle) else { return }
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
    }

    /// Reverts all changes or a random part of them, after the process has ended.
    func lose(by random: inout SeededRandom) throws(PlatformError) -> PowerLoss {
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
