import ClusterModel
import Clusters
import Experiments
import Faults
import Histories
import LabEvents
import LabPlatform
import Launchers
import Platform
import Synchronization
import TerminalText
import Timelines
import Verdicts

/// Records the events of a run's services, and tracks the claims of its programs.
final class ServiceJournal: Sendable {
    private struct State {
        var lines = 0
        var notes = 0
        var claims = CurrentClaims()
        var hasMissedHolder = false
        var hasMissedTakeover = false
        /// The events from which `holders` follows, with at most ten actions a second for each resource.
        var holderLines: [ProgramEvent] = []
        var lastActions: [String: ProgramEvent] = [:]
        var holderChanges: [HolderEvent] = []
        /// The instances that have exited by themselves, and get no restart.
        var exited: Set<String> = []
        var keys = ProgramKeyState()
        var crashed: Set<String> = []
        /// The instances that have started, and whether each has ended since.
        var hasEnded: [String: Bool] = [:]
        /// The lab's last signal to each current process.
        var signals: [String: Int32] = [:]
        /// Exits without a signal from the lab, until it is known whether a restart follows.
        var exits: [String: MemberEvent] = [:]

        mutating func noteForHolders(_ event: ProgramEvent) {
            if event.kind == .act {
                if let last = self.lastActions[event.text], last.instance == event.instance,
                    event.time - last.time < Tenure.resolution
                {
                    return
                }
                self.lastActions[event.text] = event
            }
            guard event.endsProcess || [.started, .claim, .act, .release].contains(event.kind)
            else { return }
            self.holderLines.insert(
                event,
                at: self.holderLines.countInFront { $0.time <= event.time }
            )
        }
    }

    private let session: RunSession
    private let instances: [String]
    private let state = Mutex(State())

    init(_ session: RunSession) {
        self.session = session
        self.instances = session.experiment.instances
    }

    /// Whether it has stopped recording the programs' lines.
    var isFull: Bool { self.state.withLock { $0.lines > Service.linesMax } }

    var keyState: ProgramKeyState { self.state.withLock { $0.keys } }

    func record(_ event: KeyEvent) {
        let time = self.session.recorder.clock.now
        self.session.recorder.record(event, at: time)
        self.state.withLock { $0.keys.take(event, at: time) }
    }

    func record(_ event: HolderEvent) {
        guard self.state.withLock({ $0.holderChanges.count }) < Service.linesMax else {
            return self.session.recorder.doubt(
                .incompleteHistory,
                "The election changed more than \(Figures.count(Service.linesMax)) times, and the rest was not checked."
            )
        }
        self.session.recorder.record(event, at: event.time)
        self.state.withLock { $0.holderChanges.append(event) }
    }

    /// The holders and the takeovers up to now.
    var holders: ProgramHolders {
        let clock = self.session.recorder.clock
        let (lines, changes) = self.state.withLock { ($0.holderLines, $0.holderChanges) }
        return ProgramHolders(
            lines,
            election: self.session.experiment.election,
            changes: changes,
            faults: self.session.liveState.snapshot.faults.map { $0.counted(from: clock.origin) },
            until: clock.now
        )
    }

    /// Whether the lab has waited for a takeover in vain, after which it does not wait again.
    var hasMissedTakeover: Bool { self.state.withLock { $0.hasMissedTakeover } }

    func noteMissedTakeover() { self.state.withLock { $0.hasMissedTakeover = true } }

    var haveAllExited: Bool { self.state.withLock { $0.exited.count == self.instances.count } }

    /// Whether the end of an instance is on record.
    func hasEnded(_ name: String) -> Bool { self.state.withLock { $0.hasEnded[name] ?? false } }

    /// Whether the last exit of an instance by itself was a failure, after which it was restarted.
    func hasCrashed(_ name: String) -> Bool { self.state.withLock { $0.crashed.contains(name) } }

    /// The instance with the newest claim, or after a few seconds without one, the first instance.
    func awaitHolder() async -> String? {
        var holder: String?
        await pollUntil(within: .seconds(5)) {
            self.state.withLock {
                holder = $0.claims.newestHolder
                return holder != nil || $0.hasMissedHolder
            }
        }
        self.state.withLock { $0.hasMissedHolder = holder == nil }
        guard holder == nil, let first = self.instances.first else { return holder }
        self.session.note("no instance holds a claim, so @holder means \(first)")
        return first
    }

    func take(_ event: MemberEvent) {
        let name = event.member
        switch event.kind {
        case .status: self.take(line: event)
        case .started:
            self.state.withLock { $0.signals[name] = nil }
            self.record(.started, event)
        case .stopping, .killed:
            self.state.withLock { $0.signals[name] = event.signal ?? Signals.terminate }
        case .exited:
            guard let signal = self.state.withLock({ $0.signals[name] }) else {
                return self.state.withLock { $0.exits[name] = event }
            }
            self.record(signal == Signals.terminate ? .stopped : .killed, event)
        case .waiting, .failed:
            guard let exit = self.state.withLock({ $0.exits.removeValue(forKey: name) }) else {
                return
            }
            self.record(event.kind == .waiting ? .restarting : .exited, exit)
        case .ready, .paused, .running, .unreachable: break
        }
    }

    private func take(line event: MemberEvent) {
        guard event.detail != "" else { return self.record(.emptyLine, event) }
        let count = self.state.withLock { state in
            state.lines += 1
            return state.lines
        }
        guard count <= Service.linesMax else {
            return self.session.recorder.doubt(
                .incompleteHistory,
                "The program printed more than \(Figures.count(Service.linesMax)) lines for the lab, and the rest were not checked."
            )
        }
        let line = ProgramEvent(
            line: event.detail ?? "",
            of: event.member,
            at: event.time - self.session.recorder.clock.origin
        )
        guard let line else { return }
        guard line.kind == .note else { return self.record(line) }
        let notes = self.state.withLock { state in
            state.notes += 1
            return state.notes
        }
        guard notes > ProcessLauncher.notesMax else { return self.record(line) }
        self.session.note(
            "the program printed more than \(Figures.count(ProcessLauncher.notesMax)) notes; the rest are only in its log"
        )
    }

    private func record(_ kind: ProgramEvent.Kind, _ event: MemberEvent) {
        let status = event.exitStatus ?? event.signal.map { 128 + $0 }
        self.record(
            ProgramEvent(
                kind,
                of: event.member,
                at: event.time - self.session.recorder.clock.origin,
                text: event.detail ?? "",
                number: status.map { Int64($0) }
            )
        )
    }

    private func record(_ event: ProgramEvent) {
        let name = event.instance
        guard self.instances.contains(name) else {
            if [.exited, .restarting].contains(event.kind),
                event.number != 0 || self.session.liveState.snapshot.loadStart != nil
            {
                self.session.recorder.doubt(
                    .environment,
                    "The dependency \(name) ended with \(event.text); see logs/\(name).log."
                )
            }
            return
        }
        let expected = self.session.experiment.expectations.exitStatus ?? 0
        var event = event
        if event.violates(exitStatus: expected)
            || event.kind == .restarting && event.number != Int64(expected)
        {
            let lines =
                (try? MemberLog.lastLines(8, of: self.session.directory.file("logs/\(name).log")))
                ?? []
            event.output =
                lines.map {
                    UnitText.comment(String($0.prefix(300)).replacing(/\e\[[0-9;]*m/, with: ""))
                }
        }
        self.session.recorder.record(event, at: event.time)
        self.state.withLock { state in
            state.keys.take(event)
            state.noteForHolders(event)
            if event.kind == .exited { state.exited.insert(name) }
            if event.kind == .started { state.exited.remove(name) }
            state.claims.take(event)
            if event.kind == .restarting, event.number != Int64(expected) {
                state.crashed.insert(name)
            } else if [.restarting, .exited].contains(event.kind) {
                state.crashed.remove(name)
            }
            if event.kind == .started || event.endsProcess {
                state.hasEnded[name] = event.endsProcess
            }
        }
        if event.violates(exitStatus: expected) {
            self.session.liveState.violated(
                Violation(.exitStatus, sentence: "\(name) failed.")
            )
        }
    }

    func recordOverdue(_ name: String, after time: String) {
        self.record(
            ProgramEvent(.overdue, of: name, at: self.session.recorder.clock.now, text: time)
        )
    }
}

extension FaultRecord {
    /// The same record with its times on the clock of a run.
    fileprivate func counted(from origin: Int64) -> FaultRecord {
        var record = self
        record.requestedStart -= origin
        for time in [\FaultRecord.requestedEnd, \.effectiveStart, \.effectiveEnd] {
            record[keyPath: time]? -= origin
        }
        return record
    }
}
