import LabPlatform
import CDiskCalls
import Glibc
import Platform

/// Interprets the calls of one process through `/proc`.
struct DiskCallReader {
    /// The most bytes that Linux writes in one call.
    private static let writeMax: Int64 = 0x7FFF_F000

    private let directories: [String]

    init(directories: [String]) {
        self.directories = directories.map(Files.canonical)
    }

    /// Nil for a call on another file, and for one that changes nothing.
    func read(_ call: tern_disk_call) -> DiskCall? {
        switch call.action {
        case .TERN_DISK_SYNC:
            return self.file(of: call, orDirectory: true).map(DiskCall.sync)
        case .TERN_DISK_WRITE: return self.file(of: call).flatMap { Self.write(call, to: $0) }
        case .TERN_DISK_ALLOCATE:
            return self.file(of: call).map { .allocate($0, sizeMin: Int(call.length)) }
        case .TERN_DISK_TRUNCATE:
            guard call.length >= 0 else { return nil }
            return self.file(of: call).map { .truncate($0, size: Int(call.length)) }
        case .TERN_DISK_OPEN, .TERN_DISK_MAKE_DIRECTORY:
            guard let path = Self.path(call.path, of: call), self.contains(path) else { return nil }
            let creates = call.action == .TERN_DISK_MAKE_DIRECTORY || call.flags & O_CREAT != 0
            guard Files.exists(path) else { return creates ? .create(path) : nil }
            let truncates = call.flags & O_TRUNC != 0 && call.flags & O_EXCL == 0
            return truncates ? .truncate(path, size: 0) : nil
        case .TERN_DISK_DELETE:
            guard let path = Self.path(call.path, of: call), self.contains(path) else { return nil }
            return Files.exists(path) ? .delete(path) : nil
        case .TERN_DISK_RENAME:
            guard let path = Self.path(call.path, of: call), Files.exists(path),
                let destination = Self.path(call.destination, of: call),
                [path, destination].contains(where: {
                    self.contains($0) || self.directories.contains($0)
                })
            else { return nil }
            // The only flag that keeps it a plain rename is RENAME_NOREPLACE.
            let isPlain = self.contains(path) && self.contains(destination) && call.flags & ~1 == 0
            return isPlain ? .rename(path, to: destination) : .irreversible
        }
    }

    private func contains(_ path: String) -> Bool {
        self.directories.contains { path.hasPrefix("\($0)/") }
    }

    private func file(of call: tern_disk_call, orDirectory: Bool = false) -> DiskCall.File? {
        let handle = "/proc/\(call.thread)/fd/\(call.descriptor)"
        guard let path = try? Files.destination(ofLink: handle), path.hasPrefix("/"),
            self.contains(path) || orDirectory && self.directories.contains(path)
        else { return nil }
        return handle
    }

    private static func write(_ call: tern_disk_call, to file: DiskCall.File) -> DiskCall? {
        let info = try? Files.readText("/proc/\(call.thread)/fdinfo/\(call.descriptor)")
        // It begins with "pos: DECIMAL" and "flags: OCTAL".
        let words = info?.split(maxSplits: 4, whereSeparator: \.isWhitespace) ?? []
        guard words.count >= 4, let position = Int(words[1]), let flags = Int32(words[3], radix: 8),
            call.length > 0, call.offset < 1 << 50
        else { return nil }
        var offset = call.offset >= 0 ? Int(call.offset) : position
        if flags & O_APPEND != 0 { offset = Files.size(file) ?? 0 }
        let range = offset..<offset + Int(min(call.length, self.writeMax))
        return .write(file, range, isSynced: (flags | call.flags) & O_DSYNC != 0)
    }

    private static func path(_ argument: tern_disk_path, of call: tern_disk_call) -> String? {
        let process = "/proc/\(call.thread)"
        guard argument.address < 1 << 62 else { return nil }
        let start = Int(argument.address)
        guard let memory = OpenFile("\(process)/mem", flags: O_RDONLY),
            let bytes = try? memory.read(start..<start + Int(PATH_MAX))
        else { return nil }
        var path = String(decoding: bytes.prefix { $0 != 0 }, as: UTF8.self)
        if !path.hasPrefix("/") {
            let base = argument.directory == AT_FDCWD ? "cwd" : "fd/\(argument.directory)"
            path = "\(process)/\(base)/\(path)"
        }
        guard let name = path.split(separator: "/").last else { return nil }
        let parent = "/" + path.split(separator: "/").dropLast().joined(separator: "/")
        return "\(Files.canonical(parent))/\(name)"
    }
}
