import Faults
package import Histories
import LabEvents

extension History {
    /// The members that served requests of these classes at the same time as another, before the first fault.
    ///
    /// The cluster has recovered only when they do so again. A member that served alone may have been the
    /// primary, and may refuse clients as a replica.
    package func membersServingTogether(_ classes: OperationClass...) -> Set<String> {
        let firstFault = self.faults.map(\.requestedStart).min() ?? .max
        var periods: [Int16: ClosedRange<Int64>] = [:]
        for operation in self.operations.prefix(while: { $0.call < firstFault }) {
            guard operation.member >= 0,
                classes.contains(where: { self.acknowledges(operation, as: $0) })
            else { continue }
            let start = periods[operation.member]?.lowerBound ?? operation.call
            periods[operation.member] = start...max(start, operation.call)
        }
        let together = periods.filter { member, period in
            periods.contains { $0.key != member && $0.value.overlaps(period) }
        }
        return Set(together.keys.map { self.members[Int($0)] })
    }

    /// The members that were added to a system in which all of the first members served such requests together.
    package func addedMembers(dueToServe wanted: OperationClass) -> [String] {
        let added = self.faults.filter { $0.outcome == .effective }.compactMap(\.fault.addedMember)
        guard !self.hasEtcdAPI, !added.isEmpty,
            let peers = self.events(of: VotersEvent.self).first?.event.members,
            self.membersServingTogether(wanted).isSuperset(of: peers)
        else { return [] }
        return added
    }
}
