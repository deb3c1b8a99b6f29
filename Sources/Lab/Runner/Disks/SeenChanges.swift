import CDiskCalls
import Glibc

/// Tells by a file's modification time and size whether it has changed without an intercepted call.
struct SeenChanges {
    /// The time up to which the changes to each file were seen, or are durable.
    private var times: [FileID: Duration] = [:]
    /// The file that each thread is changing, until the call is known to have returned.
    private var calls: [pid_t: FileID] = [:]
    /// The greatest size that the calls explain, because the time of a call's return is only bounded.
    private var sizes: [FileID: Int] = [:]

    /// Takes the current content of these files as seen.
    init(_ listing: DirectoryListing = DirectoryListing(of: [])) { self.accept(listing) }

    /// An empty file has nothing to lose.
    func explains(_ file: FileStatus) -> Bool {
        guard file.size <= self.sizes[file.id] ?? .max else { return false }
        guard file.hasData, !self.calls.values.contains(file.id) else { return true }
        return self.times[file.id].map { file.modified <= $0 } ?? false
    }

    mutating func accept(_ file: FileStatus) {
        self.times[file.id] = max(file.modified, FileStatus.now)
        self.sizes[file.id] = nil
    }

    mutating func accept(_ listing: DirectoryListing) {
        for file in listing.files.values { self.accept(file) }
    }

    /// `end` is the size to which it extends the file, if that is known.
    mutating func beginCall(on file: FileStatus, upTo end: Int?, by thread: pid_t) {
        // Concurrent appends move each other back.
        let isAlone = !self.calls.values.contains(file.id)
        self.sizes[file.id] = isAlone ? end : nil
        self.calls[thread] = file.id
    }

    mutating func endCall(by thread: pid_t) {
        if let id = self.calls.removeValue(forKey: thread) { self.times[id] = FileStatus.now }
    }

    /// Ends the calls of the threads that have exited or are idle, and so make no further call.
    mutating func reviewCalls() {
        for thread in Array(self.calls.keys) {
            if !tern_disk_may_be_writing(thread) { self.endCall(by: thread) }
        }
    }
}
