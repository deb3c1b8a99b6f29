/// The file that `corrupt` damages.
public enum CorruptedFile: String, CaseIterable, Sendable {
    case wal
    case db
    case snapshot
    /// One of the others that the member has, chosen by the fault's seed.
    case any
}

extension FaultKind {
    /// It is an operation because it cannot be undone, and may end in a change of membership.
    public static let corrupt: FaultKind = FaultKind(
        "corrupt",
        operands: .member.then("wal|db|snapshot|any", "the file to damage"),
        traits: [.restartsMembers, .discardsData, .rejoins, .damagesFiles],
        buttons: [
            .member("Corrupt", "$1 file=wal", if: .running).confirming("This damages a file of $1.")
        ],
        example: "n2 db",
        summary: "Kill a member, damage one of its files, and start it again.",
        details: """
            Bits are flipped, or the end of the file is cut off. A member that then refuses to start or \
            crashes is replaced. Only one member has damaged files at a time.
            """
    ) { words throws(FaultSyntaxError) in
        let target = try words.target()
        let word = try words.word("the file to damage")
        guard let file = CorruptedFile(rawValue: word.lowercased()) else {
            throw words.error("\"\(word)\" is not a kind of file")
        }
        return Fault(.corrupt, .corrupt(target, file))
    } draw: { drawing in
        // Also for too few members: such a run is refused, and does not pass without the fault.
        Fault(.corrupt, .corrupt(drawing.victim, .any))
    }
}

extension [FaultRecord] {
    /// Whether a member has files at this time that `corrupt` damaged.
    public func haveDamaged(_ member: String, at time: Int64) -> Bool {
        let changes = self.filter { record in
            let wipes =
                [.remove, .replace, .restore].contains(record.fault.kind)
                || record.fault.kind == .forceNewCluster && record.resolved.first != member
            return (record.fault.kind == .corrupt || wipes && record.outcome == .effective)
                && record.resolved.contains(member) && record.requestedStart <= time
        }
        guard let last = changes.max(by: { $0.id < $1.id }), last.fault.kind == .corrupt else {
            return false
        }
        return time <= last.end ?? time
            || last.probes.contains { $0.mark == .keepsDamage }
    }
}
