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
        return (delays + self.faults.compactMap(self.pauseForCopy)).merged
    }

    /// The time for which `old-disk` paused its member, to get a consistent copy of the files.
    private func pauseForCopy(by operation: FaultRecord) -> Range<Int64>? {
        guard operation.fault.has(.swapsFiles), !operation.isRestore else { return nil }
        let window = operation.window(until: .max)
        let changes = self.events(of: MemberStateEvent.self).filter {
            window.contains($0.time) && operation.resolved.contains($0.event.member)
        }
        guard let pause = changes.first(where: { $0.event.state == .paused }),
            pause.time < operation.revertedAt ?? .max,
            let next = changes.first(where: { $0.time > pause.time })
        else { return nil }
        return pause.time..<next.time
    }
}
