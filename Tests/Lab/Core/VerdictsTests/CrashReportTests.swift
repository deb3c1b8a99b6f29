import Histories
import Testing

@Suite struct CrashReportTests {
    private static let go =
        "panic: closed\ngoroutine 1 [running]:\nmain.run(0x1, 0x2)\n\t/main.go:7"
    private static let python = "Traceback:\n  File \"a.py\", line 1\n    ask()\nOSError: refused"
    private static let java =
        "Exception in thread \"main\" java.io.IOException\n\tat A.main(A.java:3)"
    private static let node =
        "/a.js:3\nTypeError: b is null\n    at main (/a.js:3:1)\nNode.js v20.20.2"
    private static let rust =
        "thread 'main' panicked at a.rs:2:5:\nlost\nnote: run with `RUST_BACKTRACE=1` to display"

    private func report(_ text: String, status: Int32? = 2) -> CrashReport? {
        CrashReport(endOf: text.split(separator: "\n").map(String.init), status: status)
    }

    @Test(arguments: [(go, 1), (python, 4), (java, 1), (rust, 1), (node, 2)])
    func `a report counts only at the end of a log`(text: String, cause: Int) {
        #expect(self.report("ready\n" + text)?.cause == cause)
        #expect(self.report(text + "\nlost the quorum (exiting)") == nil)
    }

    @Test(arguments: [
        "client 17: 412 Precondition failed", "Fatal error: no quorum",
        "  indented\nError: no quorum",
        "panic: recovered\nserving again", "WARN ignored java.lang.NullPointerException", "",
    ])
    func `alarming words are no report`(text: String) { #expect(self.report(text) == nil) }

    private static let uncaught = """
        Traceback (most recent call last):
          File "a.py", line 9, in <module>
            main()
          File "a.py", line 5, in main
            assert same, difference
        AssertionError: log mismatch at index 7
        """

    @Test(arguments: [
        "expected term 3, found term 2", "DETAIL: the key exists\n  indented\n[SQL: insert]",
        "sys:1: RuntimeWarning: coroutine 'serve' was never awaited",
    ])
    func `an uncaught exception of Python may have further lines`(rest: String) {
        #expect(self.report("\(Self.uncaught)\n\(rest)", status: 1)?.cause == 5)
    }

    @Test func `an exception that Python's program has logged and survived is no report`() {
        let caught = Self.uncaught.replacing("<module>", with: "serve")
        #expect(self.report(caught + "\nlost the quorum", status: 1) == nil)
        #expect(self.report(Self.uncaught + "\nlost the quorum", status: 3) == nil)
        #expect(self.report(Self.uncaught + "\n2027-01-05 10:00:01,2 leaving", status: 1) == nil)
        let later = String(repeating: "\nserved a request", count: 50)
        #expect(self.report(Self.uncaught + later, status: 1) == nil)
    }

    @Test(arguments: ["", "\nTask was destroyed but it is pending!"])
    func `the cause in a task group is its first exception`(rest: String) {
        let text = """
            ready
              + Exception Group Traceback (most recent call last):
              |   File "a.py", line 9, in <module>
              |     asyncio.run(main())
              | ExceptionGroup: unhandled errors in a TaskGroup (1 sub-exception)
              +-+---------------- 1 ----------------
                | Traceback (most recent call last):
                |   File "a.py", line 3, in follow
                |     raise KeyError(7)
                | KeyError: 7
                +------------------------------------
            """
        #expect(self.report(text + rest, status: 1)?.cause == 9)
    }

    @Test func `a signal that Go has caught is known`() {
        let text = "SIGSEGV: segmentation violation\nPC=0x4 m=0\ngoroutine 0 [idle]:\nrax    0x0"
        #expect(self.report(text)?.signal == 11)
    }

    @Test func `a trap of Swift is a report`() {
        #expect(self.report("Raft/Log.swift:7: Fatal error: gap\nadvice")?.cause == 0)
    }

    @Test(arguments: ["fatal error: lost the quorum", "SIGTERM: shutting down"])
    func `a single line is a report only with the status of Go`(text: String) {
        #expect([1, 2, 139].map { self.report(text, status: $0) != nil } == [false, true, false])
    }

    @Test func `a panic that Go's program has logged itself may not be fatal`() throws {
        let text = "panic: x\ngoroutine 7 [running]:\nruntime/debug.Stack()\n\t/stack.go:24"
        #expect(try !#require(self.report(text, status: nil)).isAlwaysFatal)
    }
}
