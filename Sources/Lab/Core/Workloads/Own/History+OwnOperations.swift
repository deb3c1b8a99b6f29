import Basics
package import Histories

/// The operations of a user-defined workload, in the form in which its checker and its generator read them.
extension History {
    /// One JSON object; nil for an operation of the canary.
    ///
    /// With `hidingOutcome`, it looks as if no answer had come.
    package func ownOperation(_ id: OperationID, hidingOutcome: Bool = false) -> String? {
        let operation = self.operations[id]
        guard let request = self.ownRequest(of: operation) else { return nil }
        let outcome = hidingOutcome ? Outcome.info : operation.outcome
        let error = hidingOutcome ? "" : self.labels[Int(operation.error)]
        let value = outcome == .ok ? self.ownValue(of: operation) : nil
        let member = operation.member < 0 ? nil : self.members[Int(operation.member)]
        var object = JSONMembers()
        object.append("id", .integer(id))
        object.append("op", .string(request.name))
        object.append("phase", .string(self.ownPhase(of: operation)))
        object.append("client", self.ownClient(of: operation).map(JSONText.integer) ?? .null)
        object.append("member", member.map(JSONText.string) ?? .null)
        object.append("start", .integer(operation.call))
        object.append("end", outcome == .info ? .null : .integer(operation.ret))
        object.append("outcome", .string(outcome.word))
        object.append("value", json: value ?? "null")
        object.append("error", error.isEmpty ? .null : .string(error))
        object.append("request", json: request.object.json)
        object.members += request.fields.filter { object[$0.name] == nil }
        return object.json
    }

    /// The client, from 1, for which the generator has printed it; nil for a first or final request.
    private func ownClient(of operation: Operation) -> Int? {
        guard self.labLabel(of: operation) != Self.probeLabel else {
            return Int(operation.process - Self.firstFinalReadProcess)
        }
        return self.client(ofProcess: operation.process).map { $0 + 1 }
    }

    private func ownPhase(of operation: Operation) -> String {
        let label = self.labLabel(of: operation)
        return [Self.firstLabel, Self.finalLabel].first { $0 == label } ?? "load"
    }
}

extension Outcome {
    /// Its word in the client protocol.
    fileprivate var word: String {
        switch self {
        case .ok: "ok"
        case .fail: "fail"
        case .info: "unknown"
        }
    }
}
