import LabEvents
import Platform
import TerminalText
import Checkers
import ClusterModel
import Clusters
import Faults
package import Histories

extension ClusterSpec {
    /// The header fields for the store flags, automatic compaction, and the Raft timing if all members share it.
    package var headerFields: [LabEvent.Field] {
        var flags: [String: String] = [:]
        // Only numbers, truth values and compaction modes of etcd's flags, because other variables may be secrets.
        let ofFlags = Set(ReleaseTable.flags.keys.map(ResolvedMember.variable(for:)))
        for variable in self.store.environment
        where ofFlags.contains(variable.name)
            && variable.value.wholeMatch(of: /[\d.]+[a-z]{0,2}|true|false|periodic|revision/) != nil
            && !variable.name.contains(/PASSWORD|TOKEN$/)
        {
            flags[variable.name.dropFirst(5).lowercased().replacing("_", with: "-")] =
                variable.value
        }
        for flag in self.store.flags(for: self.store.kind) { flags[flag.name] = flag.value }
        for member in self.members {
            let isOfMainService = self.system?.mainMembers.contains(member.name) == true
            let owner = isOfMainService ? "" : "\(member.service ?? member.name):"
            for flag in member.flags { flags[owner + flag.name] = flag.value }
        }
        var fields = flags.sorted { $0.key < $1.key }.map {
            LabEvent.Field(HeaderKey.flagPrefix + $0.key, $0.value)
        }
        for setting in self.clientSettings {
            fields.append(.init(HeaderKey.settingPrefix + setting.name, setting.value))
        }
        func settings(_ name: String) -> [String?] {
            let variable = ResolvedMember.variable(for: name)
            return self.members.map { member -> String? in
                let flag = flags["\(member.name):\(name)"] ?? flags[name]
                return flag
                    ?? (self.store.environment + member.environment).last { $0.name == variable }?
                    .value
            }
        }
        guard self.system == nil else { return fields }
        fields.append(
            Compactions.field(retentions: settings(Compactions.retentionFlag).compactMap(\.self))
        )
        for (name, standard) in [("heartbeat-interval", "100"), ("election-timeout", "1000")] {
            let values = settings(name).map { $0 ?? standard }
            if Set(values).count == 1 { fields.append(.init(name, values[0])) }
        }
        return fields
            + HeaderKey.fields([
                .flagNames: self.flagNames.headerValue,
                .indirectFlags: self.indirectFlags.headerValue,
            ])
    }

    /// The flags that may not be on the real command line; all of them after an import by 0.3.0.
    private var indirectFlags: [String] {
        if let realCluster = self.realCluster { return realCluster.indirectFlags }
        guard self.store.release == nil else { return self.flagNames }
        let arguments = (self.store.flags + self.members.flatMap(\.flags)).map(\.name)
        return self.flagNames.filter { !arguments.contains($0) }
    }

    /// The names of the real cluster's flags as they are written, and of the release table's flags that it sets by a variable.
    private var flagNames: [String] {
        let flags = (self.store.flags + self.members.flatMap(\.flags)).map(\.name)
        let variables = (self.store.environment + self.members.flatMap(\.environment)).map(\.name)
        let setByVariable = ReleaseTable.flags.keys.filter {
            variables.contains(ResolvedMember.variable(for: $0))
        }
        return Set(flags + setByVariable + (self.realCluster?.otherFlags ?? [])).sorted()
    }
}

extension ResolvedCluster {
    /// The header fields for its zones, conditions and initial data.
    package var headerFields: [LabEvent.Field] {
        let zones = self.members.compactMap { member in member.zone.map { "\(member.name)=\($0)" } }
        return HeaderKey.fields([
            .system: self.system?.name, .subject: self.system?.subject.field,
            .zones: zones.headerValue, .conditions: self.conditionsText,
            .data: self.data?.text,
            .privateData: self.hasPrivateData ? "yes" : nil,
            .kubernetes: self.kubernetes.map {
                "\($0.topology.rawValue) etcd, \(Figures.quantity($0.ports.count, "apiserver"))"
            },
            .components: self.componentNames.headerValue,
            .controllerLease: self.kubernetes?.lease.map { "\($0.duration) \($0.retryPeriod)" },
            .controllerManagers: self.kubernetes?.managers.headerValue,
            .quota: self.quota == .max ? nil : "\(self.quota)",
            .roundTrip: self.zonePairs.isEmpty ? nil : "\(self.longestRoundTrip.nanoseconds)",
            .syncTime: self.syncTime.map { "\($0.nanoseconds)" },
            .backupPeriod: self.backups.map { "\($0.period.nanoseconds)" },
            .skipsSyncs: self.skipsSyncs ? "yes" : nil,
            .memoryLimit: self.enforcedContainer?.memoryLimit.map { "\($0)" },
            .startLimit: self.enforcedContainer?.startLimit.map { "\($0.nanoseconds)" },
        ]) + self.realClusterFields + (self.kubernetes?.endpointFields ?? []) + self.exitFields
    }

    /// The defaults are recorded too, so that a later release judges the run alike.
    private var exitFields: [LabEvent.Field] {
        let ofProfile = self.profile.map {
            $0.exits ?? .store(hasDependencies: !self.dependencyNames.isEmpty)
        }
        let declared = self.profile?.exits
        let store = (ofProfile ?? .store(hasDependencies: false))
            .fields(forService: nil, isDeclared: declared != nil)
        let services = self.serviceGroups.flatMap {
            ($0.exits ?? .system).fields(forService: $0.service.name, isDeclared: $0.exits != nil)
        }
        return (self.storeMembers.isEmpty ? [] : store) + services
    }

    private var realClusterFields: [LabEvent.Field] {
        let differences = self.differences
        let subjects = CopyDifference.Subject.allCases.filter { subject in
            differences.contains { $0.subject == subject }
        }
        let compacts = self.realCluster?.kubernetesCompacts ?? self.kubernetes?.compacts
        let startup = self.container?.startupProbe
        let liveness = self.container?.livenessProbe
        return HeaderKey.fields([
            .release: self.release,
            .servesKubernetes: self.realCluster.map { $0.servesKubernetes ? "yes" : "no" },
            .bootstrap: self.realCluster?.bootstrap?.map(\.rawValue).headerValue,
            .kubernetesCompacts: compacts == false ? "no" : nil,
            .differences: differences.map(\.sentence).headerValue,
            .differsIn: subjects.map(\.rawValue).headerValue,
            .doubtfulProbes: self.hasDoubtfulProbes ? "yes" : nil,
            .startupCheck: startup?.check, .startupPort: startup?.port.rawValue,
            .startupDefect: startup?.defect?.rawValue,
            .livenessCheck: liveness?.check, .livenessPort: liveness?.port.rawValue,
            .livenessDefect: liveness?.defect?.rawValue,
        ])
    }
}

extension ReplicatedSystem {
    fileprivate var subject: Subject {
        var subject = Subject.system
        if self.hasTerms { subject.facts.insert(.terms) }
        if self.hasMajorityQuorum { subject.facts.insert(.majorityQuorum) }
        return subject
    }
}
