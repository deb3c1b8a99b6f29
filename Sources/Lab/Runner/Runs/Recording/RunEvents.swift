import ClusterModel
import Clusters
import Faults
import Histories
import LabEvents
import Launchers
import Supervision
import Verdicts

/// Writes what the supervisor tells into a run's history, and keeps its live state up to date.
actor RunEvents {
    private let recorder: RunRecorder
    private let liveState: LiveRunState
    private let printer: ProgressPrinter
    private let roster: RunRoster
    nonisolated let services: ServiceJournal
    nonisolated let apiRevisions = APIRevisions()
    private var components: ComponentJournal
    /// When each backup file was last completed, on the run's clock.
    private var backupTimes: [String: Int64] = [:]
    /// The lost connections to hosts, which several members may share.
    private var losses: Set<String> = []
    /// The number of times that each member has ended by itself with an error.
    private var failures: [String: Int] = [:]
    private var lives = ProcessLives()
    private var digests = DigestComparison()
    /// Whether a malformed answer to `role` is recorded; every poll may repeat it.
    private var hasClientDefect = false
    /// Whether the run is over, and its cluster is being shut down.
    private var isTearingDown = false
    private var recorded: [Int: FaultRecord] = [:]

    init(_ session: RunSession, roster: RunRoster) {
        self.roster = roster
        self.recorder = session.recorder
        self.liveState = session.liveState
        self.printer = session.printer
        self.services = ServiceJournal(session)
        self.components = ComponentJournal(
            session: session,
            logs: ClusterDirectory(path: roster.access.cluster.stateDirectory).logsPath
        )
    }

    /// Follows the supervisor's events until it ends or the task is cancelled.
    ///
    /// Its end makes a run inconclusive, unless `mayEnd`: the user takes a board's cluster down at will.
    func follow(_ client: ControlClient, mayEnd: Bool = false) async {
        do {
            for try await event in client.events() { self.take(event) }
        } catch {
            guard !Task.isCancelled, !self.isTearingDown else { return }
            self.recorder.note("the supervisor's event stream ended: \(error)")
        }
        guard !self.isTearingDown, (try? await client.status()) == nil, !Task.isCancelled else {
            return
        }
        if !mayEnd {
            self.recorder.doubt(.labFailure, "The cluster's supervisor ended during the run.")
        }
        self.liveState.loseSupervisor()
    }

    /// From now on it records nothing, and only follows the members' exits for their crashes.
    func beginTeardown() { self.isTearingDown = true }

    private func take(_ event: SupervisorEvent) {
        if self.isTearingDown {
            if case .member(let event) = event { self.lives.take(inTeardown: event) }
            return
        }
        switch event {
        case .member(let event): self.take(event)
        case .service(let event)
        where self.roster.access.cluster.componentNames.contains(event.member):
            self.components.take(event)
        case .service(let event): self.services.take(event)
        case .leader(let change):
            self.liveState.leads(change.member, term: change.reportedTerm ?? 0)
            self.recorder.record(
                LeaderEvent(
                    member: change.member,
                    term: change.term,
                    systemTerm: change.systemTerm,
                    lag: change.lag,
                    mayBeStale: change.mayBeStale ?? false
                ),
                at: change.time - self.recorder.clock.origin
            )
        case .claim(var claim):
            let origin = self.recorder.clock.origin
            claim.since -= origin
            claim.until -= origin
            claim.after? -= origin
            claim.before? -= origin
            claim.followedAt? -= origin
            self.recorder.record(claim)
        case .failedPolls(var polls):
            let origin = self.recorder.clock.origin
            polls.after -= origin
            polls.since -= origin
            polls.until? -= origin
            polls.before? -= origin
            self.recorder.record(polls)
        case .digest(let digest, let time):
            self.take(digest, at: time - self.recorder.clock.origin)
        case .clientDefect(let defect, _):
            if !self.hasClientDefect { self.recorder.doubt(.environment, "The \(defect)") }
            self.hasClientDefect = true
        case .fault(let record): self.take(record)
        case .caughtUp(let catchUp):
            let time = catchUp.time - self.recorder.clock.origin
            self.recorder.record(CatchUpEvent(member: catchUp.member), at: time)
        case .roster(let cluster, let time):
            self.record(cluster, at: time - self.recorder.clock.origin)
            do { try self.roster.follow(cluster) } catch {
                self.recorder.doubt(
                    .labFailure,
                    "The clients could not follow a change of members: \(error)."
                )
            }
        case .restore(let restore):
            if let survivor = restore.survivor {
                self.checkSurvivor(survivor, startsAt: restore.revision)
            }
            self.apiRevisions.restore(at: restore.revision + restore.bump)
            let event = RestoreEvent(
                revision: restore.revision,
                bump: restore.bump,
                compacted: restore.bump > 0,
                backupTime: self.backupTime(of: restore)
            )
            self.recorder.record(
                event,
                at: restore.time - self.recorder.clock.origin
            )
        }
    }

    /// Ends the load at the first difference, as the online check does.
    private func take(_ digest: StateDigest, at time: Int64) {
        self.recorder.record(digest, at: time)
        guard !self.digests.hasDifference else { return }
        self.digests.take(digest, at: time)
        guard let violation = self.recorder.inspect(self.digests.violation) else { return }
        self.liveState.violated(violation)
        guard self.liveState.snapshot.phase == .load else { return }
        self.recorder.note("the load stops because of a violation: \(violation.sentence)")
        self.printer.say("load stopped at the first violation")
    }

    private func backupTime(of restore: SupervisorEvent.Restore) -> Int64? {
        let origin = self.recorder.clock.origin
        guard let file = restore.file else { return restore.time - origin }
        guard file == Fault.latestBackup else { return self.backupTimes[file] }
        return restore.backupTime.map { $0 - origin }
    }

    /// Only writes that had not reached the survivor of a `force-new-cluster` are excused.
    ///
    /// The loss of others is no violation either, because etcd need not sync its commit index.
    private func checkSurvivor(_ name: String, startsAt revision: Int64) {
        let served = self.recorder.inspect { history in
            let since = history.events(of: RestoreEvent.self).last?.time ?? .min
            let member = history.members.firstIndex(of: name)
            return history.operations.lazy.filter {
                $0.outcome == .ok && Int($0.member) == member && $0.call > since
            }.map(\.revision).max() ?? 0
        }
        if served > revision {
            self.recorder.doubt(
                .restore,
                "\(name) had served revision \(served), but formed its new cluster at revision \(revision)."
            )
        }
    }

    /// Records a cluster's members, their roles and their stores.
    func record(_ cluster: ResolvedCluster, at time: Int64) {
        let event = RosterEvent(
            entries: cluster.members.map { member in
                let store = cluster.reportedStore(of: member)
                return RosterEvent.Entry(
                    member: member.name,
                    isLearner: member.isLearner ?? false,
                    kind: store.name ?? store.kind.rawValue,
                    version: store.version ?? ""
                )
            }
        )
        self.recorder.record(event, at: time)
        self.recorder.record(
            VotersEvent(members: cluster.replicas.map(\.name)),
            at: time
        )
    }

    /// Records the state of a cluster that is older than the history.
    func record(_ status: ClusterStatus) {
        let origin = self.recorder.clock.origin
        if status.lacksLeader != true {
            self.recorder.record(
                LeaderEvent(
                    member: status.leader,
                    term: status.term,
                    systemTerm: status.systemTerm
                ),
                at: 0
            )
        }
        for process in status.members.map(\.process)
        where !process.state.hasProcess || process.state == .paused {
            let kind: MemberEvent.Kind = process.state == .paused ? .paused : .exited
            var event = MemberEvent(kind, member: process.member, pid: nil)
            event.time = origin
            self.take(event)
        }
        // A controller-manager that has no rival is ready only with its lease.
        if let plane = self.roster.access.cluster.kubernetes, plane.electsLeader,
            plane.managers.count == 1,
            status.services?.first(where: { $0.member == plane.managers[0] })?.state == .running
        {
            self.recorder.record(ComponentEvent(.acquiredLease, of: plane.managers[0]), at: 0)
        }
        for fault in status.activeFaults where fault.effectiveStart != nil { self.take(fault) }
    }

    private func take(_ event: MemberEvent) {
        // What a member says about itself is in its log; here it would drown the rest.
        guard let state = MemberStateEvent.State(rawValue: event.kind.rawValue) else { return }
        self.lives.take(event)
        if event.kind == .unreachable { self.liveState.lose(event.member) }
        if event.kind == .unreachable, let detail = event.detail,
            self.losses.insert(detail).inserted
        {
            self.recorder.doubt(
                .environment,
                "The lab \(detail.hasSuffix(".") ? detail : detail + ".")"
            )
        }
        var change = MemberStateEvent(state, of: event.member)
        (change.pid, change.signal, change.detail) = (event.pid, event.signal, event.detail)
        change.isExternal = event.isExternal ?? false
        change.isAtStartLimit = event.isAtStartLimit ?? false
        change.exitStatus = event.exitStatus
        if state == .exited { change.sender = self.lives.senderOfExit(of: event.member) }
        self.recorder.record(change, at: event.time - self.recorder.clock.origin)
        if state == .started { self.liveState.noteStart(of: event.member) }
        if state == .exited, change.sender == nil { self.announceExit(event) }
    }

    /// Only the verdict can say whether the exit is a crash, or was to be expected.
    private func announceExit(_ event: MemberEvent) {
        let status = event.exitStatus.flatMap { $0 == 0 ? nil : "status \($0)" }
        guard let cause = event.signal.map({ "signal \($0)" }) ?? status else { return }
        self.liveState.noteExit(of: event.member)
        self.failures[event.member, default: 0] += 1
        // A member in a crash loop would fill the terminal.
        guard self.failures[event.member] == 1, self.liveState.snapshot.phase != .setup else {
            return
        }
        let time = self.recorder.inspect(\.clock).moment(event.time - self.recorder.clock.origin)
        self.printer.say("\(event.member) exited by itself with \(cause) at \(time)")
    }

    /// Records the members' crashes and symptoms; the logs are complete only when the supervisor has ended.
    func recordLogs(in directory: String) {
        let origin = self.recorder.clock.origin
        let end = self.recorder.inspect { $0.events.last?.time ?? 0 }
        for member in self.roster.names {
            let log = MemberOutput(path: "\(directory)/\(member).log")
            for (time, crash) in self.lives.crashes(of: member, log: log, origin: origin) {
                self.recorder.record(crash, at: time ?? end)
            }
            for kind in SymptomEvent.Kind.allCases {
                let count = log.count(of: kind)
                if count > 0 {
                    self.recorder.record(SymptomEvent(kind, of: member, count: count), at: end)
                }
            }
        }
    }

    /// Records a fault's newest state unless it is recorded already.
    func take(_ record: FaultRecord) {
        guard self.recorded[record.id] != record else { return }
        self.recorded[record.id] = record
        self.liveState.fault(record)
        let origin = self.recorder.clock.origin
        if let file = record.fault.backupFile, record.outcome == .effective {
            self.backupTimes[file] = record.start - origin
        }
        self.recorder.record(FaultStateEvent(record, origin: origin))
    }
}
