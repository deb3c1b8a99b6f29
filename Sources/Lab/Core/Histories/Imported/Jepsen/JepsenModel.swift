/// Interprets the values of Jepsen's operations for one data model, and collects the history.
protocol JepsenModel {
    mutating func invoke(_ call: JepsenCall, _ record: JepsenRecord) throws(ImportError)

    mutating func complete(
        _ call: JepsenCall,
        _ record: JepsenRecord,
        outcome: Outcome,
        at index: Int64
    ) throws(ImportError)

    mutating func finish() -> History
}

/// An invocation without its value.
struct JepsenCall {
    enum Function: String, CaseIterable {
        case txn, read, write, cas, add

        private static let names = Self.allCases.map { (name: EDNName($0.rawValue), function: $0) }

        init?(_ name: EDNName) {
            guard let known = Self.names.first(where: { $0.name == name }) else { return nil }
            self = known.function
        }
    }

    /// Its position among the invocations of all clients.
    let id: OperationID
    let process: Int32
    let function: Function
    let line: Int
    /// Its `index`, or else its position; the only clock, as in Jepsen's own checkers.
    let index: Int64

    func misplaced(among model: String) -> ImportError {
        ImportError.content(
            line: self.line,
            problem:
                "the operation \"\(self.function.rawValue)\" is not supported in a history of \(model)"
        )
    }

    func differs(from completion: JepsenRecord) -> ImportError {
        completion.error("the value differs from that of the invocation in line \(self.line)")
    }
}
