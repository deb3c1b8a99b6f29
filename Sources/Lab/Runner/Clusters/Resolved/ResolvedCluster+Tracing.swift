import Disks
package import Faults
import Tracing

extension ResolvedCluster {
    package static let tracingNeedsProcesses =
        "clock faults and crash points need the launcher process"

    /// The reason why a clock fault or a crash point cannot work here; nil if it can, or is neither.
    package func obstacleToTracing(for fault: Fault) -> String? {
        let point = fault.process?.point
        guard point != nil || fault.clock != nil else { return nil }
        guard !self.usesSystemd else { return Self.tracingNeedsProcesses }
        return switch point {
        case .function: TracedProcess.obstacle
        case .file, .group: DiskInterception.obstacle
        case nil: ProcessClock.obstacle
        }
    }
}
