import Glibc
import Platform

/// The memory of this process in bytes, as it was when the value was made; 0 where /proc does not tell.
package struct OwnMemory {
    package typealias Read = (_ path: String) -> String?

    package let virtual: Int
    package let resident: Int
    /// The resident part that no file backs, which the kernel cannot reclaim.
    package let anonymous: Int
    /// What counts against `ulimit -d`.
    private let data: Int
    private let read: Read

    package init(read: @escaping Read = { try? Files.readText($0) }) {
        let pages = (read("/proc/self/statm") ?? "").split(separator: " ").map { Int($0) ?? 0 }
        func bytes(_ column: Int) -> Int {
            column < pages.count ? pages[column] * Int(getpagesize()) : 0
        }
        self.virtual = bytes(0)
        self.resident = bytes(1)
        self.anonymous = bytes(1) - bytes(2)
        self.data = bytes(5)
        self.read = read
    }

    /// How much more the process could take: the least that the machine, its cgroups and its limits leave.
    package func freeBytes() -> Int {
        var free = CgroupLimit.memory.cgroups(read: self.read).compactMap(self.freeBytes(in:))
        if let available = MachineMemory.availableBytes(read: self.read) { free.append(available) }
        if let limit = Self.limit(RLIMIT_DATA) { free.append(limit - self.data) }
        if let limit = Self.limit(RLIMIT_AS) { free.append(limit - self.virtual) }
        return free.min() ?? .max
    }

    /// What a cgroup's limit leaves beside all its processes; nil without a limit.
    ///
    /// The kernel throttles a cgroup at `memory.high`, and reclaims its caches before it does.
    private func freeBytes(in cgroup: CgroupLimit.Cgroup) -> Int? {
        func words(_ name: String) -> [Substring] {
            self.read("\(cgroup.directory)/memory.\(name)")?.split(whereSeparator: \.isWhitespace)
                ?? []
        }
        func number(_ name: String) -> Int? { words(name).first.flatMap { Int($0) } }
        let limits = cgroup.isVersion2 ? ["max", "high"] : ["limit_in_bytes"]
        // Version 1 shows a huge number for no limit.
        guard let limit = limits.compactMap(number).min(), limit < 1 << 60 else { return nil }
        let caches: [Substring] =
            cgroup.isVersion2
            ? ["active_file", "inactive_file", "slab_reclaimable"]
            : ["total_active_file", "total_inactive_file"]
        let statistics = words("stat")
        var used = number(cgroup.isVersion2 ? "current" : "usage_in_bytes") ?? 0
        for (name, value) in zip(statistics, statistics.dropFirst()) where caches.contains(name) {
            used -= Int(value) ?? 0
        }
        return limit - max(used, self.anonymous)
    }

    /// Nil without a limit.
    static func limit(_ resource: __rlimit_resource) -> Int? {
        var limit = rlimit()
        getrlimit(__rlimit_resource_t(resource.rawValue), &limit)
        return Int(exactly: limit.rlim_cur)
    }
}
