import Faults
import Histories
import LabEvents

extension History {
    /// The periods in which a member could have run, had the lab not read its files; ascending and disjoint.
    func startDelays(until duration: Int64) -> [Range<Int64>] {
        // The final heal is due at the end of the load, and waits for a read.
        let loadEnd = self.events(of: LoadEndEvent.self).last?.time ?? .max
        var delays: [Range<Int64>] = []
        for read in self.events(of: FileReadEvent.self).map(\.event.read) {
            let plannedStart = read.downtime.map { read.start + $0 } ?? .max
            let due = max(read.start, min(plannedStart, loadEnd))
            let end = read.length.map { read.start + $0 } ?? duration
            if due < end { delays.append(due..<end) }
        }
        return delays.merged
    }
}
