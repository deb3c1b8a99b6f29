import Glibc

/// A path that the user has named as output.
///
/// Only a regular file is ever replaced. Symbolic links are followed, and stay.
package enum OutputFile {
    /// The kernel's limit for a chain of links.
    private static let linksMax = 40

    /// The regular or missing file that a path leads to; nil for a pipe, a device, a directory, or an
    /// open descriptor such as /dev/stdout.
    package static func replaceablePath(_ path: String) throws(PlatformError) -> String? {
        var target = path
        for _ in 0..<Self.linksMax {
            guard Files.isLink(target) else {
                return Files.isFile(target) || !Files.exists(target) ? target : nil
            }
            var (link, proc) = (stat(), stat())
            if lstat(target, &link) == 0, lstat("/proc/self", &proc) == 0,
                link.st_dev == proc.st_dev
            {
                return nil
            }
            let next = try Files.destination(ofLink: target)
            target =
                next.utf8.first == UInt8(ascii: "/") ? next : "\(Files.parent(of: target))/\(next)"
        }
        throw PlatformError("opening", path, code: ELOOP)
    }

    /// Replaces a regular file atomically, or writes into a pipe or a character device.
    ///
    /// `mode` applies to a new file. A replacement gets no permission that the old file lacked.
    package static func write(
        _ content: some Sequence<UInt8>,
        to path: String,
        mode: UInt32 = 0o644
    ) throws(PlatformError) {
        var (status, output) = (stat(), stat())
        let exists = stat(path, &status) == 0
        if let file = try Self.replaceablePath(path) {
            do throws(PlatformError) {
                return try Files.writeAtomically(
                    content,
                    to: file,
                    mode: exists ? status.st_mode & 0o777 : mode
                )
            } catch {
                throw PlatformError("writing", path, code: error.code)
            }
        }
        guard status.st_mode & S_IFMT != S_IFBLK else {
            throw PlatformError("writing", path, reason: "it is a block device")
        }
        // A second descriptor would have its own offset, and later output would overwrite the content.
        if fstat(STDOUT_FILENO, &output) == 0, output.st_dev == status.st_dev,
            output.st_ino == status.st_ino
        {
            return try Files.write(Array(content), to: STDOUT_FILENO, path: path)
        }
        let descriptor = open(path, O_WRONLY | O_APPEND | O_NOCTTY | O_CLOEXEC)
        guard descriptor >= 0 else { throw PlatformError("writing", path) }
        defer { Files.close(descriptor) }
        try Files.write(Array(content), to: descriptor, path: path)
    }
}
