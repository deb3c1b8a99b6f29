import Glibc

/// The content of a file of certificates, keys or revocation lists.
struct CredentialFile: Equatable {
    let path: String
    private(set) var content: [UInt8] = []
    /// False for a pipe or a device, which can be read only once.
    let isRegular: Bool

    private static let bytesMax = 64 << 20

    /// Reads to the end.
    ///
    /// For a pipe that means waiting for its writer, which an event loop must not do.
    init(_ path: String, allowsPipe: Bool = true) throws(TLSError) {
        func failure() -> TLSError {
            TLSError("open \(path): \(String(cString: strerror(errno)).lowercased())")
        }
        let descriptor = open(path, O_RDONLY | O_CLOEXEC | O_NOCTTY | (allowsPipe ? 0 : O_NONBLOCK))
        guard descriptor >= 0 else { throw failure() }
        defer { close(descriptor) }
        var status = stat()
        guard fstat(descriptor, &status) == 0 else { throw failure() }
        (self.path, self.isRegular) = (path, status.st_mode & S_IFMT == S_IFREG)
        guard self.isRegular || allowsPipe else { throw TLSError("\(path) is not a regular file") }
        var chunk = [UInt8](repeating: 0, count: 16 << 10)
        while case let count = read(descriptor, &chunk, chunk.count), count != 0 {
            guard count > 0 || errno == EINTR else { throw failure() }
            self.content += chunk[..<max(0, count)]
            guard max(self.content.count, status.st_size) <= Self.bytesMax else {
                throw TLSError("\(path) is larger than 64 MiB")
            }
        }
    }
}
