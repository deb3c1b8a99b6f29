import Faults
import Histories
import Timelines

extension RunAnalysis {
    /// A shorter time may be the rest of a shard's failover.
    private static let recoveryMax: Int64 = 3_000_000_000

    /// The doubt about keys that take no writes after the last heal, while others do.
    var unservedKeys: Undecided? {
        self.history.hasOwnWorkload ? self.unservedOwnKeys : self.unwritableKey
    }

    private var unwritableKey: Undecided? {
        guard let write = self.history.failedRetry,
            let key = self.history.valueSteps(of: write).first?.key
        else { return nil }
        let name = self.history.symbols.text(of: key).escapingControls
        let error = self.history.labels[Int(write.error)].escapingControls
        return Undecided(
            .noRecovery,
            "Writes to the key \"\(name)\" still failed at the end of the run, with \"\(error)\", while others"
                + " succeeded. Read the members' logs, or raise duration if a shard needs more time."
        )
    }

    /// The lab does not know the keys of a user-defined workload, so only failures of the load can show their loss.
    private var unservedOwnKeys: Undecided? {
        guard let outage = self.writes.outages.first(where: { !$0.isClosed && $0.isPartial }) else {
            return nil
        }
        let start = max(outage.time.lowerBound, self.faults.lastHeal ?? .min)
        guard start < outage.time.upperBound - Self.recoveryMax else { return nil }
        let late = start + Self.recoveryMax..<outage.time.upperBound
        let keptFailing = self.history.operations.contains {
            $0.outcome != .ok && late.contains($0.call)
                && $0.process < History.firstFinalReadProcess
        }
        guard keptFailing else { return nil }
        return Undecided(
            .noRecovery,
            "Writes to some keys failed from \(self.clock.moment(outage.time.lowerBound)) to the end of the"
                + " load, while others succeeded. Read the members' logs, or raise duration if a shard needs more time."
        )
    }
}
