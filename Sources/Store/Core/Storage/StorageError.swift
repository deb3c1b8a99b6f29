public enum StorageError: Error, Hashable, Sendable {
    /// The system failed to read.
    case disk(DiskError)
    case damaged(StoredFile, offset: Int, reason: String)
    /// The files do not belong together, in one sentence.
    case inconsistent(String)
}

extension StorageError: CustomStringConvertible {
    public var description: String {
        switch self {
        case .disk(let error): error.description
        case .damaged(let file, let offset, let reason):
            "\(file) is damaged at byte \(offset): \(reason)"
        case .inconsistent(let sentence): sentence
        }
    }
}
