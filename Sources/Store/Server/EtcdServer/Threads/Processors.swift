import Glibc
import Platform

/// The processors that this process may use.
///
/// SwiftNIO's count misses `taskset`, and systemd's `CPUQuota` on a unit or a slice.
package enum Processors {
    static let usable = Self.count(online: sysconf(Int32(_SC_NPROCESSORS_ONLN))) {
        try? Files.readText($0)
    }

    /// The least of the online processors, the affinity and the cgroups' quotas.
    package static func count(online: Int, read: (_ path: String) -> String?) -> Int {
        var limits = [online]
        let status = read("/proc/self/status")?.split(separator: "\n") ?? []
        if let line = status.first(where: { $0.hasPrefix("Cpus_allowed:") }) {
            let mask = line.drop { $0 != ":" }.compactMap(\.hexDigitValue)
            limits.append(mask.map(\.nonzeroBitCount).reduce(0, +))
        }
        for line in read("/proc/self/cgroup")?.split(separator: "\n") ?? [] {
            limits += Self.quotas(ofCgroup: line, read)
        }
        return limits.filter { $0 > 0 }.min() ?? 1
    }

    /// The quotas of a cgroup and its ancestors, rounded up to whole processors.
    private static func quotas(ofCgroup line: Substring, _ read: (String) -> String?) -> [Int] {
        let fields = line.split(separator: ":", maxSplits: 2, omittingEmptySubsequences: false)
        guard fields.count == 3 else { return [] }
        let isVersion2 = fields[1].isEmpty
        guard isVersion2 || fields[1].split(separator: ",").contains("cpu") else { return [] }
        let root: Substring = isVersion2 ? "/sys/fs/cgroup" : "/sys/fs/cgroup/cpu"
        let files = isVersion2 ? ["cpu.max"] : ["cpu.cfs_quota_us", "cpu.cfs_period_us"]
        let path = [root] + fields[2].split(separator: "/")
        return path.indices.compactMap { depth in
            let directory = path[...depth].joined(separator: "/")
            let text = files.compactMap { read("\(directory)/\($0)") }.joined(separator: " ")
            let numbers = text.split(whereSeparator: \.isWhitespace).compactMap { Int($0) }
            guard numbers.count == 2, numbers.allSatisfy({ $0 > 0 }) else { return nil }
            let (quota, period) = (numbers[0], numbers[1])
            return (quota - 1) / period + 1
        }
    }
}
