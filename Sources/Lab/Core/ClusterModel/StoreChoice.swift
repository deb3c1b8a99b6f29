/// A store as the command line and experiment files name it: `etcd`, `etcd@3.5.24` or `tern`.
package struct StoreChoice: Hashable, Sendable, CustomStringConvertible {
    package static let etcd = StoreChoice(.etcd)
    package static let tern = StoreChoice(.tern)
    /// The regular expression of its text.
    package static let pattern = #"tern|etcd(@3\.[0-9]+(\.[0-9]+(-[a-z]+\.[0-9]+)?(-[0-9]+)?)?)?"#
    package static let rule = "etcd, tern, or a release such as etcd@3.5.24"

    package let kind: StoreKind
    /// The release of etcd, with or without its patch level.
    package private(set) var version: String?

    package init(_ kind: StoreKind) { self.kind = kind }

    package init?(parsing text: String) {
        guard let match = text.wholeMatch(of: /(ternd?)|etcd(?:@(v?3\..*))?/) else { return nil }
        self.kind = match.1 == nil ? .etcd : .tern
        if let name = match.2 {
            guard let version = Self.version(named: String(name)) else { return nil }
            self.version = version
        }
    }

    /// The version in a name such as `3.5`, `v3.6.0-rc.3` or the image tag `3.5.24-0`.
    ///
    /// The last number of such a tag counts builds of the image, and is no part of the version.
    package static func version(named name: String) -> String? {
        let series = /v?([23]\.[0-9]{1,4})/
        let release = /v?([23]\.[0-9]{1,4}\.[0-9]{1,4}(?:-[a-z]+\.[0-9]+)?)(?:-[0-9]+)?/
        let match = name.wholeMatch(of: series) ?? name.wholeMatch(of: release)
        return match.map { String($0.1) }
    }

    package var description: String { self.kind.rawValue + (self.version.map { "@\($0)" } ?? "") }
}
