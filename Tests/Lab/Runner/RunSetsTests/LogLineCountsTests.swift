import RunSets
import Testing

@Suite struct LogLineCountsTests {
    private static let second: Int64 = 1_000_000_000

    @Test(arguments: [
        ("term 3: granted vote to db2, whose log ends at 7", "granted vote to db"),
        (
            #"{"ts":"2027-01-02T03:04:05Z","msg":"became a candidate","term":4}"#,
            "became a candidate"
        ),
        ("2027/01/02 03:04:05 [WARN] stepping down: 0x7f", "stepping down"), ("12 ok 34", nil),
    ])
    func `the text of a kind of line has no values`(line: String, text: String?) {
        #expect(LogLineCounts.fixedText(of: line) == text)
    }

    @Test func `only lines that follow faults are chosen`() {
        let ticks = (0..<100).map {
            (time: Int64($0) * Self.second, text: "sent heartbeat number \($0)")
        }
        let votes = [11, 52, 70].map { (time: $0 * Self.second, text: "asked for votes in \($0)") }
        var counts = LogLineCounts()
        counts.count(
            ticks + votes + [(time: 20 * Self.second, text: "a rare line")],
            during: 0..<100 * Self.second,
            nearFaults: [10 * Self.second...90 * Self.second]
        )
        #expect(counts.textsNearFaults == ["asked for votes in"])
    }
}
