public import Raft

/// Lets a leader's next append carry the commit index to followers that have no clients.
///
/// A notice is an empty append, which otherwise wakes each follower a second time for every write. It is
/// held only while writes follow each other closely, and only if the follower has waived it in its last
/// acknowledgement. etcd neither waives notices nor reads the waiver. To Raft, a held notice is a late or
/// lost message. Times are in nanoseconds.
public struct CommitNotices: Sendable {
    /// The server must call `release` this long after a notice was held, at the latest.
    public static let holdMax: Int64 = 10_000_000
    /// The context of a MsgAppResp that waives notices.
    private static let waiver: [UInt8] = [1]

    private struct Follower {
        let id: UInt64
        var hasWaived = true
        /// When Raft last had a notice for it.
        var noticeAt: Int64?
        /// Whether the last entries came so soon after a notice that they could have replaced it.
        var isBusy = false
        var held: Message?
    }

    private var followers: [Follower] = []

    public init() {}

    public var isHolding: Bool { self.followers.contains { $0.held != nil } }

    /// Marks the acknowledgements of a follower on which nobody waits for a commit.
    public static func waive(in messages: inout [Message]) {
        for place in messages.indices
        where messages[place].type == .appResp && !messages[place].reject {
            messages[place].context = Self.waiver
        }
    }

    /// Notes whether the sender needs its notices; any request of its own says that it does.
    public mutating func noteReceived(_ message: Message) {
        guard message.type != .heartbeatResp else { return }
        let waives = message.type == .appResp && message.context == Self.waiver
        if let place = self.place(of: message.from) {
            self.followers[place].hasWaived = waives
        } else if waives {
            self.followers.append(Follower(id: message.from))
        }
    }

    /// Takes the notices that can wait out of a turn's messages, and adds those that no longer can.
    public mutating func hold(from messages: inout [Message], at now: Int64) {
        guard !self.followers.isEmpty else { return }
        messages.removeAll { self.takes($0, at: now) }
        for place in self.followers.indices where !self.followers[place].hasWaived {
            if let notice = self.followers[place].held.take() { messages.append(notice) }
        }
        self.followers.removeAll { !$0.hasWaived }
    }

    /// Gives up all held notices, for sending.
    public mutating func release() -> [Message] {
        self.followers.indices.compactMap { self.followers[$0].held.take() }
    }

    private mutating func takes(_ message: Message, at now: Int64) -> Bool {
        guard message.type == .app, let place = self.place(of: message.to) else { return false }
        // This append has the same commit index, or a later one.
        self.followers[place].held = nil
        guard message.entries.isEmpty else {
            let noticeAt = self.followers[place].noticeAt
            self.followers[place].isBusy = noticeAt.map { now - $0 < Self.holdMax } ?? false
            return false
        }
        self.followers[place].noticeAt = now
        guard self.followers[place].isBusy, self.followers[place].hasWaived else { return false }
        self.followers[place].held = message
        return true
    }

    private func place(of id: UInt64) -> Int? { self.followers.firstIndex { $0.id == id } }
}
