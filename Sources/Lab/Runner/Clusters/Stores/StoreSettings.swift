package import Basics
package import ClusterModel

/// The flags of a process of etcd or `ternd`, read as Go reads them.
package struct StoreSettings: Sendable {
    /// The last value of each flag, by its name without dashes.
    package private(set) var flags: [String: String] = [:]

    package init(arguments: [String]) {
        var rest = arguments[...]
        while let word = rest.popFirst() {
            let parts = word.drop { $0 == "-" }.split(
                separator: "=",
                maxSplits: 1,
                omittingEmptySubsequences: false
            )
            let name = String(parts[0])
            var value = parts.count == 2 ? String(parts[1]) : "true"
            // The store takes no operands, so any word that is not a flag is a value.
            if parts.count == 1, let next = rest.first, next.prefixMatch(of: /--?[a-zA-Z]/) == nil {
                value = rest.removeFirst()
            }
            // Only this flag may be repeated.
            if name == "feature-gates", let earlier = self.flags[name] {
                value = "\(earlier),\(value)"
            }
            self.flags[name] = value
        }
    }

    /// Adds a flag from an environment variable, unless the command line sets it.
    package mutating func add(_ flag: ServerFlag) {
        if self.flags[flag.name] == nil { self.flags[flag.name] = flag.value }
    }

    /// The URLs of a flag; none if it is not set.
    package func urls(_ flag: String) throws(MemberURL.ParseError) -> [MemberURL] {
        try (self.flags[flag] ?? "").split(separator: ",").map {
            text throws(MemberURL.ParseError) in
            try MemberURL(member: String(text.filter { !$0.isWhitespace }))
        }
    }
}
