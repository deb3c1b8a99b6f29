extension Fault {
    public static func cut(_ one: Target, _ other: Target, oneWay: Bool) -> Fault {
        Fault(.cut, .links(.hold, .between([one], [other], oneWay: oneWay)))
    }
}

extension FaultDefinition {
    static let cut = FaultDefinition(
        arguments: "A B [--one-way]",
        example: "n1 n2 --one-way --for 10s",
        summary: "Stops every byte between two ends.",
        details: """
            Bytes are held, not lost: they are delivered when the cut heals. Connections whose sender gave \
            up meanwhile are reset. With --one-way only what the first end sends to the second is stopped.
            """
    ) { words throws(FaultSyntaxError) in
        let oneWay = words.flag("--one-way")
        let (one, other) = try words.pair()
        return Fault(.cut, .links(.hold, .between(one, other, oneWay: oneWay)))
    } draw: { drawing in
        drawing.pair.map { .cut($0, $1, oneWay: drawing.flip) }
    }
}
