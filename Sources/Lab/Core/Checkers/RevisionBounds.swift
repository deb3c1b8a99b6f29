import Histories

/// The lowest and highest revision that the store can have had at any time.
///
/// The bounds are valid only for a history whose responses are in real-time order.
struct RevisionBounds: Sendable {
    private let returned: RunningMaximum
    /// The linearizable requests, with times and revisions negated.
    private let invoked: RunningMaximum
    private var finalMax = Int64.max

    init(of history: History) {
        var returned: [RunningMaximum.Entry] = []
        var invoked: [RunningMaximum.Entry] = []
        var hiddenWrites: Int64 = 0
        for (id, operation) in history.operations.enumerated() {
            guard operation.isEvidence else {
                // A lock request may both create and delete its key.
                if operation.kind == .lock { hiddenWrites += 2 }
                if operation.kind == .lease || operation.outcome == .info { hiddenWrites += 1 }
                continue
            }
            returned.append(.init(time: operation.ret, value: operation.revision, operation: id))
            if operation.isSerializable { continue }
            let own: Int64 = Classification.wrote(operation, of: history) ? 1 : 0
            invoked.append(
                .init(time: 0 &- operation.call, value: own &- operation.revision, operation: id)
            )
        }
        self.returned = RunningMaximum(returned)
        self.invoked = RunningMaximum(invoked)
        if history.hasForeignWrites { return }
        self.finalMax = (self.reached(before: .max)?.value ?? 1) &+ hiddenWrites
    }

    /// The response with the highest revision before a time.
    func reached(before time: Int64) -> RunningMaximum.Entry? {
        self.returned.highest(before: time)
    }

    /// The highest revision that can have existed at a time.
    func highest(at time: Int64) -> Int64 {
        self.invoked.highest(before: 0 &- time).map { -$0.value } ?? self.finalMax
    }
}
