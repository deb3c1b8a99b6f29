import Faults
import Histories
import LabEvents

extension History {
    /// The periods in which a member could have run, had the lab not read its files; ascending and disjoint.
    ///
    /// The lab reads all files after a power loss, and the changed ones before a start. Both put off the next start.
    /// That is an upper bound, because a heal at a fixed time may have started the member no sooner.
    func startDelays(since loadStart: Int64) -> [Range<Int64>] {
        var readTimesAtExit: [String: Int64] = [:]
        var delays: [Range<Int64>] = []
        for (time, event) in self.events(of: MemberStateEvent.self) where time >= loadStart {
            if event.state == .exited { readTimesAtExit[event.member] = event.readTime }
            guard event.state == .started else { continue }
            let readTimeAtExit = readTimesAtExit.removeValue(forKey: event.member) ?? 0
            let length = readTimeAtExit + (event.readTime ?? 0)
            if length >= DelayLog.lengthMin { delays.append(max(loadStart, time - length)..<time) }
        }
        return delays.merged
    }
}
