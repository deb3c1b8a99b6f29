import Disks
import Basics
import ClusterCommands
import ClusterModel
import Clusters
import Experiments
import Faults
import Histories
import LabEvents
import LabPlatform
import Launchers
import Platform
import Reports
import Supervision
import Synchronization
import Timelines
import Verdicts

/// The client program of a system, as the target of a run's load; each member of the first service has a route.
struct SystemTarget: LoadTarget {
    /// Replicas may serve no client.
    let servesOnEveryRoute = false
    /// Each open request takes a process.
    let canaryOpenMax = 2
    let canRequestHashes = false

    private let system: ReplicatedSystem
    private let supervision: RunSupervision
    private let log: MemberLog
    private let errors = ErrorLabels()
    private let ownClients = OwnClients()

    /// The clients of a user-defined workload, by their numbers and members; they last from the first probe to the end.
    private final class OwnClients: Sendable {
        let all = Mutex<[Int: [String: SystemClient]]>([:])
    }

    /// Waits until the system serves.
    init(_ system: ReplicatedSystem, _ supervision: RunSupervision) async throws {
        self.system = system
        self.supervision = supervision
        self.log = try MemberLog(path: supervision.directory.logPath(of: system.client.name))
        let problem = try await supervision.session.waiting(for: "the system to serve") { [self] in
            try await self.awaitService()
        }
        if let failure = await supervision.session.generator?.failure {
            throw ControlError("the generator \(failure)")
        }
        if let problem {
            let logs = "the logs, with client.log, are in \(supervision.directory.logsPath)"
            guard problem.hasPrefix("the client") else {
                throw ControlError("\(system.name) does not serve: \(problem); \(logs)")
            }
            // The client's last lines may still be on their way to the log.
            try await Task.sleep(for: .milliseconds(200))
            // Each of its processes repeats the same error.
            let lines = ((try? MemberLog.lastLines(20, of: self.log.path)) ?? []).distinct
            let quote = lines.map { "\n  \($0.prefix(200).escapedLogLine)" }.joined()
            let output = quote.isEmpty ? "" : "; its error output ends with:\(quote)"
            throw ControlError("\(problem); \(logs)\(output)")
        }
        if system.groups.contains(where: { $0.reportsTerms ?? false }) {
            try await self.requireTerm()
        }
    }

    private var cluster: ResolvedCluster { self.supervision.roster.access.cluster }

    /// The members to which the lab sends requests.
    private var members: [ResolvedMember] {
        self.supervision.session.experiment.hasWorkload ? self.cluster.replicas : []
    }

    /// Only the clients of a user-defined workload can show whether a member serves it.
    private var probedMembers: [ResolvedMember] {
        let session = self.supervision.session
        guard session.generator != nil else { return self.members }
        return self.members.filter { self.firstClient(of: $0.name, in: session.experiment) != nil }
    }

    var version: Int { self.supervision.roster.version }

    var routes: [LoadRoute] {
        self.members.compactMap { member in
            guard let index = self.supervision.roster.names.firstIndex(of: member.name) else {
                return nil
            }
            return LoadRoute(name: member.name, index: Int16(index), address: member.host) {
                number,
                _ in
                LoadConnection(self.client(number, of: member))
            }
        }
    }

    /// `number` is that of a client of the load, or nil for the lab itself.
    private func client(_ number: Int?, of member: ResolvedMember) -> SystemClient {
        let session = self.supervision.session
        guard let number, number < session.experiment.clients, session.generator != nil else {
            return self.newClient(number, of: member)
        }
        return self.ownClients.all.withLock { all in
            let client = all[number]?[member.name] ?? self.newClient(number, of: member)
            all[number, default: [:]][member.name] = client
            return client
        }
    }

    private func newClient(_ number: Int?, of member: ResolvedMember) -> SystemClient {
        let experiment = self.supervision.session.experiment
        let isCanary = number == experiment.clients
        let labTimeout =
            self.supervision.session.finalTimeout ?? max(experiment.timeout, .seconds(5))
        let directory = ClusterDirectory(path: self.cluster.stateDirectory)
        return SystemClient(
            { self.system.clientPlan(for: member, of: self.cluster) },
            findMember: { text in
                self.cluster.members.first { $0.name == text || $0.host == text }?.name
            },
            log: self.log,
            outsideSyncs: OutsideSyncs(of: self.cluster, runtimeDirectory: directory.runtimePath),
            errors: self.errors,
            session: self.supervision.session,
            timeout: number == nil ? labTimeout : experiment.timeout,
            processCount: isCanary ? 2 * self.canaryOpenMax : 1
        )
    }

    /// A system that serves although a member has stayed down has not recovered, unless the lab damaged that member.
    func awaitRecovery(
        _ session: RunSession,
        hasFailed: (String) async -> Bool
    ) async throws -> String? {
        let obstacle = try await self.awaitService()
        var failed: [String] = []
        let faults = session.liveState.snapshot.faults
        for member in self.cluster.members where !faults.haveDamaged(member.name, at: .max) {
            guard await hasFailed(member.name) else { continue }
            failed.append(member.name)
        }
        guard failed.isEmpty else {
            return "\(failed.joined(separator: ", ")) exited and stayed down"
        }
        guard obstacle == nil else { return obstacle }
        return try await self.awaitEveryMember()
    }

    /// Waits until every member serves the requests that it served beside others before the faults.
    ///
    /// An added member must serve those that all of its peers served.
    private func awaitEveryMember() async throws -> String? {
        let session = self.supervision.session
        let duties = session.recorder.inspect { history in
            [OperationClass.write, .read].map {
                ($0, history.membersServingTogether($0), history.addedMembers(dueToServe: $0))
            }
        }
        let faults = session.liveState.snapshot.faults
        let deadline = ContinuousClock.now + self.recoveryLimit
        for member in self.probedMembers where !faults.haveDamaged(member.name, at: .max) {
            let client = self.client(nil, of: member)
            defer { Task { await client.shutdown() } }
            for (wanted, members, added) in duties where members.union(added).contains(member.name)
            {
                let past = added.contains(member.name) ? "was added" : "served before the faults"
                let wait = session.liveState.beginWait(for: "\(member.name) to serve a \(wanted)")
                defer { session.liveState.end(wait) }
                while let error = await self.probe(wanted, through: client, of: member) {
                    guard ContinuousClock.now < deadline else {
                        return
                            "\(member.name) \(past), but a \(wanted) through it now ends with \"\(error)\""
                    }
                    try await Task.sleep(for: .milliseconds(200))
                }
            }
        }
        return nil
    }

    /// Returns the error of a write or a read: the generator's, or one of a key that no check looks at.
    private func probe(
        _ wanted: OperationClass,
        through client: SystemClient,
        of member: ResolvedMember
    ) async -> String? {
        let session = self.supervision.session
        if let generator = session.generator {
            let own = OwnClient(of: member.name, through: LoadConnection(client), session: session)
            if let error = await own.sendFirst(of: generator) { return error }
            return await OwnProbe(of: member.name, on: self, session: session)?.error(of: wanted)
        }
        do throws(LoadConnection.Failure) {
            try await client.probe { model, symbols in
                let key = symbols.intern("ready")
                return wanted == .write
                    ? model.write(symbols.intern("\(MonotonicClock.now())"), to: key)
                    : model.read(key)
            }
            return nil
        } catch {
            return error.label
        }
    }

    /// The time after which the lab says why the load does not begin.
    private static let silenceMax = Duration.seconds(3)

    private var recoveryLimit: Duration {
        ClusterReadiness.usualLimit + (self.system.promises ?? Promises()).failoverTime
    }

    /// Waits until each service with roles has its leader or leaders, and a write succeeds through any route.
    ///
    /// A deposed leader that still serves would hide the writes that it is about to lose.
    ///
    /// - Returns: The obstacle if the time is over, or if the client is defective before the load; otherwise nil.
    private func awaitService() async throws -> String? {
        let members = self.probedMembers
        let clients = members.map { self.client(nil, of: $0) }
        defer { Task { for client in clients { await client.shutdown() } } }
        let isBeforeLoad = self.supervision.session.liveState.snapshot.loadStart == nil
        let liveState = self.supervision.session.liveState
        let hasRoles = self.system.groups.contains(where: \.hasRoles)
        let wait = liveState.beginWait(for: hasRoles ? "settled roles and a write" : "a write")
        defer { liveState.end(wait) }
        var problem: String?
        var noteTime: ContinuousClock.Instant? = .now + Self.silenceMax
        try await pollUntil(within: self.recoveryLimit, every: .milliseconds(200)) {
            let roleProblem = try await self.roleProblem(isBeforeLoad: isBeforeLoad)
            problem = roleProblem
            if let roleProblem, isBeforeLoad, let time = noteTime, time < .now {
                self.supervision.session.printer.say("waiting, because \(roleProblem)")
                noteTime = nil
            }
            // It writes without a leader too, because the first write may create the thing that has one.
            for (member, client) in zip(members, clients) {
                guard let error = await self.probe(.write, through: client, of: member) else {
                    problem = roleProblem
                    break
                }
                let defect = await self.defect(of: client, at: member)
                let problems = [roleProblem, "a write ends with \"\(error)\""].compactMap(\.self)
                problem = defect ?? problems.joined(separator: ", and ")
                if defect != nil, isBeforeLoad { return true }
            }
            return problem == nil
        }
        try Task.checkCancellation()
        let unreached = self.members.map(\.name).filter { !members.map(\.name).contains($0) }
        guard let problem, !unreached.isEmpty else { return problem }
        return
            "\(problem), and the workload has no client at \(unreached.joined(separator: ", ")) (see the keys clients and clientPinning)"
    }

    /// The defect of the lab's client, or of the client with which a user-defined workload is probed.
    private func defect(of client: SystemClient, at member: ResolvedMember) async -> String? {
        if let defect = await client.defect { return defect }
        for own in self.ownClients.all.withLock({ $0.values.compactMap { $0[member.name] } }) {
            if let defect = await own.defect { return defect }
        }
        return nil
    }

    /// The last answer of each member.
    private func answers() async throws -> [MemberObservation] {
        try await self.supervision.client.status().members.compactMap(\.observation)
    }

    private func requireTerm() async throws {
        var lacking: String?
        let members = self.system.groups.filter { $0.reportsTerms ?? false }.flatMap(\.names)
        try await pollUntil(within: .seconds(3)) {
            lacking = try await self.answers().first {
                $0.hasLeaderRole && $0.systemTerm == nil && members.contains($0.member)
            }?.member
            return lacking == nil
        }
        guard let lacking else { return }
        throw ControlError(
            "the role of \(lacking) comes without an integer term; report one, or remove terms: true"
        )
    }

    private func roleProblem(isBeforeLoad: Bool) async throws -> String? {
        let answers = try await self.answers()
        for (index, group) in self.system.groups.enumerated() where group.hasRoles {
            let own = answers.filter { self.cluster[$0.member]?.service == group.service.name }
            let problem = own.roleProblem(
                noun: index == 0 ? "member" : "member of \(group.service.name)",
                hasOneLeader: group.hasOneLeader,
                isBeforeLoad: isBeforeLoad
            )
            if let problem { return problem }
        }
        return nil
    }
}
