import CDiskCalls
import Glibc
import Platform

/// Interprets the calls of one process through `/proc`.
struct DiskCallReader {
    let locator: FileLocator
    /// Whether a file has unsynced changes, which a call can also reach after it has left the directories.
    let hasChanges: @Sendable (FileID) -> Bool

    /// Nil for a call on another file, and for one that changes nothing.
    func read(_ call: tern_disk_call) -> DiskCall? {
        switch call.action {
        case .TERN_DISK_SYNC:
            if let file = self.file(of: call) { return .sync(.file(file)) }
            // A process can hide its descriptors, as with PR_SET_DUMPABLE.
            let isHidden = access(Self.handle(of: call), F_OK) != 0 && errno == EACCES
            return isHidden ? .opaque : nil
        case .TERN_DISK_SYNC_MAPPING: return self.mappingSync(call)
        case .TERN_DISK_SYNC_FILE_SYSTEM:
            let isOnDisk = self.locator.directories.contains {
                tern_disk_may_share_file_system($0, Self.handle(of: call))
            }
            return isOnDisk ? .sync(.disk(canFail: true)) : nil
        case .TERN_DISK_CLOCK: return nil
        case .TERN_DISK_SYNC_ALL: return .sync(.disk(canFail: false))
        case .TERN_DISK_WRITE, .TERN_DISK_COPY:
            guard call.length > 0 else { return nil }
            return self.file(of: call).map { .write($0, call) }
        case .TERN_DISK_MAP:
            guard call.flags & PROT_WRITE != 0 else { return nil }
            return self.file(of: call).map { .map($0) }
        case .TERN_DISK_SUBMIT_AIO: return self.submission(call)
        case .TERN_DISK_SET_UP_IO_URING: return .opaque
        case .TERN_DISK_ALLOCATE: return self.allocation(call)
        case .TERN_DISK_TRUNCATE:
            guard call.length >= 0 else { return nil }
            return self.file(of: call).map { .truncate($0, size: Int(call.length)) }
        case .TERN_DISK_TRUNCATE_PATH:
            guard call.length >= 0, let path = self.path(call.path, of: call), self.contains(path)
            else { return nil }
            return Files.isFile(path) ? .truncate(path, size: Int(call.length)) : nil
        case .TERN_DISK_OPEN, .TERN_DISK_MAKE_DIRECTORY:
            guard let path = self.path(call.path, of: call), self.contains(path) else { return nil }
            let creates = call.action == .TERN_DISK_MAKE_DIRECTORY || call.flags & O_CREAT != 0
            guard Files.exists(path) else { return creates ? .create(path) : nil }
            let truncates = call.flags & O_TRUNC != 0 && call.flags & O_EXCL == 0
            return truncates ? .truncate(path, size: 0) : nil
        case .TERN_DISK_DELETE:
            guard let path = self.path(call.path, of: call), self.contains(path) else { return nil }
            return Files.exists(path) ? .delete(path) : nil
        case .TERN_DISK_RENAME:
            guard let path = self.path(call.path, of: call), Files.exists(path),
                let destination = self.path(call.destination, of: call),
                [path, destination].contains(where: self.locator.contains)
            else { return nil }
            // The only flag that keeps it a plain rename is RENAME_NOREPLACE.
            let isPlain = self.contains(path) && self.contains(destination) && call.flags & ~1 == 0
            return isPlain ? .rename(path, to: destination) : .irreversible
        }
    }

    /// The way in which a call syncs without a sync that the lab could delay or fail, and the files that it concerns.
    func otherSync(in call: tern_disk_call) -> (gap: DiskGap, call: DiskCall)? {
        switch call.action {
        case .TERN_DISK_SUBMIT_AIO:
            guard let own = self.submission(call), case .asynchronous = own else { return nil }
            return (.aio, own)
        case .TERN_DISK_WRITE where call.flags & O_DSYNC != 0:
            return self.read(call).map { (.synchronousWrites, $0) }
        case .TERN_DISK_OPEN where call.flags & O_DSYNC != 0 && call.flags & O_ACCMODE != O_RDONLY:
            guard let path = self.path(call.path, of: call), self.contains(path) else { return nil }
            return (.synchronousWrites, .create(path))
        default: return nil
        }
    }

    private func contains(_ path: String) -> Bool {
        self.locator.contains(path) && !self.locator.directories.contains(path)
    }

    private func hasChanges(at path: String) -> Bool {
        guard let id = FileID(of: path) else { return false }
        return self.hasChanges(id)
    }

    static func handle(of call: tern_disk_call) -> DiskCall.File {
        "/proc/\(call.thread)/fd/\(call.descriptor)"
    }

    private func file(of call: tern_disk_call) -> DiskCall.File? {
        let handle = Self.handle(of: call)
        guard let shown = try? Files.destination(ofLink: handle), shown.hasPrefix("/") else {
            return nil
        }
        return self.follows(handle, shownAs: shown, in: call.thread) ? handle : nil
    }

    private func follows(_ handle: String, shownAs shown: String, in thread: pid_t) -> Bool {
        self.locator.path(of: handle, shownAs: shown, in: thread) != nil
            || self.hasChanges(at: handle)
    }

    private func mappingSync(_ call: tern_disk_call) -> DiskCall? {
        guard call.address < 1 << 60, (1..<1 << 60).contains(call.length) else { return nil }
        let start = Int(call.address)
        let pageSize = Int(getpagesize())
        let length = (Int(call.length) + pageSize - 1) / pageSize * pageSize
        guard let mappings = SharedMapping.all(of: call.thread, within: start..<start + length)
        else { return .opaque }
        let own = mappings.filter { self.follows($0.handle, shownAs: $0.path, in: call.thread) }
        return own.isEmpty ? nil : .sync(.mappings(own))
    }

    private func submission(_ call: tern_disk_call) -> DiskCall? {
        var files: [DiskCall.File] = []
        var written: [DiskCall.File] = []
        for index in 0..<max(0, call.length) {
            var (request, writes) = (call, false)
            guard tern_disk_aio_descriptor(call, index, &request.descriptor, &writes) else {
                return .opaque
            }
            guard let file = self.file(of: request) else { continue }
            files.append(file)
            if writes { written.append(file) }
        }
        return files.isEmpty ? nil : .asynchronous(files, written: written)
    }

    private func allocation(_ call: tern_disk_call) -> DiskCall? {
        guard (0..<1 << 60).contains(call.offset), (1..<1 << 60).contains(call.length),
            let file = self.file(of: call)
        else { return nil }
        let range = Int(call.offset)..<Int(call.offset + call.length)
        let keepsSize = call.flags & FALLOC_FL_KEEP_SIZE != 0
        let zeroes = call.flags & (FALLOC_FL_PUNCH_HOLE | FALLOC_FL_ZERO_RANGE) != 0
        return .allocate(
            file,
            sizeMin: keepsSize ? 0 : range.upperBound,
            zeroed: zeroes ? range : 0..<0
        )
    }

    private func path(_ argument: tern_disk_path, of call: tern_disk_call) -> String? {
        let process = "/proc/\(call.thread)"
        guard argument.address < 1 << 62 else { return nil }
        let start = Int(argument.address)
        guard let memory = OpenFile("\(process)/mem", flags: O_RDONLY),
            let bytes = try? memory.read(start..<start + Int(PATH_MAX))
        else { return nil }
        let path = String(decoding: bytes.prefix { $0 != 0 }, as: UTF8.self)
        let directory = argument.directory == AT_FDCWD ? "cwd" : "fd/\(argument.directory)"
        let base = path.hasPrefix("/") ? "root" : directory
        return self.locator.path(ofEntry: "\(process)/\(base)/\(path)")
    }
}
