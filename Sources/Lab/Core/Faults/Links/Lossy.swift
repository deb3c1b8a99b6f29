extension FaultKind {
    public static let lossy: FaultKind = FaultKind(
        "lossy",
        operands: .link.then("PERCENT", "the share of packets to drop"),
        options: [.oneWay],
        buttons: [.link("Lose packets", "$1 $2 percent=20%")],
        example: "n1 n2 20% --for 30s",
        summary: "Drop a share of the packets between members or clients.",
        details: """
            Each packet in each direction is dropped with that probability, from 0.1% to 99.9%. The \
            cluster needs network namespaces: start it with tern up --links netns.
            """
    ) { words throws(FaultSyntaxError) in
        let oneWay = words.flag("--one-way")
        let percentage = words.word { $0.hasSuffix("%") }
        let (one, other) = try words.pair()
        let text = if let percentage { percentage } else { try words.word("a percentage") }
        let loss = try words.loss(text)
        return Fault(.lossy, LinkFault(loss, .between(one, other, oneWay: oneWay)))
    } draw: { generator in
        generator.pair.map { one, other in
            // 5% to 50%, in steps of 5.
            let loss = LinkEffect.lose(permille: (generator.measure + 10) / 20 * 50)
            return Fault(.lossy, LinkFault(loss, .between([one], [other], oneWay: false)))
        }
    }
}

extension FaultWords {
    /// The percent sign is required, because 0.2 could mean 20% or 0.2%.
    fileprivate func loss(_ text: String) throws(FaultSyntaxError) -> LinkEffect {
        let parts = text.dropLast().split(separator: ".", omittingEmptySubsequences: false)
        guard text.last == "%", parts.count == 1 || parts.count == 2 && parts[1].count == 1,
            let permille = Int(parts[0] + (parts.count == 2 ? parts[1] : "0"))
        else {
            throw self.error(
                "\"\(text)\" is not a percentage with at most one decimal, such as 20% or 0.5%"
            )
        }
        guard (1...999).contains(permille) else {
            throw self.error(
                "the loss must be from 0.1% to 99.9%, not \(text) (cut drops all packets)"
            )
        }
        return .lose(permille: permille)
    }
}
