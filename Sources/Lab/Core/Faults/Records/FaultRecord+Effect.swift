extension Fault {
    /// Whether it acts only on connections or file calls, of which a correct system may have none.
    var needsTraffic: Bool {
        self.link != nil && self.isInstant || self.disk != nil && !self.keepsDown
    }
}

extension FaultRecord {
    /// Whether it was seen to act, and at the moment that its step asked for.
    ///
    /// Verdicts, the coverage table and sets count only such faults.
    public var tookEffect: Bool {
        self.outcome != .ineffective && !self.isUnverified && !self.missedItsCondition
    }

    /// Whether it has probes for its effect, none of which could observe anything.
    public var isUnverified: Bool {
        let probes = self.probes.filter { $0.phase == .during && $0.mark != .missedCondition }
        return !probes.isEmpty && probes.allSatisfy { $0.passed && !$0.couldObserve }
    }

    /// Whether it had nothing to do on any of its members.
    package var wasSkipped: Bool {
        self.isUnverified && self.probes.contains { $0.mark == .skipped }
    }

    /// Its members whose disks it is known not to have affected.
    package var spared: [String] {
        self.resolved.filter { member in
            self.probes.contains { $0.mark == .spared && $0.name == "disk \(member)" }
        }
    }

    /// Whether it was to affect disks, and is known to have affected none.
    package var hasSparedAll: Bool { !self.resolved.isEmpty && self.spared == self.resolved }

    /// Whether no part of it took effect; an operation that failed may have had an effect.
    package var wasIdle: Bool {
        let probes = self.probes.filter { $0.phase == .during }
        let hasOnlyFailures = !probes.isEmpty && probes.allSatisfy { !$0.passed }
        let wasIneffective = self.fault.operation == nil && hasOnlyFailures && self.earlyEnd == nil
        return wasIneffective || self.wasSkipped || self.didNothing
    }

    /// Whether it is optional, and found no connection, file call or crash point, or is maintenance that a fault made fail.
    ///
    /// It then counts like a step that was skipped. Any other fault without effect shows a failure of the lab.
    package var wasLeftOut: Bool {
        guard self.isOptional == true, self.outcome == .ineffective else { return false }
        if self.fault.has(.maintenance) {
            return self.probes.contains { !$0.passed && $0.mark == .prevented }
        }
        let lackedActivity = self.fault.needsTraffic || self.missedItsPoint
        return lackedActivity && self.probes.allSatisfy { $0.passed || $0.phase == .during }
            && self.wasIdle
    }

    /// Whether one of these, other than maintenance, was active during it, or up to `recovery` nanoseconds before.
    package func wasDisturbed(by records: [FaultRecord], recovery: Int64) -> Bool {
        records.contains {
            $0.id != self.id && !$0.fault.has(.maintenance)
                && $0.requestedStart < self.effectiveEnd ?? .max
                && self.requestedStart - recovery < $0.effectiveEnd ?? .max
        }
    }

    /// Marks the failure of an optional hand-over or defragmentation as prevented, if a fault explains it.
    ///
    /// Both leave the members as they were.
    package mutating func excuseFailure(by records: [FaultRecord], recovery: Int64) {
        guard self.isOptional == true, self.fault.has(.movesLeader) || self.fault.has(.defragments),
            self.wasDisturbed(by: records, recovery: recovery)
        else { return }
        for (index, probe) in self.probes.enumerated() where !probe.passed && probe.phase != .after
        {
            self.probes[index].mark = .prevented
        }
    }

    /// Whether one of these, other than an operation, was active at its start.
    package func beganUnderFault(among records: [FaultRecord]) -> Bool {
        records.contains {
            $0.fault.operation == nil && $0.requestedStart < self.requestedStart
                && self.requestedStart < $0.effectiveEnd ?? .max
        }
    }

    /// The probes that name what a jump of the clock did not reach.
    package var gapsOfJump: [ProbeResult] { self.probes.filter { $0.mark == .partialJump } }

    /// The probes that name how a disk fault differed from a real one.
    package var gapsOfDiskFault: [ProbeResult] {
        self.probes.filter { $0.mark == .unaffectedIO || $0.mark == .unusualError }
    }

    /// Whether it differed from the real fault in a way that can crash this member, although it is correct.
    package func mayHaveMisled(_ member: String) -> Bool {
        self.probes.contains {
            $0.mark == .partialJump && $0.name == "clock \(member)"
                || $0.mark == .unusualError && $0.name == "disk \(member)"
        }
    }

    public var missedItsCondition: Bool { self.probes.contains { $0.mark == .missedCondition } }

    /// Replaces the probes that were prevented by later ones of the same phase and name.
    public mutating func revise(_ later: [ProbeResult]) {
        self.probes = self.probes.map { probe in
            guard probe.passed, probe.mark == .prevented else { return probe }
            return later.first { $0.phase == probe.phase && $0.name == probe.name } ?? probe
        }
        self.outcome = Self.outcome(of: self.probes)
    }
}
