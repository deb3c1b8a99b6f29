package import Basics
package import ClusterModel
import TerminalText

/// The parts of a cluster that stand for those of a real one.
extension ResolvedCluster {
    /// The limits that the lab enforces; only its own launcher can.
    package var enforcedContainer: Container? { self.usesSystemd ? nil : self.container }

    /// The release of the real cluster, which is the store's unless the file names another; nil if it is unknown.
    private var realRelease: EtcdRelease? {
        EtcdRelease(self.hasSubstituteRelease ? self.release : self.version)
    }

    /// A sentence about a probe that can never pass in the real cluster.
    package var probeObstacle: String? {
        guard self.storeKind.has(.likeEtcd), !self.hasDoubtfulProbes else { return nil }
        return self.container?.obstacle(on: self.realRelease)
    }

    /// Whether the release lacks the paths of probes that the import of 0.3.0 may have assumed for kubeadm.
    package var hasDoubtfulProbes: Bool {
        let isOldImport = self.release != nil && self.realCluster == nil
        let checks = Container.Probe.Role.allCases.compactMap { self.container?[$0]?.check }
        return isOldImport && checks == ["/readyz", "/livez"]
            && ReleaseTable.livezAndReadyz.includes(self.realRelease) == false
    }

    package var differences: [CopyDifference] {
        var all = self.releaseDifference.map { [CopyDifference(.release, $0)] } ?? []
        if let flags = self.omittedFlags?.joined(separator: ", ") {
            all.append(
                CopyDifference(
                    .flags,
                    "The copy runs without the flags that its release lacks: \(flags)."
                )
            )
        }
        if let flags = self.renamedFlags?.joined(separator: ", ") {
            all.append(
                CopyDifference(
                    nil,
                    "The lab renames the flags that the copy's release would refuse: \(flags)."
                )
            )
        }
        if self.container != self.enforcedContainer {
            all.append(
                CopyDifference(
                    .limits,
                    "The container's probes and memory limit are not enforced under systemd."
                )
            )
        }
        let probes = Container.Probe.Role.allCases.compactMap(self.difference(ofProbe:))
        all += probes.map { CopyDifference(.probes, $0) }
        if let copy = self.kubernetes, let real = self.realCluster?.controlPlane {
            all += real.differences(of: copy).map { CopyDifference(.controlPlane, $0) }
        }
        return all
    }

    private var releaseDifference: String? {
        guard self.hasSubstituteRelease, let release = self.release else { return nil }
        let store = StoreName.text(self.original.reportedStores[0].recordedName)
        guard release != EtcdRelease.unknown else {
            return
                "The etcd release of your cluster is unknown, and this copy runs \(store). Set it in store.release."
        }
        let canFetch = self.storeKind.has(.goBackend) && EtcdRelease(release)?.patch != nil
        return "Your cluster runs etcd \(release), but this copy runs \(store)."
            + (canFetch ? " Get your release with tern fetch \(release)." : "")
    }

    private func difference(ofProbe role: Container.Probe.Role) -> String? {
        let name = "\(role.rawValue) probe"
        guard let probe = self.enforcedContainer?[role] else {
            let isDropped = self.realCluster?.droppedProbes.contains(role) == true
            return isDropped
                ? "The copy has no \(name), so that of your cluster is not assessed." : nil
        }
        let member = self.original.members[0]
        let store = self.store(of: member)
        let path = self.path(of: probe, on: store)
        if path != probe.check {
            return "The copy's \(name) requests \(path), because its release lacks \(probe.check)."
        }
        let real = ProbeBehavior(of: probe, on: self.realRelease)
        if self.hasSubstituteRelease,
            real != ProbeBehavior(of: probe, on: EtcdRelease(store.version))
        {
            return "The copy's release answers the \(name) \(probe.check) differently from yours."
        }
        if probe.port == .metrics, self.probedMetricsURL(of: member) == nil {
            return "The copy's \(name) uses the client port instead of the metrics port."
        }
        return nil
    }

    /// The path that a probe requests: its own, unless only a substitute for the real release lacks it.
    package func path(of probe: Container.Probe, on store: MemberStore) -> String {
        let real = ProbeBehavior(of: probe, on: self.realRelease)
        let copy = ProbeBehavior(of: probe, on: store.etcdRelease)
        let isLacking = copy.isNotFound || (copy.needsQuorum && !real.needsQuorum)
        let mayPassInReality =
            self.hasDoubtfulProbes || (self.hasSubstituteRelease && !real.isNotFound)
        guard isLacking, mayPassInReality else { return probe.check }
        return real.needsQuorum ? "/health?exclude=NOSPACE" : "/metrics"
    }

    /// Splits feature gates for a substitute release, and notes the flags that the copy has under other names.
    mutating func adaptFlagsOfCopy() {
        guard self.release != nil else { return }
        var renamed: Set<String> = []
        for (index, member) in self.members.enumerated() {
            let store = self.store(of: member)
            var flags: [ServerFlag] = []
            for flag in member.extraFlags {
                let parts = self.hasSubstituteRelease ? store.splittingGates(of: flag) : [flag]
                if parts.map(store.translated) != [flag] { renamed.insert(flag.name) }
                flags += parts
            }
            self.members[index].extraFlags = flags.sorted { $0.name < $1.name }
        }
        self.renamedFlags = renamed.isEmpty ? nil : renamed.sorted()
    }

    /// The metrics listener that the lab adds for a container's probes; nil if it adds none.
    ///
    /// It has the client port's number on a second loopback address, so it needs no port of its own.
    package func probedMetricsURL(of member: ResolvedMember) -> MemberURL? {
        let probes = [self.enforcedContainer?.startupProbe, self.enforcedContainer?.livenessProbe]
        guard probes.contains(where: { $0?.port == .metrics }), self.storeKind.has(.likeEtcd),
            member.listenClientURL.host == "127.0.0.1", member.networkNumber == nil,
            member.setting("listen-metrics-urls") == nil
        else { return nil }
        return MemberURL(.http, "127.0.0.2", member.listenClientURL.port)
    }
}
