/// The number of a release of etcd, such as `3.5.24`, or of a series, such as `3.5`.
package struct EtcdRelease: Sendable {
    /// The value of `store.release` for a real cluster whose release is not known.
    package static let unknown = "unknown"

    package let minor: Int
    package let patch: Int?

    /// Ignores a suffix such as `-rc.1`.
    package init?(_ text: String?) {
        guard let match = text?.prefixMatch(of: /3\.([0-9]{1,4})(?:\.([0-9]{1,4}))?/),
            let minor = Int(match.1)
        else { return nil }
        self.minor = minor
        self.patch = match.2.flatMap { Int($0) }
    }

    package func includes(_ version: String?) -> Bool {
        guard let other = EtcdRelease(version) else { return false }
        return other.minor == self.minor && (self.patch == nil || other.patch == self.patch)
    }

    /// A number that is smallest for the most similar version; of two equally distant ones, the newer wins.
    package func distance(to version: String) -> Int {
        guard let other = EtcdRelease(version) else { return .max }
        let offset = other.position - (self.patch == nil ? self.position + 9_999 : self.position)
        return abs(other.minor - self.minor) * 1_000_000_000 + abs(offset) * 2
            + (offset < 0 ? 1 : 0)
    }

    private var position: Int { self.minor * 10_000 + (self.patch ?? 0) }
}

extension ResolvedCluster {
    /// Whether it is the copy of a real cluster that may run another release.
    package var hasSubstituteRelease: Bool {
        self.release != nil
            && (!self.storeKind.has(.etcdRelease)
                || EtcdRelease(self.release)?.includes(self.version) != true)
    }
}
