import Foundation

/// A line of a client's output.
package struct ClientAnswer: Sendable {
    package enum Outcome: String, Decodable { case ok, fail, unknown }

    private let fields: Fields
    let id: Int
    package let outcome: Outcome

    init(line: [UInt8]) throws(ClientProcess.Mishap) {
        self.fields = Fields(line: line)
        self.id = try self.fields.value(of: "id", "the request's number")
        self.outcome = try self.fields.value(of: "outcome", "\"ok\", \"fail\" or \"unknown\"")
    }

    package var line: [UInt8] { self.fields.line }

    /// Empty if there is none.
    package var error: String { self.text(of: "error") ?? "" }

    /// An optional field, as JSON unless it is a string.
    package func text(of name: String) -> String? {
        let object =
            try? JSONSerialization.jsonObject(with: Data(self.fields.line)) as? [String: Any]
        guard let value = object?[name], !(value is NSNull) else { return nil }
        if let text = value as? String { return text }
        let json = try? JSONSerialization.data(
            withJSONObject: value,
            options: [.sortedKeys, .fragmentsAllowed]
        )
        return String(decoding: json ?? Data(), as: UTF8.self)
    }

    /// A field that the answer must have; `form` describes its type to the client's author.
    package func field<Value: Decodable>(
        _ name: String,
        _ form: String
    ) throws(ClientProcess.Mishap) -> Value {
        try self.fields.value(of: name, form)
    }
}

/// Decodes single fields of a JSON object, so that a refusal can name the field.
private struct Fields: Sendable {
    private struct Key: CodingKey {
        let stringValue: String
        var intValue: Int? { nil }

        init(stringValue: String) { self.stringValue = stringValue }
        init?(intValue: Int) { nil }
    }

    private struct Field<Value: Decodable>: DecodableWithConfiguration {
        let value: Result<Value, any Error>

        init(from decoder: any Decoder, configuration key: Key) throws {
            let object = try decoder.container(keyedBy: Key.self)
            self.value = Result { try object.decode(Value.self, forKey: key) }
        }
    }

    let line: [UInt8]

    func value<Value: Decodable>(
        of name: String,
        _ form: String
    ) throws(ClientProcess.Mishap) -> Value {
        let field = try? JSONDecoder().decode(
            Field<Value>.self,
            from: Data(self.line),
            configuration: Key(stringValue: name)
        )
        switch field?.value {
        case .success(let value): return value
        case .failure: throw .malformed(self.line, problem: "the field \"\(name)\" must be \(form)")
        case nil: throw .malformed(self.line, problem: "the line must be one JSON object")
        }
    }
}
