import Glibc
import NIOCore

/// The file of a Unix socket, which outlives a process that was killed.
enum SocketFile {
    /// Removes the socket at `path` if nobody listens on it.
    ///
    /// etcd removes whatever is there. That would be somebody's file after a slip, or the socket of a
    /// member that runs and is never reached again; here both stay, and the bind fails.
    static func removeIfStale(_ path: String) {
        var status = stat()
        guard lstat(path, &status) == 0, status.st_mode & S_IFMT == S_IFSOCK,
            let address = try? SocketAddress(unixDomainSocketPath: path)
        else { return }
        // Without waiting: a listener whose backlog is full is there all the same.
        let descriptor = socket(AF_UNIX, Int32(SOCK_STREAM.rawValue) | O_CLOEXEC | O_NONBLOCK, 0)
        guard descriptor >= 0 else { return }
        defer { close(descriptor) }
        let isRefused = address.withSockAddr { address, size in
            connect(descriptor, address, socklen_t(size)) != 0 && errno == ECONNREFUSED
        }
        if isRefused { unlink(path) }
    }
}
