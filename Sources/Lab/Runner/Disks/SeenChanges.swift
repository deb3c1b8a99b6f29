import CDiskCalls
import Glibc

/// A file at one moment.
struct FileVersion {
    let status: FileStatus
    let modifications: Int

    static func current(_ status: FileStatus) -> Self {
        Self(status: status, modifications: ModificationCounter.shared.count(of: status.id))
    }
}

/// Tells whether a file has changed without an intercepted call.
///
/// The modification time shows changes between the member's calls. The lab learns only later that a call has
/// returned, so it also compares the calls with the size, and with the number of changes that the kernel reports.
struct SeenChanges {
    enum Comparison {
        case explained
        case unexplained
        /// The surplus of changes may be that of a copy, because older kernels report each of its parts.
        case uncertain
    }

    /// The changes to a file that the member's calls explain.
    private struct Expected {
        var modifications: Int
        var sizeMax: Int?
        var hasCopy = false
    }

    /// The time up to which the changes to each file were seen, or are durable.
    private var times: [FileID: Duration] = [:]
    /// The file that each thread is changing, until the call is known to have returned.
    private var calls: [pid_t: FileID] = [:]
    /// For each file that had a call.
    private var expected: [FileID: Expected] = [:]

    /// Takes the current content of these files as seen.
    init(_ listing: DirectoryListing = DirectoryListing(of: [])) { self.accept(listing) }

    func compare(_ version: FileVersion) -> Comparison {
        let file = version.status
        // An empty file has nothing to lose.
        guard file.hasData else { return .explained }
        let isOldEnough = self.times[file.id].map { file.modified <= $0 } ?? false
        guard isOldEnough || self.hasCall(on: file.id) else { return .unexplained }
        guard let expected = self.expected[file.id] else { return .explained }
        guard file.size <= expected.sizeMax ?? .max else { return .unexplained }
        guard version.modifications > expected.modifications else { return .explained }
        return expected.hasCopy ? .uncertain : .unexplained
    }

    /// Takes the changes up to a version as seen.
    mutating func accept(_ version: FileVersion) {
        let file = version.status
        self.times[file.id] = max(self.times[file.id] ?? file.modified, file.modified)
        guard let expected = self.expected[file.id] else { return }
        self.expected[file.id]?.modifications = max(expected.modifications, version.modifications)
        self.expected[file.id]?.sizeMax = nil
    }

    mutating func accept(_ listing: DirectoryListing) {
        for file in listing.files.values { self.accept(.current(file)) }
    }

    mutating func begin(_ call: DiskCall, on version: FileVersion, by thread: pid_t) {
        let id = version.status.id
        if self.hasCall(on: id) {
            self.expected[id]?.modifications += 1
            // Concurrent appends move each other back.
            self.expected[id]?.sizeMax = nil
        } else {
            // An earlier call that failed must not explain a later change.
            self.expected[id] = Expected(modifications: version.modifications + 1)
            // The range of a copy ends with the old content, whatever the copy adds.
            if case .write(_, let range, _, _) = call, range.upperBound > version.status.size {
                self.expected[id]?.sizeMax = range.upperBound
            }
        }
        if case .write(_, _, _, isCopy: true) = call { self.expected[id]?.hasCopy = true }
        self.calls[thread] = id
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

    private func hasCall(on file: FileID) -> Bool { self.calls.values.contains(file) }
}
