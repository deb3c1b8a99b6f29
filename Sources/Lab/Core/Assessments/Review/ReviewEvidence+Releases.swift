import ClusterModel
import Histories
import LabEvents
import TerminalText
import Timelines

/// The rules that follow from the release of the real cluster, and from that of its upgrade.
extension ReviewEvidence {
    /// The bugs that a release has, or may have if its patch level is unknown.
    private func dataBugs(of release: EtcdRelease) -> [ReleaseTable.Bug] {
        ReleaseTable.dataBugs.filter { bug in
            let applies = !bug.needsSingleMember || self.analysis.initialVoters.count == 1
            return applies && release.patch ?? 0 < bug.fix(inMinor: release.minor)
        }
    }

    private func warning(aboutBugsOf release: EtcdRelease) -> String? {
        let bugs = self.dataBugs(of: release).map { "\($0.title) (issue \($0.issue))" }
        guard release.patch != nil, !bugs.isEmpty else { return nil }
        return
            "etcd \(release.number) is known to lose or corrupt data: \(bugs.joined(separator: "; "))."
    }

    var knownBugs: Advice? {
        guard let release = self.cluster.release, let warning = self.warning(aboutBugsOf: release),
            let fix = self.dataBugs(of: release).map({ $0.fix(inMinor: release.minor) }).max()
        else { return nil }
        let fixed = "3.\(release.minor).\(fix)"
        return Advice(
            kind: .release,
            change:
                "Upgrade to the latest patch release of etcd 3.\(release.minor), and at least to \(fixed).",
            evidence: warning,
            source: "etcd's changelog",
            edits: [.setRelease(fixed)]
        )
    }

    /// A sentence if the lab cannot tell whether the release has such a bug.
    var doubtOfKnownBugs: String? {
        let unknown =
            "Some releases of etcd lose data, and yours is unknown; set it in store.release."
        guard let release = self.cluster.release else { return unknown }
        if release.minor < ReleaseTable.minors.lowerBound {
            return "The lab does not know the bugs of etcd \(release.number)."
        }
        return release.patch == nil && !self.dataBugs(of: release).isEmpty ? unknown : nil
    }

    /// The release that the copy ran or emulated after its upgrade.
    var releaseAfterUpgrade: EtcdRelease? {
        self.trials(.upgrade).first.flatMap { self.analysis.release(at: $0.row.window.upperBound) }
    }

    /// The release that the upgrade goes to; nil without an upgrade to etcd.
    var upgradeTarget: EtcdRelease? {
        EtcdRelease(self.overview.steps.first { $0.topic == .upgrade }?.release)
    }

    /// The reasons against the real upgrade that its rehearsal on a copy does not show.
    var upgradeObjections: [String?] {
        guard let target = self.upgradeTarget else { return [] }
        var objections = [
            self.requiredPatch?.evidence,
            self.hasRemovedArgument ? self.removedFlags?.evidence : nil,
            self.warning(aboutBugsOf: target), self.cluster.container.obstacle(on: target),
        ]
        if let release = self.cluster.release, !(0...1).contains(target.minor - release.minor) {
            objections.append(
                "etcd \(release.number) cannot go to \(target.number), because an upgrade adds at most one minor version."
            )
        }
        return objections
    }

    var doubtOfUpgrade: String? {
        guard self.analysis.history[.assessCommand] != nil else {
            return "This history does not record the release and the flags of the real cluster."
        }
        guard let release = self.cluster.release, release.patch != nil else {
            return
                "An upgrade depends on the exact release of your cluster; set it in store.release."
        }
        if let copy = self.analysis.initialRelease, copy.minor != release.minor {
            return "The copy started from etcd 3.\(copy.minor), and not from 3.\(release.minor)."
        }
        if let target = self.upgradeTarget, target.minor > ReleaseTable.minors.upperBound {
            return
                "The lab does not know the requirements of etcd 3.\(target.minor); read its upgrade guide."
        }
        return nil
    }

    var requiredPatch: Advice? {
        guard !self.cluster.isEmulated, let release = self.cluster.release,
            let patch = release.patch,
            let target = self.upgradeTarget, target.minor > release.minor,
            let minimum = ReleaseTable.patchBeforeUpgrade[release.minor], patch < minimum
        else { return nil }
        let required = "3.\(release.minor).\(minimum)"
        let next = "3.\(release.minor + 1)"
        return Advice(
            kind: .patchRelease,
            change: "Upgrade every member to etcd \(required) or later before you go to \(next).",
            evidence:
                "An upgrade to \(next) requires etcd \(required) or later, and your cluster runs \(release.number).",
            source: "etcd's guide to the upgrade to \(next)",
            edits: [.setRelease(required)]
        )
    }

    /// The flags that the new release lacks, without the settings that the present one already ignores.
    private var removedFlagNames: [String] {
        guard let target = self.upgradeTarget else { return [] }
        return self.cluster.flags.filter(target.lacks(flag:)).filter { name in
            let isUnknownToday = self.cluster.release?.lacks(flag: name) ?? false
            return !(isUnknownToday && self.cluster.indirectFlags.contains(name))
        }
    }

    private var hasRemovedArgument: Bool {
        self.removedFlagNames.contains { !self.cluster.indirectFlags.contains($0) }
    }

    var doubtOfFlags: String? { self.hasRemovedArgument ? nil : self.removedFlags?.evidence }

    var removedFlags: Advice? {
        guard let target = self.upgradeTarget else { return nil }
        let names = self.removedFlagNames
        guard !names.isEmpty else { return nil }
        var instructions: [String] = []
        var edits: [ClusterEdit] = []
        for name in names {
            if let replacement = target.replacement(for: ServerFlag(name, "")) {
                let gate = ReleaseTable.gates[name].map { "the feature gate \($0)" }
                instructions.append("replace \(name) with \(gate ?? replacement.name)")
                edits.append(.renameFlag(name, release: target.number))
            } else {
                instructions.append("remove \(name)")
                edits.append(.removeFlag(name))
            }
        }
        let areCertain = !names.contains { self.cluster.indirectFlags.contains($0) }
        let condition = areCertain ? "" : "where your cluster sets them, "
        return Advice(
            kind: .flags,
            change:
                "For etcd \(target.number), \(condition)\(instructions.joined(separator: "; ")).",
            evidence:
                "etcd \(target.number) lacks --\(names.joined(separator: ", --")). It does not start with such a flag,"
                + " and ignores the setting in a variable or a file.",
            source: "etcd --help of that release",
            edits: edits
        )
    }

    /// The snapshot's wrong member records, in words.
    var faultyRecords: String? {
        guard let snapshot = self.snapshot,
            ReleaseTable.memberRecordRepair.includes(self.cluster.release) != true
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

    var memberRecords: Advice? {
        guard let records = self.faultyRecords, let patch = ReleaseTable.patchBeforeUpgrade[5]
        else { return nil }
        return Advice(
            kind: .memberRecords,
            change:
                "Repair the member records with an upgrade to etcd 3.5.\(patch) or later, before you go to 3.6.",
            evidence:
                "The snapshot shows \(records). etcd 3.6 trusts these records. The copy has new ones, and so is not affected.",
            source: "etcd's issue 19557, and its blog post on zombie members",
            edits: [.setRelease("3.5.\(patch)")]
        )
    }
}
