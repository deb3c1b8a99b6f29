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
        guard Self.takesURLs(name), let at = value.lastIndex(of: "@") else {
            return Self.text(value)
        }
        // These URLs may lack a scheme, and their passwords may contain spaces or commas.
        let credentials = value[..<at]
        let afterScheme = credentials.drop { $0 != ":" }.trimmingPrefix("://")
        guard let colon = afterScheme.firstIndex(of: ":") else { return value }
        return value[...colon] + Self.mask + value[at...]
    }

    private static func takesURLs(_ flag: some StringProtocol) -> Bool {
        ["-urls", "-endpoints", "-proxy", "discovery", "initial-cluster"]
            .contains { flag.hasSuffix($0) }
    }

    /// Masks an argument that is no flag, if a space may have split it from a password.
    ///
    /// - Parameters:
    ///   - place: The index of the argument.
    ///   - arguments: The command line.
    /// - Returns: The text that an error may quote.
    package static func stray(at place: Int, in arguments: [String]) -> String {
        let stray = arguments[place]
        let flag = arguments[..<place].suffix(2).last { $0.hasPrefix("-") && $0 != "--" } ?? ""
        let name = flag.prefix { $0 != "=" }
        let isPassword = name.hasSuffix("password") || name.hasSuffix("-user")
        // After a complete value, a word with a dash is a misspelled flag.
        if stray.hasPrefix("-") {
            let isSplit = isPassword && flag == arguments[place - 1] && flag.hasSuffix("=")
            return isSplit ? Self.mask : Self.arguments([stray])[0]
        }
        let words = arguments[place...].prefix { !$0.hasPrefix("-") }
        return isPassword || words.contains { $0.contains("@") } ? Self.mask : stray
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
