/// The arguments of a fault of one class, and the properties that planning, records and verdicts depend on.
///
/// Nothing has a default that affects a verdict, so the compiler lists everything a new class must decide.
protocol FaultClass: Hashable, Sendable {
    /// The kinds of the class.
    ///
    /// A new kind comes last, because the order affects the simulator's seeds.
    static var kinds: [FaultKind] { get }

    /// The targets, in the order written.
    var targets: [Target] { get set }
    var mechanism: FaultMechanism { get }
    /// The existing members among the targets that are given by name.
    var namedMembers: [String] { get }
    /// The arguments after the verb.
    var words: [String] { get }
    var isInstant: Bool { get }
    var keepsDown: Bool { get }
    /// Whether members stop serving when the fault is requested, before it is known to have taken effect.
    var beginsAtRequest: Bool { get }
    var requirements: [Capability] { get }
    /// Whether it can also hit a program or a dependency.
    var suitsServices: Bool { get }

    /// Resolves the targets to members or links.
    func resolve(by resolver: inout TargetResolver) throws(UnfitFault) -> FaultAction

    /// Applies the fault's effect on the quorum, given the `resolved` field of its record.
    func impair(_ cluster: inout Reachability, resolved: [String])

    /// Whether a nemesis must not start this fault while `other` is active.
    func conflicts(with other: any FaultClass) -> Bool
}

extension FaultClass {
    var namedMembers: [String] { self.targets.names }
    var suitsServices: Bool { false }

    /// Whether a member may be without a process while it lasts.
    var mayEndProcesses: Bool {
        self.keepsDown || [.full, .failedSync].contains((self as? DiskFault)?.effect)
    }
}

extension [Target] {
    /// The targets that are names rather than roles.
    var names: [String] {
        self.compactMap { if case .member(let name) = $0 { name } else { nil } }
    }
}
