package import Faults
package import Histories

/// The newest state of a fault, which includes all earlier ones.
package struct FaultStateEvent: RunEvent {
    package static let eventName = "fault"

    package let record: FaultRecord
    private let origin: Int64

    /// `origin` is the start of the run on the record's clock.
    package init(_ record: FaultRecord, origin: Int64) {
        self.record = record
        self.origin = origin
    }

    package init?(_ event: LabEvent) {
        guard let record = FaultRecord(fields: event.fields.map { ($0.name, $0.value) }) else {
            return nil
        }
        self.init(record, origin: 0)
    }

    package var fields: [LabEvent.Field] {
        let phase: FaultPhase =
            self.record.outcome != .effective
            ? .failed : self.record.requestedEnd == nil ? .tookEffect : .healed
        return self.record.fields(phase: phase, origin: self.origin).map {
            .init($0.name, $0.value)
        }
    }
}

extension History {
    /// The last state of each fault, in the order of their numbers.
    package var faults: [FaultRecord] {
        var records: [Int: FaultRecord] = [:]
        for (_, event) in self.events(of: FaultStateEvent.self) {
            records[event.record.id] = event.record
        }
        // The run watches the conditions, so the supervisor's records lack this.
        for (_, note) in self.events(of: NoteEvent.self) {
            guard let id = note.lateFault else { continue }
            records[id]?.probes.append(
                ProbeResult(
                    phase: .during,
                    name: "condition",
                    passed: true,
                    detail: note.text,
                    mark: .missedCondition
                )
            )
        }
        return records.values.sorted { $0.id < $1.id }
    }

    /// The times at which the lab gave up the faults that have no end for that reason, by their IDs.
    package var failureTimes: [Int: Int64] {
        let failures = self.events(of: FaultStateEvent.self).filter(\.event.record.isStuck)
        return Dictionary(failures.map { ($0.event.record.id, $0.time) }, uniquingKeysWith: min)
    }
}
