import ClusterCommands
import Testing

@Suite struct ElectionLogTests {
    @Test func `keeps the lines about elections, with names for the IDs`() {
        let lines = [
            (
                "n1",
                #"{"ts":"2026-01-01T10:00:01.250123Z","msg":"8e9e05c52164694d received MsgVoteResp from 91bc3c398fb3c146 at term 3"}"#
            ),
            (
                "n1",
                #"{"ts":"2026-01-01T10:00:01.251Z","msg":"8e9e05c52164694d became leader at term 3"}"#
            ),
            ("n1", #"{"ts":"2026-01-01T10:00:02.000Z","msg":"finished scheduled compaction"}"#),
            ("n2", "raft2026/01/01 10:00:01 INFO: 91bc3c398fb3c146 became follower at term 3"),
            (
                "n2",
                "raft2026/01/01 10:00:02 INFO: 91bc3c398fb3c146 switched to configuration voters=(1 2)"
            ),
        ].map { LogLine(member: $0, place: 0, text: $1) }
        var log = ElectionLog(learningFrom: lines)
        #expect(
            lines.compactMap { log.account(of: $0)?.text } == [
                "10:00:01.250 n1 received MsgVoteResp from n2 at term 3",
                "10:00:01.251 n1 became leader at term 3", "10:00:01 n2 became follower at term 3",
            ]
        )
    }
}
