/// The file that `corrupt` damages.
public enum CorruptedFile: String, CaseIterable, Sendable {
    case wal
    case db
    case snapshot
    /// One of the others that the member has, chosen by the fault's seed.
    case any
}

/// The arguments of `corrupt`.
///
/// The fault's seed decides those that are left open.
public struct Corruption: Hashable, Sendable {
    package enum Method: String, Sendable { case flip, truncate }

    package var file = CorruptedFile.any
    /// A shell pattern for the name of a file, or for its path below the data directory.
    package var pattern: String?
    package var method: Method?

    var hasOptions: Bool { self.pattern != nil || self.method != nil }

    var words: [String] {
        (self.pattern.map { ["--file", $0] } ?? [self.file.rawValue])
            + (self.method.map { ["--damage", $0.rawValue] } ?? [])
    }
}

extension FaultKind {
    /// It is an operation because it cannot be undone, and may end in a change of membership.
    public static let corrupt: FaultKind = FaultKind(
        "corrupt",
        operands: .member.then(
            "wal|db|snapshot|any",
            "the file to damage, unless --file is given"
        ),
        options: [
            FaultOption(
                name: "file",
                value: "pattern",
                help: "For a system: damage a file that matches, such as 'log.*'."
            ),
            FaultOption(
                name: "damage",
                value: "kind",
                help: "For a system: flip or truncate. By default, the seed decides."
            ),
        ],
        traits: [.restartsMembers, .discardsData, .rejoins, .damagesFiles],
        buttons: [
            .member("Corrupt", "$1 file=wal", if: .running).confirming("This damages a file of $1.")
        ],
        example: "n2 db",
        summary: "Kill a member, damage one of its files, and start it again.",
        details: """
            Bits are flipped, or the end of the file is cut off. A member that then refuses to start or \
            crashes is replaced or repaired. Only one member has damaged files at a time.
            """
    ) { words throws(FaultSyntaxError) in
        var corruption = Corruption(pattern: try words.option("--file", "a pattern"))
        if let word = try words.option("--damage", "flip or truncate") {
            guard let method = Corruption.Method(rawValue: word) else {
                throw words.error("--damage must be flip or truncate, not \"\(word)\"")
            }
            corruption.method = method
        }
        let target = try words.target()
        if corruption.pattern == nil {
            let word = try words.word("the file to damage")
            guard let file = CorruptedFile(rawValue: word.lowercased()) else {
                throw words.error("\"\(word)\" is not a kind of file")
            }
            corruption.file = file
        }
        return Fault(.corrupt, .corrupt(target, corruption))
    } draw: { generator in
        // Also for too few members: such a run is refused, and does not pass without the fault.
        Fault(.corrupt, .corrupt(generator.victim, Corruption()))
    }
}

extension FaultKind {
    /// Whether a member returns on a damaged, an empty or an old disk.
    package var damagesDisk: Bool {
        !self.traits.isDisjoint(with: [.damagesFiles, .forgetsEntries])
    }
}

extension [FaultRecord] {
    /// Whether a member is on a disk that the lab has damaged, emptied or reverted.
    public func haveDamaged(_ member: String, at time: Int64) -> Bool {
        let changes = self.filter { $0.hasChangedDisk(of: member, by: time) }
        guard let last = changes.max(by: { $0.id < $1.id }), last.fault.kind.damagesDisk else {
            return false
        }
        return !last.hasEnded(before: time) || last.keepsDamage
    }
}

extension FaultRecord {
    fileprivate var keepsDamage: Bool { self.probes.contains { $0.mark == .keepsDamage } }

    fileprivate func hasEnded(before time: Int64) -> Bool { self.end.map { $0 < time } ?? false }

    fileprivate func hasChangedDisk(of member: String, by time: Int64) -> Bool {
        guard self.resolved.contains(member), self.requestedStart <= time,
            !self.spared.contains(member)
        else { return false }
        return switch self.fault.kind {
        case .corrupt: true
        // At first, the member goes on with its own files.
        case .oldDisk: self.keepsDamage && self.hasEnded(before: time)
        case .emptyDisk: self.outcome == .effective || self.keepsDamage
        case .remove, .replace, .restore: self.outcome == .effective
        case .forceNewCluster: self.outcome == .effective && self.resolved.first != member
        default: false
        }
    }
}
