/// The display name of an error that a history recorded.
enum ErrorName {
    /// Spells out the name of a gRPC status code, such as `deadlineExceeded`.
    ///
    /// A history has that name where the server sent no message. Messages are not changed.
    static func text(_ recorded: String) -> String {
        if recorded == "unknown" || recorded == "internal" { return "\(recorded) error" }
        guard recorded.first?.isLowercase == true, recorded.allSatisfy(\.isLetter) else {
            return recorded
        }
        return recorded.map { $0.isUppercase ? " \($0.lowercased())" : "\($0)" }.joined()
    }
}
