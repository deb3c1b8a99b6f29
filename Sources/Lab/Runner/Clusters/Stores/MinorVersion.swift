/// An etcd 3 version without its patch level.
package struct MinorVersion: Comparable, CustomStringConvertible, Sendable {
    package let minor: Int

    package init?(_ text: String?) {
        let parts = (text ?? "").split(separator: ".")
        guard parts.count >= 2, parts[0] == "3", let minor = Int(parts[1]) else { return nil }
        self.minor = minor
    }

    /// The version that etcd's downgrade leads to from the members' versions; nil before 3.6, which has none.
    package init?(downgrading versions: [String]) {
        guard let current = versions.compactMap(Self.init(_:)).max(), current.minor >= 6 else {
            return nil
        }
        self.minor = current.minor - 1
    }

    package var description: String { "3.\(self.minor)" }

    package static func < (left: Self, right: Self) -> Bool { left.minor < right.minor }
}
