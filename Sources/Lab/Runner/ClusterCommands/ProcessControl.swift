import Basics
import ClusterModel
import Clusters
import Faults
import Launchers
import Planning
import Supervision

/// Starts, stops and restarts the members of a supervised cluster as the planner decides.
struct ProcessControl {
    let directory: ClusterDirectory
    let units: UnitStatus
    var timeout = ClusterReadiness.usualLimit
    /// What to do when a start takes longer.
    var timeoutAdvice = ""
    var progress: (String) -> Void = { _ in }
    /// Whether `progress` gets the members that are about to start.
    var announcesStarts = false
    /// The alarms from before a change of settings, any other of which fails it; nil to ignore alarms.
    var knownAlarms: [String]?
    var logs = SurvivorLogs()

    private var client: ControlClient { self.directory.client }
    private var cluster: ResolvedCluster { self.units.cluster }

    /// Reaches a goal; `restart` is the way to a new process, if that is more than a stop and a start.
    ///
    /// - Returns: The steps that it took.
    /// - Throws: `ConsentNeeded`, or `ControlError`.
    @discardableResult
    func reach(
        _ goal: ClusterGoal,
        restart: ((PlannedStep.Restart) async throws -> Void)? = nil
    ) async throws -> [PlannedStep] {
        var steps: [PlannedStep] = []
        try await self.reconcile(goal) { step in
            switch step {
            case .start(let names, let awaitsService):
                try await self.start(names, awaitsService: awaitsService)
            case .stop(let names): try await self.client.send(.stop(members: names))
            case .restart(let step):
                try await self.confirmQuorum(for: step)
                if let restart {
                    try await restart(step)
                } else {
                    try await self.client.send(.restart(members: [step.member]))
                }
            case .changeMembers, .restore: preconditionFailure("\(step) is an operation")
            }
            steps.append(step)
        }
        return steps
    }

    /// Reaches a goal whose steps the caller performs.
    func reconcile(
        _ goal: ClusterGoal,
        perform: @escaping (PlannedStep) async throws -> Void
    ) async throws {
        let reconciler = Reconciler(
            in: self.directory,
            observe: { self.observation(with: try await self.client.status()) },
            perform: perform
        )
        do { try await reconciler.reach(goal) } catch let refusal as PlanRefusal {
            throw self.error(for: refusal, in: try await self.client.status())
        }
    }

    /// The steps towards some goals, and the error with which they would end.
    func plan(_ goals: [ClusterGoal]) async throws -> ChangePlan {
        let status = try await self.client.status()
        let plan = Plan(towards: goals, from: self.observation(with: status))
        let phrases = plan.steps.map { step in
            guard case .restart(let restart) = step, self.cluster[restart.member]?.nextStore != nil
            else {
                return step.phrase()
            }
            return step.phrase(restartingAs: "upgrade")
        }
        var result = ChangePlan(of: self.cluster.name, phrases)
        result.refusal = plan.refusal.map { self.error(for: $0, in: status) }
        return result
    }

    /// The same control, after it has read the members' logs if the goal depends on them.
    func readingLogs(for goal: ClusterGoal) async throws -> ProcessControl {
        var control = self
        control.logs = try await SnapshotFromFiles(of: self.cluster, in: self.directory)
            .logs(neededFor: goal, in: self.observation(with: self.client.status()))
        return control
    }

    private func observation(with status: ClusterStatus) -> ObservedCluster {
        var observation = self.units.observation(with: status)
        self.logs.add(to: &observation)
        return observation
    }

    private func start(_ names: [String], awaitsService: Bool) async throws {
        if self.announcesStarts {
            let down = try await self.client.status().processes.filter { !$0.state.hasProcess }
                .map(\.member).filter(names.contains)
            if !down.isEmpty { self.progress("starting \(down.joined(separator: ", "))") }
        }
        guard awaitsService else {
            try await self.client.send(.start(members: names))
            return
        }
        try await StartedMembers(names, of: self.client)
            .start(within: self.timeout, advice: self.timeoutAdvice)
            .forEach(self.progress)
    }

    /// The supervisor's status may be a moment old, and shows no linearizable read.
    private func confirmQuorum(for step: PlannedStep.Restart) async throws {
        guard !step.quorum.isEmpty else { return }
        do {
            try await ClusterReadiness(client: self.client).wait(
                for: step.quorum,
                within: .seconds(10)
            )
        } catch let error as ControlError {
            throw self.refusal(toRestart: step.member, error.description)
        }
    }

    /// Restarts a member, and returns when it is seen to serve with its settings.
    ///
    /// - Throws: `SettingsReverted` if it serves only with its former ones, or `ControlError`.
    func restartAndWait(_ step: PlannedStep.Restart) async throws {
        let name = step.member
        let host = self.units.hosts.first { $0.outdatedMembers.contains(name) }
        if let host {
            try await self.directory.writeUnit(of: name, on: host).forEach(self.progress)
        }
        do {
            try await StartedMembers([name], of: self.client).restart(within: self.timeout)
                .forEach(self.progress)
            try await self.checkAlarms(afterRestartOf: name)
        } catch let error as ControlError {
            guard step.revertsOnFailure, let host, (try? await self.revert(name, on: host)) == true
            else {
                // A member cannot serve while too many others are lost.
                guard let status = try? await self.client.status(),
                    let loss = self.units.loss(in: status)
                else { throw error }
                throw ControlError("\(error); \(loss)", exitCode: error.exitCode)
            }
            try await self.revertRecord()
            let reverted = "\(error). It serves with its old settings again"
            guard try await UnitStatus(of: self.directory).isOutdated(name) else {
                throw SettingsReverted(description: reverted)
            }
            throw SettingsReverted(
                description:
                    "\(reverted), but the cluster's record still has the new ones, which all members would get after"
                    + " tern down until tern units install replaces them"
            )
        }
        guard let host, await HostComparison(host.installer).outdatedMembers.contains(name) else {
            return
        }
        throw ControlError(
            "\(name) has started with its old settings again; write its unit with tern up \(self.cluster.name)"
        )
    }

    /// A member with too small a quota serves reads, and stops the writes of all.
    private func checkAlarms(afterRestartOf name: String) async throws {
        guard let known = self.knownAlarms else { return }
        let status = try await self.client.status()
        if let alarm = status.alarms.first(where: { !known.contains($0) }) {
            throw ControlError(
                "\(name) got its new settings, and the alarm \(alarm) was raised, which lasts until"
                    + " tern exec -c \(self.cluster.name) -- ternctl alarm disarm"
            )
        }
        // An idle cluster raises the alarm only at its next write.
        guard known.isEmpty, let size = status[name]?.observation?.databaseBytes,
            let quota = self.cluster[name]?.setting("quota-backend-bytes").flatMap({ Int64($0) }),
            quota > 0, quota < size
        else { return }
        throw ControlError(
            "\(name) would refuse all writes, because its database has \(size) bytes and"
                + " quota-backend-bytes is \(quota)"
        )
    }

    /// Returns whether the member serves with the files that it had before its restart.
    private func revert(_ name: String, on host: HostComparison) async throws -> Bool {
        guard self.cluster.isInstalled == true, self.cluster[name]?.formerPeerURL == nil,
            try await !UnitStatus(of: self.directory).isOvertaken,
            try await host.revertUnit(of: name)
        else { return false }
        self.progress("giving \(name) its old settings back")
        try await self.reach(.restartUnchecked([name]))
        // Only a new supervisor finds a member at its old client URL.
        try await self.directory.detachSupervisor()
        _ = try await self.directory.runningClient()
        return (try? await self.reach(.start([name]))) != nil
    }

    /// Otherwise the next start of a stopped cluster would give all members the flags with which one has failed.
    ///
    /// Only flags and variables go back. Other new settings stay in the record.
    private func revertRecord() async throws {
        guard let former = self.directory.cachedRecord?.former,
            let reverted = try self.directory.cluster()?.withFlags(of: former)
        else { return }
        try await self.directory.publish(reverted)
        try await self.directory.detachSupervisor()
        let hosts = try await HostComparison.all(of: reverted)
        try await self.directory.convergeUnits(of: reverted, on: hosts).forEach(self.progress)
        self.progress("cluster \(reverted.name) keeps its former flags and variables")
    }

    private func error(for refusal: PlanRefusal, in status: ClusterStatus) -> any Error {
        switch refusal.reason {
        case .loss:
            let loss = self.units.loss(in: status, remedy: refusal.remedy)
            return ControlError(loss ?? self.cluster.text(of: refusal))
        case .unfitRelease(let name):
            return ControlError(self.units.releaseObstacle(to: name, in: status) ?? "")
        case .needsConsent(let names):
            return ConsentNeeded(members: names, goals: refusal.remedy?.goals ?? [])
        case .absentVoter, .secondCluster, .unrecordedQuorum, .lostHosts, .newerLog:
            return ControlError(self.cluster.text(of: refusal))
        case .newerWrites:
            return ControlError("\(self.cluster.text(of: refusal)); use --force to skip this check")
        case .quorum(let name, let shortfall):
            if let cause = status.cannotSee {
                return self.refusal(toRestart: name, "the lab \(cause)")
            }
            let unknown = status.unknownMembers?.first { !$0.isLearner }
            let remedy =
                unknown?.text(in: self.cluster, self.units.observation(with: status))
                ?? refusal.remedy.map { "\(self.cluster.advice(for: $0)), or heal their faults" }
                ?? "add a member first"
            return self.refusal(
                toRestart: name,
                "only \(shortfall.available) of \(shortfall.voters) voters would serve; \(remedy)"
            )
        }
    }

    private func refusal(toRestart name: String, _ reason: String) -> ControlError {
        ControlError(
            "not restarting \(name): \(reason). tern restart \(name) --force -c \(self.cluster.name) does it"
                + " anyway, and may interrupt the service"
        )
    }
}

/// A goal would leave a cluster without its quorum, and nobody has agreed to that.
struct ConsentNeeded: Error {
    let members: [String]
    /// The goals that give this consent.
    let goals: [ClusterGoal]
}

/// A member has failed with new settings, and has its old ones back.
struct SettingsReverted: ExitCoded {
    let description: String
    let exitCode: Int32 = 3
}

extension ControlClient {
    /// Runs an operation as a step of a command, and throws unless it has had its effect.
    @discardableResult
    func perform(_ fault: Fault) async throws -> FaultRecord {
        let record = try await FaultRequest(fault, for: nil, seed: nil).answer(of: self)
        if let failure = FaultFailure([record]) { throw failure }
        return record
    }
}
