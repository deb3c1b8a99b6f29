import Histories
import Runs
import Testing

@Suite struct ErrorLabelsTests {
    @Test(arguments: [
        ("(1213, 'Deadlock found')", "(1213, 'Deadlock found')"),
        ("HTTP 503 from 10.0.0.7:8080 after 0.25 s\nsecond line", "HTTP 503 from N after N s"),
        ("status1205", "status1205"),
        ("57P01 on s12, request 65f0a1b2c3d4e5f6", "57P01 on sN, request N"),
    ])
    func `codes stay, and addresses, times, keys and IDs go`(error: String, label: String) {
        #expect(ErrorLabels().label(of: error, keys: ["s12"]) == label)
    }

    @Test(arguments: ["not sent: the queue is full", "aborted by a conflict"])
    func `a client's words do not pass for the lab's`(error: String) {
        #expect(ErrorKind(ErrorLabels().label(of: error, keys: []), isOfEtcdAPI: false) == .other)
    }

    @Test func `a counter in an error makes few labels`() {
        let labels = ErrorLabels()
        let all = Set((0..<200).map { labels.label(of: "attempt \($0)", keys: []) })
        #expect(all.count == 33 && all.contains("attempt N"))
    }
}
