import Faults

/// The number of faults in many runs, by kind, role of the target and phase.
///
/// A disruption counts in every phase that its victim is in, so its phases may add up to
/// more than its own count.
package struct Coverage: Hashable, Sendable {
    /// What the struck member was at that moment.
    package enum Role: String, CaseIterable, Sendable {
        case leader
        case follower
        /// It asks for votes, or whether it would get them.
        case candidate
        case learner
    }

    package enum Phase: String, CaseIterable, Sendable {
        /// None of the others.
        case steady
        /// Nobody leads, or somebody stands for election.
        case electing
        /// The member sends, receives or installs a snapshot.
        case snapshotting
        /// The member deletes compacted rows, or what it deleted is not durable.
        case compacting
        /// The member has a change of membership to apply, or knows of others than somebody else does.
        case reconfiguring
    }

    package struct Cell: Hashable, Sendable {
        package var disruption: Disruption
        package var role: Role
        package var phase: Phase

        package init(disruption: Disruption, role: Role, phase: Phase) {
            self.disruption = disruption
            self.role = role
            self.phase = phase
        }

        package var isReachable: Bool {
            // Whoever stands for election makes an election of it.
            if self.role == .candidate, self.phase == .steady { return false }
            // Whoever has a vote cannot be given one.
            if self.disruption == .change(.promote) { return self.role == .learner }
            return true
        }
    }

    /// All cells of the table, in the order in which they are counted.
    package static let cells: [Cell] = Disruption.allCases.flatMap { disruption in
        Role.allCases.flatMap { role in
            Phase.allCases.map { Cell(disruption: disruption, role: role, phase: $0) }
        }
    }

    private static let offsets = Dictionary(
        uniqueKeysWithValues: Self.cells.enumerated().map { ($1, $0) }
    )

    package private(set) var counts = [UInt64](repeating: 0, count: Self.cells.count)

    package init() {}

    package subscript(cell: Cell) -> UInt64 { Self.offsets[cell].map { self.counts[$0] } ?? 0 }

    /// Who is struck by what, at one moment.
    struct Sighting {
        var disruption: Disruption
        var role: Role
        var phases: PhaseSet
    }

    /// Counts a disruption in every phase that its victim is in; in none it is steady.
    mutating func add(_ sighting: Sighting) {
        let cell = Cell(disruption: sighting.disruption, role: sighting.role, phase: .steady)
        guard let first = Self.offsets[cell] else { return }
        for index in Phase.allCases.indices where sighting.phases.contains(index) {
            self.counts[first + index] += 1
        }
    }

    package mutating func add(_ other: Self) {
        for index in self.counts.indices { self.counts[index] += other.counts[index] }
    }
}

struct PhaseSet {
    private var bits: UInt8 = 0

    mutating func insert(_ phase: Coverage.Phase) {
        self.bits |= 1 << UInt8(Coverage.Phase.allCases.firstIndex(of: phase) ?? 0)
    }

    func contains(_ phase: Coverage.Phase) -> Bool {
        self.contains(Coverage.Phase.allCases.firstIndex(of: phase) ?? 0)
    }

    /// Whether a phase is among them, named by its index; `steady` if nothing else is.
    func contains(_ index: Int) -> Bool {
        (self.bits == 0 ? 1 : self.bits) & 1 << UInt8(index) != 0
    }
}

/// As one word, for the processes of a batch: `CELL:COUNT` for each cell that was reached.
extension Coverage {
    /// The word; `-` when nothing struck anybody.
    package var word: String {
        let parts = self.counts.indices.filter { self.counts[$0] > 0 }.map { index in
            "\(index):\(self.counts[index])"
        }
        return parts.isEmpty ? "-" : parts.joined(separator: ",")
    }

    package init?(word: some StringProtocol) {
        self.init()
        guard word != "-" else { return }
        for part in word.split(separator: ",") {
            let numbers = part.split(separator: ":")
            guard numbers.count == 2, let index = Int(numbers[0]),
                let count = UInt64(numbers[1]),
                self.counts.indices.contains(index)
            else { return nil }
            self.counts[index] = count
        }
    }
}
