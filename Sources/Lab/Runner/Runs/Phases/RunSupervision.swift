import Experiments
import Histories
import LabEvents
import Launchers
import Platform
import ClusterCommands
package import ClusterModel
import Clusters
import Faults
import LabPlatform
package import Supervision
import WorkloadMessages

/// A run's connection to the supervisor of its cluster, whose events it records.
package final class RunSupervision: Sendable {
    let session: RunSession
    let directory: ClusterDirectory
    package let roster: RunRoster
    let events: RunEvents
    private let following: Task<Void, Never>

    package var client: ControlClient { self.directory.client }

    /// Begins to record.
    ///
    /// `status` is the state of a cluster that is older than the run, and that its user may end.
    package init(
        _ session: RunSession,
        of cluster: ResolvedCluster,
        in directory: ClusterDirectory,
        status: ClusterStatus? = nil
    ) async throws {
        self.session = session
        self.directory = directory
        self.roster = RunRoster(
            try ClusterAccess(cluster),
            names: session.script.members,
            namespace: session.namespace,
            timeout: session.experiment.timeout
        )
        let events = RunEvents(session, roster: self.roster)
        self.events = events
        await events.record(cluster, at: 0)
        if let status { await events.record(status) }
        self.following = Task {
            await events.follow(directory.client, mayEnd: status != nil)
            // The next cluster on these ports must not get the load.
            session.liveState.stopLoad()
        }
    }

    package func end() { self.following.cancel() }

    /// Runs `body` under a supervisor that ends with it, and then records the members' crashes.
    static func owning(
        _ supervisor: SupervisorProcess,
        of cluster: ResolvedCluster,
        _ session: RunSession,
        _ body: (RunSupervision) async throws -> Void
    ) async throws {
        let directory = ClusterDirectory(path: session.directory.path)
        let isInstalled = cluster.isInstalled ?? false
        let supervision: RunSupervision
        do {
            supervision = try await RunSupervision(session, of: cluster, in: directory)
        } catch {
            await Task { await supervisor.end(isOrderly: isInstalled) }.value
            throw error
        }
        try await RunSession.doing {
            do {
                try await session.waiting(for: "the members to start") {
                    try await supervision.awaitCluster(cluster)
                }
            } catch let error as ControlError {
                // An assessment can still give the advice that follows from the configuration.
                guard error.exitCode == 3, !session.script.assessed.isEmpty, !Task.isCancelled
                else { throw error }
                return session.doubt(.noRecovery, "The cluster did not start: \(error).")
            }
            try await supervision.enforcingContainers { try await body(supervision) }
        } cleanUp: { succeeded in
            await supervision.tearDown(supervisor, isOrderly: succeeded || isInstalled)
            // A panic may also be the reason why the user has interrupted the run.
            await supervision.events.recordLogs(in: directory.logsPath)
        }
    }

    /// Ends the supervisor, and follows the exits of its members until its stream of events ends.
    private func tearDown(_ supervisor: SupervisorProcess, isOrderly: Bool) async {
        await self.events.beginTeardown()
        await supervisor.end(isOrderly: isOrderly)
        // The stream ends with the supervisor, unless a child process has inherited its socket.
        let deadline = Task {
            try? await Task.sleep(for: .seconds(2))
            self.end()
        }
        await self.following.value
        deadline.cancel()
    }

    private func awaitCluster(_ cluster: ResolvedCluster) async throws {
        if cluster.isInstalled != true {
            try await ClusterReadiness(client: self.client).wait(
                within: ClusterReadiness.usualLimit + cluster.extraTime
            )
        } else if try await !pollUntil(
            within: .seconds(10),
            { try await !self.client.status().leader.isEmpty }
        ) {
            throw ControlError(
                "no member of cluster \(cluster.name) reports a leader to the lab's client"
            )
        }
        let status = try await self.client.status()
        if cluster.storeKind.has(.userProgram), self.session.namespace == nil, status.revision > 1 {
            throw ControlError(
                "the new store is already at revision \(status.revision); keep its data in {dataDirectory}, or add emptyStart to the profile's lacks",
                exitCode: 64
            )
        }
        self.session.liveState.leads(status.leader, term: status.reportedTerm ?? 0)
        // A leader that was elected before the run began to listen has no event.
        if !status.leader.isEmpty,
            self.session.recorder.inspect({ $0.events(of: LeaderEvent.self).isEmpty })
        {
            self.session.recorder.record(
                LeaderEvent(member: status.leader, term: status.term, systemTerm: status.systemTerm)
            )
        }
        for service in status.services ?? [] where service.state == .failed {
            throw ControlError(
                "\(service.member) terminated with \(service.lastExit ?? "an error"); its log is \(self.directory.logPath(of: service.member))"
            )
        }
    }

    /// Measures the network between the zones; a run without its conditions would answer another question.
    func measureRoundTrips() async throws {
        for (one, other, path) in self.roster.access.cluster.zonePairs {
            guard let configured = path.roundTrip else { continue }
            let subject =
                "The round trip between the zones \(path.between.joined(separator: " and "))"
            guard
                case .roundTrip(let measured?) = try await self.client.send(
                    .roundTrip(from: one, to: other)
                ),  // On a busy machine, the subtracted time of the member may be too long.
                measured + .milliseconds(10) >= configured * 0.8
            else {
                self.session.recorder.doubt(.faultNotVerified, "\(subject) is not in force.")
                continue
            }
            self.session.recorder.record(
                RoundTripEvent(
                    zones: path.between,
                    configured: configured.nanoseconds,
                    measured: measured.nanoseconds
                )
            )
        }
    }

    /// Runs the load within the limits of the members' containers, and records their effects.
    func enforcingContainers(_ load: () async throws -> Void) async throws {
        guard self.roster.access.cluster.enforcedContainer != nil else { return try await load() }
        try await self.client.send(.enforceContainers)
        try await RunSession.doing(load) { _ in
            let recorder = self.session.recorder
            guard case .containers(let records)? = try? await self.client.send(.containers) else {
                return recorder.doubt(
                    .labFailure,
                    "The kills by probes and memory limits could not be retrieved."
                )
            }
            for record in records {
                recorder.record(record.event, at: max(0, record.time - recorder.clock.origin))
            }
        }
    }

    /// A step reaches the history only with its result, which an interrupted run does not await.
    func recordStepsInProgress() async {
        let recorded = self.session.liveState.snapshot.faults.map(\.id)
        for var record in (try? await self.client.status())?.activeFaults ?? []
        where !recorded.contains(record.id) {
            record.probes.append(
                ProbeResult(
                    phase: .during,
                    name: ProbeResult.resultName,
                    preventedBy: "the run was interrupted"
                )
            )
            await self.events.take(record)
        }
    }

    /// Records how late the supervisor was since `start`.
    func recordDelays(since start: Int64) async {
        let recorder = self.session.recorder
        do {
            guard
                case .delays(let delays, let fileReads, let interruptedCalls) =
                    try await self.client.send(.delays)
            else { return }
            self.session.record(
                delays.map {
                    LabDelay(
                        place: $0.place,
                        time: $0.time - recorder.clock.origin,
                        length: $0.length
                    )
                },
                since: start
            )
            self.record(fileReads, since: start)
            for (member, times) in interruptedCalls.sorted(by: { $0.key < $1.key }) {
                for time in times.map({ $0 - recorder.clock.origin }) where time >= start {
                    recorder.record(InterruptedCallEvent(member: member), at: time)
                }
            }
        } catch {
            recorder.doubt(.labFailure, "The supervisor's delays could not be retrieved: \(error).")
        }
    }

    private func record(_ fileReads: [String: [FileRead]], since start: Int64) {
        let recorder = self.session.recorder
        for (member, reads) in fileReads.sorted(by: { $0.key < $1.key }) {
            for var read in reads {
                read.start -= recorder.clock.origin
                guard read.start >= start else { continue }
                recorder.record(FileReadEvent(read, of: member), at: read.start)
            }
        }
    }
}
