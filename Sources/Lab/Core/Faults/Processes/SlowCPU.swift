/// A fault that lets processes run for only a share of the time.
public struct SlowCPU: FaultClass, Hashable {
    static let kinds: [FaultKind] = [.slowCPU]

    var targets: [Target]
    public let percent: Int

    var words: [String] { self.targets.map(\.description) + ["\(self.percent)%"] }
    var mechanism: FaultMechanism { .cpu }
    var isInstant: Bool { false }
    var keepsDown: Bool { false }
    var beginsAtRequest: Bool { false }
    var requirements: [Capability] { [.ownProcesses] }
    var suitsServices: Bool { true }

    func resolve(by resolver: inout TargetResolver) throws(UnfitFault) -> FaultAction {
        FaultAction(members: try resolver.members(of: self.targets))
    }

    func impair(_ cluster: inout Reachability, resolved: [String]) {}

    func conflicts(with other: any FaultClass) -> Bool {
        other is SlowCPU || other is ProcessFault || other.mayEndProcesses
    }
}

extension Fault {
    public var slowCPU: SlowCPU? { self.rules as? SlowCPU }
}

extension FaultKind {
    public static let slowCPU: FaultKind = FaultKind(
        "slow-cpu",
        operands: .members.then("PERCENT", "the share of the time, from 1% to 90%"),
        buttons: [.member("Slow CPU", "$1 share=10%", if: .running)],
        example: "@leader 10% --for 10s",
        summary: "Let member processes run for only a share of the time.",
        details:
            "Each process is stopped for the rest of every 100 ms, as under a container's CPU limit."
    ) { words throws(FaultSyntaxError) in
        let text = try words.lastWord("a percentage")
        guard text.last == "%", let percent = Int(text.dropLast()), (1...90).contains(percent)
        else {
            throw words.error("\"\(text)\" is not a whole percentage from 1% to 90%")
        }
        return Fault(.slowCPU, SlowCPU(targets: try words.targets(), percent: percent))
    } draw: { generator in
        Fault(.slowCPU, SlowCPU(targets: [generator.victim], percent: generator.measure / 4))
    }
}
