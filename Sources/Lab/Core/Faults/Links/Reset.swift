extension Fault {
    /// Resets the open connections between two ends, once.
    public static func reset(_ one: Target, _ other: Target) -> Fault {
        Fault(.reset, LinkFault(.reset, .between([one], [other], oneWay: false)))
    }
}

extension FaultKind {
    public static let reset: FaultKind = FaultKind(
        "reset",
        operands: .link,
        buttons: [.link("Reset connections")],
        example: "n1 n2",
        summary: "Reset the open connections between members or clients once."
    ) { words throws(FaultSyntaxError) in
        let (one, other) = try words.pair()
        return Fault(.reset, LinkFault(.reset, .between(one, other, oneWay: false)))
    } draw: { generator in
        generator.pair.map { .reset($0, $1) }
    }
}
