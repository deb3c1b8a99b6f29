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

    /// Holds messages between all members for up to so many nanoseconds.
    package static func reorder(upTo latency: Int64, duplicates: Bool) -> Fault {
        let effect = LinkEffect.reorder(latency: latency, duplicates: duplicates)
        return Fault(.slow, LinkFault(effect, .between([.all], [.all], oneWay: false)))
    }
}

extension FaultKind {
    public static let slow: FaultKind = FaultKind(
        "slow",
        operands: .link.then(
            "LATENCY[±JITTER]",
            "a one-way latency such as 80ms, which adds twice as much to a round trip"
        ),
        options: [
            FaultOption(
                name: "reorder",
                help: "Hold only some datagrams and connections, so that others overtake them."
            ),
            FaultOption(
                name: "duplicate",
                help: "With --reorder, deliver some datagrams between members twice."
            ),
        ],
        buttons: [.link("Delay", "$1 $2 latency=200ms")],
        example: "n1 n2 80ms+-20ms --for 30s",
        summary: "Add latency between members or clients, in both directions.",
        details:
            "The latency applies to each direction and may include jitter: 80ms,"
            + " 80ms±20ms or 80ms+-20ms. With --reorder it is the longest hold, and the cluster needs links: netns."
    ) { words throws(FaultSyntaxError) in
        let (reorders, duplicates) = (words.flag("--reorder"), words.flag("--duplicate"))
        let (one, other) = try words.pair()
        let links = Topology.between(one, other, oneWay: false)
        let delay = LinkFault(try words.latency(), links)
        if duplicates, !reorders { throw words.error("--duplicate needs --reorder") }
        // A request that takes effect twice would look like a bug of the system.
        if duplicates, delay.hasClients { throw words.error("--duplicate is only for members") }
        guard reorders else { return Fault(.slow, delay) }
        guard case .delay(let latency, jitter: 0) = delay.effect else {
            throw words.error("--reorder draws each hold, and takes no jitter")
        }
        return Fault(.slow, LinkFault(.reorder(latency: latency, duplicates: duplicates), links))
    } draw: { generator in
        let milliseconds =
            generator.latency(usually: Int64(generator.measure) * 1_000_000) / 1_000_000
        return generator.pair.map { one, other in
            .slow(
                one,
                other,
                latencyMilliseconds: Double(milliseconds),
                jitterMilliseconds: generator.flip ? Double(milliseconds / 2) : 0
            )
        }
    }
}
