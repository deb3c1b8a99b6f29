import Checkers
import Histories
import LabEvents

extension History {
    /// The facts of the exits that have no crash event, as in older runs, interrupted runs and board recordings.
    var exitsWithoutCrashEvent: [(time: Int64, crash: MemberCrash)] {
        let judged = Set(
            self.events(of: MemberCrash.self).map(\.time)
                + self.events(of: Violation.self).map(\.time)
        )
        var processes: [String: MemberCrash] = [:]
        var exits: [(time: Int64, crash: MemberCrash)] = []
        for (time, event) in self.events(of: MemberStateEvent.self) {
            var process = processes[event.member] ?? MemberCrash(member: event.member)
            switch event.state {
            case .started:
                process = MemberCrash(member: event.member)
                (process.startedAt, process.wasReady) = (time, false)
            case .ready: process.wasReady = true
            case .stopping, .killed: process.sent = .init(signal: event.signal ?? 15, time: time)
            case .exited where event.sender == nil && !judged.contains(time):
                (process.exitStatus, process.signal) = (event.exitStatus, event.signal)
                // An older history does not tell who sent a signal that asks to stop.
                if ![1, 2, 3, 15].contains(process.endingSignal) { exits.append((time, process)) }
            default: break
            }
            processes[event.member] = process
        }
        return exits
    }
}
