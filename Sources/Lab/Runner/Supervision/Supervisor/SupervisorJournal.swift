import Launchers
import ClusterModel
import Faults
import FoundationEssentials
import Platform

/// Where a supervisor tells people what happens: its log, and the journal when there is one.
package struct SupervisorJournal: Sendable {
    private let cluster: String
    private let hasJournal: Bool

    init(cluster: String) {
        self.cluster = cluster
        self.hasJournal = Files.exists("/run/systemd/journal/socket")
    }

    func write(_ event: SupervisorEvent) {
        guard !event.isFromPoll else { return }
        self.write(event.sentence, about: event.text.member)
    }

    /// A sentence after the current time of day in UTC.
    package static func stamped(_ sentence: String) -> String {
        let time = Date(timeIntervalSince1970: MonotonicClock.wallSeconds())
        return "\(time.formatted(.iso8601.time(includingFractionalSeconds: true))) \(sentence)"
    }

    /// Writes one line about a member, or about the whole cluster.
    func write(_ sentence: String, about member: String = "") {
        let line = Self.stamped(sentence) + "\n"
        // What cannot be logged must not stop a cluster.
        try? Files.write(Array(line.utf8), to: 2, path: "standard error")
        guard self.hasJournal else { return }
        try? Journal.send([
            ("MESSAGE", "\(self.cluster): \(sentence)"),
            ("SYSLOG_IDENTIFIER", "tern"),
            ("PRIORITY", "6"),
            ("TERN_CLUSTER", self.cluster),
            ("TERN_MEMBER", member),
        ])
    }
}

extension SupervisorEvent {
    package var sentence: String { self.text.sentence }

    fileprivate var text: (member: String, sentence: String) {
        switch self {
        case .member(let event), .service(let event):
            let pid = event.pid.map { " pid \($0)" } ?? ""
            let detail = event.detail.map { ": \($0)" } ?? ""
            return (event.member, "\(event.member) \(event.kind.rawValue)\(pid)\(detail)")
        case .leader(let change):
            let leader = change.member.isEmpty ? "no leader" : "\(change.member) is the leader"
            return (change.member, leader + (change.reportedTerm.map { " in term \($0)" } ?? ""))
        case .caughtUp(let catchUp): return (catchUp.member, "\(catchUp.member) caught up")
        case .failedPolls(let polls):
            return (polls.member, "\(polls.member) did not report its role")
        case .claim(let claim):
            return (
                claim.member, "\(claim.member) \(claim.hasEnded ? "claimed" : "claims") to lead"
            )
        case .digest(let state, _):
            return (state.member, "\(state.member) has applied position \(state.position)")
        case .clientDefect(let defect, let member): return (member, "the \(defect)")
        case .roster(let cluster, _):
            return ("", "members: \(cluster.members.map(\.name).joined(separator: ", "))")
        case .restore(let restore): return ("", "restoring revision \(restore.revision)")
        case .fault(let record):
            let isOver = record.outcome == .effective && record.requestedEnd != nil
            let ending = record.fault.isInstant ? "done" : "healed"
            return (
                "",
                "fault \(record.id) \(record.fault): \(isOver ? ending : record.outcome.rawValue)"
            )
        }
    }
}
