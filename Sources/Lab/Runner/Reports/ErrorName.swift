/// The display name of an error that a history recorded.
enum ErrorName {
    /// Spells out the name of a gRPC status code, such as `deadlineExceeded`.
    ///
    /// A history has that name where the server sent no message. Messages are not changed.
    static func text(_ recorded: String) -> String {
        if recorded == "unknown" || recorded == "internal" { return "\(recorded) error" }
        guard Self.isStatusCode(recorded) else { return recorded }
        return recorded.map { $0.isUppercase ? " \($0.lowercased())" : "\($0)" }.joined()
    }

    /// The name, and its source unless it is a message of the store.
    static func textWithSource(_ recorded: String) -> String {
        Self.text(recorded) + (Self.isStatusCode(recorded) ? " (reported by the client)" : "")
    }

    private static func isStatusCode(_ recorded: String) -> Bool {
        recorded.first?.isLowercase == true && recorded.allSatisfy(\.isLetter)
    }
}
