/// The field `time` of another tool's records, which is a second clock beside their order.
///
/// Its unit is unknown, so only its order counts. A record without it has the time of the one before.
package struct RecordTimes: Sendable {
    /// By operation; a completion is never earlier than its invocation.
    fileprivate var spans: [(call: Double, completion: Double)] = []
    private var previous = -Double.infinity
    private var callMax = -Double.infinity
    private var successMax = -Double.infinity
    /// The number of records whose time changes which operations had succeeded before which others began.
    package private(set) var contradictions = 0

    /// Takes the invocation of the next operation.
    mutating func invoke(_ record: JepsenRecord) {
        let time = self.time(of: record)
        if time < self.successMax { self.contradictions += 1 }
        self.callMax = max(self.callMax, time)
        self.spans.append((time, time))
    }

    mutating func complete(_ id: OperationID, _ record: JepsenRecord) {
        let time = max(self.time(of: record), self.spans[id].call)
        self.spans[id].completion = time
        guard record.outcome == .ok else { return }
        if time < self.callMax { self.contradictions += 1 }
        self.successMax = max(self.successMax, time)
    }

    private mutating func time(of record: JepsenRecord) -> Double {
        guard record.time != EDNTree.missing else { return self.previous }
        // Rounding can make two times equal, which leaves them in the order of the file.
        let time =
            record.tree.integer(record.time).map { Double($0) }
            ?? record.tree.text(record.time).flatMap { Double($0) }
        if let time, time.isFinite { self.previous = time }
        return self.previous
    }
}

extension History {
    /// The history that its file would give if the records were sorted by their times.
    ///
    /// Nil unless those contradict the order of the file.
    package var sortedByRecordTimes: History? {
        guard let times = self.imported?.contradictingTimes else { return nil }
        var records: [(time: Double, position: Int64, id: OperationID, isCall: Bool)] = []
        for (id, operation) in self.operations.enumerated() {
            records.append((times.spans[id].call, operation.call, id, true))
            guard !operation.isOpen else { continue }
            records.append((times.spans[id].completion, operation.completion, id, false))
        }
        records.sort { ($0.time, $0.position) < ($1.time, $1.position) }

        var sorted = self
        sorted.operations.removeAll()
        var newIDs = [OperationID](repeating: 0, count: self.operations.count)
        for (position, record) in zip(Int64(0)..., records) {
            var operation = self.operations[record.id]
            if record.isCall {
                operation.call = position
                newIDs[record.id] = sorted.operations.count
                sorted.operations.append(operation)
            } else {
                sorted.operations[newIDs[record.id]].completion = position
                if operation.outcome != .info {
                    sorted.operations[newIDs[record.id]].ret = position
                }
            }
        }
        sorted.imported?.contradictingTimes = nil
        sorted.imported?.versions = self.imported?.versions.map { versions in
            Dictionary(uniqueKeysWithValues: versions.map { (newIDs[$0.key], $0.value) })
        }
        return sorted
    }
}
