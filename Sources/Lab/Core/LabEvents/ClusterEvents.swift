package import Histories

/// The observed leader changed.
package struct LeaderEvent: RunEvent {
    package static let eventName = "leader"

    /// Empty if there is no leader.
    package var member: String
    /// For roles, the lab's number of the leader.
    package var term: Int64
    /// For roles, the term that the leader reported.
    package var systemTerm: Int64?
    /// For roles, the longest time by which the change can precede the event, in nanoseconds.
    package var lag: Int64?
    /// For roles, whether the member counts as the leader although no promotion was seen.
    package var mayBeStale: Bool

    package init(
        member: String,
        term: some BinaryInteger,
        systemTerm: Int64? = nil,
        lag: Int64? = nil,
        mayBeStale: Bool = false
    ) {
        self.member = member
        self.term = Int64(clamping: term)
        self.systemTerm = systemTerm
        self.lag = lag
        self.mayBeStale = mayBeStale
    }

    package init(_ event: LabEvent) {
        self.member = event["member"] ?? ""
        self.term = event.number("term") ?? 0
        self.systemTerm = event.number("systemTerm")
        self.mayBeStale = event.flag("mayBeStale")
        if let lag: Int64 = event.number("lag"), (0...History.times.upperBound).contains(lag) {
            self.lag = lag
        }
    }

    package var fields: [LabEvent.Field] {
        .present([
            "member": self.member, "term": self.term, "lag": self.lag,
            "mayBeStale": self.mayBeStale, "systemTerm": self.systemTerm,
        ])
    }
}

/// The voting members from this time on.
package struct VotersEvent: RunEvent {
    package static let eventName = "voters"

    package var members: [String]

    package init(members: [String]) { self.members = members }

    package init(_ event: LabEvent) { self.members = event.list("members") }

    package var fields: [LabEvent.Field] { [.init("members", self.members.joined(separator: ","))] }
}

/// A member's process changed state.
package struct MemberStateEvent: RunEvent {
    package enum State: String, Sendable {
        case started, ready, killed, paused, running, stopping, exited, waiting, failed
        case unreachable, unobserved
    }

    /// Who ended a process, or told it to stop.
    package enum Sender: String, Codable, Sendable {
        /// A step, or the lab's own work.
        case lab
        /// A container's probe or memory limit.
        case container
        /// The watchdog or a timeout of the member's unit.
        case systemd
        case outside
    }

    package static let eventName = "member"

    package var member: String
    package var state: State
    package var pid: Int32?
    /// The signal that the lab sent, or that ended the process.
    package var signal: Int32?
    /// For `exited` without a signal; histories before version 11 lack it.
    package var exitStatus: Int32?
    /// For `exited`; nil if the process ended by itself, and in histories before version 11.
    package var sender: Sender?
    /// Text for people.
    package var detail: String?
    /// For `stopping` and `paused`, whether the request came from outside the lab.
    package var isExternal = false
    /// For `failed`, whether the start limit prevented a restart.
    package var isAtStartLimit = false

    package init(_ state: State, of member: String) {
        self.member = member
        self.state = state
    }

    package init?(_ event: LabEvent) {
        guard let member = event["member"], !member.isEmpty,
            let state = event["state"].flatMap(State.init)
        else { return nil }
        self.init(state, of: member)
        self.pid = event.number("pid")
        self.signal = event.number("signal")
        self.detail = event["detail"]
        self.isExternal = event.flag("external")
        self.isAtStartLimit = event.flag("startLimit")
        self.exitStatus = event.number("status")
        self.sender = event["sender"].flatMap(Sender.init)
    }

    package var fields: [LabEvent.Field] {
        .present([
            "member": self.member, "state": self.state.rawValue, "pid": self.pid,
            "detail": self.detail, "signal": self.signal, "external": self.isExternal,
            "status": self.exitStatus, "sender": self.sender?.rawValue,
            "startLimit": self.isAtStartLimit,
        ])
    }
}

/// Lines of a member's log that may explain a verdict, but never change it.
package struct SymptomEvent: RunEvent {
    package enum Kind: String, Sendable, CaseIterable {
        case expiredCertificate, installedSnapshot
    }

    package static let eventName = "symptom"

    package var kind: Kind
    package var member: String
    package var count: Int

    package init(_ kind: Kind, of member: String, count: Int) {
        self.kind = kind
        self.member = member
        self.count = count
    }

    package init?(_ event: LabEvent) {
        guard let kind = event["kind"].flatMap(Kind.init), let member = event["member"] else {
            return nil
        }
        self.init(kind, of: member, count: event.number("count") ?? 1)
    }

    package var fields: [LabEvent.Field] {
        .present(["member": self.member, "kind": self.kind.rawValue, "count": self.count])
    }
}
