import Platform

/// The memory that the children of this process can take.
package enum UsableMemory {
    /// The least of the machine's available memory and the cgroups' limits; nil if none is known.
    package static func bytes(
        read: (_ path: String) -> String? = { try? Files.readText($0) }
    ) -> Int? {
        var limits = CgroupLimit.memory.values(read: read).compactMap(\.first)
        let lines = read("/proc/meminfo")?.split(separator: "\n") ?? []
        let available = lines.first { $0.hasPrefix("MemAvailable:") }
        if let kibibytes = available.flatMap({ Int($0.filter(\.isNumber)) }) {
            limits.append(kibibytes << 10)
        }
        return limits.min()
    }
}
