import Platform

/// The memory that the children of this process can take.
package enum UsableMemory {
    /// The least of the machine's available memory and the cgroups' limits; nil if none is known.
    package static func bytes(
        read: (_ path: String) -> String? = { try? Files.readText($0) }
    ) -> Int? {
        var limits = CgroupLimit.memory.values(read: read).compactMap(\.first)
        if let available = MachineMemory.availableBytes(read: read) { limits.append(available) }
        return limits.min()
    }
}
