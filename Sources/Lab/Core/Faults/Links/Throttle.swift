extension Fault {
    /// Limits the bytes per second between two ends, each way.
    public static func throttle(
        _ one: Target,
        _ other: Target,
        bytesPerSecond rate: Int
    ) -> Fault {
        let limit = LinkEffect.limit(bytesPerSecond: rate)
        return Fault(.throttle, LinkFault(limit, .between([one], [other], oneWay: false)))
    }
}

extension FaultKind {
    public static let throttle: FaultKind = FaultKind(
        "throttle",
        operands: .link.then("RATE", "a bandwidth"),
        buttons: [.link("Throttle", "$1 $2 rate=1mbit")],
        example: "n1 n2 1mbit --for 30s",
        summary: "Limit the bandwidth between members or clients, in each direction.",
        details: "Example rates: 1mbit, 64kB/s."
    ) { words throws(FaultSyntaxError) in
        let (one, other) = try words.pair()
        let limit = LinkEffect.limit(bytesPerSecond: try Rate.parse(words.word("a rate")))
        return Fault(.throttle, LinkFault(limit, .between(one, other, oneWay: false)))
    } draw: { generator in
        generator.pair.map { .throttle($0, $1, bytesPerSecond: generator.measure * 1_000) }
    }
}
