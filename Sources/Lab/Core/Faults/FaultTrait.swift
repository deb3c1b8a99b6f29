/// A consequence of a kind of fault that code outside its definition and its driver depends on.
package enum FaultTrait: Sendable {
    /// It stops members and starts them again by itself.
    case restartsMembers
    /// It freezes processes, so they answer nothing and may resume.
    case freezes
    /// It holds up a process, a thread or its syncs.
    case stalls
    /// A member may lose or fail to persist its last writes, as in a crash.
    case interruptsWrites
    /// A member gets errors from its disk, and may exit because of them.
    case failsDisk
    /// It discards unsynced data and cuts the members' links.
    case cutsPower
    /// A leader hands over first, so that no election timeout passes.
    case handsOver
    /// It transfers the leadership on purpose.
    case movesLeader
    case shiftsClocks

    case addsMember
    /// A member leaves the cluster, and may exit in any way meanwhile.
    case removesMember
    /// A member joins, and replays the Raft log. Only the operation may start it.
    case rejoins
    /// It deletes or replaces a member's data.
    case discardsData
    /// It prepares new files beside a member's own, and then swaps them.
    case swapsFiles
    /// A member runs on damaged files, and is replaced if it crashes.
    case damagesFiles
    /// A member forgets entries that it has acknowledged, so Raft's assertions may fail in it.
    case forgetsEntries
    /// It may take the store back to an earlier revision.
    case startsEpoch
    case changesVersion
    /// It changes no member, and so may run beside another operation.
    case maintenance
    /// Its work reaches crash points, so a schedule may use it to trigger the previous fault.
    case triggersCrashPoints
    case defragments

    /// It writes a key of its own until the alarm NOSPACE is raised, which takes an unknown time.
    case fillsQuota
    /// Its heal needs the members that other faults keep away.
    case healsLast
    case expiresCertificates
    /// It does nothing unless a thread reaches its crash point, where it holds that thread.
    case actsOnlyAtPoint
    /// A nemesis starts no fault that it conflicts with, whichever of the two declares the conflict.
    case excludesLaterFaults
}

/// The driver that carries a fault out.
package enum FaultMechanism: Sendable {
    case process, crashPoint, link, snapshotIsolation, disk, powerLoss, clock, cpu, thread
    case quota, certificate, operation
}

extension Fault {
    package func has(_ trait: FaultTrait) -> Bool { self.kind.traits.contains(trait) }

    /// Whether its members go on running, but may answer late.
    package var slowsMembers: Bool {
        self.mechanism == .cpu || self.has(.stalls) && !self.has(.freezes)
    }

    package var mechanism: FaultMechanism {
        self.endsAtSnapshot ? .snapshotIsolation : self.rules.mechanism
    }
}
