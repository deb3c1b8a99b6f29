import LabEvents
import Verdicts
import YAMLFiles
import Basics
import ClusterModel
import Clusters
package import Faults
import Workloads

package struct UnfitExperiment: ExitCoded {
    package let description: String

    package var exitCode: Int32 { 64 }

    package init(description: String) { self.description = description }
}

extension Experiment {
    /// Refuses what needs members, users or faults that the cluster does not have, or takes such faults out.
    func fit(
        _ script: inout RunScript,
        to cluster: ResolvedCluster,
        _ use: Capabilities.Use,
        skipsUnsupported: Bool
    ) throws {
        let unknown = self.unknownMembers(
            cluster.name,
            cluster.members.map(\.name),
            cluster.serviceNames,
            cluster.plannedService
        )
        guard unknown.isEmpty else { throw YAMLError(unknown) }
        if let far = cluster.members.first(where: { !$0.isLocal }), !cluster.usesSystemd {
            throw UnfitExperiment(
                description: "\(self.clusterFile): member \(far.name) runs on \(far.host); a run"
                    + " reaches other hosts only with --launcher systemd"
            )
        }
        try self.checkLogsAreReadable(on: cluster)
        var taken = Set(script.members + cluster.serviceNames)
        if let name = self.instances.first(where: {
            !taken.insert($0).inserted || $0.wholeMatch(of: /c\d+/) != nil
        }) {
            throw UnfitExperiment(
                description:
                    "\(name) is the name of an instance of a program, and of a member, client or other service; rename one"
            )
        }
        let capabilities = cluster.capabilities(use, instances: self.instances)
        if let lack = self.workload.features.lazy.compactMap({ capabilities.lack(of: .store($0)) })
            .first
        {
            throw UnfitExperiment(
                description:
                    "the workload \"\(self.workload.kind.rawValue)\" cannot run: \(lack); the workload \"kubernetes\" needs the least"
            )
        }
        try self.removeUnsupported(from: &script, capabilities, mayRemove: skipsUnsupported)
        let schedule = script.schedule
        if let name = cluster.unknownFunction(in: schedule.steps.map(\.fault)) {
            throw UnfitExperiment(
                description:
                    "\(self.name) has the crash point \"\(name)\", but the store has no such Go function;"
                    + " correct the name, or use a group such as @wal"
            )
        }
        try self.checkOperations(of: schedule, on: cluster)
        try self.checkOverlaps(in: schedule, capabilities)
        try self.checkWorkload(under: schedule, on: cluster)
    }

    private func checkOperations(of schedule: FaultSchedule, on cluster: ResolvedCluster) throws {
        let kind = self.workload.kind
        if kind == .lock || !kind.hasRevisions,
            schedule.steps.contains(where: { $0.fault.has(.startsEpoch) })
        {
            throw UnfitExperiment(
                description:
                    "the workload \"\(kind.rawValue)\" cannot be checked across a restore; remove one of them"
            )
        }
        let faults = schedule.steps.map(\.fault)
        if cluster.hasBuiltInStore, cluster.members.allSatisfy(\.isLocal) {
            try self.checkStores(faults.compactMap(\.newStore), on: cluster)
        }
        if self.expectations.exclusive, let fault = faults.first(where: \.repeatsRevisions) {
            let remedy =
                fault.restoredFile == nil
                ? "remove one of them" : "add --bump-revision N --mark-compacted"
            throw UnfitExperiment(
                description:
                    "\(fault.kind) may repeat the revisions by which \"exclusive\" orders claims; \(remedy)"
            )
        }
        if self.isSequential,
            let (_, next) = zip(schedule.steps, schedule.steps.dropFirst()).first(where: {
                $0.end ?? 0 > $1.at
            })
        {
            throw UnfitExperiment(
                description:
                    "\"\(next)\" overlaps the step before it, which a sequential schedule cannot do"
            )
        }
    }

    private func checkOverlaps(in schedule: FaultSchedule, _ capabilities: Capabilities) throws {
        for step in schedule.steps where step.isDuringFaults == true {
            var obstacle = capabilities.obstacle(toOverlapping: step.fault)
            let endless = schedule.steps.first {
                $0.at <= step.at && $0.duration == nil && !$0.fault.isInstant
            }
            if self.isSequential {
                obstacle = "the steps of a sequential schedule do not overlap"
            } else if let endless, step.fault.has(.discardsData) {
                obstacle =
                    obstacle
                    ?? "it deletes data only after the heal, so \"\(endless.fault)\" needs the key for"
            }
            guard let obstacle else { continue }
            throw UnfitExperiment(
                description: "\"\(step.fault)\" has duringFaults, but \(obstacle)"
            )
        }
    }

    private func checkStores(
        _ stores: [(kind: String?, binary: String?)],
        on cluster: ResolvedCluster
    ) throws {
        for case (let kind, let binary?) in stores {
            do {
                _ = try MemberStore.find(kind: kind.flatMap(StoreKind.init), binary: binary)
            } catch { throw UnfitExperiment(description: "\(self.name): \(error)") }
        }
        // Only a downgrade can leave out both.
        if let first = stores.first, first.kind == nil, first.binary == nil,
            cluster.stores.contains(where: { !$0.kind.has(.emulatesOlderVersions) })
        {
            throw UnfitExperiment(
                description:
                    "a downgrade of etcd needs a step with --binary and the path of the older release"
            )
        }
    }

    private func checkWorkload(under schedule: FaultSchedule, on cluster: ResolvedCluster) throws {
        try self.checkAPIWorkload(on: cluster)
        if self.hasWorkload, self.clients < self.workload.kinds.count {
            throw UnfitExperiment(
                description: "the workload needs a client for each kind of its mix"
            )
        }
        if self.workload.changesMembers == true,
            !cluster.storeKind.has(.likeEtcd)
                || schedule.steps.contains(where: {
                    $0.fault.has(.discardsData) || $0.fault.has(.changesVersion)
                        || $0.fault.has(.addsMember)
                })
        {
            throw UnfitExperiment(
                description:
                    "workload.membership needs etcd or ternd, and no operation that changes members or their data"
            )
        }
        if !self.workload.users.isEmpty, cluster.users == nil {
            throw UnfitExperiment(
                description:
                    "the workload \"users\" requires a cluster with authentication: add \"users: auto\" to"
                    + " \(self.editableClusterFile), or run with --cluster secure"
            )
        }
    }

    /// The absence of a text shows nothing unless the lab sees every line.
    private func checkLogsAreReadable(on cluster: ResolvedCluster) throws(UnfitExperiment) {
        guard !self.expectations.forbiddenLogs.isEmpty else { return }
        guard !cluster.usesSystemd else {
            throw UnfitExperiment(
                description:
                    "forbiddenLogs needs the lab's own launcher, because systemd's journal can drop lines"
            )
        }
        guard let member = cluster.storeMembers.first(where: { !$0.logsToOutput }) else { return }
        throw UnfitExperiment(
            description:
                "forbiddenLogs needs stderr or stdout among the log-outputs of \(member.name)"
        )
    }

    /// Refuses a nemesis for which some seed would give an unsupported fault.
    func checkNemesis(on cluster: ResolvedCluster) throws {
        let capabilities = cluster.capabilities(.planned)
        for choice in self.nemesis?.choices ?? []
        where choice.weight > 0 && self.nemesis?.targets?.contains(nil) != false {
            // A nemesis repeats its faults.
            guard let sample = capabilities.sample(of: choice.kind),
                let obstacle = capabilities.obstacle(to: sample, after: [sample])
            else { continue }
            throw UnfitExperiment(
                description:
                    "\(self.name) has the fault \(choice.kind), but \(obstacle); --skip-unsupported runs the other faults"
            )
        }
    }

    private func removeUnsupported(
        from script: inout RunScript,
        _ capabilities: Capabilities,
        mayRemove: Bool
    ) throws {
        var kept: [ScheduledFault] = []
        var changes: [Fault] = []
        var first: String?
        var absent: [String] = []
        for step in script.schedule.steps {
            guard
                let obstacle = capabilities.obstacle(to: step.fault, after: changes)
                    ?? step.fault.namedMembers.first(where: absent.contains).map({
                        "\($0) is not added"
                    })
            else {
                kept.append(step)
                if step.fault.operation != nil { changes.append(step.fault) }
                continue
            }
            if let name = step.fault.addedMember { absent.append(name) }
            first = first ?? "\(self.name) has the fault \"\(step.fault)\", but \(obstacle)"
            script.unsupported.append(UnsupportedEvent(step: "\(step)", reason: obstacle))
        }
        guard let first else { return }
        guard mayRemove, !kept.isEmpty else {
            throw UnfitExperiment(
                description: first
                    + (kept.isEmpty
                        ? "; --skip-unsupported would leave no fault"
                        : "; --skip-unsupported runs the other faults")
            )
        }
        script.members.removeAll(where: absent.contains)
        script.schedule = FaultSchedule(kept)
    }
}

extension WorkloadOptions {
    /// The features of the store that its requests and their checks need.
    package var features: [StoreFeature] {
        switch self.kind {
        case _ where self.mix != nil: self.parts.flatMap(\.features)
        case .kubernetes, .api, .set, .own: []
        case .register: [.put, .version]
        case .append: [.put]
        case .watch:
            [.put]
                + (self.resolvedWeights.contains {
                    $0.action == WatchWorkload.Action.compact.rawValue && $0.weight > 0
                } ? [.compaction] : [])
        case .lease: [.put, .leases]
        case .users: [.put, .version, .users]
        case .transactions: [.put, .version, .compaction]
        case .lock: [.put, .version, .leases, .locks]
        }
    }
}

extension Experiment {
    /// The unknown names in the file, except those that look like instances.
    ///
    /// `adaptToPrograms` checks those, since the command line may add the default program or change its count.
    func unknownMembers(in cluster: ClusterSpec) -> [YAMLProblem] {
        var experiment = self
        for program in self.programs + [Program()] {
            experiment.mentions.removeAll { $0.looksLikeInstance(of: program) }
        }
        return experiment.unknownMembers(
            cluster.name,
            cluster.members.map(\.name),
            cluster.serviceNames,
            cluster.plannedService
        )
    }

    private func unknownMembers(
        _ cluster: String,
        _ members: [String],
        _ dependencies: [String],
        _ service: PlannedService?
    ) -> [YAMLProblem] {
        var names = members
        if case .schedule(let schedule) = self.disturbance {
            names += schedule.roster(from: members, service: service).names
        }
        return self.mentions.filter {
            !names.contains($0.member) && !($0.allowsAnyProcess && dependencies.contains($0.member))
        }
        .map { $0.problem(cluster: cluster, members: members) }
    }
}

extension Experiment.Mention {
    fileprivate func problem(cluster: String, members: [String]) -> YAMLProblem {
        let known = members.joined(separator: ", ")
        return YAMLProblem(
            self.position,
            "\(self.subject) names \"\(self.member)\", but cluster \(cluster) has the members "
                + "\(known)\(self.guess(among: members))"
        )
    }

    /// Where several members are as near, as n1 and n2 are to n9, a guess at one says nothing.
    private func guess(among members: [String]) -> String {
        if (try? Target(parsing: "@\(self.member)")) != nil {
            return "; the role is written @\(self.member)"
        }
        guard let nearest = Suggestion.nearest(to: self.member, in: members),
            Suggestion.nearest(to: self.member, in: members.filter { $0 != nearest }) == nil
        else { return "" }
        return Suggestion.clause(for: self.member, in: [nearest])
    }
}
