import Glibc
import Synchronization

/// What some files amount to, made anew when their bytes have changed.
///
/// Bytes are compared, not times, which two writes in one tick of the clock share. Files that amount to
/// nothing, such as a new certificate beside the old key, leave what was there.
final class Watched<Value: Sendable>: Sendable {
    typealias Make = @Sendable ([[UInt8]]) throws(TLSError) -> Value

    private let paths: [String]
    private let make: Make
    private let state: Mutex<(seen: Result<[[UInt8]], TLSError>, value: Value)>

    init(_ paths: [String], _ make: @escaping Make) throws(TLSError) {
        let contents = try paths.map(Self.read)
        (self.paths, self.make) = (paths, make)
        self.state = Mutex((.success(contents), try make(contents)))
    }

    /// The newest that was whole; `tell` hears of each change once.
    func current(_ tell: (TLSEvent) -> Void) -> Value {
        var event: TLSEvent?
        let value = self.state.withLock { state in
            let found = Result { () throws(TLSError) in try self.paths.map(Self.read) }
            guard found != state.seen else { return state.value }
            state.seen = found
            do throws(TLSError) {
                state.value = try self.make(try found.get())
                event = .reloaded(self.paths[0])
            } catch {
                event = .kept(error)
            }
            return state.value
        }
        if let event { tell(event) }
        return value
    }

    static func read(_ path: String) throws(TLSError) -> [UInt8] {
        func failure() -> TLSError {
            TLSError("open \(path): \(String(cString: strerror(errno)).lowercased())")
        }
        // A pipe would keep the loop waiting.
        let descriptor = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
        guard descriptor >= 0 else { throw failure() }
        defer { close(descriptor) }
        var status = stat()
        guard fstat(descriptor, &status) == 0, status.st_mode & S_IFMT == S_IFREG,
            status.st_size <= 64 << 20
        else { throw TLSError("\(path) is not a regular file of at most 64 MiB") }
        var bytes = [UInt8](repeating: 0, count: status.st_size)
        let count = Glibc.read(descriptor, &bytes, status.st_size)
        guard count >= 0 else { throw failure() }
        bytes.removeLast(bytes.count - count)
        return bytes
    }
}
