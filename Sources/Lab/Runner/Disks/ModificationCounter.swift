import Glibc
import Platform
import Synchronization

/// Counts the calls of all programs that write or resize a file, through inotify(7).
///
/// A count is a lower bound: writes through a mapping cause no event, and simultaneous ones may share one.
final class ModificationCounter: Sendable {
    private struct State {
        /// By watch descriptor.
        var files: [Int32: FileID] = [:]
        var counts: [FileID: Int] = [:]
        /// The path of each file when its directory was watched.
        var paths: [FileID: String] = [:]
        var buffer = [UInt8](repeating: 0, count: 16_384)

        mutating func note(_ event: inotify_event) {
            if event.mask & UInt32(IN_Q_OVERFLOW) != 0 {
                // Any file may have had more changes than a member's calls explain.
                for file in self.files.values { self.counts[file, default: 0] += Int(Int32.max) }
            }
            guard let file = self.files[event.wd] else { return }
            if event.mask & UInt32(IN_IGNORED) != 0 {
                self.files[event.wd] = nil
                self.counts[file] = nil
                self.paths[file] = nil
            } else {
                self.counts[file, default: 0] += 1
            }
        }
    }

    /// All disks share one, because a user has only 128 instances of inotify by default.
    static let shared = ModificationCounter()

    private let descriptor = inotify_init1(Int32(IN_CLOEXEC | IN_NONBLOCK))
    private let state = Mutex(State())

    /// Starts or continues to count for a file that a thread is about to change; false if inotify refuses.
    func watch(_ file: FileID, at handle: DiskCall.File, in thread: pid_t) -> Bool {
        let shown = try? Files.destination(ofLink: handle)
        return self.state.withLock { state in
            guard state.paths[file] != shown ?? handle else { return true }
            // The kernel merges equal events in a row. The directory's events come between those of the file.
            let path = shown.map { FileLocator.handle(of: $0, in: thread) } ?? handle
            guard self.addWatch(Files.parent(of: path)) != nil, let watch = self.addWatch(handle)
            else { return false }
            state.files[watch] = file
            state.paths[file] = shown ?? handle
            return true
        }
    }

    /// The number of changes since the file was first watched.
    func count(of file: FileID) -> Int {
        self.readEvents()
        return self.state.withLock { $0.counts[file] ?? 0 }
    }

    /// Empties the kernel's queue, which holds 16,384 events by default.
    func readEvents() {
        self.state.withLock { state in
            let capacity = state.buffer.count
            while true {
                let length = read(self.descriptor, &state.buffer, capacity)
                guard length > 0 else { return }
                var offset = 0
                while offset < length {
                    let event = state.buffer.withUnsafeBytes {
                        $0.loadUnaligned(fromByteOffset: offset, as: inotify_event.self)
                    }
                    state.note(event)
                    offset += MemoryLayout<inotify_event>.size + Int(event.len)
                }
            }
        }
    }

    /// Without `IN_MASK_ADD`, an existing watch would miss events while its mask is replaced.
    private func addWatch(_ path: String) -> Int32? {
        let watch = inotify_add_watch(self.descriptor, path, UInt32(IN_MODIFY | IN_MASK_ADD))
        return watch >= 0 ? watch : nil
    }
}
