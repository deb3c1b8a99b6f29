/// A fault that delays one thread at a point, while the rest of the process runs.
public struct ThreadDelay: FaultClass, Hashable {
    static let kinds: [FaultKind] = [.delay]

    var targets: [Target]
    /// In nanoseconds.
    public let latency: Int64
    public let point: CrashPoint

    var words: [String] {
        self.targets.map(\.description) + [SpanText.print(self.latency), "--at", "\(self.point)"]
    }
    var requirements: [Capability] { self.point.requirements }
    var mechanism: FaultMechanism { .thread }
    var isInstant: Bool { false }
    var keepsDown: Bool { false }
    var beginsAtRequest: Bool { false }

    func resolve(by resolver: inout TargetResolver) throws(UnfitFault) -> FaultAction {
        FaultAction(members: try resolver.members(of: self.targets))
    }

    func impair(_ cluster: inout Reachability, resolved: [String]) {}

    /// A process can have only one tracer, and must be running.
    func conflicts(with other: any FaultClass) -> Bool {
        other is ThreadDelay || other is ProcessFault || other is SlowCPU || other is ClockFault
            || other.mayEndProcesses
    }
}

extension Fault {
    /// Holds each thread of a member that reaches a point, for so many nanoseconds.
    package static func delay(_ target: Target, by latency: Int64, at point: CrashPoint) -> Fault {
        Fault(.delay, ThreadDelay(targets: [target], latency: latency, point: point))
    }

    public var threadDelay: ThreadDelay? { self.rules as? ThreadDelay }

    /// The point at which it holds a thread.
    public var crashPoint: CrashPoint? { self.process?.point ?? self.threadDelay?.point }

    /// The same fault at another point; only a fault that can also act at once may have none.
    func at(_ point: CrashPoint?) -> Fault {
        if let process = self.process {
            return Fault(self.kind, ProcessFault(process.effect, process.targets, at: point))
        }
        guard let delay = self.threadDelay, let point else { return self }
        return Fault(
            self.kind,
            ThreadDelay(targets: delay.targets, latency: delay.latency, point: point)
        )
    }
}

extension FaultKind {
    public static let delay: FaultKind = FaultKind(
        "delay",
        operands: .member.then("LATENCY", "a time such as 200ms"),
        options: [
            FaultOption(
                name: "at",
                value: "point",
                help: "The crash point at which threads are held, as for kill.",
                isRequired: true
            )
        ],
        traits: [.stalls, .actsOnlyAtPoint, .excludesLaterFaults],
        buttons: [],
        example: "n1 200ms --at @apply --for 5s",
        summary: "Delay one thread of a member at a function or a system call.",
        details:
            "Each thread that reaches the point is held in turn, while the others run. This widens a race."
    ) { words throws(FaultSyntaxError) in
        guard let point = try words.option("--at", "a crash point").map(CrashPoint.init(parsing:))
        else { throw words.error("--at is missing") }
        let (target, latency) = (try words.target(), try SpanText.parse(words.word("a latency")))
        guard latency > 0 else { throw words.error("the latency must be greater than zero") }
        guard [target].names.count == 1 || [.leader, .any, .trigger].contains(target) else {
            throw words.error("it takes one member: a name, @leader or @any")
        }
        return .delay(target, by: latency, at: point)
    } draw: { generator in
        let usual = Int64(generator.measure) * (generator.flip ? 10_000_000 : 1_000_000)
        return .delay(
            generator.victim,
            by: generator.latency(usually: usual),
            at: generator.isOnService ? .anySync : .group(.apply)
        )
    }
}
