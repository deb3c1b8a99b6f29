extension Fault {
    /// Delays every byte between two ends, both ways, in milliseconds.
    public static func slow(
        _ one: Target,
        _ other: Target,
        latencyMilliseconds latency: Double,
        jitterMilliseconds jitter: Double
    ) -> Fault {
        let delay = LinkEffect.delay(
            latency: Int64((latency * 1_000_000).rounded()),
            jitter: Int64((jitter * 1_000_000).rounded())
        )
        return Fault(.slow, LinkFault(delay, .between([one], [other], oneWay: false)))
    }
}

extension FaultKind {
    public static let slow: FaultKind = FaultKind(
        "slow",
        operands: .link.then(
            "LATENCY[±JITTER]",
            "a one-way latency such as 80ms, which adds twice as much to a round trip"
        ),
        buttons: [.link("Delay", "$1 $2 latency=200ms")],
        example: "n1 n2 80ms+-20ms --for 30s",
        summary: "Add latency between members or clients, in both directions.",
        details:
            "The latency applies to each direction and may include jitter: 80ms,"
            + " 80ms±20ms or 80ms+-20ms."
    ) { words throws(FaultSyntaxError) in
        let (one, other) = try words.pair()
        return Fault(.slow, LinkFault(try words.latency(), .between(one, other, oneWay: false)))
    } draw: { drawing in
        drawing.pair.map { one, other in
            .slow(
                one,
                other,
                latencyMilliseconds: Double(drawing.measure),
                jitterMilliseconds: drawing.flip ? Double(drawing.measure / 2) : 0
            )
        }
    }
}
