import Raft
import ReplicaCore
import Testing

@Suite struct CommitNoticeTests {
    private static let append = Message(type: .app, to: 2, entries: [Entry()], commit: 1)
    private static let notice = Message(type: .app, to: 2, commit: 2)

    private static func acknowledgement(waives: Bool) -> Message {
        var messages = [Message(type: .appResp, from: 2)]
        if waives { CommitNotices.waive(in: &messages) }
        return messages[0]
    }

    private static func sent(
        _ messages: [Message],
        by notices: inout CommitNotices,
        at now: Int64 = 0
    ) -> [Message] {
        var messages = messages
        notices.hold(from: &messages, at: now)
        return messages
    }

    /// A leader that has committed one write, and sent the next one after this gap.
    private static func leader(waived: Bool = true, gap: Int64 = 1_000) -> CommitNotices {
        var notices = CommitNotices()
        notices.noteReceived(Self.acknowledgement(waives: waived))
        #expect(Self.sent([Self.notice], by: &notices, at: -gap) == [Self.notice])
        #expect(Self.sent([Self.append], by: &notices) == [Self.append])
        return notices
    }

    @Test func `the next append replaces a waived notice, and the last notice is released`() {
        var notices = Self.leader()
        #expect(Self.sent([Self.notice, Self.append], by: &notices) == [Self.append])
        #expect(!notices.isHolding)
        #expect(Self.sent([Self.notice], by: &notices).isEmpty && notices.isHolding)
        #expect(notices.release() == [Self.notice])
        #expect(!notices.isHolding)
    }

    @Test func `a notice is sent at once without a waiver, and between rare writes`() {
        for var notices in [Self.leader(waived: false), Self.leader(gap: CommitNotices.holdMax)] {
            #expect(Self.sent([Self.notice], by: &notices) == [Self.notice])
        }
    }

    @Test(arguments: [MessageType.prop, .readIndex, .appResp])
    func `a follower that gets a client gets the held notice`(type: MessageType) {
        var notices = Self.leader()
        #expect(Self.sent([Self.notice], by: &notices).isEmpty)
        notices.noteReceived(Message(type: type, from: 2))
        #expect(Self.sent([], by: &notices) == [Self.notice])
        #expect(Self.sent([Self.notice], by: &notices) == [Self.notice])
    }
}
