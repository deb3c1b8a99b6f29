import Glibc
import Platform
import TestSupport
import Testing

@Suite struct `Journal, signals and clock` {
    @Test(.enabled(if: geteuid() == 0, "needs root"))
    func `An entry reaches the journal's socket, and a missing journal is no error`() async {
        await #expect(processExitsWith: .success) {
            // An empty /run in a private mount namespace hides the machine's journal.
            try SmallDisk.mount(at: "/run", bytes: 1 << 20)
            try Journal.send([("MESSAGE", "dropped")])

            try #require(mkdir("/run/systemd", 0o755) == 0)
            try #require(mkdir("/run/systemd/journal", 0o755) == 0)
            let journal = try bindDatagramSocket(at: "/run/systemd/journal/socket")
            try Journal.send([("MESSAGE", "n2 leads"), ("TERN_MEMBER", "n2")])
            var entry = [UInt8](repeating: 0, count: 4096)
            let count = recv(journal, &entry, 4096, Int32(MSG_DONTWAIT))
            let text = String(decoding: entry.prefix(max(count, 0)), as: UTF8.self)
            #expect(text.hasPrefix("MESSAGE=n2 leads\nTERN_MEMBER=n2\n"))
        }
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
