/// A store's name for display.
///
/// Files and JSON output keep the recorded form.
package enum StoreName {
    /// Returns `ternd (as etcd 3.6.14)` for `tern 3.6.14`, and any other name unchanged.
    ///
    /// - Parameters:
    ///   - recorded: The store kind and the etcd version that it reports, which may be missing.
    ///     A mixed cluster has several, separated by commas.
    ///   - short: Whether to omit the etcd version of `ternd`.
    /// - Returns: The name.
    package static func text(_ recorded: String, short: Bool = false) -> String {
        let stores = recorded.split(separator: ", ").map(String.init)
        guard stores.count < 2 else {
            return stores.map { self.text($0, short: short) }.joined(
                separator: " and "
            )
        }
        let words = recorded.split(separator: " ", maxSplits: 1)
        guard words.first == "tern" else { return recorded }
        return short || words.count == 1 ? "ternd" : "ternd (as etcd \(words[1]))"
    }
}
