import Faults
import Histories
import LabEvents

/// Lines of the members' logs, with the lab's events and some operations, in order of time.
package struct MergedLog: Hashable, Sendable {
    package struct Entry: Hashable, Sendable {
        /// Nanoseconds on the run's clock; nil if it is unknown.
        package var time: Int64?
        /// Nil for an entry of the lab.
        package var member: String?
        package var text: String
        /// Whether lines are left out between the member's previous entry and this one.
        package var followsGap = false
    }

    package let entries: [Entry]
    /// Sentences about what is missing.
    package let notes: [String]

    /// Entries without a time come first, and equal times keep their order.
    init(_ entries: [Entry] = [], notes: [String] = []) {
        self.entries = entries.sorted { ($0.time ?? .min) < ($1.time ?? .min) }
        self.notes = notes
    }

    /// The faults and crashes of a run.
    static func events(of history: History) -> [Entry] {
        let faults = history.faults.flatMap { fault in
            [
                Entry(time: fault.effectiveStart, text: "began: \(fault.title)"),
                Entry(time: fault.effectiveEnd, text: "ended: \(fault.title)"),
            ]
        }
        let crashes = history.crashes.map {
            Entry(time: $0.time, text: "\($0.event.member) crashed")
        }
        return faults.filter { $0.time != nil } + crashes
    }

    /// The call of each operation, and its end if it has one.
    static func entries(of operations: [OperationID], in history: History) -> [Entry] {
        let words = OperationText(history: history)
        let known = Set(operations).sorted().filter { history.operations.indices.contains($0) }
        return known.flatMap { id -> [Entry] in
            let operation = history.operations[id]
            let name = "operation \(id) (\(words.sender(operation)))"
            let call = Entry(
                time: operation.call,
                text: "\(name) began: \(words.request(operation))"
            )
            let end = operation.ret == .max ? operation.completion : operation.ret
            guard !operation.isOpen, end >= operation.call else { return [call] }
            return [call, Entry(time: end, text: "\(name) ended: \(words.answer(operation))")]
        }
    }
}
