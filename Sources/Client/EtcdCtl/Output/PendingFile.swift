import Glibc
import Platform

/// A file that is written as `PATH.RANDOM.part` and renamed to its path when it is complete.
///
/// Concurrent writers of one path have a temporary file each, and hold a lock on it. An unlocked one is
/// left from a killed writer, and the next writer removes it.
struct PendingFile: ~Copyable {
    private let path: String
    let temporary: String
    private let descriptor: Int32

    /// Only its owner may read it.
    init(_ path: String) throws(PlatformError) {
        Self.removeLeftovers(of: path)
        self.path = path
        let stem = "\(Files.parent(of: path))/\(Self.shortName(of: path))"
        (self.temporary, self.descriptor) = try Self.create(stem, for: path)
    }

    deinit {
        unlink(self.temporary)
        close(self.descriptor)
    }

    func write(_ bytes: [UInt8]) throws(PlatformError) {
        try Files.write(bytes, to: self.descriptor, path: self.path)
    }

    /// Lets a reader lock the temporary file.
    ///
    /// The caller must exclude other writers by itself.
    func unlock() { flock(self.descriptor, LOCK_UN) }

    /// Replaces the file at the path, or at another in the same directory, atomically and durably.
    func commit(to otherPath: String? = nil) throws(PlatformError) {
        let path = otherPath ?? self.path
        guard fsync(self.descriptor) == 0, rename(self.temporary, path) == 0 else {
            throw PlatformError("keeping", path)
        }
        try Files.syncDirectory(Files.parent(of: self.path))
    }

    /// Removes the temporary files of killed writers of a path.
    static func removeLeftovers(of path: String) {
        let (directory, name) = (Files.parent(of: path), Self.shortName(of: path))
        for other in (try? Files.list(directory)) ?? [] where Self.isTemporary(other, of: name) {
            Self.removeIfUnlocked("\(directory)/\(other)")
        }
    }

    /// The suffix has to fit into a name of 255 bytes.
    private static func shortName(of path: String) -> String {
        var name = String(path.split(separator: "/").last ?? "")
        while name.utf8.count > 200 { name.removeLast() }
        return name
    }

    private static func create(
        _ stem: String,
        for path: String
    ) throws(PlatformError) -> (String, Int32) {
        while true {
            // The top bit makes it 16 digits.
            let temporary = "\(stem).\(String(Entropy.seed() | 1 << 63, radix: 16)).part"
            let descriptor = open(temporary, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
            guard descriptor >= 0 else { throw PlatformError("creating", path) }
            // On a file system without locks this fails for every writer, and none removes a file.
            let isTaken = flock(descriptor, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK
            // Another writer may have found it before it was locked.
            if !isTaken, Files.exists(temporary) { return (temporary, descriptor) }
            close(descriptor)
        }
    }

    private static func isTemporary(_ candidate: String, of name: String) -> Bool {
        guard candidate.hasPrefix(name + "."), candidate.hasSuffix(".part") else { return false }
        let random = candidate.dropFirst(name.count + 1).dropLast(".part".count)
        return random.count == 16 && random.allSatisfy(\.isHexDigit)
    }

    private static func removeIfUnlocked(_ path: String) {
        // NFS gives an exclusive lock only to a writer.
        let descriptor = open(path, O_WRONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC)
        guard descriptor >= 0 else { return }
        if flock(descriptor, LOCK_EX | LOCK_NB) == 0 { unlink(path) }
        close(descriptor)
    }
}
