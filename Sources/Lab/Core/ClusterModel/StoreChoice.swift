/// A store as the command line and experiment files name it: `etcd`, `etcd@3.5.24` or `tern`.
package struct StoreChoice: Hashable, Sendable, CustomStringConvertible {
    package static let etcd = StoreChoice(.etcd)
    package static let tern = StoreChoice(.tern)
    /// The regular expression of its text.
    package static let pattern = #"tern|etcd(@3\.[0-9]+(\.[0-9]+)?)?"#
    package static let rule = "etcd, tern, or a release such as etcd@3.5.24"

    package let kind: StoreKind
    /// The release of etcd, with or without its patch level.
    package private(set) var version: String?

    package init(_ kind: StoreKind) { self.kind = kind }

    package init?(parsing text: String) {
        guard let match = text.wholeMatch(of: /(ternd?)|etcd(?:@v?(3\.[0-9]+(?:\.[0-9]+)?))?/)
        else {
            return nil
        }
        self.kind = match.1 == nil ? .etcd : .tern
        self.version = match.2.map(String.init)
    }

    package var description: String { self.kind.rawValue + (self.version.map { "@\($0)" } ?? "") }
}
