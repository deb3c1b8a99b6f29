import Glibc

/// The processors that this process may use.
///
/// SwiftNIO's count misses `taskset`, and systemd's `CPUQuota` on a unit or a slice.
package enum Processors {
    package static let usable = Self.count(online: sysconf(Int32(_SC_NPROCESSORS_ONLN))) {
        try? Files.readText($0)
    }

    /// The least of the online processors, the affinity and the cgroups' quotas, which are rounded up.
    package static func count(online: Int, read: (_ path: String) -> String?) -> Int {
        var limits = [online]
        let status = read("/proc/self/status")?.split(separator: "\n") ?? []
        if let line = status.first(where: { $0.hasPrefix("Cpus_allowed:") }) {
            let mask = line.drop { $0 != ":" }.compactMap(\.hexDigitValue)
            limits.append(mask.map(\.nonzeroBitCount).reduce(0, +))
        }
        for numbers in CgroupLimit.cpu.values(read: read) {
            guard numbers.count == 2, numbers.allSatisfy({ $0 > 0 }) else { continue }
            let (quota, period) = (numbers[0], numbers[1])
            limits.append((quota - 1) / period + 1)
        }
        return limits.filter { $0 > 0 }.min() ?? 1
    }
}
