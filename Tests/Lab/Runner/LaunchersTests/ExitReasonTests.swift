import Launchers
import Platform
import TestSupport
import Testing

@Suite struct ExitReasonTests {
    private static let stack = String(repeating: "main.run()\n\tmain.go:1 +0x1\n", count: 60)

    @Test(arguments: [
        ("starting\npanic: out of range\n\n\(stack)", "panic: out of range"),
        ("bad\u{1B}[2J\toption\n", "bad\\u{1b}[2J\toption"),
        (#"{"msg":"bad\nHolds"}"#, #"bad\nHolds"#),
        ("panic: earlier\n\(stack)no such file\n", "no such file"),
        (
            "flag provided but not defined: -x\nUsage:\n  etcd\n",
            "flag provided but not defined: -x"
        ),
        (
            "{\"level\":\"fatal\",\"msg\":\"earlier\"}\n{\"msg\":\"Running: \"}\n{\"msg\":\"now\"}\n",
            "now"
        ),
    ])
    func `the line that explains an exit is quoted`(log: String, reason: String) throws {
        let scratch = try TemporaryDirectory()
        try Files.writeAtomically(log.utf8, to: "\(scratch.path)/log")
        #expect(ExitReason.of(logAt: "\(scratch.path)/log") == reason)
    }
}
