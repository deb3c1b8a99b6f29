import Clusters
import Faults
import Histories
import Platform
import Verdicts

/// Collects the exits of a run's members that the lab did not ask for.
struct CrashLog {
    private let logs: String
    /// The members whose current process was signalled or stopped.
    private var ending: Set<String> = []
    private var starts: [MemberEvent] = []
    private var exits: [MemberEvent] = []

    init(logs: String) {
        self.logs = logs
    }

    mutating func take(_ event: MemberEvent) {
        switch event.kind {
        case .killed, .stopping: self.ending.insert(event.member)
        case .started: self.starts.append(event)
        case .exited: if self.ending.remove(event.member) == nil { self.exits.append(event) }
        default: break
        }
    }

    /// The events for the crashes that these faults do not explain.
    ///
    /// It reads the logs, which are complete only at the end of the run.
    func events(under faults: [FaultRecord], origin: Int64) -> [LabEvent] {
        self.exits.compactMap { exit in
            let starts = self.starts.filter { $0.member == exit.member }
            let own = starts.last { $0.time <= exit.time }
            let next = starts.first { $0.time > exit.time }
            return MemberCrash(
                member: exit.member,
                life: (own?.time ?? .min)...exit.time,
                exit: exit.detail ?? "",
                log: self.lines(of: exit.member, from: own?.logOffset ?? 0, to: next?.logOffset)
            )?
            .event(under: faults, origin: origin)
        }
    }

    /// The output of one process; all that is left of the member's output if the log was rotated.
    private func lines(of member: String, from start: Int, to end: Int?) -> [String] {
        let path = "\(self.logs)/\(member).log"
        let older = try? Files.read("\(path).1")
        let bytes = (older ?? []) + ((try? Files.read(path)) ?? [])
        let own = older == nil ? bytes.prefix(end ?? .max).dropFirst(start) : bytes[...]
        return own.split(separator: 10).map { String(decoding: $0, as: UTF8.self) }
    }
}
