/// Draws schedules of faults: the same nemesis, members and seed give the same schedule everywhere.
///
/// It draws concrete members wherever the choice does not depend on the run, and `@leader` where it
/// does. Process faults never overlap each other: a killed process cannot be paused, and two dead
/// members of three are a different experiment, which an explicit schedule can ask for. A link fault
/// may overlap anything but a link fault that touches the same pair: two isolations could end the
/// quorum. Connections are reset only while nothing else is wrong, because beside a dead member or a
/// cut there may be none.
///
/// A dense nemesis, which has a `failover`, also hits several members with one fault, and overlaps
/// process faults on different members. All its steps are optional.
///
/// This is the only generator of schedules. A search draws its settings, some of which no file can give.
public struct Nemesis: Codable, Hashable, Sendable {
    public struct Choice: Codable, Hashable, Sendable {
        public var kind: FaultKind
        /// How often it is drawn, relative to the others; 0 for never.
        public var weight: Int
        /// How long it lasts, in nanoseconds, where that differs from the nemesis's range.
        public var duration: ClosedRange<Int64>?
        /// If set, its steps wait for this, and hit the member that meets it.
        package var condition: FaultCondition?
        /// True for an operation of a dense nemesis that starts only under a fault, and waits for no member.
        package var isDuringFaults: Bool?

        public init(_ kind: FaultKind, weight: Int, duration: ClosedRange<Int64>? = nil) {
            self.kind = kind
            self.weight = weight
            self.duration = duration
        }
    }

    /// A step before the drawn ones.
    package enum Opening: Codable, Hashable, Sendable {
        /// A short delay at any function, which shows whether the program allows that.
        case functionTrial
        /// An isolation that ends when the member needs a snapshot.
        case snapshot
    }

    /// A fault of all links between the members, under which a dense nemesis draws its other faults.
    package enum Network: Codable, Hashable, Sendable {
        case reordered
        /// A round trip takes about as long as an election may, so that answers come in later terms.
        case slow
    }

    /// A few faults that a dense nemesis repeats, in place of its choices.
    package enum Pattern: Codable, Hashable, Sendable {
        /// A member is isolated and healed while one of its threads is held at this point.
        case heldThread(CrashPoint)
        /// Faults of this kind take down the leader and later the others, and end at about the same time.
        case staggeredOutage(FaultKind)
        /// One majority follows another, and the only member of both loses power between them.
        case changingMajority
    }

    /// The files that only a defragmentation of etcd writes.
    package static let defragmentationCopy = "db.tmp*"

    /// What it draws from; the order matters to the drawn schedule.
    public var choices: [Choice]
    /// The time between the starts of two faults, in nanoseconds.
    public var interval: ClosedRange<Int64>
    /// How long a fault lasts, in nanoseconds.
    public var duration: ClosedRange<Int64>
    /// The most faults at the same time, from 1.
    public var overlap: Int
    /// How long before the end every fault is healed, in nanoseconds.
    public var quiet: Int64
    /// The crash points from which kills and pauses choose; a nil element means no point.
    public var crashPoints: [CrashPoint?]?
    /// The services from which faults choose their target; a nil element stands for the members.
    public var targets: [Target?]?
    /// True for a store without a leader.
    public var avoidsLeader: Bool?
    /// The services whose links cannot be cut.
    public var dependencies: [String]?
    /// The releases for upgrades and downgrades; the members start on the first.
    public var releases: [PlannedRelease]?
    /// The probability that a fault hits the member of the previous one.
    public var affinity: Double?
    /// The service that operations change; nil for a store with etcd's API.
    public var service: PlannedService?
    /// The time of a failover in nanoseconds, of which its times are multiples; nil unless it is dense.
    public private(set) var failover: Int64?
    package var network: Network?
    /// Whether it ends by deposing the leader once for each member, if it is dense.
    package var rotatesLeader = false
    /// Whether half of its clock jumps are strobes.
    package var strobesClocks = false
    /// Whether a dense nemesis ends only one process at a time, for a system that keeps its data in memory.
    package var endsOneAtATime = false
    /// Whether a dense nemesis sometimes cuts off all clients, so that its faults also hit idle members.
    package var cutsOffClients = false
    package var opening: Opening?
    package var pattern: Pattern?
    /// The pattern of the files to which its disk faults are limited.
    package var diskFile: String?
    /// The time of its first step in nanoseconds; nil for one interval.
    package var start: Int64?
    /// The most steps that it draws from its choices; outside a sequence, they are then optional.
    package var stepsMax: Int?
    /// Whether it tries its choices in their order, so that a few steps have each of them.
    package var takesChoicesInTurn = false
    /// If set, steps follow each other with so many nanoseconds between them, and the run's length is ignored.
    package var gap: Int64?
    /// Whether a sequence may end with a start of all members, which tests their files.
    package var endsWithStart = false
    /// In a sequence, a fault of this length on `@holder` lasts until the lease has expired instead.
    package var leaseLength: Int64?
    /// Whether a fault may start too late for its least length, as the simulator's seeds expect.
    package var startsFaultsUntilEnd = false

    public init(
        choices: [Choice],
        interval: ClosedRange<Int64> = 2_000_000_000...6_000_000_000,
        duration: ClosedRange<Int64> = 2_000_000_000...8_000_000_000,
        overlap: Int = 2,
        quiet: Int64 = 5_000_000_000
    ) {
        precondition(overlap >= 1, "an overlap of \(overlap) allows no fault")
        self.choices = choices
        self.interval = interval
        self.duration = duration
        self.overlap = overlap
        self.quiet = quiet
    }

    /// The faults of Jepsen's usual mix: kills, pauses, partitions and clocks.
    package static let standardChoices = [
        Choice(.kill, weight: 4), Choice(.pause, weight: 4), Choice(.isolate, weight: 3),
        Choice(.split, weight: 1), Choice(.bridge, weight: 1), Choice(.ring, weight: 1),
        Choice(.clock, weight: 2),
    ]

    /// The time that the shortest of its faults needs before the quiet end, in nanoseconds.
    var durationMin: Int64 {
        self.choices.filter { $0.weight > 0 }
            .map { $0.kind.sample?.isInstant == true ? 0 : self.durationMin(of: $0) }.min() ?? 0
    }

    func durationMin(of choice: Choice) -> Int64 {
        self.startsFaultsUntilEnd ? 0 : (choice.duration ?? self.duration).lowerBound
    }

    /// Makes it dense: a fault begins about once in a failover, and lasts for up to three.
    package mutating func pace(failover: Int64) {
        func milliseconds(_ time: Int64) -> Int64 { max(1, time / 1_000_000) * 1_000_000 }
        self.failover = failover
        self.interval = milliseconds(failover / 3)...milliseconds(failover * 4 / 3)
        self.duration = milliseconds(failover / 8)...milliseconds(failover * 3)
        self.overlap = 3
        self.quiet = milliseconds(min(2 * failover, 5_000_000_000))
    }

    /// Draws what happens to these members in a run of that length, in nanoseconds.
    public func schedule(members: [String], length: Int64, seed: UInt64) -> FaultSchedule {
        self.schedule(members: members, length: length, seed: seed) { _, _ in true }
    }

    /// The same, with only the faults that are allowed after the earlier ones.
    package func schedule(
        members: [String],
        length: Int64,
        seed: UInt64,
        allowing allows: @escaping (Fault, _ earlier: [Fault]) -> Bool
    ) -> FaultSchedule {
        var generator = ScheduleGenerator(nemesis: self, members: members, seed: seed)
        generator.allows = allows
        return FaultSchedule(generator.steps(length: length).filter { allows($0.fault, []) })
    }

    /// An operation that makes a kind possible on these members, such as `backup` for `restore`.
    ///
    /// Nil if the kind needs none, or if no possible one helps.
    package func prerequisite(
        of kind: FaultKind,
        among possible: [FaultKind],
        members: [String]
    ) -> FaultKind? {
        let start = ScheduleGenerator(nemesis: self, members: members, seed: 0)
        guard start.after(kind).isEmpty else { return nil }
        return FaultKind.operations.filter(possible.contains).first { other in
            start.after(other).contains { !$0.after(kind).isEmpty }
        }
    }
}
