public enum ProcessEffect: Hashable, Sendable {
    /// It gets a signal that ends it, and stays down until the fault is healed.
    case signal(Int32)
    /// It is stopped gracefully, and stays down until the fault is healed.
    case stop
    case freeze
    case restart
}

/// A fault that ends or freezes member processes.
public struct ProcessFault: FaultClass, Hashable {
    public static let kinds: [FaultKind] = [.kill, .stop, .pause, .restart]

    public let effect: ProcessEffect
    public internal(set) var targets: [Target]
    /// The crash point that it waits for, if any.
    public let point: CrashPoint?

    init(_ effect: ProcessEffect, _ targets: [Target], at point: CrashPoint? = nil) {
        self.effect = effect
        self.targets = targets
        self.point = point
    }

    var words: [String] {
        self.targets.map(\.description) + self.effect.words
            + (self.point.map { ["--at", "\($0)"] } ?? [])
    }

    var requirements: [Capability] { self.point?.requirements ?? [] }

    var suitsServices: Bool { self.point == nil }
    var mechanism: FaultMechanism { self.point == nil ? .process : .crashPoint }
    var isInstant: Bool { self.effect == .restart }

    var keepsDown: Bool {
        switch self.effect {
        case .signal, .stop: true
        case .freeze, .restart: false
        }
    }

    /// A graceful stop has taken effect when its last member has exited, which may take seconds.
    var beginsAtRequest: Bool {
        switch self.effect {
        case .stop, .restart: true
        case .signal, .freeze: false
        }
    }

    func resolve(by resolver: inout TargetResolver) throws(UnfitFault) -> FaultAction {
        FaultAction(members: try resolver.processes(of: self.targets))
    }

    func impair(_ cluster: inout Reachability, resolved: [String]) {
        switch self.effect {
        case .freeze: cluster.frozen.formUnion(resolved)
        case .signal, .stop, .restart: cluster.down.formUnion(resolved)
        }
    }

    func conflicts(with other: any FaultClass) -> Bool {
        other is ProcessFault || other.mayEndProcesses
    }
}

extension Fault {
    /// Its arguments if it is a process fault.
    public var process: ProcessFault? { self.rules as? ProcessFault }
}

extension ProcessEffect {
    fileprivate var words: [String] {
        guard case .signal(let number) = self, number != 9 else { return [] }
        return ["--signal", Signals.name(of: number)]
    }
}
