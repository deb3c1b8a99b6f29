/// The field `time` of another tool's records, which is a second clock beside their order.
///
/// Its unit is unknown, so only its order counts. A record without it has the time of the one before.
package struct RecordTimes: Sendable {
    /// By invocation, with its position in the file; a completion is never earlier than its invocation.
    fileprivate var spans: [(position: Int64, call: Double, completion: Double)] = []
    private var previous = -Double.infinity
    private var callMax = -Double.infinity
    private var successMax = -Double.infinity
    /// The number of records whose time changes which operations had succeeded before which others began,
    /// or is before that of their own invocation.
    package private(set) var contradictions = 0

    /// Takes the invocation of the next operation.
    mutating func invoke(_ record: JepsenRecord, at position: Int64) {
        let time = self.time(of: record)
        if time < self.successMax { self.contradictions += 1 }
        self.callMax = max(self.callMax, time)
        self.spans.append((position, time, time))
    }

    mutating func complete(_ id: OperationID, _ record: JepsenRecord) {
        let (call, time) = (self.spans[id].call, self.time(of: record))
        let isSuccess = record.outcome == .ok
        if time < (isSuccess ? self.callMax : call) { self.contradictions += 1 }
        self.spans[id].completion = max(time, call)
        if isSuccess { self.successMax = max(self.successMax, time, call) }
    }

    private mutating func time(of record: JepsenRecord) -> Double {
        guard record.time != EDNTree.missing else { return self.previous }
        // Rounding can make two times equal, which makes their operations concurrent.
        let time =
            record.tree.integer(record.time).map { Double($0) }
            ?? record.tree.text(record.time).flatMap { Double($0) ?? Self.seconds(ofDate: $0) }
        if let time, time.isFinite { self.previous = time }
        return self.previous
    }

    /// The seconds since 1970 of a time such as `2024-01-31T12:00:00.5+01:00`, whose zone is optional.
    private static func seconds(ofDate text: String) -> Double? {
        let zone = text.dropFirst("2024-01-31T".count).drop { !"Zz+-".contains($0) }
        let fields = text[..<zone.startIndex].split { "-Tt :".contains($0) }
        let numbers = fields.prefix(5).compactMap { UInt16($0) }.map { Int($0) }
        guard fields.count == 6, numbers.count == 5, let second = Double(fields[5]) else {
            return nil
        }
        // In a year that begins with March, the leap day comes last.
        let year = numbers[1] < 3 ? numbers[0] - 1 : numbers[0]
        let month = (numbers[1] + 9) % 12
        let leapDays: Int = year / 4 - year / 100 + year / 400
        let dayOfYear: Int = (153 * month + 2) / 5 + numbers[2]
        let days: Int = 365 * year + leapDays + dayOfYear - 719_469
        let digits = String(zone.filter(\.isNumber))
        let offset: Int =
            (Int(digits.prefix(2)) ?? 0) * 60 + (Int(digits.dropFirst(2).prefix(2)) ?? 0)
        let minutes: Int = (days * 24 + numbers[3]) * 60 + numbers[4]
        return Double(zone.first == "-" ? minutes + offset : minutes - offset) * 60 + second
    }
}

extension History {
    /// The history that its file would give if the records were sorted by their times.
    ///
    /// Nil unless those contradict the order of the file.
    package var sortedByRecordTimes: History? {
        guard let times = self.imported?.contradictingTimes else { return nil }
        var records: [(time: Double, position: Int64, id: OperationID, isCall: Bool)] = []
        // A reader may have left out operations, such as empty transactions.
        let spans = Dictionary(uniqueKeysWithValues: times.spans.map { ($0.position, $0) })
        for (id, operation) in self.operations.enumerated() {
            guard let span = spans[operation.call] else {
                preconditionFailure("no invocation is at position \(operation.call)")
            }
            records.append((span.call, operation.call, id, true))
            guard !operation.isOpen else { continue }
            records.append((span.completion, operation.completion, id, false))
        }
        // Equal times do not show that one operation ended before the other began.
        records.sort {
            if $0.time != $1.time { return $0.time < $1.time }
            return $0.isCall == $1.isCall ? $0.position < $1.position : $0.isCall
        }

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
