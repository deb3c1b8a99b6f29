import Basics
import Platform

/// A version of etcd's API.
enum API: String {
    case v2, v3

    static let option = Option(
        "api-version",
        .text("N"),
        "API version; overrides ETCDCTL_API.",
        choices: ["2", "3"]
    )

    var root: Command { self == .v2 ? .v2 : .v3 }
    var setting: String { "set ETCDCTL_API=\(self.rawValue.dropFirst())" }

    /// What is chosen, and by which words; read ahead of the rest, which has a table for each.
    static func choice(in words: [[UInt8]]) throws(Failure) -> (api: API, source: String)? {
        var given = Environment.get("ETCDCTL_API").map { (name: "ETCDCTL_API", value: $0) }
        let (own, flag) = (words.map(\.text).prefix { $0 != "--" }, "--\(Self.option.name)")
        for (word, next) in zip(own, own.dropFirst() + [""]) {
            let parts = word.split(separator: "=", maxSplits: 1)
            guard let name = parts.first, name == flag || name == flag.dropFirst() else { continue }
            given = (flag, parts.dropFirst().first.map(String.init) ?? next)
        }
        guard let given else { return nil }
        let source = "\(given.name)=\(given.value)"
        guard let api = API(rawValue: "v" + given.value.trimmed.lowercased().trimmingPrefix("v"))
        else {
            throw Failure("unsupported API version: \(source) is neither 2 nor 3")
        }
        return (api, source)
    }
}
