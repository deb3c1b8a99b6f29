import Faults
import Foundation
import Histories

/// Finds the member that meets a condition, in the new lines of the logs or in the new responses of the history.
struct ConditionWatcher {
    private let condition: FaultCondition
    private let session: RunSession
    /// The length of each log that was read.
    private var offsets: [String: UInt64] = [:]
    private var since: Int64

    init(_ condition: FaultCondition, in session: RunSession) {
        self.condition = condition
        self.session = session
        self.since = session.recorder.clock.now
        _ = self.member()
    }

    /// A member that has met the condition since the last call.
    mutating func member() -> String? {
        switch self.condition {
        case .after(let action):
            let since = self.since
            self.since = self.session.recorder.clock.now
            return self.session.recorder.inspect { history in
                history.operations.suffix(256).last {
                    $0.outcome == .ok && $0.ret >= since && history.labels[Int($0.label)] == action
                }.map { history.members[Int($0.member)] }
            }
        case .activity(let activity):
            var found: String?
            for member in self.session.script.members {
                let lines = self.newLines(of: member)
                if Self.marks(of: activity).contains(where: {
                    lines.range(of: Data($0.utf8)) != nil
                }) {
                    found = member
                }
            }
            return found
        }
    }

    private mutating func newLines(of member: String) -> Data {
        guard
            let file = FileHandle(
                forReadingAtPath: self.session.directory.file("logs/\(member).log")
            ), let end = try? file.seekToEnd()
        else { return Data() }
        defer { try? file.close() }
        // A log that has shrunk was rotated.
        let start = self.offsets[member].map { $0 > end ? 0 : $0 } ?? end
        try? file.seek(toOffset: start)
        let text = (try? file.readToEnd()) ?? Data()
        let lines = text.prefix(text.lastIndex(of: 10) ?? 0)
        self.offsets[member] = start + UInt64(lines.count)
        return lines
    }

    /// The words with which `ternd`, etcd 3.5 and later, and etcd 3.4 log the start of an activity.
    private static func marks(of activity: FaultCondition.Activity) -> [String] {
        switch activity {
        case .sendingSnapshot: ["sending database snapshot", "start to send database snapshot"]
        case .receivingSnapshot: ["receiving database snapshot"]
        case .compacting: ["compact tree index", "store.index: compact"]
        case .defragmenting: ["starting defragment", "starting to defragment"]
        case .campaigning:
            ["starting pre-vote", "starting election", "became pre-candidate", "became candidate"]
        }
    }
}
