import LabEvents
import Launchers
import Clusters
import Runs
import Supervision
import TestSupport
import Testing

@Suite struct ProcessLivesTests {
    private static let stacks = String(repeating: "goroutine 1 [select]:\n", count: 1_000)

    /// The crashes of consecutive processes; a status of nil stands for the lab's SIGKILL.
    private func crashes(
        _ processes: [(output: String, status: Int32?)],
        then last: String = "",
        hasOffsets: Bool,
        becomeReady: Bool = true
    ) throws -> [MemberCrash] {
        var lives = ProcessLives()
        var log = ""
        func start(_ output: String) {
            var event = MemberEvent(.started, member: "n1", pid: nil)
            event.logOffset = hasOffsets ? log.utf8.count : nil
            lives.take(event)
            if becomeReady { lives.take(MemberEvent(.ready, member: "n1", pid: nil)) }
            log += output
        }
        for (output, status) in processes {
            start(output)
            var exit = MemberEvent(.exited, member: "n1", pid: nil)
            (exit.exitStatus, exit.signal) = (status, status == nil ? 9 : nil)
            lives.take(exit)
        }
        start(last)
        let shell = try Shell()
        defer { withExtendedLifetime(shell) {} }
        try shell.write(log, to: "n1.log")
        return lives.crashes(of: "n1", log: MemberOutput(path: shell.path("n1.log")), origin: 0)
            .map(\.crash)
    }

    @Test(arguments: [
        (true, Int32(139), true), (true, 143, false), (true, 1, false), (false, 139, false),
    ])
    func `after the run, only a fatal end of a member that was told to stop is a crash`(
        isToldToStop: Bool,
        status: Int32,
        isCrash: Bool
    ) throws {
        var lives = ProcessLives()
        lives.take(MemberEvent(.started, member: "n1", pid: nil))
        if isToldToStop { lives.take(inTeardown: MemberEvent(.stopping, member: "n1", pid: nil)) }
        var exit = MemberEvent(.exited, member: "n1", pid: nil)
        exit.exitStatus = status
        lives.take(inTeardown: exit)
        let shell = try Shell()
        defer { withExtendedLifetime(shell) {} }
        try shell.write("bye\n", to: "n1.log")
        let crashes = lives.crashes(
            of: "n1",
            log: MemberOutput(path: shell.path("n1.log")),
            origin: 0
        )
        #expect(crashes.count == (isCrash ? 1 : 0))
    }

    @Test(arguments: [true, false])
    func `each crash has its own first line, also the one at shutdown`(_ hasOffsets: Bool) throws {
        let crashes = try self.crashes(
            [
                ("fatal error: runtime: out of memory\n" + Self.stacks, 2), ("bye\n", 0),
                ("ready\n", nil),
                ("too many open files\npanic: second\n" + Self.stacks, 2),
            ],
            then: "panic: third\n" + Self.stacks,
            hasOffsets: hasOffsets
        )
        #expect(
            crashes.map(\.firstLine) == [
                "fatal error: runtime: out of memory", "panic: second", "panic: third",
            ]
        )
        #expect(crashes.map(\.machineError) == ["out of memory", nil, nil])
    }

    @Test func `a clean exit is no crash, whatever the log says`() throws {
        #expect(try self.crashes([("panic: only words\n", 0)], hasOffsets: true).isEmpty)
    }

    @Test func `a trace in a log convicts only the exit that follows it`() throws {
        let trace = "Traceback:\n  File \"a.py\", line 1\nOSError: refused\n"
        let crashes = try self.crashes(
            [(trace, 1), (trace + "no quorum\n", 1), (trace, nil)],
            then: trace,
            hasOffsets: true
        )
        #expect(crashes.map(\.isPanic) == [true, false, false])
        #expect(crashes.map(\.endsWithTrace) == [false, false, true])
    }

    @Test func `the first error and the end are quoted`() throws {
        let dump = (1...120).map { "counter \($0)\n" }.joined()
        let output = "starting\nError: out of memory for one request\nanother error\n" + dump
        let crash = try #require(try self.crashes([(output, 139)], hasOffsets: true).first)
        #expect(crash.log.prefix(2) == ["Error: out of memory for one request", "…"])
        #expect(crash.log.last == "counter 120" && crash.machineError == nil)
    }

    @Test(
        arguments: [
            (nil, 13, nil, true), (nil, 9, .outside, false), (.lab, 15, .lab, false),
            (.container, 15, .container, false), (.lab, 11, .lab, true),
        ] as [(MemberStateEvent.Sender?, Int32, MemberStateEvent.Sender?, Bool)]
    )
    func `an exit knows who asked for it, and only the signal that was sent is no crash`(
        terminator: MemberStateEvent.Sender?,
        signal: Int32,
        sender: MemberStateEvent.Sender?,
        isCrash: Bool
    ) {
        var lives = ProcessLives()
        var request = MemberEvent(.killed, member: "n1", pid: nil)
        (request.signal, request.sender) = (15, terminator)
        if terminator != nil { lives.take(request) }
        var exit = MemberEvent(.exited, member: "n1", pid: nil)
        exit.signal = signal
        lives.take(exit)
        #expect(lives.senderOfExit(of: "n1") == sender)
        #expect(
            lives.crashes(of: "n1", log: MemberOutput(path: "/dev/null"), origin: 0).isEmpty
                != isCrash
        )
    }

    @Test(arguments: [true, false])
    func `a kill does not hide a panic`(_ hasOffsets: Bool) throws {
        #expect(
            try self.crashes([("panic: first\n" + Self.stacks, nil)], hasOffsets: hasOffsets).map(
                \.firstLine
            )
                == ["panic: first"]
        )
    }

    @Test func `a line about a signal does not replace the fatal one`() throws {
        let crashes = try self.crashes([("SIGTERM: shutting down\n", 139)], hasOffsets: true)
        #expect(crashes.map(\.endingSignal) == [11])
    }

    @Test(arguments: [true, false])
    func `a cause in the machine may precede the last lines only of a failed start`(
        isReady: Bool
    ) throws {
        let output = "bind: Address already in use\nFailed listening on port 6379, aborting.\n"
        let crashes = try self.crashes([(output, 1)], hasOffsets: true, becomeReady: isReady)
        #expect(crashes.map(\.machineError) == [isReady ? nil : "address already in use"])
    }
}
