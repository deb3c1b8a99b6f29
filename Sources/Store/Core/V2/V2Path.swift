/// The place of a node: names behind slashes, none of them empty, `.` or `..`.
///
/// Bytes, because Swift takes some different strings for equal, and Go does not.
public struct V2Path: Hashable, Comparable, Sendable, CustomStringConvertible {
    public let bytes: [UInt8]

    public static let root = V2Path("/")
    /// Members and version.
    public static let cluster = V2Path("/0")
    /// What clients see as `/`.
    public static let keys = V2Path("/1")
    /// Users and roles.
    public static let accounts = V2Path("/2")

    static let slash = UInt8(ascii: "/")

    public init(_ text: String) { self.init(cleaning: Array(text.utf8)) }

    /// Cleans a text as Go's `path.Clean` does behind a slash.
    public init(cleaning text: [UInt8]) {
        var names: [ArraySlice<UInt8>] = []
        for name in text.split(separator: Self.slash) where !name.elementsEqual(".".utf8) {
            if name.elementsEqual("..".utf8) { _ = names.popLast() } else { names.append(name) }
        }
        var bytes: [UInt8] = []
        for name in names {
            bytes.append(Self.slash)
            bytes += name
        }
        self.bytes = bytes.isEmpty ? [Self.slash] : bytes
    }

    private init(clean bytes: [UInt8]) { self.bytes = bytes }

    /// The place that `text` names when this one is taken for the root; it is never above it.
    public func appending(_ text: some Sequence<UInt8>) -> V2Path {
        let below = V2Path(cleaning: Array(text))
        if below.isRoot { return self }
        return self.isRoot ? below : V2Path(clean: self.bytes + below.bytes)
    }

    public func appending(_ text: String) -> V2Path { self.appending(text.utf8) }

    public var description: String { String(decoding: self.bytes, as: UTF8.self) }

    public var name: ArraySlice<UInt8> { self.bytes[(self.lastSlash + 1)...] }

    /// How many names it has.
    public var depth: Int { self.isRoot ? 0 : self.bytes.count { $0 == Self.slash } }

    /// Whether it is `other` or below it.
    public func isWithin(_ other: V2Path) -> Bool {
        guard self.bytes.starts(with: other.bytes) else { return false }
        return other.isRoot || self.bytes.count == other.bytes.count
            || self.bytes[other.bytes.count] == Self.slash
    }

    public static func < (left: V2Path, right: V2Path) -> Bool {
        left.bytes.lexicographicallyPrecedes(right.bytes)
    }

    var isRoot: Bool { self.bytes.count == 1 }

    /// Left out of listings, and of watches from above.
    var isHidden: Bool { self.name.first == UInt8(ascii: "_") }

    var parent: V2Path? {
        guard !self.isRoot else { return nil }
        return V2Path(clean: Array(self.bytes[..<max(1, self.lastSlash)]))
    }

    /// The places from below the root down to itself, each made when it is asked for.
    var descent: some Sequence<V2Path> {
        let bytes = self.bytes
        return (1...bytes.count).lazy.filter { $0 == bytes.count || bytes[$0] == Self.slash }
            .map { V2Path(clean: Array(bytes[..<$0])) }
    }

    private var lastSlash: Int { self.bytes.lastIndex(of: Self.slash) ?? 0 }

    /// A text as clients see it: etcd takes the root of their keys off paths and causes alike.
    static func shown(_ text: [UInt8]) -> [UInt8] {
        text.starts(with: Self.keys.bytes) ? Array(text.dropFirst(Self.keys.bytes.count)) : text
    }
}
