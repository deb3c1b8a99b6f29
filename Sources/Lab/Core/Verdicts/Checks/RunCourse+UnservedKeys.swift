import Faults
import Histories
import Timelines

extension RunCourse {
    /// A shorter time may be the rest of a shard's failover.
    private static let recoveryMax: Int64 = 3_000_000_000

    /// The doubt about keys whose writes failed to the end of the load, long after the last heal.
    ///
    /// The proof of progress writes only one key, and a shard that refuses writes may still serve the final reads.
    var unservedKeys: Undecided? {
        guard let outage = self.writes.outages.first(where: { !$0.isClosed && $0.isPartial }) else {
            return nil
        }
        let lastHeal = self.faults.map { $0.end ?? .max }.max() ?? .min
        let start = max(outage.time.lowerBound, lastHeal)
        guard start < outage.time.upperBound - Self.recoveryMax else { return nil }
        let late = start + Self.recoveryMax..<outage.time.upperBound
        let served = self.keysWritten(during: late.upperBound - Self.recoveryMax..<late.upperBound)
        let keptFailing = self.history.operations.contains { operation in
            guard operation.outcome != .ok, late.contains(operation.call),
                operation.process < History.firstFinalReadProcess
            else { return false }
            let keys = self.history.valueSteps(of: operation).map(\.key)
            return self.history.hasOwnWorkload || !served.isSuperset(of: keys)
        }
        guard keptFailing else { return nil }
        return Undecided(
            .noRecovery,
            "Writes to some keys failed from \(self.clock.moment(outage.time.lowerBound)) to the end of the"
                + " load, while others succeeded. Read the members' logs, or raise duration if a shard needs more time."
        )
    }

    private func keysWritten(during time: Range<Int64>) -> Set<Symbol> {
        let writes = self.history.operations.filter {
            $0.kind == .values && time.contains($0.call)
                && self.history.acknowledges($0, as: .write)
        }
        return Set(writes.flatMap(self.history.valueSteps).filter(\.verb.isWrite).map(\.key))
    }
}
