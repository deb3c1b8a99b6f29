import Disks
package import Faults

extension ResolvedCluster {
    package static let diskFaultsNeedProcesses = "disk faults need the launcher process"

    /// The reason why no disk fault can be injected into this cluster; nil if they can.
    package var obstacleToDiskFaults: String? {
        self.usesSystemd ? Self.diskFaultsNeedProcesses : DiskInterception.obstacle
    }

    /// Intercepts the calls that these faults need, and no others.
    package mutating func interceptDisks(for faults: [Fault]) {
        let effects = faults.compactMap(\.disk?.effect)
        let calls = faults.flatMap { $0.process?.point?.candidates ?? [] }.compactMap(\.fileCall)
        let needsWrites = effects.contains(where: \.needsWrites) || calls.contains { $0 != .sync }
        self.diskInterception =
            effects.isEmpty && calls.isEmpty ? nil : needsWrites ? .writes : .syncs
    }

    /// Intercepts the calls for faults by hand: all or none as told, and otherwise syncs where that is possible.
    package mutating func interceptDisks(asTold allows: Bool?) throws(ClustersError) {
        let obstacle = self.obstacleToDiskFaults
        if allows == true, let obstacle {
            throw ClustersError("--disk-faults", obstacle, exitCode: 64)
        }
        self.diskInterception =
            allows == true ? .writes : allows == nil && obstacle == nil ? .syncs : nil
    }
}
