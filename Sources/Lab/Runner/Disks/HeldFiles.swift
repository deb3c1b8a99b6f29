import Glibc
import Platform

/// Finds out how a process holds the files of a member that have changed during a fault.
struct HeldFiles {
    private let changed: Set<FileID>

    /// `start` is on the wall clock, in nanoseconds since 1970.
    init(in directories: [String], named pattern: String?, changedSince start: Int64) {
        let files = DirectoryListing(of: directories).files.filter { path, status in
            status.modified >= .nanoseconds(start)
                && pattern.map { DiskCall.matches(path, $0) } != false
        }
        self.changed = Set(files.values.map(\.id))
    }

    /// Whether it has one of them in a writable shared mapping.
    func areMapped(by process: Int32) -> Bool {
        (SharedMapping.all(of: process, within: 0..<Int.max) ?? []).contains {
            $0.isWritable && self.contains($0.handle)
        }
    }

    /// Whether it has one of them open with `O_DSYNC` or `O_SYNC`.
    func areSynchronous(in process: Int32) -> Bool {
        let directory = "/proc/\(process)/fd"
        return ((try? Files.list(directory)) ?? []).compactMap { Int32($0) }.contains {
            self.contains("\(directory)/\($0)")
                && (DescriptorState($0, in: process)?.flags ?? 0) & O_DSYNC != 0
        }
    }

    private func contains(_ handle: String) -> Bool {
        FileID(of: handle).map { self.changed.contains($0) } ?? false
    }
}
