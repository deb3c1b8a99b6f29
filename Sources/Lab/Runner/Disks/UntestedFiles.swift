/// The files in which a power loss keeps data that may not be durable.
struct UntestedFiles {
    /// Whether any file or directory may be synced unseen.
    var includesAll = false
    /// The files that may be synced unseen.
    var asynchronous: Set<FileID> = []
    /// The interval of each file's last direct or unseen write that no sync has covered.
    var untilSync: [FileID: Int] = [:]
    /// The files that may be written unseen.
    var mapped: Set<FileID> = []

    func contains(_ id: FileID) -> Bool {
        self.includesAll || self.asynchronous.contains(id) || self.mapped.contains(id)
            || self.untilSync[id] != nil
    }
}
