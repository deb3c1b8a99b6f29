/// A limit that the cgroup of this process, or any of its ancestors, may set.
package struct CgroupLimit: Sendable {
    static let cpu = Self(
        controller: "cpu",
        version1Files: ["cpu.cfs_quota_us", "cpu.cfs_period_us"]
    )
    package static let memory = Self(controller: "memory", version1Files: ["memory.limit_in_bytes"])

    private let controller: Substring
    private let version1Files: [String]

    /// The numbers in the limit's files, for each of those cgroups.
    package func values(read: (_ path: String) -> String?) -> [[Int]] {
        self.cgroups(read: read).map { directory, isVersion2 in
            let files = isVersion2 ? ["\(self.controller).max"] : self.version1Files
            let text = files.compactMap { read("\(directory)/\($0)") }.joined(separator: " ")
            return text.split(whereSeparator: \.isWhitespace).compactMap { Int($0) }
        }
    }

    package typealias Cgroup = (directory: String, isVersion2: Bool)

    /// The cgroups that may set the limit.
    package func cgroups(read: (_ path: String) -> String?) -> [Cgroup] {
        (read("/proc/self/cgroup")?.split(separator: "\n") ?? []).flatMap(self.cgroups(inLine:))
    }

    private func cgroups(inLine line: Substring) -> [Cgroup] {
        let fields = line.split(separator: ":", maxSplits: 2, omittingEmptySubsequences: false)
        guard fields.count == 3 else { return [] }
        let isVersion2 = fields[1].isEmpty
        guard isVersion2 || fields[1].split(separator: ",").contains(self.controller) else {
            return []
        }
        let root: Substring = isVersion2 ? "/sys/fs/cgroup" : "/sys/fs/cgroup/\(self.controller)"
        let path = [root] + fields[2].split(separator: "/")
        return path.indices.map { (path[...$0].joined(separator: "/"), isVersion2) }
    }
}
