import Disks
import Glibc
import Platform
import TestSupport
import Testing

@Suite(
    .enabled(if: TestMachine.hasRecentKernel, "needs Linux 5.19"),
    .enabled(if: TestMachine.isX86, "needs x86-64")
)
struct MemberClockTests {
    private static let hour: Int64 = 3_600_000_000_000
    private static let prelude = """
        def date(seconds): return divmod(time.time_ns() + int(seconds * 1e9), 10 ** 9)
        def timespec(*numbers): return (ctypes.c_long * len(numbers))(*numbers)
        def timer(seconds, flags=1):
            file = libc.timerfd_create(0, 0)
            check(libc.timerfd_settime(file, flags, timespec(0, 0, *date(seconds)), None))
            return file
        def semaphore(seconds):
            word = timespec(0, 0, 0, 0)
            libc.sem_init(word, 0, 0)
            end = timespec(*date(seconds))
            return lambda: libc.sem_timedwait(word, end) == -1 and ctypes.get_errno() == errno.ETIMEDOUT
        def sleep(seconds):
            end = timespec(*date(seconds))
            return lambda: libc.clock_nanosleep(0, 1, end, None) == 0
        def timerfd(seconds):
            file = timer(seconds)
            return lambda: os.read(file, 8)

        """
    private static let waits = ["semaphore", "sleep", "timerfd"]

    private let clock = MemberClock()

    private func start(_ script: String) async throws -> RunningScript {
        try await RunningScript(Self.prelude + script, clock: self.clock)
    }

    private func jump(_ script: RunningScript, to offset: Int64) {
        self.clock.jump(to: offset, in: [script.child.pid])
    }

    /// Waits until the script sleeps in the kernel, in a call after `reach('waiting')`.
    private func awaitSleep(of script: RunningScript) async throws {
        try await script.reach("waiting")
        try #require(
            try await eventually { ProcessTable.state(of: script.child.pid)?.state == "S" }
        )
    }

    @Test(arguments: waits, [false, true])
    func `a step forward ends a running wait`(_ wait: String, wasPaused: Bool) async throws {
        let script = try await self.start(
            "wait = \(wait)(1800); reach('waiting'); assert wait(); reach('end')"
        )
        defer { script.kill() }
        try await self.awaitSleep(of: script)
        if wasPaused {
            script.child.signal(SIGSTOP)
            try #require(try await eventually { ProcessTable.isFrozen(script.child.pid) })
            script.child.signal(SIGCONT)
            try await self.awaitSleep(of: script)
        }
        self.jump(script, to: Self.hour)
        try await script.reach("end")
        #expect(self.clock.sightings.gaps.isEmpty)
    }

    @Test(arguments: waits)
    func `a step back holds a running wait until the heal`(_ wait: String) async throws {
        let script = try await self.start(
            "wait = \(wait)(3); reach('waiting'); assert wait(); reach('end')"
        )
        defer { script.kill() }
        try await self.awaitSleep(of: script)
        self.jump(script, to: -Self.hour)
        try await Task.sleep(for: .seconds(3.5))
        #expect(!script.hasReached("end"))
        self.jump(script, to: 0)
        try await script.reach("end")
        #expect(self.clock.sightings.gaps.isEmpty)
    }

    @Test(arguments: waits)
    func `the heal of a step forward holds a running wait`(_ wait: String) async throws {
        let script = try await self.start(
            "meet('jump'); wait = \(wait)(3); reach('waiting'); assert wait(); reach('end')"
        )
        defer { script.kill() }
        try await script.meet("jump") { self.jump(script, to: Self.hour) }
        try await script.reach("waiting")
        self.jump(script, to: 0)
        try await Task.sleep(for: .seconds(3.5))
        #expect(!script.hasReached("end"))
        self.jump(script, to: Self.hour)
        try await script.reach("end")
    }

    @Test func `a timer with two descriptors moves once`() async throws {
        let script = try await self.start(
            """
            file, left = timer(10000), timespec(0, 0, 0, 0)
            os.dup(file)
            meet('jump')
            libc.timerfd_gettime(file, left)
            assert 6000 < left[2] <= 6400, left[2]
            """
        )
        try await script.meet("jump") { self.jump(script, to: Self.hour) }
        #expect(await script.succeeds())
    }

    @Test(arguments: [1, -1] as [Int64])
    func `a file keeps the time that the clock showed at its change`(_ sign: Int64) async throws {
        let script = try await self.start(
            """
            def times(name):
                file, extended = os.open(name, os.O_RDONLY), timespec(*[0] * 32)
                check(libc.statx(-100, name.encode(), 0, 0xfff, extended))
                paths = [name, os.path.abspath(name), '../data/' + name, file]
                return [os.stat(path).st_mtime for path in paths] + [os.lstat(name).st_ctime, extended[14]]
            def expect(name, moment): assert all(abs(t - moment) < 600 for t in times(name)), (name, times(name))
            make('before', b'1'); start = time.time(); time.sleep(0.05)
            meet('jump')
            make('during', b'12'); shifted = time.time()
            assert abs(time.clock_gettime(time.CLOCK_TAI) - shifted) < 600
            make('chosen'); os.utime('chosen', (start + 0.1, shifted - \(sign) * 3600))
            expect('before', start); expect('during', shifted)
            assert os.path.getsize('during') == 2 and not os.path.exists('absent')
            assert abs(os.path.getmtime('chosen') - start) < 600
            assert os.stat('/proc/self').st_ino == os.stat(f'/proc/{os.getpid()}').st_ino
            time.sleep(0.05)
            meet('heal')
            make('after')
            expect('before', start); expect('during', shifted); expect('after', start)
            """
        )
        try await script.meet("jump") { self.jump(script, to: sign * Self.hour) }
        try await script.meet("heal") { self.jump(script, to: 0) }
        #expect(await script.succeeds())
        #expect(self.clock.sightings.gaps.isEmpty)
    }

    private static let setups: [(String, [ClockGap])] = [
        ("timer(60); os.stat('.')", []),
        ("timer(60, flags=3)", [.timerCancellation]),
        ("libc.syscall(425, 0, None)", [.ioUring]),
        ("import socket; socket.socket().setsockopt(socket.SOL_SOCKET, 29, 1)", [.socketTimes]),
        (
            "libc.syscall(223, 0, 1, timespec(0, 0, *date(600)), None)",
            [.deadlines(call: "timer_settime")]
        ),
    ]

    @Test(arguments: setups)
    func `a jump names what was set up before it and cannot follow`(
        _ setup: String,
        _ gaps: [ClockGap]
    ) async throws {
        let script = try await self.start("\(setup); meet('jump')")
        try await script.meet("jump") { self.jump(script, to: Self.hour) }
        #expect(await script.succeeds())
        #expect(self.clock.sightings.gaps.sorted() == gaps)
    }

    @Test(arguments: [
        ("UV_USE_IO_URING", 256, 0, true), ("UV_USE_IO_URING", 256, 65_536, true),
        ("UV_USE_IO_URING", 64, 2, true), ("UV_USE_IO_URING", 8, 0, false),
        ("another library", 256, 0, false),
    ])
    func `only the rings of libuv are refused, and leave no gap`(
        library: String,
        entries: Int,
        flags: Int,
        isRefused: Bool
    ) async throws {
        let script = try await self.start(
            """
            file = make('library', b'\(library)')
            code = mmap.mmap(file, 0, mmap.MAP_PRIVATE, mmap.PROT_READ | mmap.PROT_EXEC)
            ring = libc.syscall(425, \(entries), ctypes.create_string_buffer(struct.pack('8xI108x', \(flags))))
            assert \(isRefused ? "(ring, ctypes.get_errno()) == (-1, errno.ENOSYS)" : "True")
            meet('faults')
            """
        )
        try await script.meet("faults") {
            self.jump(script, to: Self.hour)
            script.disk.set(.failing, for: 1)
        }
        #expect(await script.succeeds())
        #expect(self.clock.sightings.gaps.contains(.ioUring) != isRefused)
        #expect(script.disk.gaps(of: 1).contains(.ioUring) != isRefused)
    }

    @Test func `a jump fails no call that follows a wait`() async throws {
        let script = try await self.start(
            """
            word, end, signals, moment = timespec(0), timespec(*date(7200)), timespec(*[0] * 16), timespec(0, 1000)
            reach('jumps')
            while not os.access('../jumps.done', os.F_OK):
                # A wait for a futex until a date, which ends at once because the word differs.
                libc.syscall(202, word, 9 | 128 | 256, 1, end, None, -1)
                for _ in range(20):
                    libc.sigtimedwait(signals, None, moment)
                    assert ctypes.get_errno() == errno.EAGAIN
            """
        )
        try await script.meet("jumps") {
            for _ in 0..<300 {
                self.jump(script, to: Self.hour)
                self.jump(script, to: 0)
                usleep(2_000)
            }
        }
        #expect(await script.succeeds())
    }

    @Test func `a clock leaves the processes of another member alone`() async throws {
        let script = try await self.start(
            "start = time.time(); meet('jump'); assert time.time() - start < 600"
        )
        try await script.meet("jump") {
            MemberClock().jump(to: Self.hour, in: [script.child.pid])
            #expect(self.clock.owns(script.child.pid))
        }
        #expect(await script.succeeds())
    }

    @Test(arguments: [true, false])
    func `a call that a signal fails is recorded by the time of the error message`(
        hasSignals: Bool
    ) async throws {
        let script = try await self.start(
            """
            file, setting = timer(60), timespec(0, 0, *date(60))
            signal.signal(signal.SIGALRM, lambda *_: None)
            signal.setitimer(signal.ITIMER_REAL, \(hasSignals ? "0.0001, 0.0001" : "0"))
            calls = (libc.timerfd_settime(file, 1, setting, None) for _ in range(\(hasSignals ? 500_000 : 100)))
            has_failed = -1 in calls
            signal.setitimer(signal.ITIMER_REAL, 0)
            os.write(2, b'')
            os._exit(has_failed)
            """
        )
        #expect(await script.succeeds() != hasSignals)
        #expect(script.disk.interruptions.isEmpty != hasSignals)
    }
}
