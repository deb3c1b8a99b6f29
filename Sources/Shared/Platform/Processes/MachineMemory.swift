package enum MachineMemory {
    /// The memory that programs could take without swapping; nil where /proc does not tell.
    package static func availableBytes(read: (_ path: String) -> String?) -> Int? {
        let lines = read("/proc/meminfo")?.split(separator: "\n") ?? []
        let available = lines.first { $0.hasPrefix("MemAvailable:") }
        return available.flatMap { Int($0.filter(\.isNumber)) }.map { $0 << 10 }
    }
}
