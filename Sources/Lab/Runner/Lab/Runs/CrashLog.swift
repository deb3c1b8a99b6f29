import Clusters
import Faults
import Histories
import Platform
import Verdicts

/// Collects the exits of a run's members that the lab did not ask for, each with the end of its log.
struct CrashLog {
    /// How long a member's last lines may take to reach its log.
    private static let logDelay = Duration.milliseconds(200)

    private let logs: String
    /// The members whose current process was signalled or stopped.
    private var ending: Set<String> = []
    /// The start of each member's current process, and the size of its log when the one before it ended.
    private var starts: [String: Int64] = [:]
    private var offsets: [String: Int] = [:]
    private var crashes: [Task<MemberCrash?, Never>] = []

    init(logs: String) {
        self.logs = logs
    }

    mutating func take(_ event: MemberEvent) {
        if event.kind == .killed || event.kind == .stopping { self.ending.insert(event.member) }
        if event.kind == .started { self.starts[event.member] = event.time }
        guard event.kind == .exited else { return }
        let path = "\(self.logs)/\(event.member).log"
        let offset = self.offsets.updateValue(Files.size(path) ?? 0, forKey: event.member) ?? 0
        guard self.ending.remove(event.member) == nil else { return }
        let life = min(self.starts[event.member] ?? .min, event.time)...event.time
        self.crashes.append(
            Task {
                try? await Task.sleep(for: Self.logDelay)
                let log = Self.lines(of: path, from: offset)
                return MemberCrash(
                    member: event.member,
                    life: life,
                    exit: event.detail ?? "",
                    log: log
                )
            }
        )
    }

    /// The last lines after an offset; Go prints thousands of lines of stacks after a fatal error.
    private static func lines(of path: String, from offset: Int) -> [String] {
        let size = Files.size(path) ?? 0
        // A smaller file was rotated.
        var bytes = size >= offset ? size - offset : size
        let lines = ((try? MemberLog.lastLines(20_000, of: path)) ?? []).reversed().prefix { line in
            defer { bytes -= line.utf8.count + 1 }
            return bytes > 0
        }
        return lines.reversed().map { String($0) }
    }

    /// The events for the crashes that these faults do not explain.
    func events(under faults: [FaultRecord], origin: Int64) async -> [LabEvent] {
        var events: [LabEvent] = []
        for crash in self.crashes {
            if let event = await crash.value?.event(under: faults, origin: origin) {
                events.append(event)
            }
        }
        return events
    }
}
