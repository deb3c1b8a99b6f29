/// Removes passwords from text that is logged or served.
package enum Redaction {
    private static let mask = "xxxxx"

    /// Masks the password of every URL in a text.
    package static func text(_ text: String) -> String {
        guard text.utf8.contains(UInt8(ascii: "@")) else { return text }
        var parts = text.split(separator: "://", omittingEmptySubsequences: false).map(String.init)
        for place in parts.indices.dropFirst() {
            // Users do not always escape a password, so it may contain a slash or another @.
            let word = parts[place].prefix { !$0.isWhitespace }
            guard let at = word.lastIndex(of: "@"), let colon = word[..<at].firstIndex(of: ":")
            else { continue }
            parts[place] = word[...colon] + Self.mask + parts[place][at...]
        }
        return parts.joined(separator: "://")
    }

    /// Masks the password in a flag's value.
    package static func value(_ value: String, ofFlag name: some StringProtocol) -> String {
        if name.hasSuffix("password") { return Self.mask }
        // etcd also takes USER:PASSWORD.
        if name.hasSuffix("-user"), let colon = value.firstIndex(of: ":") {
            return value[...colon] + Self.mask
        }
        guard ["-endpoints", "-proxy", "discovery"].contains(where: { name.hasSuffix($0) }),
            let at = value.lastIndex(of: "@")
        else { return Self.text(value) }
        // These URLs may lack a scheme, and their passwords may contain spaces or commas.
        let start = value[..<at].firstRange(of: "://")?.upperBound ?? value.startIndex
        guard let colon = value[start..<at].firstIndex(of: ":") else { return value }
        return value[...colon] + Self.mask + value[at...]
    }

    /// Masks the passwords in a command line, with values in either position.
    package static func arguments(_ arguments: [String]) -> [String] {
        zip([""] + arguments, arguments).map { previous, argument in
            var argument = argument
            if previous.hasPrefix("-"), !previous.contains("=") {
                argument = Self.value(argument, ofFlag: previous)
            }
            guard argument.hasPrefix("-"), let equals = argument.firstIndex(of: "=") else {
                return Self.text(argument)
            }
            let value = String(argument[equals...].dropFirst())
            return argument[...equals] + Self.value(value, ofFlag: argument[..<equals])
        }
    }
}
