package import LabEvents
import LabPlatform
package import Platform

/// What a member's process is doing, as its launcher sees it.
package enum MemberState: String, Codable, Hashable, Sendable {
    /// Not there, and not meant to be.
    case stopped
    /// Executed, but not ready yet.
    case starting
    /// Ready, as far as the unit's `Type=` can tell.
    case running
    /// Frozen by SIGSTOP or in its cgroup.
    case paused
    case stopping
    /// Ended unasked, and nobody will start it again.
    case failed
    /// Ended, and to be started again after `RestartSec=`.
    case waiting

    package var hasProcess: Bool {
        switch self {
        case .starting, .running, .paused, .stopping: true
        case .stopped, .failed, .waiting: false
        }
    }
}

package struct MemberEvent: Codable, Hashable, Sendable {
    package enum Kind: String, Codable, Sendable {
        /// Its program is being executed; after an automatic restart, `detail` has their count.
        case started
        case ready
        /// A signal was sent to it on purpose; `detail` is its name.
        case killed
        case paused
        /// It runs again after a pause.
        case running
        case stopping
        /// It has ended; `detail` says how.
        case exited
        /// It will be started again soon.
        case waiting
        /// It will not be started again; `detail` says why.
        case failed
        /// It reports how it is doing; `detail` is what it says.
        case status
        /// The lab has lost its connection to the member's host; `detail` names the host.
        case unreachable
    }

    /// When, on the machine's monotonic clock, in nanoseconds.
    package var time: Int64
    package var member: String
    package var kind: Kind
    package var pid: Int32?
    package var detail: String?
    /// For `started`, the position in the member's log at which the process's output begins.
    package var logOffset: Int?
    /// For `killed` and `stopping`, the signal that was sent; for `exited`, the one that ended the process.
    package var signal: Int32?
    /// For `exited` without a signal.
    package var exitStatus: Int32?
    /// For `exited`, whether systemd ended the process because its watchdog timed out.
    package var isWatchdogTimeout: Bool?
    /// For `stopping`, whether the request came from outside the lab.
    package var isExternal: Bool?
    /// For `killed`, the sender unless it is the lab; for `exited`, that of a signal which had no event.
    package var sender: MemberStateEvent.Sender?
    /// For `failed`, whether the start limit prevented a restart.
    package var isAtStartLimit: Bool?

    /// An event that happens now.
    package init(_ kind: Kind, member: String, pid: Int32?, detail: String? = nil) {
        self.time = MonotonicClock.now()
        self.member = member
        self.kind = kind
        self.pid = pid
        self.detail = detail
    }

    init(signal: Int32, to member: String, pid: Int32?, from sender: MemberStateEvent.Sender? = nil)
    {
        self.init(.killed, member: member, pid: pid, detail: Signals.name(of: signal))
        (self.signal, self.sender) = (signal, sender)
    }

    /// An exit; nil stands for an unknown status.
    init(exit: ProcessExit?, of member: String, pid: Int32?, isWatchdogTimeout: Bool = false) {
        let cause = isWatchdogTimeout ? " after a watchdog timeout" : ""
        self.init(
            .exited,
            member: member,
            pid: pid,
            detail: exit.map { "\($0)\(cause)" } ?? "an unknown status"
        )
        if isWatchdogTimeout { (self.isWatchdogTimeout, self.sender) = (true, .systemd) }
        switch exit {
        case .exited(let status): self.exitStatus = status
        case .signaled(let number): self.signal = number
        case nil: break
        }
    }
}

package struct MemberSnapshot: Codable, Hashable, Sendable {
    package var member: String
    package var state: MemberState
    /// Its process, if that is a child of the lab.
    package var process: ProcessIdentity?
    /// The pid on its host, if systemd runs it.
    package var unitPID: Int32?
    /// When it was started, on the machine's monotonic clock in nanoseconds.
    package var startedAt: Int64?
    /// How many times it was started again without anybody asking.
    package var restarts: Int
    /// How its last process ended, in words; nil before any has.
    package var lastExit: String?
    /// What it last said about itself (STATUS=).
    package var statusText: String?
    /// Whether it stays down until it is started on purpose, whatever its restart policy says.
    package var isHeld: Bool
    /// The reason why this snapshot may be outdated.
    package var hostProblem: String?

    package var pid: Int32? { self.process?.pid ?? self.unitPID }
}
