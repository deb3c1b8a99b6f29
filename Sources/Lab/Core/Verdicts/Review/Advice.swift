import Faults
import Histories

/// A change to a cluster that follows from its configuration or from an assessment's measurements.
package struct Advice: Sendable, Hashable {
    package enum Kind: String, Sendable {
        case sync, electionTimeout, memoryLimit, startupProbe, livenessProbe, alarm, quota
        case members, zones, memberRecords, defragmentation
    }

    package let kind: Kind
    package let change: String
    /// The measurement or the setting that calls for it.
    package let evidence: String
    /// The document that gives the rule.
    package let source: String
}

extension ReviewEvidence {
    /// The share of the quota or of the memory limit above which too little is left.
    private static let fullShare = 0.8
    private static let maintenanceGuide = "etcd's maintenance guide, \"Space quota\""
    private static let probeGuide =
        "Kubernetes, \"Configure Liveness, Readiness and Startup Probes\""

    /// First the loss of data, then the limits that can stop the whole cluster, then its tolerance of failures.
    var advice: [Advice] {
        [
            self.sync, self.electionTimeout, self.memoryLimit, self.startupProbe,
            self.livenessProbe,
            self.alarm, self.quota, self.members ?? self.zones, self.memberRecords,
            self.quota == nil ? self.defragmentation : nil,
        ].compactMap(\.self)
    }

    private var setup: RecordedSetup { self.course.setup }

    private func values(of kind: ContainerEvent.Kind) -> [Int64] {
        self.containers.filter { $0.event.kind == kind }.map(\.event.value)
    }

    private var sync: Advice? {
        guard self.setup.skipsSyncs else { return nil }
        return Advice(
            kind: .sync,
            change: "Remove unsafe-no-fsync.",
            evidence: "The members acknowledge writes that are not on their disks.",
            source: "etcd --help, \"Unsafe feature\""
        )
    }

    /// The settings decide, so that noise in a measurement cannot.
    private var electionTimeout: Advice? {
        let latency = (self.setup.roundTrip ?? 0) + (self.setup.syncTime ?? 0)
        guard let timeout = self.setup.electionTimeout, timeout < 10 * latency else { return nil }
        // A multiple of 100 ms, and at most etcd's limit.
        let milliseconds = min(50_000, (10 * latency + 99_999_999) / 100_000_000 * 100)
        let measured = self.assessment.roundTrips.map(\.measured).max().map {
            " (measured: \(SpanText.rounded($0)))"
        }
        let parts = [
            self.setup.roundTrip.flatMap {
                $0 > 0 ? "a round trip of \(SpanText.rounded($0))\(measured ?? "")" : nil
            },
            self.setup.syncTime.map { "a sync of \(SpanText.rounded($0))" },
        ].compactMap(\.self)
        return Advice(
            kind: .electionTimeout,
            change:
                "Raise election-timeout to at least \(milliseconds), with a heartbeat-interval of \(milliseconds / 10).",
            evidence:
                "The timeout of \(SpanText.rounded(timeout)) is less than ten times \(parts.joined(separator: " plus ")).",
            source: "etcd's tuning guide, \"Time parameters\""
        )
    }

    private var memoryLimit: Advice? {
        guard let limit = self.setup.memoryLimit, let peak = self.values(of: .peak).max(),
            Double(peak) > Self.fullShare * Double(limit)
        else { return nil }
        let kills = self.values(of: .memoryKill).count
        let use =
            "A member used \(kills > 0 ? "at least " : "")\(Figures.decimalBytes(peak)) on this machine, and the limit is \(Figures.decimalBytes(limit))."
        return Advice(
            kind: .memoryLimit,
            change:
                "Raise the memory limit to at least \(Figures.decimalBytes(2 * peak)), and assess again.",
            evidence: use
                + (kills > 0
                    ? " The limit killed a member \(Figures.quantity(kills, "time"))." : ""),
            source: "Kubernetes, \"Resource Management for Pods and Containers\""
        )
    }

    /// The times of the starts that waited neither for the bootstrap nor for a cut link.
    private func startTimes(of kind: ContainerEvent.Kind) -> [Int64] {
        let load = self.course.timeline.start(of: .load) ?? .min
        let cuts = self.course.faults.filter { $0.fault.link != nil }.map { $0.window(until: .max) }
        return self.containers.filter { time, event in
            event.kind == kind && time - event.value >= load
                && !cuts.contains { $0.overlaps(time - event.value..<time + 1) }
        }.map(\.event.value)
    }

    private var startupProbe: Advice? {
        let kills = self.startTimes(of: .startKill)
        guard let limit = self.setup.startLimit,
            let start = (self.startTimes(of: .answered) + kills).max(),
            !kills.isEmpty || 2 * start > limit
        else { return nil }
        let seconds = max(60, (4 * start + 999_999_999) / 1_000_000_000)
        let measured =
            "A start took \(kills.contains(start) ? "over " : "")\(SpanText.rounded(start)) on this machine"
        return Advice(
            kind: .startupProbe,
            change: "Allow at least \(seconds) s for a start, with a startup probe.",
            evidence:
                "\(measured), and the probe can kill a member \(limit == 0 ? "at once" : "after \(SpanText.rounded(limit))")."
                + (kills.isEmpty
                    ? ""
                    : " It killed a starting member \(Figures.quantity(kills.count, "time"))."),
            source: Self.probeGuide
        )
    }

    /// A probe is right to kill a member that hangs or whose disk does, but a restart cannot mend a network.
    private var livenessProbe: Advice? {
        let check = self.course.history[.livenessCheck] ?? ""
        let needsQuorum =
            check.contains(/^(read|\/readyz|\/health)/) && !check.contains("serializable=true")
        for (time, event) in self.containers where event.kind == .livenessKill {
            let fault = self.course.faults.last {
                // The last failed check may end just after the fault.
                $0.requestedStart <= time && time - 1_000_000_000 <= $0.end ?? .max
            }
            if let fault, fault.fault.has(.stalls) || fault.fault.has(.freezes),
                fault.hit.contains(event.member)
            {
                continue
            }
            let step = fault.flatMap(self.assessment.step(of:)).map {
                " during the step \"\($0.title)\""
            }
            return Advice(
                kind: .livenessProbe,
                change: needsQuorum
                    ? "Use a liveness probe that needs no quorum, such as /livez, or allow it more failures."
                    : "Give the liveness probe a longer timeout, or allow it more failures.",
                evidence:
                    "It killed \(event.member)\(step ?? ""), although that member was neither frozen nor on a slow disk.",
                source: Self.probeGuide
            )
        }
        guard needsQuorum else { return nil }
        return Advice(
            kind: .livenessProbe,
            change: "Use a liveness probe that needs no quorum, such as /livez.",
            evidence:
                "Its check fails without a quorum, so a long partition or outage restarts healthy members.",
            source: Self.probeGuide
        )
    }

    private var alarm: Advice? {
        guard let alarms = self.snapshot?.alarms, !alarms.isEmpty else { return nil }
        return Advice(
            kind: .alarm,
            change: alarms.contains("CORRUPT")
                ? "Find the corrupt member with etcdctl endpoint hashkv, replace it, and save a new backup."
                : "Make room under the quota, run etcdctl alarm disarm, and save a new backup.",
            evidence:
                "The snapshot has the alarm \(alarms). Its cluster refused writes, and so would one that is restored from it.",
            source: alarms.contains("CORRUPT")
                ? "etcd's guide \"Data Corruption\"" : Self.maintenanceGuide
        )
    }

    private var quota: Advice? {
        guard let quota = self.setup.quota, quota > 0,
            let size = self.snapshot?.size ?? self.assessment.databaseSize?.first,
            self.quotaTime != nil || self.hasData && Double(size) > Self.fullShare * Double(quota)
        else { return nil }
        let inUse = self.snapshot?.sizeInUse ?? size
        let share = Figures.fixed(100 * Double(size) / Double(quota), 0)
        let use =
            "The database has \(Figures.decimalBytes(size)), which is \(share)% of its quota of \(Figures.decimalBytes(quota))."
        let isFragmented = 2 * inUse <= quota && 5 * inUse < 4 * size
        let consequence =
            self.quotaTime == nil
            ? "At the quota, all writes stop." : "The run filled the rest, and all writes stopped."
        return Advice(
            kind: .quota,
            change: isFragmented
                ? "Defragment the members, one at a time."
                : "Raise quota-backend-bytes, or compact the history and then defragment.",
            evidence:
                "\(use) \(isFragmented ? "Only about \(Figures.decimalBytes(inUse)) is in use." : consequence)",
            source: Self.maintenanceGuide
        )
    }

    private var members: Advice? {
        self.course.lackOfTolerance.map {
            Advice(
                kind: .members,
                change: "Run three members.",
                evidence: $0,
                source: "etcd's FAQ, \"What is failure tolerance?\""
            )
        }
    }

    private var zones: Advice? {
        self.course.criticalZones.first.map {
            Advice(
                kind: .zones,
                change: self.course.initialVoters.count == 4
                    ? "Run three or five members, spread over three zones."
                    : "Spread the members over three zones, so that none has half of them.",
                evidence:
                    "Zone \($0.name) has \($0.voters) of \(self.course.initialVoters.count) voters, so its loss stops all writes.",
                source: "etcd's FAQ, \"What is failure tolerance?\""
            )
        }
    }

    /// The snapshot's wrong member records, in words.
    var faultyRecords: String? {
        // etcd 3.5.26 repairs the records.
        guard let snapshot = self.snapshot,
            self.version(at: 0).lexicographicallyPrecedes([3, 5, 26])
        else { return nil }
        // A restore into more members can leave an outdated Raft configuration, which looks the same.
        let parts = [
            snapshot.falseLearners > 0
                ? "\(Figures.quantity(snapshot.falseLearners, "voter")) recorded as a learner"
                : nil,
            snapshot.unknownMembers > 0
                ? "\(Figures.quantity(snapshot.unknownMembers, "record")) of a former member, unless the cluster itself was restored into more members"
                : nil,
        ].compactMap(\.self)
        return parts.isEmpty ? nil : parts.joined(separator: " and ")
    }

    private var memberRecords: Advice? {
        self.faultyRecords.map {
            Advice(
                kind: .memberRecords,
                change: "Upgrade every member to etcd 3.5.26 or later before you go to 3.6.",
                evidence:
                    "The snapshot shows \($0). etcd 3.6 trusts these records. The copy has new ones, and so is not affected.",
                source: "etcd's issue 19557, and its blog post on zombie members"
            )
        }
    }

    private var defragmentation: Advice? {
        guard let snapshot = self.snapshot, 2 * snapshot.sizeInUse < snapshot.size,
            snapshot.sizeInUse > 100 << 20
        else { return nil }
        return Advice(
            kind: .defragmentation,
            change: "Defragment the members, one at a time.",
            evidence:
                "Only about \(Figures.decimalBytes(snapshot.sizeInUse)) of the database's \(Figures.decimalBytes(snapshot.size)) is in use.",
            source: "etcd's alert etcdDatabaseHighFragmentationRatio"
        )
    }
}
