import Glibc
import Platform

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
    /// The processes with read-only mappings, which `mprotect` can make writable.
    private var readers: Set<pid_t> = []

    mutating func noteReadOnlyMapping(by thread: pid_t) {
        guard let status = try? Files.readText("/proc/\(thread)/status"),
            let line = status.split(separator: "\n").first(where: { $0.hasPrefix("Tgid:") }),
            let process = pid_t(line.filter(\.isNumber))
        else { return }
        self.readers.insert(process)
    }

    /// Adds the mappings that have become writable.
    ///
    /// The processes must still exist.
    mutating func reviewMappings() {
        let mappings = SharedMapping.writable(of: self.readers)
        self.mapped.formUnion(mappings.compactMap { FileID(of: $0.handle) })
    }

    func contains(_ id: FileID) -> Bool {
        self.includesAll || self.asynchronous.contains(id) || self.mapped.contains(id)
            || self.untilSync[id] != nil
    }
}
