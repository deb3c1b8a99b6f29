import TerminalText
import Testing

@Suite struct TextTableTests {
    @Test func `a long word is broken, so that the other columns stay in the terminal`() {
        let fault = "kill srv1 --at call:github.com/hashicorp/raft.(*Raft).dispatchLogs"
        let rows = [["FAULT", "OUTAGE"], [fault, "1.5 s"]]
        #expect(
            TextTable.lines(rows, wrapping: 0, to: 38) == [
                "FAULT                         OUTAGE",
                "kill srv1 --at                1.5 s",
                "  call:github.com/hashicorp/",
                "  raft.(*Raft).dispatchLogs",
            ]
        )
    }
}
