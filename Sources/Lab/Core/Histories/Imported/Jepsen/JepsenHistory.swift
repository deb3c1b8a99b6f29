/// A history that Jepsen wrote, as EDN, as JSON or as a log.
///
///     {:type :ok, :process 3, :f :txn,   :value [[:append 5 1] [:r 6 [1 2]]]}
///     {:type :ok, :process 3, :f :cas,   :value [1 2]}       with independent keys [KEY [1 2]]
///     {:type :ok, :process 3, :f :read,  :value #{1 2}}      with independent keys [KEY #{1 2}]
package enum JepsenHistory {
    case transactions(History)
    case registers(ValueHistory)
    case sets(History)
    /// It has so many operations on registers, of which none succeeded.
    case unanswered(Int)

    package init(_ bytes: [UInt8]) throws(ImportError) {
        var reader = JepsenReader()
        for start in stride(from: 0, to: bytes.count, by: JepsenReader.pieceBytes) {
            try reader.feed(Array(bytes[start...].prefix(JepsenReader.pieceBytes)))
        }
        self = try reader.finish().history
    }
}

extension ValueHistory {
    /// The operations on registers in a file of Jepsen's; none if it has another model.
    public static func jepsen(_ log: [UInt8]) throws(ImportError) -> ValueHistory {
        guard case .registers(let history) = try JepsenHistory(log) else { return ValueHistory() }
        return history
    }
}
