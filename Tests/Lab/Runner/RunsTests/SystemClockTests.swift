import Platform
import TestSupport
import Testing

/// Clock jumps on a system; `scripts/accept clocks` has more languages, and real servers.
@Suite(
    .enabled(if: TestMachine.hasRecentKernel, "needs Linux 5.19"),
    .enabled(if: TestMachine.isX86, "needs x86-64")
)
struct SystemClockTests {
    /// Runs an experiment on the system of `tern init --system`, with a second service.
    private func run(_ keys: String, beside program: String) async throws -> (Int32, String) {
        let shell = try Shell(
            experiment: "rate: 20\nclients: 2\nclientTimeout: 500ms\nduration: 7s\n\(keys)",
            cluster: "./system.yaml",
            hasCanary: true
        )
        let file = try await shell.succeed("init", "--system").output
        let service = "    - {name: side, members: 1, command: [python3, side.py]}\n"
        try shell.write(
            file.replacing("\n  client:", with: "\n\(service)  client:"),
            to: "system.yaml"
        )
        try shell.write(program, to: "side.py")
        let result = try await shell.ternWithoutRoot("run try.yaml")
        return (result.status, (result.output + result.errors).replacing(/\s+/, with: " "))
    }

    @Test func `programs and their children see a jump, and their waits follow it`()
        async throws
    {
        let script = "\(BuiltTool.repository())/scripts/acceptance/clocks.py"
        let result = try await BuiltTool.run(
            script,
            [BuiltTool.path("tern"), "c", "python"],
            limit: .seconds(300)
        )
        #expect(result.status == 0, "\(result.output)\(result.errors)")
    }

    @Test func `a strobe moves the clock back and forth`() async throws {
        let (status, text) = try await self.run(
            """
            schedule: [{at: 1s, fault: clock side1 +1h --strobe 100ms, for: 4s}]
            expectations: {requiredLogs: [step back 5]}
            """,
            beside: """
                import time
                last, count = time.time(), 0
                while True:
                    now = time.time()
                    if now < last - 60:
                        count += 1
                        print("step back", count, flush=True)
                    last = now
                    time.sleep(0.01)
                """
        )
        #expect(status == 0, "\(text)")
    }

    @Test func `a jump that nothing has read is not counted`() async throws {
        let (status, text) = try await self.run(
            "schedule: [{at: 2s, fault: clock side1 +1h, for: 1s}]",
            beside: "import signal; signal.pause()"
        )
        #expect(status == 2 && text.contains("no process has read the wall clock"), "\(text)")
    }

    @Test func `a crash by a timer that stayed on the true clock is no violation`() async throws {
        let (status, text) = try await self.run(
            "schedule: [{at: 1s, fault: clock side1 -1h, for: 2s}]",
            beside: """
                import ctypes, time
                libc, timer = ctypes.CDLL("librt.so.1"), ctypes.c_void_p()
                libc.timer_create(0, None, ctypes.byref(timer))
                while True:
                    libc.timer_settime(timer, 1, (ctypes.c_long * 4)(0, 0, int(time.time()) + 60, 0), None)
                    time.sleep(0.05)
                """
        )
        #expect(status == 2 && text.contains("differed from a real one"), "\(text)")
    }

    @Test(arguments: ["+1h", "-1h"])
    func `a signal ends a wait during a jump, and a pause does not`(_ jump: String) async throws {
        let (status, text) = try await self.run(
            """
            schedule:
              - {at: 500ms, fault: clock side1 \(jump), for: 5s}
              - {at: 3s, fault: pause side1, for: 300ms}
            """,
            beside: """
                import ctypes, signal, time
                libc, semaphore = ctypes.CDLL(None), (ctypes.c_long * 4)()
                libc.sem_init(semaphore, 0, 0)
                signal.signal(signal.SIGALRM, lambda *_: None)
                def later(seconds): return (ctypes.c_long * 2)(int(time.time()) + seconds, 0)
                zero = time.time() - time.monotonic()
                while abs(time.time() - time.monotonic() - zero) < 60:
                    time.sleep(0.02)
                start = time.monotonic()
                signal.setitimer(signal.ITIMER_REAL, 0.2)
                libc.sem_timedwait(semaphore, later(5))
                assert time.monotonic() - start < 3.5, "the signal did not end the wait"
                libc.clock_nanosleep(0, 1, later(7200), None)
                raise SystemExit("the sleep ended early")
                """
        )
        #expect(status == 0, "\(text)")
    }

    @Test(arguments: [(true, 2, "deadlines of timer_settime"), (false, 1, "Violated")])
    func `no outage counts after a wait that the lab cannot correct`(
        _ hasTimer: Bool,
        _ expected: Int32,
        _ words: String
    ) async throws {
        let (status, text) = try await self.run(
            """
            schedule: [{at: 1s, fault: clock side1 +1h, for: 1s}, {at: 2s, fault: pause db1, for: 4s}]
            expectations: {writeOutage: 1s}
            """,
            beside: """
                import ctypes, time
                libc, timer = ctypes.CDLL("librt.so.1"), ctypes.c_void_p()
                libc.timer_create(0, None, ctypes.byref(timer))
                while True:
                    libc.timer_settime(timer, \(hasTimer ? 1 : 0), (ctypes.c_long * 4)(0, 0, int(time.time()) + 9999, 0), None)
                    time.sleep(0.05)
                """
        )
        #expect(status == expected && text.contains(words), "\(text)")
    }
}
