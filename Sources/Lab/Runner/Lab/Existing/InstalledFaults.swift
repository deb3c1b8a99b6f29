import Verdicts
import Basics
import Clusters
import EtcdAPI
import EtcdClient
import Faults
import Histories
import Platform
import TLS

/// The faults of a run on installed units, injected by a supervisor that ends with the run.
struct InstalledFaults: Sendable {
    private let schedule: FaultSchedule
    private let cluster: ResolvedCluster
    private let names: [String]

    /// Checks that the faults suit the cluster and that its file describes it, and asks the user.
    init(
        _ schedule: FaultSchedule,
        of experiment: Experiment,
        in cluster: ResolvedCluster,
        seenAs existing: ExistingCluster,
        consent: Consent
    ) throws {
        if let step = schedule.steps.first(where: {
            $0.fault.runsToCompletion && $0.fault.kind != .moveLeader
        }) {
            throw UnfitExperiment(
                description:
                    "\(experiment.name) has the operation \"\(step.fault)\", and a run never changes the"
                    + " members or the data of an installed cluster"
            )
        }
        if !cluster.filtersPackets, let step = schedule.steps.first(where: { $0.fault.link != nil })
        {
            throw UnfitExperiment(
                description:
                    "\(experiment.name) has the fault \"\(step.fault)\", but link faults on an installed cluster need several hosts"
            )
        }
        try experiment.check(against: cluster, schedule)
        // The verdict needs the quorum's size, and a fault must not reach a member of another cluster.
        let listed = existing.members.map { "\($0.name)=\($0.peerURLs.first ?? "")" }.sorted()
        let described = cluster.members.map { "\($0.name)=\($0.advertisePeerURL)" }.sorted()
        guard listed == described else {
            throw UnfitExperiment(
                description:
                    "the cluster file has the members \(described.joined(separator: ", ")), but the"
                    + " cluster lists \(listed.isEmpty ? "none to this user" : listed.joined(separator: ", "))"
            )
        }
        if !schedule.steps.isEmpty {
            try consent.require("Inject the faults of \(experiment.name)", on: cluster)
        }
        self.schedule = schedule
        self.cluster = cluster
        self.names = existing.names
    }

    /// Attaches a supervisor for the time of `body`, and records its events.
    func supervising(
        _ session: RunSession,
        _ body: (NemesisDriver) async throws -> Void
    ) async throws {
        let directory = ClusterDirectory(path: session.directory.path)
        try directory.write(self.cluster, to: directory.clusterPath)
        let supervisor = try await SupervisorProcess.start(in: directory, ownership: .owned)
        let events = try await RunSession.doing {
            let roster = RunRoster(try ClusterAccess(self.cluster), names: self.names)
            let events = RunEvents(recorder: session.recorder, board: session.board, roster: roster)
            await events.record(self.cluster, at: 0)
            let following = Task { await events.follow(supervisor.client) }
            defer { following.cancel() }
            try await self.recordLeader(from: supervisor.client, in: session)
            try await body(
                NemesisDriver(
                    self.schedule,
                    client: supervisor.client,
                    events: events,
                    roster: roster,
                    session: session
                )
            )
            return events
        } cleanUp: { _ in
            await supervisor.end(isOrderly: true)
        }
        await events.recordLogs(in: directory.logsPath)
    }

    /// The leader was elected before the run, so no event may ever name it.
    private func recordLeader(from client: ControlClient, in session: RunSession) async throws {
        for _ in 0..<500 {
            let status = try await client.status()
            guard status.leader.isEmpty else {
                session.board.leads(status.leader, term: Int64(clamping: status.term))
                return session.recorder.record(
                    LeaderEvent(member: status.leader, term: status.term)
                )
            }
            try await Task.sleep(for: .milliseconds(20))
        }
        throw ControlError(
            "no member of cluster \(self.cluster.name) reports a leader to the lab's client"
        )
    }
}

extension EndpointSettings {
    /// The voters of an installed cluster, with the lab's certificates and user.
    init(_ cluster: ResolvedCluster) throws {
        let access = try ClusterAccess(cluster)
        self.init(endpoints: cluster.endpoints.map { "\($0)" }, parent: "/")
        self.user = access.root.map { ($0.name, $0.password) }
        self.security = cluster.security == ResolvedCluster.noSecurity ? [] : [cluster.security]
        self.tls = try cluster.clientSettings(for: cluster.voters[0]).map { try TLSContext($0) }
    }
}
