import ClusterModel
import Disks
import Glibc
import Platform
import TestSupport
import Testing

/// Power losses after exits, renames, mounts and the work of other programs.
@Suite(.enabled(if: TestMachine.hasRecentKernel, "needs Linux 5.19")) struct DurabilityTests {
    private let scratch: TemporaryDirectory
    private let disk: MemberDisk
    private var data: String { "\(self.scratch.path)/data" }

    /// A power loss cuts `log` to nothing, because it is shorter than a sector.
    private static let unsynced = "log = make('log', b'a'); sync_directory()\n"

    init() throws {
        self.scratch = try TemporaryDirectory()
        self.disk = MemberDisk(.writes, tern: try BuiltTool.path("tern"))
        try Files.makeDirectories(self.data)
    }

    private func plan(_ script: String) -> ProcessPlan {
        let arguments = ["-BSc", MemberDiskTests.prelude + script]
        var plan = ProcessPlan("python3", arguments, workingDirectory: self.data)
        plan.standardError = .inherit
        return plan
    }

    /// The disk learns of the exit only with `processEnded`.
    private func runMember(_ script: String) async throws {
        let child = try await self.disk.start(self.plan(script), directories: [self.data])
        try #require(await child.wait() == .exited(0))
    }

    private func runOther(_ script: String) async throws {
        let child = try await ChildProcess.start(self.plan(script))
        try #require(await child.wait() == .exited(0))
    }

    private func untestedAfterPowerLoss() throws -> [String] {
        self.disk.cutPower(seed: 0)
        self.disk.processEnded()
        #expect(try self.disk.takePowerLoss()?.isTorn == false)
        let names = self.disk.untestedFiles.flatMap { $0.split(separator: "/").suffix(1) }
        return names.map(String.init)
    }

    private func expectAfterPowerLoss(_ expected: [String: String], untested: [String] = []) throws
    {
        #expect(try self.untestedAfterPowerLoss() == untested)
        var files: [String: String] = [:]
        for name in try Files.list(self.data) {
            files[name] = try Files.readText("\(self.data)/\(name)")
        }
        #expect(files == expected)
    }

    @Test(arguments: [
        ("pass", "pass", ""),
        ("pass", "os.fsync(make('log'))", "a"),
        ("os.rename('log', 'new')", "pass", ""),
        ("os.unlink('log')", "make('log', b'b')", ""),
        ("make('log', b'b', os.O_DSYNC | os.O_APPEND)", "make('log', b'c', os.O_APPEND)", "ab"),
    ])
    func `an exit syncs nothing`(_ first: String, _ second: String, _ log: String) async throws {
        try await self.runMember(Self.unsynced + first)
        self.disk.processEnded()
        try await self.runMember(second)
        try self.expectAfterPowerLoss(["log": log])
    }

    @Test(arguments: [("pass", ["log"]), ("os.fsync(make('log'))", [])])
    func `a mapped file stays named after an exit, until a sync`(
        _ second: String,
        _ untested: [String]
    ) async throws {
        try await self.runMember(Self.unsynced + "os.fsync(log); mmap.mmap(log, 1)[:] = b'b'")
        self.disk.processEnded()
        try await self.runMember(second)
        try self.expectAfterPowerLoss(["log": "b"], untested: untested)
    }

    @Test(arguments: ["mmap.mmap(old, 1).close()", "submit(old, opcode=3)"])
    func `a new file does not inherit the state of a deleted one`(_ use: String) async throws {
        let script = """
            old = make('old', b'o'); os.fsync(old); \(use)
            os.close(old); os.unlink('old'); sync_directory(); time.sleep(0.05)

            """
        try await self.runMember(script + Self.unsynced)
        try self.expectAfterPowerLoss(["log": ""])
    }

    @Test func `work on the files of a stopped member is never reverted`() async throws {
        try await self.runMember(Self.unsynced + "make('other', b'o')")
        self.disk.processEnded()
        try await self.runOther("make('log', b'repaired')")
        try await self.runMember("make('log', b'late', os.O_APPEND)")
        try self.expectAfterPowerLoss(["log": "repaired", "other": "o"], untested: ["other"])
    }

    @Test(arguments: [("make('../new', b'n')", ["new"]), ("os.fsync(make('../new', b'n'))", [])])
    func `a rename from outside syncs nothing`(_ script: String, _ untested: [String]) async throws
    {
        try await self.runMember(Self.unsynced + "\(script); os.rename('../new', 'new')")
        try self.expectAfterPowerLoss(["log": "", "new": "n"], untested: untested)
    }

    @Test func `a file that has left the directory is left alone`() async throws {
        try await self.runMember(Self.unsynced + "make('old', b'o'); os.rename('old', '../old')")
        try self.expectAfterPowerLoss(["log": ""])
        #expect(try Files.readText("\(self.scratch.path)/old") == "o")
    }

    @Test func `files that changed unseen are kept and named`() async throws {
        try await self.runMember("make('shared', b's')\n" + Self.unsynced)
        // File times have the resolution of a tick.
        try await self.runOther(
            "time.sleep(0.02); make('shared', b'x'); make('new', b'n'); make('empty')"
        )
        try self.expectAfterPowerLoss(
            ["log": "", "shared": "x", "new": "n", "empty": ""],
            untested: ["new", "shared"]
        )
    }

    /// Runs a member that performs `script` on a synced `log`, and then `wait` until the file begins with x.
    private func runMember(_ script: String, waitingWith wait: String) async throws {
        try await self.runMember(
            """
            log = make('log', b'a'); os.fsync(log)
            \(script)
            deadline = time.monotonic() + 30
            while os.pread(log, 1, 0) != b'x' and time.monotonic() < deadline: \(wait)
            """
        )
    }

    private static let awaitSecondByte = """
        signal.alarm(60)
        while not os.path.exists('log') or os.stat('log').st_size < 2: time.sleep(0.001)

        """

    /// A member that computes makes no call from which the lab could learn that its write has returned.
    @Test(arguments: [
        ("os.write(log, b'b')", "pass", "make('log', b'x')"),
        ("os.write(log, b'b')", "time.sleep(0.05)", "make('log', b'x')"),
        ("libc.write(log, None, 1); os.write(log, b'b')", "pass", "make('log', b'x')"),
        (
            "os.write(log, b'b')", "time.sleep(0.05)",
            "time.sleep(2); mmap.mmap(make('log'), 1)[:] = b'x'"
        ),
    ])
    func `another program's overwrite after the member's write is kept and named`(
        _ script: String,
        _ wait: String,
        _ overwrite: String
    ) async throws {
        let member = Task { try await self.runMember(script, waitingWith: wait) }
        try await self.runOther(Self.awaitSecondByte + overwrite)
        try await member.value
        try self.expectAfterPowerLoss(["log": "xb"], untested: ["log"])
    }

    @Test func `the member's sync covers another program's overwrite`() async throws {
        let script = """
            os.write(log, b'b'); signal.alarm(60)
            while not os.path.exists('done'): pass
            os.fsync(log); os.write(log, b'c')
            """
        let member = Task { try await self.runMember(Self.unsynced + script) }
        try await self.runOther(Self.awaitSecondByte + "make('log', b'x'); make('done')")
        try await member.value
        try self.expectAfterPowerLoss(["log": "xb", "done": ""])
    }

    @Test func `another program's overwrite after the member's copy is named`() async throws {
        let copy = "os.sendfile(log, make('../source', b'b'), 0, 1)"
        let member = Task { try await self.runMember(copy, waitingWith: "pass") }
        try await self.runOther(Self.awaitSecondByte + "make('log', b'x')")
        try await member.value
        #expect(try self.untestedAfterPowerLoss() == ["log"])
    }

    @Test func `a file that another program has mapped is named`() async throws {
        let script = """
            log = make('log'); view = shared(log, mmap.PROT_WRITE); os.close(log)
            ctypes.memmove(view, b'x', 1); time.sleep(60)
            """
        let other = try await ChildProcess.start(self.plan(Self.awaitSecondByte + script))
        defer { other.signal(SIGKILL) }
        try await self.runMember("os.pwrite(log, b'b', 4096)", waitingWith: "pass")
        #expect(try self.untestedAfterPowerLoss() == ["log"])
    }

    @Test func `the member's concurrent writes are not taken for those of another program`()
        async throws
    {
        let script = """
            def append():
                for _ in range(200): os.close(make('log', b'b', os.O_APPEND))
            threads = [threading.Thread(target=append) for _ in range(4)]
            for thread in threads: thread.start()
            for thread in threads: thread.join()
            """
        try await self.runMember(Self.unsynced + script)
        try self.expectAfterPowerLoss(["log": ""])
    }

    @Test func `another program's append between two writes of the member is named`() async throws {
        let member = Task {
            try await self.runMember(
                Self.unsynced + """
                    os.write(log, b'b')
                    while os.fstat(log).st_size < 3: time.sleep(0.01)
                    os.pwrite(log, b'c', 3)
                    """
            )
        }
        try await self.runOther(
            """
            while not os.path.exists('log') or os.stat('log').st_size < 2: time.sleep(0.01)
            make('log', b'x', os.O_APPEND)
            """
        )
        try await member.value
        try self.expectAfterPowerLoss(["log": "abx"], untested: ["log"])
    }

    @Test(
        .enabled("needs user namespaces") {
            try await ChildProcess.start(ProcessPlan("unshare", ["-rm", "true"])).wait()
                == .exited(0)
        },
        arguments: ["pass", "os.chroot('..'); volume = '/volume'"]
    )
    func `files are followed behind a bind mount`(_ change: String) async throws {
        let script = """
            volume = os.path.abspath('../volume'); os.mkdir(volume)
            user, group = os.getuid(), os.getgid()
            CLONE_NEWUSER, CLONE_NEWNS, MS_BIND = 0x10000000, 0x20000, 4096
            check(libc.unshare(CLONE_NEWUSER | CLONE_NEWNS))
            for name, text in ('setgroups', 'deny'), ('uid_map', f'0 {user} 1'), ('gid_map', f'0 {group} 1'):
                os.write(os.open('/proc/self/' + name, os.O_WRONLY), text.encode())
            check(libc.mount(b'.', volume.encode(), None, ctypes.c_long(MS_BIND), None))
            \(change)
            make(volume + '/log', b'a')
            os.fsync(make(volume + '/synced', b's'))
            check(libc.msync(shared(make(volume + '/mapped', b'm'), mmap.PROT_READ), 1, \(MS_SYNC)))
            os.rename(volume + '/synced', volume + '/moved')
            os.chdir(volume); make('late', b'l')
            """
        try await self.runMember(script)
        try self.expectAfterPowerLoss(["log": "", "synced": "s", "mapped": "m"])
    }
}
