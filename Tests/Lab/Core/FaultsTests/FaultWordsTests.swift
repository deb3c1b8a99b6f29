import Faults
import Testing

@Suite struct FaultWordsTests {
    @Test func `the clients are refused where only members can be hit`() {
        #expect(throws: FaultSyntaxError.self) { try Fault(parsing: "blackhole @clients") }
    }

    @Test(arguments: [
        ("kill @leader", Fault.kill(.leader, signal: 9)),
        ("kill n1 --signal TERM", .kill(.member("n1"), signal: 15)),
        ("kill @all --signal 33", .kill(.all, signal: 33)),
        ("stop @followers", .stop(.followers)),
        ("pause @any", .pause(.any)),
        ("restart controller-0", .restart(.member("controller-0"))),
        ("cut n1 n2", .cut(.member("n1"), .member("n2"), oneWay: false)),
        ("cut @clients n2 --one-way", .cut(.clients, .member("n2"), oneWay: true)),
        ("isolate @majority", .isolate(.majority)),
        ("kill @leader n2 --signal TERM", .kill(.leader, .member("n2"), signal: 15)),
        ("pause n1 n2", .pause(.member("n1"), .member("n2"))),
        ("split n1,n2/n3", .split([[.member("n1"), .member("n2")], [.member("n3")]])),
        ("split @leader/@followers", .split([[.leader], [.followers]])),
        ("bridge n2", .bridge(.member("n2"))),
        ("ring", .ring),
        ("blackhole n3", .blackhole(.member("n3"))),
        (
            "slow n1 n2 80ms±20ms",
            .slow(.member("n1"), .member("n2"), latencyMilliseconds: 80, jitterMilliseconds: 20)
        ),
        (
            "slow n1 n2 1.5s",
            .slow(.member("n1"), .member("n2"), latencyMilliseconds: 1500, jitterMilliseconds: 0)
        ),
        ("throttle n1 n2 64kB/s", .throttle(.member("n1"), .member("n2"), bytesPerSecond: 64_000)),
        ("reset @leader @any", .reset(.leader, .any)),
    ])
    func `a fault is read from its text and printed as it`(text: String, fault: Fault) throws {
        #expect(try Fault(parsing: text) == fault)
        #expect(fault.description == text)
    }

    @Test(arguments: [
        ("kill -s SIGTERM n1", "kill n1 --signal TERM"),
        ("kill --signal kill n1", "kill n1"),
        ("cut --one-way n1 n2", "cut n1 n2 --one-way"),
        ("throttle n1 n2 1mbit", "throttle n1 n2 125kB/s"),
        ("lossy n1 n2 20.0%", "lossy n1 n2 20%"),
        ("lossy --one-way n1 c3 0.5%", "lossy n1 c3 0.5% --one-way"),
        ("throttle n1 n2 1500B/s", "throttle n1 n2 1500B/s"),
        ("  pause   n1 ", "pause n1"),
        ("pause n1,@leader n3", "pause n1 @leader n3"),
        ("cut n1,n2 n3", "cut n1,n2 n3"),
        ("slow n1 n2 80ms±20", "slow n1 n2 80ms±20ms"),
        ("slow n1 n2 1.5s+-20ms", "slow n1 n2 1.5s±20ms"),
        ("slow n1 n2 1m30s±5", "slow n1 n2 90s±5s"),
    ])
    func `other spellings print in the one form`(text: String, printed: String) throws {
        #expect(try Fault(parsing: text).description == printed)
    }

    @Test(arguments: [
        ("", "the fault is empty: give one such as \"kill @leader\""),
        ("kil n1", "\"kil\" is not a fault; did you mean \"kill\"?"),
        (
            "kill",
            "kill: a target is missing; write it as \"kill TARGET... [--signal NAME] [--at POINT]\""
        ),
        (
            "cut n1 n2 n3",
            "cut: unexpected argument \"n3\"; write it as \"cut A B [--one-way]\""
        ),
        (
            "kill n1 --signal NOPE",
            "kill: \"NOPE\" is not a signal: choose from HUP, INT, QUIT, ILL, ABRT, FPE, KILL, SEGV,"
                + " PIPE, ALRM, TERM or a number; write it as \"kill TARGET... [--signal NAME] [--at POINT]\""
        ),
        (
            "kill n1 --signal SIGSTOP",
            "kill: \"SIGSTOP\" does not terminate a process; use pause instead"
        ),
        (
            "kill n1 --signal 18",
            "kill: \"18\" does not terminate a process; use unpause instead"
        ),
        (
            "kill @boss",
            "\"@boss\" is not a role: choose one of @leader, @followers, @follower, @any, @majority, @all, @clients, @zone:NAME, @holder, @apps"
        ),
        ("cut n1 n1", "cut: n1 has no link to itself; write it as \"cut A B [--one-way]\""),
        (
            "cut n1 --fast",
            "\"--fast\" is not a target: write a member's name or a role such as @leader"
        ),
        ("split n1,n2", "split: \"n1,n2\" is only one group; write it as \"split A,B/C\""),
        ("split n1/n1", "split: \"n1/n1\" lists a target twice; write it as \"split A,B/C\""),
        (
            "slow n1 n2 80",
            "\"80\" is not a duration: write a number and a unit, such as 300ms, 1.5s or 1m30s"
        ),
        (
            "slow n1 n2 0ms",
            "slow: the latency must be greater than zero, not 0ms; write it as \"slow A B LATENCY[±JITTER] [--reorder] [--duplicate]\""
        ),
        (
            "slow n1 n2 80ms±90ms",
            "slow: the jitter in \"80ms±90ms\" is larger than the latency; write it as \"slow A B LATENCY[±JITTER] [--reorder] [--duplicate]\""
        ),
        (
            "slow n1 n2 ±20ms",
            "slow: \"±20ms\" is not a latency; write it as \"slow A B LATENCY[±JITTER] [--reorder] [--duplicate]\""
        ),
        (
            "slow n1 n2 80ms+-",
            "slow: \"80ms+-\" is not a latency; write it as \"slow A B LATENCY[±JITTER] [--reorder] [--duplicate]\""
        ),
        (
            "throttle n1 n2 fast",
            "\"fast\" is not a rate: write a number and a unit, such as 64kB/s or 1mbit"
        ),
    ])
    func `a text that is no fault is refused in one sentence`(text: String, sentence: String) {
        #expect {
            try Fault(parsing: text)
        } throws: { error in
            (error as? FaultSyntaxError)?.description == sentence
        }
    }

    @Test func `a client at the end of a link is no member`() throws {
        #expect(try Fault(parsing: "cut c3,n1 n2").namedMembers == ["n1", "n2"])
        #expect(try Fault(parsing: "isolate c3").namedMembers == ["c3"])
    }

    @Test func `a word that is nothing like a fault is answered with all of them`() {
        #expect {
            try Fault(parsing: "explode n1")
        } throws: { error in
            "\(error)".hasPrefix("\"explode\" is not a fault: choose one of kill, stop, pause, ")
        }
    }
}

@Suite struct SpanTextTests {
    @Test(arguments: [
        ("0s", Int64(0)), ("1ns", 1), ("1.5us", 1_500), ("300ms", 300_000_000),
        ("1.05s", 1_050_000_000), ("90s", 90_000_000_000),
    ])
    func `a span is read from its text and printed as it`(text: String, nanoseconds: Int64) throws {
        #expect(try SpanText.parse(text) == nanoseconds)
        #expect(SpanText.print(nanoseconds) == text)
    }

    @Test func `minutes, hours and ranges are read`() throws {
        #expect(try SpanText.parse("2m") == 120_000_000_000)
        #expect(try SpanText.parse("1m30s") == 90_000_000_000)
        #expect(try SpanText.parse("20µs") == 20_000)
        #expect(try SpanText.parse(".5s") == 500_000_000)
        #expect(try SpanText.parse("1h") == 3_600_000_000_000)
        #expect(try SpanText.parseRange("300ms..1.4s") == 300_000_000...1_400_000_000)
        #expect(try SpanText.parseRange("2s") == 2_000_000_000...2_000_000_000)
        #expect(SpanText.print(300_000_000...1_400_000_000) == "300ms..1.4s")
    }

    @Test(arguments: ["", "s", "5", "-5s", "1.2.3s", "5 s", "infs", "1e5s", "99999999h", "1m30"])
    func `what is no span is refused`(text: String) {
        #expect(throws: FaultSyntaxError.self) { try SpanText.parse(text) }
    }

    @Test func `a range whose ends are swapped is refused`() {
        #expect(throws: FaultSyntaxError.self) { try SpanText.parseRange("2s..1s") }
    }
}
