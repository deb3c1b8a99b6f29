import Basics

/// Scalars that carry a unit, as people write them in cluster and experiment files.
package enum Quantity {
    /// What a duration looks like, in the regular expressions that JSON schema and Swift share.
    package static let durationPattern = "([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+"
    package static let bytesPattern = "[0-9]+(\\.[0-9]+)?(B|kB|KB|MB|GB|KiB|MiB|GiB)"

    private static let sizes = QuantityParser([
        ("B", 1), ("kB", 1_000), ("KB", 1_000), ("MB", 1_000_000), ("GB", 1_000_000_000),
        ("KiB", 1 << 10), ("MiB", 1 << 20), ("GiB", 1 << 30),
    ])

    /// The span of time that `text` spells, such as `500ms`, `2s` or `1m30s`; nil when it spells none.
    package static func duration(parsing text: String) -> Duration? {
        guard Self.isWritten(text), let total = QuantityParser.spans.total(of: text) else {
            return nil
        }
        // Half the 64-bit limit, so that two can be added; nobody waits for 146 years.
        guard total < Int128(4.6e18) else { return nil }
        return .nanoseconds(Int64(total))
    }

    /// The number of bytes that `text` spells, such as `64MiB`; nil when it spells none.
    package static func bytes(parsing text: String) -> Int? {
        guard Self.isWritten(text), Self.sizes.thousandths(of: text)?.count == 1,
            let total = Self.sizes.total(of: text), total < Int128(9.2e18)
        else { return nil }
        return Int(total)
    }

    /// A size for people, in the decimal units of etcdctl: `504 MB`, `2.1 GB`.
    package static func text(ofBytes bytes: Int) -> String {
        for (unit, size) in [("GB", 1_000_000_000), ("MB", 1_000_000), ("kB", 1_000)]
        where bytes >= size {
            let tenths = (bytes / (size / 100) + 5) / 10
            return tenths < 100
                ? "\(tenths / 10).\(tenths % 10) \(unit)" : "\((tenths + 5) / 10) \(unit)"
        }
        return "\(bytes) B"
    }

    /// Whether every point stands between digits: `.5` and `1.` are numbers too, but the patterns
    /// refuse them.
    private static func isWritten(_ text: String) -> Bool {
        text.split { !$0.isNumber && $0 != "." }.allSatisfy { $0.first != "." && $0.last != "." }
    }
}
