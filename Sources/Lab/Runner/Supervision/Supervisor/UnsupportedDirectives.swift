/// What of the rendered units is not in force, in words.
package enum UnsupportedDirectives {
    package static func sentence(_ directives: [String]) -> String? {
        guard !directives.isEmpty else { return nil }
        let listed = directives.joined(separator: ", ")
        return "ignored because they require systemd: \(listed)"
    }
}
