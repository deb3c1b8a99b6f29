import Disks
package import Faults
import Tracing

extension ResolvedCluster {
    package static let tracingNeedsProcesses =
        "clock faults and crash points need the launcher process"

    /// The first function among these faults' crash points that no member's program has.
    ///
    /// A program that cannot be read, such as a wrapper script, may lead to any function.
    package func unknownFunction(in faults: [Fault]) -> String? {
        var names: [String] = []
        for case .function(let name, _)? in faults.map(\.process?.point) { names.append(name) }
        guard !names.isEmpty, !faults.contains(where: { $0.kind == .upgrade }),
            let tables = try? self.stores.compactMap({ try GoFunctions(file: $0.binary) })
        else { return nil }
        return names.first { name in tables.allSatisfy { $0.matching(name).isEmpty } }
    }

    /// The reason why a clock fault or a crash point cannot work here; nil if it can, or is neither.
    package func obstacleToTracing(for fault: Fault) -> String? {
        let point = fault.process?.point
        guard point != nil || fault.clock != nil else { return nil }
        guard !self.usesSystemd else { return Self.tracingNeedsProcesses }
        return switch point {
        case .function: TracedProcess.breakpointObstacle
        case .file, .group: DiskInterception.obstacle
        case nil: ProcessClock.obstacle
        }
    }
}
