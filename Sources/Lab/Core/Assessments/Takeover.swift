import Faults
import LabEvents
import Timelines

/// The reaction of the user's program to a fault on its instances.
package enum Takeover: Sendable, Hashable {
    /// The instances held no resource.
    case notNeeded
    /// The holder acted again after the fault before another instance did, or no instance acted.
    case missing
    /// Another fault was active too, so the time of the takeover belongs to neither.
    case shared
    /// The time from the fault's request to the first action of another instance; the longest of all resources.
    case by(instance: String, after: Int64)

    /// Nil for a fault on the cluster.
    init?(after fault: FaultRecord, among faults: [FaultRecord], in program: ProgramCourse) {
        guard fault.touches(program.instances) else { return nil }
        let targets = fault.ends
        var holders: [String: String] = [:]
        for event in program.events where event.time < fault.requestedStart {
            if event.kind == .claim {
                holders[event.text] = event.instance
            } else if event.kind == .release, holders[event.text] == event.instance {
                holders[event.text] = nil
            } else if event.endsProcess {
                holders = holders.filter { $0.value != event.instance }
            }
        }
        let successors = holders.filter { targets.contains($0.value) }.sorted { $0.key < $1.key }
            .map { resource, holder in
                let next = program.events.first {
                    $0.kind == .act && $0.text == resource
                        && $0.time
                            >= ($0.instance == holder
                                ? fault.requestedEnd ?? .max : fault.requestedStart)
                }
                return next?.instance == holder ? nil : next
            }
        if successors.contains(nil) {
            self = .missing
        } else if let last = successors.compactMap(\.self).max(by: { $0.time < $1.time }) {
            let isShared = faults.contains {
                $0.id != fault.id && $0.requestedStart < last.time
                    && fault.requestedStart < $0.end ?? .max
            }
            self =
                isShared
                ? .shared : .by(instance: last.instance, after: last.time - fault.requestedStart)
        } else {
            self = .notNeeded
        }
    }
}
