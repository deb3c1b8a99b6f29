import Platform

/// The threads of a paused process, whose counters show later whether it has run meanwhile.
struct StoppedThreads {
    /// The number of voluntary context switches, by the path of each thread's status file.
    private var switches: [String: Int] = [:]

    /// A thread that waits for a device is left out, because it goes on until its call returns.
    init(of processes: [Int32]) {
        for pid in processes {
            for thread in (try? Files.list("/proc/\(pid)/task")) ?? [] {
                let path = "/proc/\(pid)/task/\(thread)/status"
                guard Self.field("State", in: path) == "T" else { continue }
                self.switches[path] = Self.switchCount(in: path)
            }
        }
    }

    /// A thread is shown as stopped just before its last switch, so one more proves nothing.
    var haveRun: Bool {
        self.switches.contains { path, before in
            guard let now = Self.switchCount(in: path) else { return false }
            return now > before + 1
        }
    }

    private static func switchCount(in path: String) -> Int? {
        self.field("voluntary_ctxt_switches", in: path).flatMap { Int($0) }
    }

    private static func field(_ name: String, in path: String) -> Substring? {
        guard let status = try? Files.readText(path) else { return nil }
        let line = status.split(separator: "\n").first { $0.hasPrefix("\(name):") }
        return line?.split(whereSeparator: \.isWhitespace).dropFirst().first
    }
}
