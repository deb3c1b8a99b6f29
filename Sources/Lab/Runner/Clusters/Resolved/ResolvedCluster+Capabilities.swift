package import ClusterModel
import Disks
package import Faults
import Tracing

extension Capability {
    /// The reason why this machine lacks it; nil if the machine is no obstacle.
    package var obstacleOnThisMachine: String? {
        switch self {
        case .syncCalls, .fileCalls: DiskInterception.obstacle
        case .delayedLinks: PacketRedirect.obstacle
        case .clocks: ProcessClock.obstacle
        case .clockCalls: MemberClock.obstacle
        case .breakpoints: TracedProcess.breakpointObstacle
        default: nil
        }
    }
}

extension ResolvedCluster {
    /// Its capabilities on this machine.
    package func capabilities(_ use: Capabilities.Use, instances: [String] = []) -> Capabilities {
        Capabilities(of: self, use, instances: instances) { $0.obstacleOnThisMachine }
    }

    /// Intercepts the calls that these faults need, and no others.
    package mutating func interceptDisks(for faults: [Fault]) {
        let needs = faults.flatMap(\.requirements)
        let calls = faults.flatMap { $0.crashPoint?.group?.points ?? [] }.compactMap(\.fileCall)
        let needsWrites = needs.contains(.fileCalls) || calls.contains { $0 != .sync }
        let needsClocks = !self.hasEtcdAPI && needs.contains(.clocks)
        let needsSyncs =
            needs.contains(.syncCalls) || self.syncTime != nil || !calls.isEmpty || needsClocks
        self.diskInterception = needsSyncs ? .syncs : nil
        if needsWrites { self.diskInterception = .writes }
        self.interceptsClocks = needsClocks ? true : nil
    }

    /// Intercepts the calls for faults by hand: all or none as told, and otherwise syncs where that is possible.
    package mutating func interceptDisks(asTold allows: Bool?) throws(ClustersError) {
        let capabilities = self.capabilities(.planned)
        let obstacle = capabilities.lack(of: .ownProcesses) ?? capabilities.lack(of: .syncCalls)
        if allows == false, self.syncTime != nil {
            throw ClustersError(
                "--no-disk-faults",
                "syncTime in the cluster file needs intercepted syncs",
                exitCode: 64
            )
        }
        if allows == true, let obstacle {
            throw ClustersError("--disk-faults", obstacle, exitCode: 64)
        }
        self.diskInterception =
            allows == true ? .writes : allows == nil && obstacle == nil ? .syncs : nil
        // A signal can interrupt an intercepted call, which few programs expect of a timer or a clock.
        let hasClocks =
            !self.hasEtcdAPI && self.diskInterception == .writes
            && capabilities.lack(of: .clockCalls) == nil
        self.interceptsClocks = hasClocks ? true : nil
    }

    /// The first function among these faults' crash points that no member's program has.
    ///
    /// A program that cannot be read, such as a wrapper script or the command of a system, may lead to any function.
    package func unknownFunction(in faults: [Fault]) -> String? {
        var names: [String] = []
        let points = faults.compactMap(\.crashPoint).filter { !$0.isAnyFunction }
        for case .function(let name, _) in points { names.append(name) }
        guard !names.isEmpty, self.hasEtcdAPI, !faults.contains(where: { $0.has(.changesVersion) }),
            let tables = try? self.stores.compactMap({ try GoFunctions(file: $0.binary) })
        else { return nil }
        return names.first { name in tables.allSatisfy { $0.matching(name).isEmpty } }
    }
}
