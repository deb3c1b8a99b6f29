import CBus

/// A D-Bus value, as far as the lab needs to tell types apart.
enum BusValue: Hashable, Sendable {
    /// A string or an object path.
    case text(String)
    /// A Boolean or an integer of any width; `int32` when sent.
    case number(Int64)
    /// An array, a structure or a dictionary entry.
    case list([BusValue])

    var text: String? { if case .text(let text) = self { text } else { nil } }
    var number: Int64? { if case .number(let number) = self { number } else { nil } }
    var items: [BusValue] { if case .list(let items) = self { items } else { [] } }

    /// The entries of an `a{sv}`.
    var properties: [String: BusValue] {
        var properties: [String: BusValue] = [:]
        for entry in self.items.map(\.items) where entry.count == 2 {
            if let name = entry[0].text { properties[name] = entry[1] }
        }
        return properties
    }
}

/// A received D-Bus message.
struct BusMessage: Sendable {
    /// The number of the call that it answers; nil for a signal.
    var call: UInt64?
    /// The text of an error reply.
    var error: String?
    var path: String?
    var member: String?
    var arguments: [BusValue]

    init(_ message: OpaquePointer) {
        var cookie: UInt64 = 0
        self.call = sd_bus_message_get_reply_cookie(message, &cookie) >= 0 ? cookie : nil
        self.error = sd_bus_message_get_error(message).map {
            String(cString: $0.pointee.message ?? $0.pointee.name)
        }
        self.path = sd_bus_message_get_path(message).map { String(cString: $0) }
        self.member = sd_bus_message_get_member(message).map { String(cString: $0) }
        self.arguments = Self.values(in: message)
    }

    /// Reads to the end of the current container.
    ///
    /// A variant is replaced by its content.
    private static func values(in message: OpaquePointer) -> [BusValue] {
        var values: [BusValue] = []
        var type: CChar = 0
        var contents: UnsafePointer<CChar>?
        while sd_bus_message_peek_type(message, &type, &contents) > 0 {
            let code = Unicode.Scalar(UInt8(truncatingIfNeeded: type))
            if contents != nil {
                guard sd_bus_message_enter_container(message, type, contents) > 0 else { break }
                let inner = Self.values(in: message)
                values += code == "v" ? inner : [.list(inner)]
                guard sd_bus_message_exit_container(message) > 0 else { break }
            } else if "sog".unicodeScalars.contains(code) {
                var text: UnsafePointer<CChar>?
                guard sd_bus_message_read_basic(message, type, &text) > 0, let text else { break }
                values.append(.text(String(cString: text)))
            } else {
                // Narrower integers fill the low bytes on the little-endian machines that are supported.
                var number: Int64 = 0
                guard sd_bus_message_read_basic(message, type, &number) > 0 else { break }
                values.append(.number(number))
            }
        }
        return values
    }
}
