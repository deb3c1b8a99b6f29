import Launchers
import Basics
import Chaos
import ClusterModel
import Clusters
import Faults
import LabPlatform
import Planning
import Platform

/// Supervises one cluster: its members, proxies and faults.
///
/// Everything it owns ends with its process: members by the parent-death signal and the guardian,
/// proxies because they are sockets of this process. Under systemd, each host's lease ends the faults.
actor Supervisor {
    /// What the commands so far want of the supervisor of an installed cluster.
    private enum Use {
        case readOnly, changes, ended
    }

    nonisolated let directory: ClusterDirectory
    nonisolated let events = Broadcast<SupervisorEvent>()
    nonisolated let roster: Roster
    let guardian: Guardian
    let faults: FaultInjector
    let isOwnedByRun: Bool
    private let name: String
    let journal: SupervisorJournal
    private let containers: ContainerMonitor?
    private var followers: [Task<Void, Never>] = []
    private var processes: [String: ProcessIdentity] = [:]
    /// The completion of an operation that an earlier supervisor left unfinished.
    private var resumption: (fault: Fault, task: Task<Void, any Error>)?
    /// Logins to an installed cluster wait for this, so that no command takes a running member for silent.
    private var firstObservation: Task<Void, Never>?
    private var isEnding = false
    private var use = Use.readOnly
    private var readOnlySessions = 0
    /// The time of the last request, and the number of those in progress.
    private var activity = (time: ContinuousClock.now, requests: 0)
    private let startedAt = MonotonicClock.wallSeconds()

    nonisolated var host: any Host { self.roster.host }
    nonisolated var observer: Observer { self.roster.observer }
    nonisolated var admin: ClusterAdmin {
        ClusterAdmin(roster: self.roster, injector: self.faults, isOwnedByRun: self.isOwnedByRun)
    }

    /// Takes over a prepared cluster: opens its proxies, but starts no member yet.
    init(directory: ClusterDirectory, cluster: ResolvedCluster, isOwnedByRun: Bool) async throws {
        self.directory = directory
        self.name = cluster.name
        self.isOwnedByRun = isOwnedByRun
        self.journal = SupervisorJournal(cluster: cluster.name)
        let access = try ClusterAccess(cluster)
        self.guardian = try await Guardian.start()
        let (events, journal) = (self.events, self.journal)
        let launchers = try Launchers(
            access,
            logDirectory: directory.logsPath,
            runtimeDirectory: directory.runtimePath,
            guardian: self.guardian
        )
        do {
            self.roster = try await Roster(access, in: directory, on: launchers) { event in
                journal.write(event)
                events.send(event)
            }
        } catch {
            await launchers.members.end(isOrderly: false) {}
            throw error
        }
        self.containers = ContainerMonitor(self.roster, journal: journal)
        self.faults = try await SupervisedFaults.make(for: self.roster, isOwnedByRun: isOwnedByRun)
    }

    /// Starts the members, unless `tern up` must check them first; throws when one cannot be executed.
    ///
    /// An unfinished operation starts its own members; on an installed cluster only after the first login.
    func start() async throws {
        try self.writeRecord()
        if let ignored = UnsupportedDirectives.sentence(await self.host.unsupportedDirectives) {
            self.journal.write(ignored)
        }
        self.follow()
        self.observer.start()
        let cluster = await self.roster.cluster
        try await self.startDependencies(of: cluster)
        let reserved = cluster.pendingOperation?.reservedMembers ?? []
        // Where the data matters, tern up starts the members after it has checked their disks.
        let isResuming = cluster.pendingOperation != nil
        let isChecked = cluster.protectsData && cluster.hasLastingUnits && !isResuming
        let startsMembers = cluster.isInstalled != true && !isChecked
        for member in cluster.launchedMembers
        where !reserved.contains(member.name) && member.service == nil {
            // Under systemd, a member may have outlived an earlier supervisor.
            if let invocation = try await self.host.invocation(of: member.name) {
                await self.roster.fabric.memberStarted(member.name, as: invocation)
                try await self.roster.noteProcess(
                    self.host.snapshot(of: member.name).pid,
                    of: member.name
                )
            } else if startsMembers {
                try await self.host.start(member.name)
            }
        }
        try await self.startSystem(of: cluster)
        try await self.startComponents(of: cluster)
        let admin = ClusterAdmin(roster: self.roster, injector: self.faults, isOwnedByRun: false)
        await admin.watchDamagedMembers()
        // The copies of a restore that was interrupted before it stopped any member.
        // Those of an installed cluster may be another operator's, and the next restore deletes them.
        for path in cluster.localStorage
        where !isResuming && !cluster.hasForeignUnits && !cluster.keepsRecord {
            try? Files.remove(ResolvedCluster.staged(path))
        }
        // A read-only session on an installed cluster changes nothing.
        if cluster.isInstalled != true || self.isOwnedByRun {
            await self.beginChanges()
        } else {
            self.firstObservation = Task { await self.awaitFirstObservation() }
        }
    }

    /// The first call continues the unfinished operation.
    private func beginChanges() async {
        guard self.use == .readOnly else { return }
        self.use = .changes
        if let pending = await self.roster.cluster.pendingOperation { self.resume(pending) }
    }

    /// Refuses all further logins if it has served only read-only sessions, and those are over.
    ///
    /// Returns whether that is so. The caller must then end the supervisor.
    func closeIfUnused() -> Bool {
        guard self.use == .readOnly, self.readOnlySessions == 0 else { return false }
        self.use = .ended
        return true
    }

    private func checkIsNotEnding() throws(ControlError) {
        guard self.use == .ended || self.isEnding else { return }
        throw ControlError("the supervisor of \(self.name) is ending")
    }

    private func logIn(with variables: [String: String], isReadOnly: Bool) async throws {
        try self.checkIsNotEnding()
        if isReadOnly { self.readOnlySessions += 1 } else { await self.beginChanges() }
        // A command without an agent, such as a monitor's status, must not cut off an operation.
        let isOperating = await self.faults.activeRecords.contains { $0.fault.operation != nil }
        if !isOperating { SSHLogin.adopt(variables) }
        await self.firstObservation?.value
        try self.checkIsNotEnding()
    }

    private func resume(_ pending: PendingOperation) {
        self.journal.write("resuming \(pending.fault)")
        let admin = ClusterAdmin(roster: self.roster, injector: self.faults, isOwnedByRun: false)
        let task = Task {
            do {
                try await admin.withHostLock {
                    // The earlier supervisor may have been killed before it wrote the units.
                    if await self.roster.cluster.keepsRecord { _ = try await admin.prepareHosts() }
                    _ = try await admin.complete(pending)
                }
            } catch {
                self.journal.write("\(pending.fault) failed: \(error)")
                // A failure that leaves it pending can be tried again.
                if await self.roster.cluster.pendingOperation != nil { self.resumption = nil }
                throw error
            }
        }
        self.resumption = (pending.fault, task)
    }

    /// Waits for the unfinished operation, and tries one again that has failed before.
    private func finishPendingOperation() async throws {
        await self.beginChanges()
        let isRequested = await self.faults.activeRecords.contains { $0.fault.operation != nil }
        if let pending = await self.roster.cluster.pendingOperation, !isRequested,
            self.resumption?.fault != pending.fault
        {
            self.resume(pending)
        }
        defer { self.resumption = nil }
        try await self.resumption?.task.value
    }

    /// Ends members and observer, and removes the traces of this supervisor.
    ///
    /// The proxies end with the process: a fault that is just being healed may still need them.
    func end(isOrderly: Bool) async {
        guard !self.isEnding else { return }
        self.isEnding = true
        self.firstObservation?.cancel()
        await self.roster.end(isOrderly: isOrderly, logsSteps: !self.isOwnedByRun)
        for follower in self.followers { await follower.value }
        try? self.directory.removeTraces()
        self.events.finish()
    }

    /// Returns when an installed cluster has had no request and no fault for a minute; never for others.
    func awaitIdleness() async throws {
        let isAttached = await self.roster.cluster.isInstalled == true && !self.isOwnedByRun
        while true {
            try await Task.sleep(for: .seconds(isAttached ? 5 : 3_600))
            if await !self.faults.activeRecords.isEmpty { self.activity.time = .now }
            let isIdle = self.activity.requests == 0 && self.activity.time + .seconds(60) < .now
            if isAttached, isIdle, await !self.roster.isOperating { return }
        }
    }

    private func follow() {
        let members = self.host.events()
        let services = self.roster.launchers.services.events()
        self.followers.append(
            Task { for await event in services { await self.take(service: event) } }
        )
        let leaders = self.observer.leaderChanges()
        let catchUps = self.observer.catchUps()
        let digests = self.observer.digests()
        self.followers.append(
            Task {
                for await (digest, time) in digests {
                    self.roster.announce(.digest(digest, time: time))
                }
            }
        )
        let defects = self.observer.clientDefects()
        self.followers.append(
            Task {
                for await (member, defect) in defects {
                    self.roster.announce(.clientDefect(defect, member: member))
                }
            }
        )
        let claims = self.observer.claims()
        self.followers.append(
            Task {
                for await report in claims {
                    switch report {
                    case .claim(let claim): self.roster.announce(.claim(claim))
                    case .failedPolls(let polls): self.roster.announce(.failedPolls(polls))
                    }
                }
            }
        )
        if let reconnections = self.roster.launchers.systemd?.reconnections.listen() {
            // A host ends its faults when it loses the connection.
            self.followers.append(
                Task {
                    for await members in reconnections {
                        await self.faults.healAll(affecting: members)
                    }
                }
            )
        }
        self.followers.append(
            Task {
                for await event in members { await self.take(event) }
            }
        )
        self.followers.append(
            Task {
                for await change in leaders { self.roster.announce(.leader(change)) }
            }
        )
        self.followers.append(
            Task {
                for await catchUp in catchUps { self.roster.announce(.caughtUp(catchUp)) }
            }
        )
    }

    private func take(_ event: MemberEvent) async {
        await self.containers?.take(event)
        switch event.kind {
        case .started:
            if let invocation = try? await self.host.invocation(of: event.member) {
                await self.roster.fabric.memberStarted(event.member, as: invocation)
            }
            self.processes[event.member] = try? await self.host.snapshot(of: event.member).process
            try? self.writeRecord()
        case .stopping, .killed: self.observer.note(event.member, isStopping: event.signal != 9)
        case .exited:
            self.observer.note(event.member, isStopping: false)
            try? await self.roster.noteProcess(nil, of: event.member)
            await self.roster.fabric.memberStopped(event.member)
            self.processes[event.member] = nil
            try? self.writeRecord()
        // ternd reports a new status with every revision; `tern status -v` shows the newest.
        case .status: return
        default:
            break
        }
        self.roster.announce(.member(event))
    }

    private func take(service event: MemberEvent) async {
        // A program's lines are in its own log.
        guard event.kind != .status else { return self.events.send(.service(event)) }
        self.roster.announce(.service(event))
        self.processes[event.member] = try? await self.roster.launchers.services.snapshot(
            of: event.member
        ).process
        try? self.writeRecord()
    }

    private func writeRecord() throws {
        guard !self.isEnding else { return }
        let record = SupervisorRecord(
            cluster: self.name,
            supervisor: ProcessIdentity.current,
            guardian: self.guardian.process.identity,
            members: self.processes,
            isOwnedByRun: self.isOwnedByRun,
            startedAt: self.startedAt,
            release: Release.number
        )
        try self.directory.write(record, to: self.directory.recordPath, mode: 0o644)
    }
}

extension Supervisor {
    /// Answers a request other than `events` and those that end the whole process.
    func answer(_ request: ControlRequest) async -> ControlResponse {
        self.activity.requests += 1
        defer { self.activity = (.now, self.activity.requests - 1) }
        do {
            return try await self.perform(request)
        } catch let error as any ExitCoded {
            return .refused(sentence: error.description, exitCode: error.exitCode)
        } catch {
            return .refused(sentence: "\(error)", exitCode: 3)
        }
    }

    private func perform(_ request: ControlRequest) async throws -> ControlResponse {
        switch request {
        case .status:
            return .status(await self.status())
        case .resolve(let targets):
            let seed = UInt64.random(in: 0...9_999)
            return .members(try await self.faults.members(of: targets, seed: seed))
        case .start(let members):
            try await self.each(members) { try await self.faults.start($0) }
        case .stop(let members):
            try await self.each(members) { try await self.roster.launchers.stop($0) }
        case .restart(let members):
            try await self.each(members) { member in
                try await self.roster.launchers.stop(member)
                try await self.faults.start(member)
            }
        case .unpause(let members):
            try await self.each(members) { try await self.faults.unpause($0) }
        case .inject(
            let fault,
            let milliseconds,
            let seed,
            let since,
            let holder,
            let origin,
            let isOptional
        ):
            let patience = self.patience(for: fault, isOptional: isOptional)
            let inject = {
                try await self.faults.inject(
                    fault,
                    seed: seed,
                    for: milliseconds.map { .milliseconds($0) },
                    patience: patience,
                    since: since,
                    holder: holder,
                    origin: origin,
                    isOptional: isOptional
                )
            }
            do {
                return .fault(
                    try await fault.needsHostLock ? self.admin.withHostLock(inject) : inject()
                )
            } catch let skipped as FaultSkipped {
                return .skipped(reason: skipped.reason)
            }
        case .plan(let fault, let seed):
            let action = try await self.faults.action(of: fault, seed: seed)
            let steps = try await OperationDriver(fault, admin: self.admin)?.plan(fault, action)
            return .plan(steps ?? [], members: action.members)
        case .heal(let id):
            return .faults(try await self.heal(id))
        case .faults:
            return .faults(await self.faults.records)
        case .launch(let instances, let environment, let canBeCutOff, let hasElection):
            try await self.launch(
                instances,
                environment: environment,
                canBeCutOff: canBeCutOff,
                hasElection: hasElection
            )
        case .writer(let lease, let revision, let since):
            let writer = await self.faults.writer(lease: lease, revision: revision, since: since)
            return .members(writer.map { [$0] } ?? [])
        case .delays:
            let apiDelays = await self.faults.apiserverLinks?.delays ?? []
            return .delays(
                await self.roster.fabric.delays.delays + self.observer.delays + apiDelays,
                fileReads: await self.roster.launchers.processes?.fileReads ?? [:],
                interruptedCalls: await self.roster.launchers.processes?.interruptedCalls ?? [:]
            )
        case .mappedFiles:
            var files: [String] = []
            for member in await self.roster.cluster.members {
                files += await self.roster.launchers.processes?.untestedFiles(of: member.name) ?? []
            }
            return .files(files)
        case .startBackups:
            try await self.roster.backupTimer.start(for: self.roster, journal: self.journal)
        case .enforceContainers: await self.containers?.enforce()
        case .containers: return .containers(await self.containers?.records ?? [])
        case .awaitReady(let members, let limit, let advice):
            try await ClusterReadiness(client: self.directory.client).wait(
                for: members,
                within: limit,
                advice: advice
            )
        case .roundTrip(let one, let other):
            return .roundTrip(await self.roster.fabric.roundTrip(from: one, to: other))
        case .checkCatchUp(let name):
            try await ServiceAdmin(admin: self.admin).checkCatchUp(of: name)
        case .lostHosts(let hosts): try await self.noteLostHosts(hosts)
        case .login(let variables): try await self.logIn(with: variables, isReadOnly: false)
        case .beginReadOnlySession(let variables):
            try await self.logIn(with: variables, isReadOnly: true)
        case .resume:
            try await self.finishPendingOperation()
        case .endReadOnlySession:
            try self.checkIsNotEnding()
            self.readOnlySessions -= 1
        case .events, .down:
            preconditionFailure("the connection answers \(request) itself")
        }
        return .done
    }

    /// How long a fault waits for the cluster to be ready for it.
    ///
    /// A person can decide what to do about a refusal; a run can only wait, or skip an optional fault.
    private func patience(for fault: Fault, isOptional: Bool) -> Duration {
        guard self.isOwnedByRun else { return .zero }
        return isOptional && !fault.runsToCompletion ? .seconds(3) : ClusterAdmin.runLimit
    }

    /// The caller may only lack an ssh key, so each host is tried from here too.
    private func noteLostHosts(_ suspects: [String]) async throws {
        let probes = suspects.map { host in
            Task<String?, any Error> {
                await HostShell(host: host, isUser: false).isReachable() ? nil : host
            }
        }
        try await self.roster.launchers.systemd?.noteLostHosts(probes.values().compactMap(\.self))
    }

    /// Does something to each of the named members, to all when none is named; knows them all
    /// before it touches any.
    private func each(_ names: [String], _ body: (String) async throws -> Void) async throws {
        for name in names { _ = try await self.roster.launchers.host(of: name).snapshot(of: name) }
        let names = names.isEmpty ? await self.host.snapshots().map(\.member) : names
        if let pending = await self.roster.cluster.pendingOperation,
            let name = names.first(where: pending.members.contains)
        {
            throw ControlError("\(pending.fault) is working on \(name); retry when it has finished")
        }
        for name in names { try await body(name) }
    }

    private func heal(_ id: Int?) async throws -> [FaultRecord] {
        guard let id else { return try await self.healAll() }
        guard let record = await self.faults.heal(id) else {
            let active = await self.faults.activeRecords.map { "\($0.id) (\($0.fault))" }
            let known =
                active.isEmpty ? "none is active" : "active: \(active.joined(separator: ", "))"
            throw ControlError("there is no active fault \(id); \(known)", exitCode: 64)
        }
        return [record]
    }

    /// Also recovers from a full quota that an earlier supervisor, or a failed heal, has left.
    private func healAll() async throws -> [FaultRecord] {
        let records = await self.faults.healAll()
        if !self.isOwnedByRun, Files.exists(self.directory.quotaAlarmPath),
            !records.contains(where: { $0.fault.has(.fillsQuota) })
        {
            try await QuotaDriver(admin: self.admin).resumeRecovery()
        }
        return records
    }
}
