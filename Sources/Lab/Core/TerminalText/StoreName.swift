/// A store's name for display.
///
/// Files and JSON output keep the recorded form.
package enum StoreName {
    /// Returns `ternd 0.1.0 (as etcd 3.6.14)` for `tern 3.6.14`, and any other name unchanged.
    ///
    /// - Parameters:
    ///   - recorded: The store kind and the etcd version that it reports, which may be missing.
    ///     A mixed cluster has several, separated by commas.
    ///   - release: `Release.text` or the `lab` field of a history's header. May be empty.
    ///   - short: Whether to omit the etcd version of `ternd`: `ternd 0.1.0`.
    /// - Returns: The name.
    package static func text(_ recorded: String, release: String, short: Bool = false) -> String {
        let stores = recorded.split(separator: ", ").map(String.init)
        guard stores.count < 2 else {
            return stores.map { self.text($0, release: release, short: short) }.joined(
                separator: " and "
            )
        }
        let words = recorded.split(separator: " ", maxSplits: 1)
        guard words.first == "tern" else { return recorded }
        var name = "ternd"
        if let number = release.split(separator: " ").last, number.first?.isNumber == true {
            name += " \(number)"
        }
        return short || words.count == 1 ? name : "\(name) (as etcd \(words[1]))"
    }
}
