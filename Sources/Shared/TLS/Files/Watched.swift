import Synchronization

/// A value that is made from files, and made again when their bytes have changed.
///
/// Bytes are compared, not times, which two writes in one tick of the clock share. Files that are
/// unusable, such as a new certificate beside the old key, leave the previous value. A pipe is read once.
final class Watched<Value: Sendable>: Sendable {
    typealias Make = @Sendable ([[UInt8]]) throws(TLSError) -> Value

    private let initial: [CredentialFile]
    private let make: Make
    private let state: Mutex<(seen: Result<[CredentialFile], TLSError>, value: Value)>

    init(_ paths: [String], _ make: @escaping Make) throws(TLSError) {
        var files: [CredentialFile] = []
        for path in paths {
            // One pipe may hold both a certificate and its key.
            let earlier = files.first { $0.path == path }
            if let earlier { files.append(earlier) } else { files.append(try CredentialFile(path)) }
        }
        (self.initial, self.make) = (files, make)
        self.state = Mutex((.success(files), try make(files.map(\.content))))
    }

    /// The newest usable value; `tell` is called once for each change.
    func current(_ tell: (TLSEvent) -> Void) -> Value {
        var event: TLSEvent?
        let value = self.state.withLock { state in
            let found = Result { () throws(TLSError) in try self.initial.map(Self.readAgain) }
            guard found != state.seen else { return state.value }
            state.seen = found
            do throws(TLSError) {
                let files = try found.get()
                if let file = files.first(where: self.isBeingWritten) {
                    throw TLSError("\(file.path) ends inside a PEM block")
                }
                state.value = try self.make(files.map(\.content))
                event = .reloaded(files[0].path)
            } catch {
                event = .kept(error)
            }
            return state.value
        }
        if let event { tell(event) }
        return value
    }

    private func isBeingWritten(_ file: CredentialFile) -> Bool {
        !self.initial.contains(file) && PEM(file.content).isTruncated
    }

    private static func readAgain(_ file: CredentialFile) throws(TLSError) -> CredentialFile {
        file.isRegular ? try CredentialFile(file.path, allowsPipe: false) : file
    }
}
