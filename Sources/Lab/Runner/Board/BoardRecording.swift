import Experiments
import ClusterModel
import Faults
import Histories
import LabEvents
import Platform
import Reports
import Runs
import Supervision
import Verdicts
import WorkloadMessages
import Workloads

/// A history of a cluster that was started by hand: the supervisor's events, and at most one period of load.
///
/// The pause between two periods would count as an outage.
struct BoardRecording: Sendable {
    let plan: BoardPlan
    let session: RunSession
    let history: BoardHistory
    private let supervision: RunSupervision
    let supervisor: ProcessIdentity

    var roster: RunRoster { self.supervision.roster }

    /// Starts to record into a new directory at `path`; the workload's keys will have this prefix.
    init(of directory: ClusterDirectory, at path: String, prefix: String) async throws {
        guard let cluster = try directory.cluster() else {
            throw ControlError("cluster \(directory.name) is down")
        }
        self.plan = try BoardPlan(on: cluster)
        var experiment = self.plan.experiment
        experiment.clusterFile = directory.clusterPath
        if cluster.lacks.contains(where: experiment.workload.features.contains) {
            experiment.workload.kind = .kubernetes
        }
        if cluster.kubernetes != nil { experiment.workload.kind = .api }
        // Both need the final reads of a run.
        (experiment.expectations.agreement, experiment.expectations.lostAcks) = (false, nil)
        let (names, seed) = (cluster.members.map(\.name), UInt64.random(in: 0..<(1 << 53)))
        let session = try RunSession(
            experiment,
            RunScript(experiment, members: names, seed: seed),
            in: RunDirectory.create(told: path, name: experiment.name),
            facts: RunSession.Facts(of: cluster, seed: seed, command: "", prefix: prefix)
        )
        self.session = session
        self.history = BoardHistory(session)
        let status = try await directory.client.status()
        self.supervisor = status.supervisor
        self.supervision = try await RunSupervision(
            session,
            of: cluster,
            in: directory,
            status: status
        )
    }

    /// Whether a load can still begin: none has, and no operation has changed the members or their data.
    var isFresh: Bool {
        let run = self.session.liveState.snapshot
        return run.phase == .setup && !run.endsEarly && !run.faults.contains(where: \.isOperation)
    }

    func loadTarget() async throws -> any LoadTarget { try await self.supervision.loadTarget() }

    /// Runs and checks the load until `LiveRunState.stopLoad`, a violation, a restore or its time limit.
    func work(on target: any LoadTarget) async {
        let session = self.session
        let load = LoadGenerator(
            session.experiment,
            target: target,
            recorder: session.recorder
        )
        if self.plan.preparesClients { await load.prepare() }
        session.enter(.load)
        let check = await BoardCheck(
            session,
            client: self.supervision.client,
            supervisor: self.supervisor
        )
        let checking = Task { await check.run() }
        let start = session.recorder.clock.now
        await load.run(
            from: start,
            to: start + session.experiment.duration,
            liveState: session.liveState
        )
        session.enter(.idle)
        await load.shutdown()
        checking.cancel()
        await checking.value
        await target.cleanUp(session) {}
    }

    /// Ends the recording, and deletes it unless it has a violation; returns the path of its report then.
    func close() -> String? {
        self.supervision.end()
        self.session.recorder.finish()
        let directory = self.session.directory
        guard self.session.liveState.snapshot.violation != nil else {
            try? Files.remove(directory.path)
            return nil
        }
        let isWritten = (try? RunFiles(path: directory.path).report().write(to: directory)) != nil
        return isWritten ? directory.report : directory.history
    }
}
