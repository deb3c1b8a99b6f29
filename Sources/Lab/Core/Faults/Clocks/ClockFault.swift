import Basics

/// A jump or a drift of the clocks that members' processes read.
public struct ClockFault: FaultClass, Hashable {
    public static let kinds: [FaultKind] = [.clock]
    fileprivate static let rates = 0.1...10.0
    /// Each jump stops the process for a moment.
    fileprivate static let strobeMin: Int64 = 10_000_000

    public internal(set) var targets: [Target]
    /// In nanoseconds; a negative jump moves only the wall clock.
    public var jump: Int64 = 0
    /// The speed relative to the true time.
    public var rate = 1.0
    /// The nanoseconds after which the wall clock jumps back or forth again; nil for a single jump.
    public var strobe: Int64?

    var words: [String] {
        self.targets.map(\.description) + (self.jump == 0 ? [] : [self.jumpText])
            + (self.rate == 1 ? [] : ["--rate", "\(self.rate)"])
            + (self.strobe.map { ["--strobe", SpanText.print($0)] } ?? [])
    }

    /// The jump of the monotonic clocks of a store with etcd's API, in nanoseconds.
    package var monotonicJump: Int64 { self.strobe == nil ? max(0, self.jump) : 0 }

    private var jumpText: String { (self.jump < 0 ? "-" : "+") + SpanText.print(abs(self.jump)) }

    var mechanism: FaultMechanism { .clock }
    var isInstant: Bool { false }
    var keepsDown: Bool { false }
    var beginsAtRequest: Bool { false }
    var requirements: [Capability] { [.ownProcesses, .clocks] }
    /// A drift would have to reach every relative wait too.
    var requirementsOnService: [Capability] {
        self.rate == 1 ? [.ownProcesses, .clockCalls] : [.etcdAPI]
    }

    func resolve(by resolver: inout TargetResolver) throws(UnfitFault) -> FaultAction {
        FaultAction(members: try resolver.members(of: self.targets))
    }

    func impair(_ cluster: inout Reachability, resolved: [String]) {}

    func conflicts(with other: any FaultClass) -> Bool {
        other is ClockFault || other.mayEndProcesses
    }
}

extension Fault {
    /// Its arguments if it is a clock fault.
    public var clock: ClockFault? { self.rules as? ClockFault }

    package var isStrobe: Bool { self.clock?.strobe != nil }
}

extension FaultKind {
    public static let clock: FaultKind = FaultKind(
        "clock",
        operands: .members.then("[+TIME|-TIME]", "a jump such as +30s or -5m"),
        options: [
            FaultOption(
                name: "rate",
                value: "factor",
                help: "Speed of the clocks, from 0.1 to 10."
            ),
            FaultOption(
                name: "strobe",
                value: "time",
                help: "Move the wall clock back and forth by the jump, at this interval."
            ),
        ],
        traits: [.shiftsClocks],
        buttons: [.member("Clock jump", "$1 jump=+30s", if: .running)],
        example: "@leader +30s --for 10s",
        summary: "Make the clocks of member processes jump or drift.",
        details: """
            In a store with etcd's API, a forward jump and a drift affect the wall clock and the monotonic \
            clocks, and a backward jump only the wall clock. A system takes only jumps, which move the wall \
            clock of all of a member's processes. The machine's clock does not change.
            """
    ) { words throws(FaultSyntaxError) in
        let (rate, strobe) = (try words.clockRate(), try words.clockStrobe())
        let jump = try words.clockJump()
        guard strobe == nil || jump != 0 && rate == 1 else {
            throw words.error("--strobe needs a jump such as +30s, and takes no --rate")
        }
        guard jump != 0 || rate != 1 else {
            throw words.error("give a jump with its sign, such as +30s, or a --rate other than 1")
        }
        return Fault(
            .clock,
            ClockFault(targets: try words.targets(), jump: jump, rate: rate, strobe: strobe)
        )
    } draw: { generator in
        var clock = ClockFault(targets: [generator.victim])
        if generator.flip || generator.isOnService {
            let milliseconds: [Int64] = [10, 300, -300, -20_000]
            clock.jump =
                Int64(generator.measure) * milliseconds[generator.random.below(4)] * 1_000_000
            if generator.strobesClocks, generator.random.chance(0.5) {
                clock.strobe = generator.random.timeOnLogScale(
                    in: ClockFault.strobeMin...32 * ClockFault.strobeMin
                )
            }
        } else {
            clock.rate = [0.25, 0.5, 0.9, 1.1, 1.5, 4][generator.random.below(6)]
        }
        return Fault(.clock, clock)
    }
}

extension FaultWords {
    fileprivate mutating func clockRate() throws(FaultSyntaxError) -> Double {
        guard let text = try self.option("--rate", "a factor such as 1.5") else { return 1 }
        guard let rate = Double(text), ClockFault.rates.contains(rate) else {
            throw self.error("the rate must be a number from 0.1 to 10, not \"\(text)\"")
        }
        return rate
    }

    fileprivate mutating func clockStrobe() throws(FaultSyntaxError) -> Int64? {
        guard let text = try self.option("--strobe", "a time such as 50ms") else { return nil }
        let interval = try SpanText.parse(text)
        guard interval >= ClockFault.strobeMin else {
            throw self.error("--strobe takes \(SpanText.print(ClockFault.strobeMin)) or more")
        }
        return interval
    }

    fileprivate mutating func clockJump() throws(FaultSyntaxError) -> Int64 {
        let text = self.word { ["+", "-", "−"].contains($0.first) && !$0.hasPrefix("--") }
        guard let text else { return 0 }
        return try SpanText.parse(text.dropFirst()) * (text.first == "+" ? 1 : -1)
    }
}
