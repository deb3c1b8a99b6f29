import Glibc
import LabEvents
import Platform

/// Derives a member's state and events from the properties of its systemd service.
struct UnitTracker: Sendable {
    let member: String
    private var properties: [String: BusValue] = [:]
    private(set) var state = MemberState.stopped
    /// The running main process, identified by its start time on the host.
    private(set) var process: (pid: Int32, start: Int64)?
    private var lastStart: Int64 = 0
    /// The number of processes seen so far.
    private(set) var starts = 0
    private var startedAt: Int64?
    private var restarts = 0
    /// Whether systemd has scheduled a restart that has not happened yet.
    private var awaitsRestart = false
    private var lastExit: String?
    private var isAtStartLimit = false
    /// Whether the lab keeps the member down, regardless of `Restart=`.
    var isHeld = false
    /// Whether the lab has asked systemd to stop the member.
    var isStopRequested = false
    /// Whether the lab has paused the process with SIGSTOP, which systemd does not report.
    var isSuspended = false
    /// Whether a signal from outside the lab has stopped the process.
    var isStoppedExternally = false

    init(member: String) {
        self.member = member
    }

    private func text(_ name: String) -> String { self.properties[name]?.text ?? "" }
    private func number(_ name: String) -> Int64 { self.properties[name]?.number ?? 0 }

    private var killSignal: Int32 {
        self.properties["KillSignal"]?.number.flatMap { Int32(exactly: $0) } ?? SIGTERM
    }

    var isFrozen: Bool { ["freezing", "frozen"].contains(self.text("FreezerState")) }

    /// Whether the unit is down according to the newest properties.
    ///
    /// A unit passes through these states on its way to a restart, so a signal alone proves nothing.
    var seemsDown: Bool { ["inactive", "failed"].contains(self.text("ActiveState")) }

    /// Whether the unit is down and has no job.
    var isIdle: Bool { self.seemsDown && self.properties["Job"]?.items.first?.number ?? 0 == 0 }

    /// How long a stop may take: systemd waits `TimeoutStopSec=` before SIGKILL, and once more after it.
    var stopLimit: Duration {
        let microseconds = self.number("TimeoutStopUSec")
        let hour: Int64 = 3_600_000_000
        return .microseconds(2 * (microseconds > 0 ? min(microseconds, hour) : hour)) + .seconds(10)
    }

    var snapshot: MemberSnapshot {
        let status = self.text("StatusText")
        return MemberSnapshot(
            member: self.member,
            state: self.state,
            unitPID: self.process?.pid,
            startedAt: self.process == nil ? nil : self.startedAt,
            restarts: self.restarts,
            lastExit: self.lastExit.map {
                $0 + (self.isAtStartLimit ? ", then the start limit was reached" : "")
            },
            statusText: self.process == nil || status.isEmpty ? nil : status,
            isHeld: self.isHeld
        )
    }

    mutating func merge(_ changed: [String: BusValue]) {
        self.properties.merge(changed) { $1 }
    }

    /// Adopts the properties of a unit that was not followed so far; past changes are not events.
    mutating func adopt() {
        _ = self.advance(isSettled: true)
        self.restarts = Int(self.number("NRestarts"))
    }

    /// Follows the merged properties.
    ///
    /// `isSettled` means that they answer a query, which systemd serves between transitions.
    mutating func advance(isSettled: Bool) -> [MemberEvent] {
        var events = self.followProcess()
        let next = self.nextState(isSettled: isSettled)
        if next != self.state, let (kind, detail) = self.transition(to: next) {
            var event = self.event(kind, detail)
            if kind == .stopping { event.signal = self.killSignal }
            if kind == .stopping, !self.isStopRequested { event.isExternal = true }
            if kind == .paused, self.isStoppedExternally { event.isExternal = true }
            self.isAtStartLimit = kind == .failed && !self.isHeld && self.hasHitStartLimit(in: next)
            if self.isAtStartLimit { event.isAtStartLimit = true }
            events.append(event)
        }
        if self.text("SubState") == "auto-restart" { self.awaitsRestart = true }
        if next == .stopped || next == .failed { self.awaitsRestart = false }
        self.state = next
        return events
    }

    func event(_ kind: MemberEvent.Kind, _ detail: String? = nil) -> MemberEvent {
        MemberEvent(kind, member: self.member, pid: self.process?.pid, detail: detail)
    }

    func event(signal: Int32) -> MemberEvent {
        MemberEvent(signal: signal, to: self.member, pid: self.process?.pid)
    }

    private mutating func followProcess() -> [MemberEvent] {
        var events: [MemberEvent] = []
        let start = self.number("ExecMainStartTimestampMonotonic")
        if start != 0, start != self.lastStart {
            if self.process != nil { events.append(self.exit(nil)) }
            self.lastStart = start
            self.starts += 1
            self.isAtStartLimit = false
            self.process = (Int32(truncatingIfNeeded: self.number("ExecMainPID")), start)
            self.startedAt = MonotonicClock.now()
            self.state = .starting
            if self.awaitsRestart { self.restarts += 1 }
            let detail = self.awaitsRestart ? "restart \(self.restarts) by systemd" : nil
            self.awaitsRestart = false
            events.append(self.event(.started, detail))
        }
        if self.process != nil, self.number("MainPID") == 0 {
            let status = Int32(truncatingIfNeeded: self.number("ExecMainStatus"))
            let code = self.number("ExecMainCode")
            let exit: ProcessExit = code == Int64(CLD_EXITED) ? .exited(status) : .signaled(status)
            events.append(self.exit(code == 0 ? nil : exit))
        }
        return events
    }

    private mutating func exit(_ exit: ProcessExit?) -> MemberEvent {
        defer { self.process = nil }
        var event = MemberEvent(
            exit: exit,
            of: self.member,
            pid: self.process?.pid,
            isWatchdogTimeout: self.text("Result") == "watchdog"
        )
        // systemd may report the exit without the stop that came before it, so an outsider's signal looks the same.
        if event.signal == self.killSignal || event.exitStatus == 128 + self.killSignal {
            event.sender = self.isStopRequested ? .lab : .systemd
        }
        if event.signal == SIGKILL, self.isStopRequested { event.sender = .lab }
        self.lastExit = event.detail
        self.isSuspended = false
        self.isStoppedExternally = false
        return event
    }

    private func nextState(isSettled: Bool) -> MemberState {
        let active = self.text("ActiveState")
        if self.seemsDown, isSettled {
            return active == "failed" && !self.isStopRequested || self.isHeld ? .failed : .stopped
        }
        guard self.process != nil else {
            // Between two processes, the member stays down only if nothing is about to start it.
            let isDown = self.state == .stopped || self.state == .failed
            return self.seemsDown && isDown ? self.state : .waiting
        }
        if self.text("FreezerState") == "frozen" || self.isSuspended || self.isStoppedExternally {
            return .paused
        }
        return active == "active" ? .running : active == "deactivating" ? .stopping : .starting
    }

    private func hasHitStartLimit(in state: MemberState) -> Bool {
        self.awaitsRestart && state == .failed || self.text("Result") == "start-limit-hit"
    }

    private func transition(to next: MemberState) -> (MemberEvent.Kind, String?)? {
        switch next {
        case .running: (self.state == .paused ? .running : .ready, nil)
        case .starting: self.state == .paused ? (.running, nil) : nil
        case .paused: (.paused, nil)
        case .stopping: self.isHeld ? nil : (.stopping, nil)
        case .waiting: nil
        case .stopped, .failed:
            if self.state == .stopped || self.state == .failed {
                nil
            } else if self.isHeld {
                (.failed, "held down")
            } else if self.isStopRequested {
                nil
            } else if self.hasHitStartLimit(in: next) {
                (
                    .failed,
                    "start limit reached after \(self.restarts) restart\(self.restarts == 1 ? "" : "s")"
                )
            } else {
                (.failed, self.lastExit ?? self.text("Result"))
            }
        }
    }
}
