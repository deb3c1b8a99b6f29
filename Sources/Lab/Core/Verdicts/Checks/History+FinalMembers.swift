import Faults
package import Histories
import LabEvents
import Timelines

extension History {
    /// The members of a system that must answer a class of final requests, unless they were removed or damaged.
    ///
    /// These served any request beside another member before the faults. Two things excuse a member: it
    /// refused that class even then, or one member at a time serves the class, as a primary does with writes.
    package func membersDueToAnswer(_ wanted: OperationClass) -> Set<String> {
        let firstFault = self.faults.map(\.requestedStart).min() ?? .max
        var started: Set<Int16> = []
        var servers: Set<Int16> = []
        var refusers: Set<Int16> = []
        let final = self.labels.firstIndex(of: Self.finalLabel)
        for operation in self.operations.prefix(while: {
            $0.call < firstFault && Int($0.label) != final
        })
        where operation.member >= 0 && !self.wasWithheld(operation) {
            let isWanted = self.operationClass(operation) == wanted
            if operation.outcome == .ok {
                started.insert(operation.member)
                if isWanted { servers.insert(operation.member) }
            } else if isWanted, operation.ret < firstFault, started.contains(operation.member) {
                refusers.insert(operation.member)
            }
        }
        refusers.subtract(servers)
        // A standby need not have got a write before an early fault.
        let mayNeedRole = !refusers.isEmpty || wanted == .write && !servers.isEmpty
        guard !mayNeedRole || !self.membersServingTogether(wanted).isEmpty else { return [] }
        let due = self.membersServingTogether(.read, .write)
            .subtracting(refusers.map { self.members[Int($0)] })
        guard let peers = self.events(of: VotersEvent.self).first?.event.members,
            due.isSuperset(of: peers)
        else { return due }
        return due.union(
            self.faults.filter { $0.outcome == .effective }.compactMap(\.fault.addedMember)
        )
    }
}
