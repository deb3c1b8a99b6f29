import Histories
import Timelines

/// The writes of unknown outcome that a read or a watch observed, identified by a unique value.
///
/// Such a write has taken effect. If a restore rolls it back, it cannot take effect again.
struct ObservedWrites: Sendable {
    private struct Put: Hashable {
        var key: Symbol
        var value: Symbol
    }

    private var places: [OperationID: (epoch: Int, revision: Int64)] = [:]

    init(of history: History, _ epochs: Epochs, _ placed: EpochPlacement) {
        let writers = Self.writers(of: history)
        guard !writers.isEmpty else { return }
        func note(_ keyValue: KeyValue, in epoch: Int) {
            guard keyValue.modRevision > epochs[epoch].startRevision,
                let id = writers[Put(key: keyValue.key, value: keyValue.value)],
                epoch < self.places[id]?.epoch ?? .max
            else { return }
            self.places[id] = (epoch, keyValue.modRevision)
        }
        for (operation, epoch) in zip(history.operations, placed.operations) {
            guard let epoch, epochs.isKnown(epoch) else { continue }
            for keyValue in history.keyValues(returnedBy: operation) { note(keyValue, in: epoch) }
        }
        for (batch, epoch) in zip(history.watchBatches, placed.messages) {
            guard let epoch, epochs.isKnown(epoch) else { continue }
            for event in history.watchEvents[batch.events] { note(event.keyValue, in: epoch) }
        }
    }

    /// Where a write took effect; nil if it was not observed.
    subscript(_ id: OperationID) -> (epoch: Int, revision: Int64)? { self.places[id] }

    private static func writers(of history: History) -> [Put: OperationID] {
        var writers: [Put: OperationID] = [:]
        for (id, operation) in history.operations.enumerated() where operation.outcome == .info {
            for position in [operation.success, operation.failure].joined() {
                // Deletions and keys-only reads also show an empty value.
                guard case .put(let key, let value, _, _) = history.steps[position],
                    !history.symbols.bytes(of: value).isEmpty
                else { continue }
                writers[Put(key: key, value: value)] = id
            }
        }
        var seen: Set<Put> = []
        for case .put(let key, let value, _, _) in history.steps {
            let put = Put(key: key, value: value)
            if writers[put] != nil, !seen.insert(put).inserted { writers[put] = nil }
        }
        return writers
    }
}

extension History {
    /// The key-values in a response.
    func keyValues(returnedBy operation: Operation) -> some Sequence<KeyValue> {
        self.results[operation.results].lazy.flatMap { self.keyValues[$0.keyValues] }
    }
}
