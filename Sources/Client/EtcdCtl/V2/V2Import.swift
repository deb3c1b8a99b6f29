import Basics
import Glibc
import Platform

/// `import`, which older versions of etcdctl had: the keys of a store's JSON dump, written one by one.
enum V2Import {
    private static let file = Option("snap", .text("FILE"), "JSON dump in the format of etcd 0.4.")
    private static let hidden = Option(
        "hidden",
        .list("KEYS"),
        "Hidden keys and directories to include."
    )
    private static let clients = Option(
        "c",
        .integer,
        "Number of concurrent writes.",
        standard: "10"
    )

    /// Seconds that a key with a TTL has at least, so that it does not expire while the others follow.
    private static let ttlMin = 300

    private struct Key: Sendable {
        let path: String
        let value: String
        let ttl: Int?
    }

    static let command = Command(
        name: "import",
        summary: "Import keys from a JSON dump of a v2 store",
        details: "Keys with a TTL get at least five minutes. Empty directories are skipped.",
        example: "import --snap store.json",
        options: [file, hidden, clients]
    ) { invocation in
        let path = invocation.text(file)
        guard !path.isEmpty else { throw Failure(bare: "no snapshot file provided (use --snap)") }
        let text = try TextDecoder.string(Files.read(path, bytesMax: 1 << 30))
        guard let root = JSONText(reading: Array(text.utf8))?["Root"], !root.isNull else {
            throw Failure(
                bare: """
                    \(path) is not a JSON dump of a v2 store; for a database, use `snapshot \
                    restore`
                    """
            )
        }
        let wanted = invocation.list(hidden).map { V2Client.canonical(Array($0.utf8)) }
        let all = keys(below: root, wanted: wanted)
        let (client, count) = (
            try V2Client(invocation), Int(min(max(1, invocation.integer(clients)), 100))
        )
        Console.print("starting to import snapshot \(path) with \(count) clients")
        try await withThrowingDiscardingTaskGroup { group in
            for first in 0..<count {
                group.addTask {
                    for place in stride(from: first, to: all.count, by: count) {
                        try Task.checkCancellation()
                        let key = all[place]
                        let form = [
                            ("value", Array(key.value.utf8)),
                            ("ttl", key.ttl.map { Array("\($0)".utf8) }),
                        ]
                        _ = try await client.key("PUT", Array(key.path.utf8), form: form)
                    }
                }
            }
        }
        Console.print("finished importing \(all.count) keys")
    }

    /// `wanted` are the paths below which a hidden name on the way does not count.
    private static func keys(below node: JSONText, wanted: [[ArraySlice<UInt8>]]) -> [Key] {
        let path = node["Path"].text
        let names = V2Client.canonical(Array(path.utf8))
        if names.last?.first == UInt8(ascii: "_"),
            !wanted.contains(where: { $0.starts(with: names) })
        {
            return []
        }
        guard case .object(let children) = node["Children"] else {
            return [
                Key(
                    path: path,
                    value: node["Value"].text,
                    ttl: self.ttl(until: node["ExpireTime"].text)
                )
            ]
        }
        return children.flatMap { self.keys(below: $0.1, wanted: wanted) }
    }

    /// Nil for Go's zero time, in the year 1, which stands for never.
    private static func ttl(until moment: String) -> Int? {
        let numbers = moment.prefix(19).split { !$0.isNumber }.compactMap { Int32($0) }
        guard numbers.count == 6, numbers[0] > 1970 else { return nil }
        var time = tm()
        (time.tm_year, time.tm_mon, time.tm_mday) = (numbers[0] - 1900, numbers[1] - 1, numbers[2])
        (time.tm_hour, time.tm_min, time.tm_sec) = (numbers[3], numbers[4], numbers[5])
        let zone = moment.suffix(6)
        let parts = zone.dropFirst().split(separator: ":").compactMap { Int($0) }
        let sign = zone.first == "+" ? 1 : zone.first == "-" ? -1 : 0
        let offset = parts.count == 2 ? sign * (parts[0] * 60 + parts[1]) * 60 : 0
        return max(self.ttlMin, timegm(&time) - offset - Int(MonotonicClock.wallSeconds()))
    }
}
