import Clusters
import Faults
import Histories
import Verdicts

/// Writes what the supervisor tells into a run's history, and keeps the board up to date.
actor RunEvents {
    private let recorder: RunRecorder
    private let board: RunBoard
    private let roster: RunRoster
    /// When each backup file was last completed, on the run's clock.
    private var backupTimes: [String: Int64] = [:]
    /// The lost connections to hosts, which several members may share.
    private var losses: Set<String> = []
    private var crashes: CrashLog?
    private var recorded: [Int: FaultRecord] = [:]

    init(recorder: RunRecorder, board: RunBoard, roster: RunRoster) {
        self.roster = roster
        self.recorder = recorder
        self.board = board
    }

    /// Follows the supervisor's events until it ends or the task is cancelled.
    ///
    /// Its end makes a run inconclusive, unless `mayEnd`: the user takes a board's cluster down at will.
    func follow(_ client: ControlClient, mayEnd: Bool = false) async {
        do {
            for try await event in client.events() { self.take(event) }
        } catch {
            guard !Task.isCancelled else { return }
            self.recorder.event(
                "note",
                [.init("text", "the supervisor's event stream ended: \(error)")]
            )
        }
        guard (try? await client.status()) == nil, !Task.isCancelled else { return }
        if !mayEnd { self.recorder.doubt("The cluster's supervisor ended during the run.") }
        self.board.loseSupervisor()
    }

    private func take(_ event: SupervisorEvent) {
        switch event {
        case .member(let event): self.take(event)
        case .leader(let change):
            self.board.leads(change.member, term: Int64(clamping: change.term))
            self.recorder.event(
                "leader",
                [.init("member", change.member), .init("term", "\(change.term)")],
                at: change.time - self.recorder.clock.origin
            )
        case .fault(let record): self.take(record)
        case .caughtUp(let catchUp):
            let time = catchUp.time - self.recorder.clock.origin
            self.recorder.event(
                CatchUpEvent.eventName,
                CatchUpEvent(member: catchUp.member).fields,
                at: time
            )
        case .roster(let cluster, let time):
            self.record(cluster, at: time - self.recorder.clock.origin)
            do { try self.roster.follow(cluster) } catch {
                self.recorder.doubt("The clients could not follow a change of members: \(error).")
            }
        case .restore(let restore):
            let event = RestoreEvent(
                revision: restore.revision,
                bump: restore.bump,
                compacted: restore.bump > 0,
                backupTime: self.backupTimes[restore.file]
            )
            self.recorder.event(
                RestoreEvent.eventName,
                event.fields,
                at: restore.time - self.recorder.clock.origin
            )
        }
    }

    /// Records a cluster's members, their roles and their stores.
    func record(_ cluster: ResolvedCluster, at time: Int64) {
        let event = RosterEvent(
            entries: cluster.members.map { member in
                let store = cluster.store(of: member)
                return RosterEvent.Entry(
                    member: member.name,
                    isLearner: member.isLearner ?? false,
                    kind: store.kind.rawValue,
                    version: store.version ?? ""
                )
            }
        )
        self.recorder.event(RosterEvent.eventName, event.fields, at: time)
        self.recorder.event(
            "voters",
            [.init("members", event.voters.joined(separator: ","))],
            at: time
        )
    }

    /// Records the state of a cluster that is older than the history.
    func record(_ status: ClusterStatus) {
        let origin = self.recorder.clock.origin
        self.recorder.event(
            "leader",
            [.init("member", status.leader), .init("term", "\(status.term)")],
            at: 0
        )
        for process in status.members.map(\.process)
        where !process.state.hasProcess || process.state == .paused {
            let kind: MemberEvent.Kind = process.state == .paused ? .paused : .exited
            var event = MemberEvent(kind, member: process.member, pid: nil)
            event.time = origin
            self.take(event)
        }
        for fault in status.activeFaults where fault.effectiveStart != nil { self.take(fault) }
    }

    private func take(_ event: MemberEvent) {
        // What a member says about itself is in its log; here it would drown the rest.
        guard event.kind != .status else { return }
        self.crashes?.take(event)
        if event.kind == .unreachable { self.board.lose(event.member) }
        if event.kind == .unreachable, let detail = event.detail,
            self.losses.insert(detail).inserted
        {
            self.recorder.doubt("The lab \(detail.hasSuffix(".") ? detail : detail + ".")")
        }
        var fields: [LabEvent.Field] = [
            .init("member", event.member), .init("state", event.kind.rawValue),
        ]
        if let pid = event.pid { fields.append(.init("pid", "\(pid)")) }
        if let detail = event.detail { fields.append(.init("detail", detail)) }
        self.recorder.event("member", fields, at: event.time - self.recorder.clock.origin)
    }

    /// Collects the crashes of members from now on.
    func watchCrashes(logs: String) { self.crashes = CrashLog(logs: logs) }

    /// Records the crashes that no fault explains, which is known only when all faults are on record.
    func recordCrashes() {
        let faults = Array(self.recorded.values)
        let events = self.crashes?.events(under: faults, origin: self.recorder.clock.origin)
        for event in events ?? [] { self.recorder.event(event.name, event.fields, at: event.time) }
    }

    /// Records a fault's newest state unless it is recorded already.
    func take(_ record: FaultRecord) {
        guard self.recorded[record.id] != record else { return }
        self.recorded[record.id] = record
        self.board.fault(record)
        let isOver = record.requestedEnd != nil
        let phase: FaultPhase =
            record.outcome != .effective ? .failed : isOver ? .healed : .bit
        let origin = self.recorder.clock.origin
        if case .backup(let file) = record.fault.operation, record.outcome == .effective {
            self.backupTimes[file] = record.start - origin
        }
        self.recorder.event(
            "fault",
            record.fields(phase: phase, origin: origin).map { .init($0.name, $0.value) }
        )
    }
}
