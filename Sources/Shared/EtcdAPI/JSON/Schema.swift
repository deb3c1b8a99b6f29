/// What a message is made of, for whoever codes it without knowing its type.
package final class MessageSchema: Sendable {
    package let name: String
    /// In ascending order of their numbers.
    let fields: [FieldSchema]

    init(_ name: String, _ fields: [FieldSchema]) {
        self.name = name
        self.fields = fields
    }

    /// The field with this number; nil unless it holds messages.
    package func messageField(
        _ number: Int
    ) -> (name: String, isRepeated: Bool, schema: MessageSchema)? {
        guard let field = self.fields.first(where: { $0.number == number }),
            case .message(let schema) = field.kind
        else { return nil }
        return (field.name, field.count == .repeated, schema())
    }
}

struct FieldSchema: Sendable {
    enum Kind: Sendable {
        case bytes, string, bool, int32, int64, uint32, uint64
        /// The names of its values, from 0 on.
        case enumeration([String])
        /// Looked up when it is needed, because a transaction holds transactions.
        case message(@Sendable () -> MessageSchema)
    }

    enum Count: Sendable {
        case one, repeated
        /// At most one of a message's fields that have this is set.
        case oneOf
    }

    let number: Int
    let name: String
    /// The name in camel case, which is read as well.
    let otherName: String
    let kind: Kind
    let count: Count

    init(_ number: Int, _ name: String, _ otherName: String, _ kind: Kind, _ count: Count) {
        self.number = number
        self.name = name
        self.otherName = otherName
        self.kind = kind
        self.count = count
    }
}

/// An RPC as the JSON gateway offers it.
package struct GatewayRoute: Sendable {
    /// Where it is posted to.
    package let paths: [String]
    package let shape: RPCShape
    package let request: MessageSchema
    package let response: MessageSchema
}
