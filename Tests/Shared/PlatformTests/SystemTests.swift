import Glibc
import Platform
import Testing

@Suite struct `Journal, signals and clock` {
    @Test func `An entry for the journal is accepted, with or without a journal`() throws {
        try Journal.send([("MESSAGE", "n2 leads"), ("TERN_MEMBER", "n2")])
    }

    @Test func `Signals arrive as values`() async throws {
        let stream = try Signals.stream(of: [SIGUSR1])
        kill(getpid(), SIGUSR1)
        var iterator = stream.makeAsyncIterator()
        #expect(await iterator.next() == SIGUSR1)
    }

    @Test func `A signal's name is read with and without its prefix`() {
        #expect(Signals.number(of: "KILL") == SIGKILL)
        #expect(Signals.number(of: "sigterm") == SIGTERM)
        #expect(Signals.number(of: "9") == 9)
        #expect(Signals.number(of: "65") == nil)
        #expect(Signals.number(of: "NONSENSE") == nil)
        #expect(Signals.name(of: SIGSTOP) == "SIGSTOP")
    }

    @Test func `The monotonic clock moves on`() {
        let before = MonotonicClock.now()
        #expect(MonotonicClock.now() >= before)
        #expect(before > 0)
    }
}
