import Platform

/// The time that the processors have worked and rested so far, in hundredths of a second.
package struct ProcessorTimes: Sendable {
    private let busy: Int
    private let total: Int
    private let online: Int
    /// The part of `busy` that this process's cgroup has used; all of it if that is unknown.
    private let own: Int

    /// Nil if the kernel does not tell.
    package init?(read: (_ path: String) -> String? = { try? Files.readText($0) }) {
        let lines = read("/proc/stat")?.split(separator: "\n").filter { $0.hasPrefix("cpu") } ?? []
        // User, nice, system, idle, iowait, irq, softirq and steal.
        let times = lines.first?.split(separator: " ").compactMap { Int($0) }.prefix(8) ?? []
        guard times.count == 8, lines.count > 1 else { return nil }
        let total = times.reduce(0, +)
        let busy = total - times[3] - times[4]
        (self.total, self.busy) = (total, busy)
        self.online = lines.count - 1
        let group = read("/proc/self/cgroup")?.split(separator: "\n").first { $0.hasPrefix("0::") }
        let usage = group.flatMap { read("/sys/fs/cgroup\($0.dropFirst(3))/cpu.stat") }?
            .split(separator: "\n").first { $0.hasPrefix("usage_usec ") }
        let microseconds = usage?.split(separator: " ").last.flatMap { Int($0) }
        self.own = microseconds.map { $0 / 10_000 } ?? busy
    }

    /// The share of the time that was in use: of the machine, or of the usable processors if that is more.
    package func utilisation(since earlier: ProcessorTimes, usable: Int) -> Double? {
        let total = Double(self.total - earlier.total)
        guard total > 0 else { return nil }
        let own = Double((self.own - earlier.own) * self.online) / Double(usable)
        return max(Double(self.busy - earlier.busy), own) / total
    }
}
