import Checkers
package import ClusterModel
import Faults
import Histories
import LabEvents
import TerminalText
import Timelines

/// A change to a cluster that follows from its configuration or from an assessment's measurements.
package struct Advice: Sendable, Hashable {
    package enum Kind: String, Sendable {
        case sync, electionTimeout, memoryLimit, startupProbe, livenessProbe, alarm, quota
        case members, zones, memberRecords, defragmentation, release, patchRelease, flags,
            compaction
        case endpointCheck, bootstrap
    }

    package let kind: Kind
    package let change: String
    /// The measurement or the setting that calls for it.
    package let evidence: String
    /// The document that gives the rule.
    package let source: String
    /// The change in a cluster file; empty if a file cannot express it.
    package var edits: [ClusterEdit] = []
}

extension ReviewEvidence {
    /// The share of the quota or of the memory limit above which too little is left.
    static let fullShare = 0.8
    private static let maintenanceGuide = "etcd's maintenance guide, \"Space quota\""

    /// First the loss of data, then the limits that can stop the whole cluster, then its tolerance of failures.
    var advice: [Advice] {
        let first = [self.sync, self.knownBugs] + self.bootstrapAdvice + [self.electionTimeout]
        let last = [
            self.alarm, self.quota, self.compaction, self.members ?? self.zones,
            self.endpointCheck,
            self.memberRecords, self.requiredPatch, self.removedFlags,
            self.quota == nil ? self.defragmentation : nil,
        ]
        return (first + self.containerAdvice + last).compactMap(\.self)
    }

    private var sync: Advice? {
        guard self.setup.skipsSyncs else { return nil }
        return Advice(
            kind: .sync,
            change: "Remove unsafe-no-fsync.",
            evidence: "The members acknowledge writes that are not on their disks.",
            source: "etcd --help, \"Unsafe feature\"",
            edits: [.removeFlag("unsafe-no-fsync")]
        )
    }

    /// The settings decide, so that noise in a measurement cannot.
    private var electionTimeout: Advice? {
        let latency = (self.setup.roundTrip ?? 0) + (self.setup.syncTime ?? 0)
        guard let timeout = self.setup.electionTimeout, timeout < 10 * latency else { return nil }
        // A multiple of 100 ms, and at most etcd's limit.
        let milliseconds = min(50_000, (10 * latency + 99_999_999) / 100_000_000 * 100)
        let trips = self.wasBusy ? [] : self.overview.roundTrips
        let measured = trips.map(\.measured).max().map {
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
            source: "etcd's tuning guide, \"Time parameters\"",
            edits: [
                .setFlag(ServerFlag("election-timeout", "\(milliseconds)")),
                .setFlag(ServerFlag("heartbeat-interval", "\(milliseconds / 10)")),
            ]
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
            let size = self.snapshot?.size ?? self.overview.databaseSize?.first,
            self.quotaTime != nil || self.hasData && Double(size) > Self.fullShare * Double(quota)
        else { return nil }
        let inUse = self.snapshot?.sizeInUse ?? size
        let share = Figures.fixed(100 * Double(size) / Double(quota), 0)
        let use =
            "The database has \(Figures.decimalBytes(size)), which is \(share)% of its quota of \(Figures.decimalBytes(quota))."
        let isFragmented = 2 * inUse <= quota && 5 * inUse < 4 * size
        let raised = 2 * max(size, quota)
        let consequence =
            self.quotaTime == nil
            ? "At the quota, all writes stop." : "The run filled the rest, and all writes stopped."
        return Advice(
            kind: .quota,
            change: isFragmented
                ? "Defragment the members, one at a time."
                : "Raise quota-backend-bytes to \(raised), or compact the history and then defragment.",
            evidence:
                "\(use) \(isFragmented ? "Only about \(Figures.decimalBytes(inUse)) is in use." : consequence)",
            source: Self.maintenanceGuide,
            edits: isFragmented ? [] : [.setFlag(ServerFlag("quota-backend-bytes", "\(raised)"))]
        )
    }

    /// Whether a time is given as the number of revisions to keep, where etcd reads 1h as 3.6 trillion.
    private var retainsTimeAsRevisions: Bool {
        let history = self.analysis.history
        return history.values(ofFlag: "auto-compaction-mode").contains("revision")
            && history.values(ofFlag: Compactions.retentionFlag).contains { Int($0) == nil }
    }

    /// Whether neither the members nor a known client compact the history; nil if the clients are unknown.
    var lacksCompaction: Bool? {
        let isOff = self.analysis.history[.autoCompaction] == "no" || self.retainsTimeAsRevisions
        let kubernetesCompacts =
            self.cluster.servesKubernetes == true && !self.cluster.lacksKubernetesCompaction
        guard isOff, !kubernetesCompacts else { return false }
        guard let revision = self.snapshot?.revision, let compacted = self.snapshot?.compactRevision
        else { return self.cluster.servesKubernetes == nil ? nil : true }
        // A client that compacts regularly leaves only a small part of all revisions.
        return compacted <= revision / 10
    }

    private var compaction: Advice? {
        guard self.lacksCompaction == true else { return nil }
        let cause =
            self.retainsTimeAsRevisions
            ? ", because the mode revision counts each nanosecond of the retention as a revision"
            : ""
        let condition =
            self.cluster.lacksKubernetesCompaction
            ? "Nor do the apiservers, whose etcd-compaction-interval is 0. Unless another client does,"
            : "Unless a client such as Kubernetes does,"
        let clients =
            self.snapshot?.compactRevision == nil
            ? condition
            : "The snapshot shows no regular compaction by a client either, so"
        return Advice(
            kind: .compaction,
            change:
                "Set auto-compaction-mode to periodic, and auto-compaction-retention to 1h or as long as clients need old revisions.",
            evidence:
                "The members do not compact their history\(cause). \(clients) the database grows to its quota, where all writes stop.",
            source: "etcd's maintenance guide, \"Auto Compaction\"",
            edits: [
                .setFlag(ServerFlag("auto-compaction-mode", "periodic")),
                .setFlag(ServerFlag("auto-compaction-retention", "1h")),
            ]
        )
    }

    /// The spread over the present zones, and over new ones if there are fewer than three.
    private var spread: ClusterEdit {
        let present = self.setup.zones.map(\.name)
        let unused = ["a", "b", "c"].filter { !present.contains($0) }
        return .spread(zones: present + unused.prefix(max(0, 3 - present.count)))
    }

    private var members: Advice? {
        guard let lack = self.analysis.lackOfTolerance else { return nil }
        let hasZones = !self.setup.zones.isEmpty
        return Advice(
            kind: .members,
            change: hasZones ? "Run three members, in three zones." : "Run three members.",
            evidence: lack,
            source: "etcd's FAQ, \"What is failure tolerance?\"",
            edits: [.addMembers(total: 3)] + (hasZones ? [self.spread] : [])
        )
    }

    private var zones: Advice? {
        guard let zone = self.analysis.criticalZones.first else { return nil }
        let voters = self.analysis.initialVoters.count
        return Advice(
            kind: .zones,
            change: voters == 4
                ? "Run five members, spread over three zones."
                : "Spread the members over three zones, so that none has half of them.",
            evidence:
                "Zone \(zone.name) has \(zone.voters) of \(voters) voters, so its loss stops all writes.",
            source: "etcd's FAQ, \"What is failure tolerance?\"",
            edits: voters == 4 ? [.addMembers(total: 5), self.spread] : [self.spread]
        )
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
