extension Fault {
    public static func cut(_ one: Target, _ other: Target, oneWay: Bool) -> Fault {
        Fault(.cut, LinkFault(.hold, .between([one], [other], oneWay: oneWay)))
    }
}

extension FaultKind {
    public static let cut: FaultKind = FaultKind(
        "cut",
        operands: .link,
        options: [.oneWay],
        buttons: [
            .link("Cut"), .link("Cut $1 → $2", "$1 $2 --one-way"),
            .link("Cut $2 → $1", "$2 $1 --one-way"),
        ],
        example: "n1 n2 --one-way --for 10s",
        summary: "Block all traffic between members or clients.",
        details: """
            Behind proxies, data is buffered and delivered when the cut is healed, and connections whose \
            sender timed out are reset. With links: netns and between hosts, packets are dropped.
            """
    ) { words throws(FaultSyntaxError) in
        let oneWay = words.flag("--one-way")
        let (one, other) = try words.pair()
        return Fault(.cut, LinkFault(.hold, .between(one, other, oneWay: oneWay)))
    } draw: { generator in
        generator.pair.map { .cut($0, $1, oneWay: generator.flip) }
    }
}
