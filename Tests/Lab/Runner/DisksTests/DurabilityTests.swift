import ClusterModel
import Disks
import Faults
import Glibc
import LabPlatform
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

    private func untestedAfterPowerLoss() async throws -> [String] {
        self.disk.cutPower(seed: 0)
        await self.disk.processEnded()
        #expect(try self.disk.takePowerLoss()?.isTorn == false)
        let names = self.disk.untestedFiles.flatMap { $0.split(separator: "/").suffix(1) }
        return names.map(String.init)
    }

    private func expectAfterPowerLoss(
        _ expected: [String: String],
        untested: [String] = []
    ) async throws {
        #expect(try await self.untestedAfterPowerLoss() == untested)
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
        await self.disk.processEnded()
        try await self.runMember(second)
        try await self.expectAfterPowerLoss(["log": log])
    }

    @Test(arguments: [("pass", ["log"]), ("os.fsync(make('log'))", [])])
    func `a mapped file stays named after an exit, until a sync`(
        _ second: String,
        _ untested: [String]
    ) async throws {
        try await self.runMember(Self.unsynced + "os.fsync(log); mmap.mmap(log, 1)[:] = b'b'")
        await self.disk.processEnded()
        try await self.runMember(second)
        try await self.expectAfterPowerLoss(["log": "b"], untested: untested)
    }

    @Test(arguments: ["mmap.mmap(old, 1).close()", "submit(old, opcode=3)"])
    func `a new file does not inherit the state of a deleted one`(_ use: String) async throws {
        let script = """
            old = make('old', b'o'); os.fsync(old); \(use)
            os.close(old); os.unlink('old'); sync_directory(); time.sleep(0.05)

            """
        try await self.runMember(script + Self.unsynced)
        try await self.expectAfterPowerLoss(["log": ""])
    }

    @Test(arguments: [
        "os.close(make('new', b'n')); os.rename('new', 'status')",
        "os.close(make('new', b'n')); os.unlink('new')",
        "file = make('new'); os.unlink('new'); os.write(file, b'n'); os.close(file)",
    ])
    func `the lab does not keep every deleted file open`(_ statement: String) async throws {
        try await self.runMember(Self.unsynced + "for _ in range(600): \(statement)")
        let paths = try Files.list("/proc/self/fd").compactMap {
            try? Files.destination(ofLink: "/proc/self/fd/\($0)")
        }
        #expect((1..<300).contains(paths.count { $0.hasPrefix(Files.canonical(self.data)) }))
        #expect(try await self.untestedAfterPowerLoss() == [])
        #expect(try Files.readText("\(self.data)/log") == "")
    }

    @Test func `a deleted file that comes back loses its unsynced data`() async throws {
        let script = "os.unlink('log')\nfor n in range(50): make(f'other{n}', b'o')"
        try await self.runMember(Self.unsynced + script)
        try await self.expectAfterPowerLoss(["log": ""])
    }

    @Test func `a temporary file that is closed and then linked is named`() async throws {
        let script = """
            file = os.open('.', os.O_TMPFILE | os.O_RDWR); os.write(file, b't')
            for n in range(50): make(f'other{n}', b'o')
            check(libc.linkat(-100, b'/proc/self/fd/%d' % file, -100, b'linked', 0x400))
            sync_directory()
            """
        try await self.runMember(script)
        #expect(try await self.untestedAfterPowerLoss() == ["linked"])
    }

    @Test(arguments: [
        "import socket; socket.socket(socket.AF_UNIX).bind('old')", "os.mkfifo('old')",
        "os.symlink('missing', 'old')", "os.symlink(sys.executable, 'old')",
    ])
    func `a rename over what the lab cannot bring back is kept`(_ creation: String) async throws {
        let script = """
            \(creation)
            os.fsync(make('new', b'n')); os.rename('new', 'old')
            """
        try await self.runMember(script)
        try await self.expectAfterPowerLoss(["old": "n"])
    }

    @Test func `a member that uses many other directories does not wait for lists of its files`()
        async throws
    {
        try await self.runOther("for n in range(5000): os.close(make(str(n)))")
        // The shortest of many times does not depend on the machine's load.
        let script = """
            def wait(n):
                os.mkdir(f'../other{n}'); start = time.monotonic_ns()
                make(f'../other{n}/file'); return time.monotonic_ns() - start
            make('../wait', b'%d' % min(map(wait, range(30))))
            """
        try await self.runMember(script)
        let wait = try #require(Int64(Files.readText("\(self.scratch.path)/wait")))
        await self.disk.processEnded()
        #expect(wait < self.disk.readLog.lastLength / 4, "the last read is one list of the files")
    }

    @Test func `a member's wait for a list of its files is recorded`() async throws {
        let filling = """
            for group in range(30):
                os.close(make(str(group)))
                for n in range(1000): os.link(str(group), f'{group}-{n}')
            """
        try await self.runOther(filling)
        try await self.runMember("check(libc.syncfs(os.open('.', 0)))")
        // The first read is that of the start.
        #expect(try await eventually { self.disk.readLog.reads.count >= 2 })
        #expect(self.disk.readLog.reads.last?.downtime == 0)
    }

    @Test func `work on the files of a stopped member is never reverted`() async throws {
        try await self.runMember(Self.unsynced + "make('other', b'o')")
        await self.disk.processEnded()
        try await self.runOther("make('log', b'repaired')")
        try await self.runMember("make('log', b'late', os.O_APPEND)")
        try await self.expectAfterPowerLoss(["log": "repaired", "other": "o"], untested: ["other"])
    }

    @Test(arguments: [("make('../new', b'n')", ["new"]), ("os.fsync(make('../new', b'n'))", [])])
    func `a rename from outside syncs nothing`(_ script: String, _ untested: [String]) async throws
    {
        try await self.runMember(Self.unsynced + "\(script); os.rename('../new', 'new')")
        try await self.expectAfterPowerLoss(["log": "", "new": "n"], untested: untested)
    }

    @Test func `a file that has left the directory is left alone`() async throws {
        try await self.runMember(Self.unsynced + "make('old', b'o'); os.rename('old', '../old')")
        try await self.expectAfterPowerLoss(["log": ""])
        #expect(try Files.readText("\(self.scratch.path)/old") == "o")
    }

    @Test func `files that changed unseen are kept and named`() async throws {
        try await self.runMember("make('shared', b's')\n" + Self.unsynced)
        try await self.runOther(
            "make('shared', b'x'); make('new', b'n'); make('empty')"
        )
        try await self.expectAfterPowerLoss(
            ["log": "", "shared": "x", "new": "n", "empty": ""],
            untested: ["new", "shared"]
        )
    }

    /// Runs a member that performs `script` on a synced `log`, computes during `other`, and performs `rest`.
    ///
    /// A member that computes makes no call from which the lab could learn that its write has returned.
    private func runMember(
        _ script: String,
        beside other: String,
        then rest: String = ""
    ) async throws {
        let member = Task {
            try await self.runMember(
                """
                log = make('log', b'a'); os.fsync(log)
                \(script)
                signal.alarm(60); os.symlink('.', '../written')
                while not os.path.exists('../done'): pass
                \(rest)
                """
            )
        }
        try await self.runOther(
            """
            signal.alarm(60)
            while not os.path.exists('../written'): time.sleep(0.001)
            \(other)
            make('../done')
            """
        )
        try await member.value
    }

    @Test(
        arguments: [
            "os.write(log, b'b')", "os.write(log, b'b'); libc.write(log, None, 1)",
            "os.sendfile(log, make('../source', b'b'), 0, 1)",
            "os.write(log, b'b'); view = mmap.mmap(log, 1)",
        ],
        [
            "make('log', b'x', os.O_SYNC)",
            "view = mmap.mmap(make('log'), 1); view[:] = b'x'; view.flush()",
        ]
    )
    func `another program's overwrite after the member's write is kept and named`(
        _ script: String,
        _ overwrite: String
    ) async throws {
        try await self.runMember(script, beside: overwrite)
        try await self.expectAfterPowerLoss(["log": "xb"], untested: ["log"])
    }

    @Test(arguments: [
        ("mmap.mmap(make('log'), 1)[:] = b'x'", ""),
        ("mmap.mmap(make('log'), 1)[:] = b'x'", "os.pwrite(log, b'a', 0)"),
        ("os.truncate('log', 0)", ""),
    ])
    func `another program's change is named wherever it is`(
        _ change: String,
        _ rest: String
    ) async throws {
        try await self.runMember("os.pwrite(log, b'b', 1 << 40)", beside: change, then: rest)
        #expect(try await self.untestedAfterPowerLoss() == ["log"])
    }

    @Test(arguments: [("", "abxc", ["log"]), ("os.fsync(log)", "abx", [])])
    func `another program's append is named until the member syncs`(
        _ sync: String,
        _ log: String,
        _ untested: [String]
    ) async throws {
        try await self.runMember(
            "os.write(log, b'b')",
            beside: "make('log', b'x', os.O_APPEND)",
            then: "\(sync)\nos.pwrite(log, b'c', 3)"
        )
        try await self.expectAfterPowerLoss(["log": log], untested: untested)
    }

    @Test func `a deleted file that the lab cannot follow stays deleted`() async throws {
        try await self.runMember(
            Self.unsynced + "os.fsync(log); mmap.mmap(log, 1)[:] = b'b'; os.unlink('log')"
        )
        try await self.expectAfterPowerLoss([:])
    }

    /// Each round ends in a power loss, so the later ones begin with reverted and restored files.
    @Test(arguments: 0..<3)
    func `no series of the member's own calls is taken for another program's`(
        seed: Int
    ) async throws {
        for round in 0..<3 {
            let script = """
                import random; random.seed('\(seed) \(round)')
                def size(): return random.randrange(1, random.choice([10, 5_000, 300_000]))
                def data(): return random.choice([random.randbytes, bytes])(size())
                source = make('../source', random.randbytes(200_000))
                for _ in range(60):
                    name = random.choice('abc')
                    file = make(name, flags=random.choice([0, 0, 0, os.O_APPEND, os.O_DSYNC, os.O_TRUNC]))
                    os.lseek(file, size(), os.SEEK_SET)
                    calls = [
                        lambda: os.write(file, data()),
                        lambda: os.pwritev(file, [data(), b'', data()], size()),
                        lambda: os.sendfile(file, source, size(), size()),
                        lambda: os.copy_file_range(source, file, 1 << 30, size()),
                        lambda: os.ftruncate(file, size()),
                        lambda: os.truncate(name, size()),
                        lambda: libc.creat(name.encode(), 0o600),
                        lambda: libc.fallocate(file, random.choice([0, 1, 3, 16]), size(), size()),
                        lambda: os.write(os.open(name, os.O_RDONLY), data()),
                        lambda: os.rename(name, random.choice('abc')),
                        lambda: os.unlink(name),
                    ]
                    try: random.choice(calls)()
                    except OSError: pass
                """
            try await self.runMember(script)
            #expect(try await self.untestedAfterPowerLoss() == [])
        }
    }

    @Test(arguments: [
        ("os.close(make('log', b'b', os.O_APPEND))", 0), ("os.write(log, b'b')", 0),
        ("os.write(synced, b'b')", 400),
    ])
    func `the member's concurrent writes are not taken for those of another program`(
        _ write: String,
        _ kept: Int
    ) async throws {
        let script = """
            synced = make('log', flags=os.O_DSYNC)
            def append():
                for _ in range(100): \(write)
            threads = [threading.Thread(target=append) for _ in range(4)]
            for thread in threads: thread.start()
            for thread in threads: thread.join()
            """
        try await self.runMember(Self.unsynced + script)
        try await self.expectAfterPowerLoss(["log": String(repeating: "b", count: kept)])
    }

    @Test func `a page may change while the member writes it`() async throws {
        let script = """
            page = mmap.mmap(-1, 4096)
            child = os.fork()
            if child == 0:
                signal.alarm(60)
                while True: page[:8] = os.urandom(8)
            for _ in range(500): assert os.pwrite(log, page, 0) == 4096
            os.kill(child, signal.SIGKILL); os.wait()
            """
        try await self.runMember(Self.unsynced + script)
        try await self.expectAfterPowerLoss(["log": ""])
    }

    @Test func `a write that is cut short is reverted`() async throws {
        let script = """
            import resource; resource.setrlimit(resource.RLIMIT_FSIZE, (3, 3))
            assert os.pwrite(log, b'bcde', 1) == 2
            """
        try await self.runMember(Self.unsynced + script)
        try await self.expectAfterPowerLoss(["log": ""])
    }

    @Test func `a new mapped file keeps another program's write`() async throws {
        try await self.runMember(
            "view = mmap.mmap(make('new', b'n'), 1)",
            beside: "make('new', b'x', os.O_SYNC)"
        )
        try await self.expectAfterPowerLoss(["log": "a", "new": "x"], untested: ["new"])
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
        try await self.expectAfterPowerLoss(["log": "", "synced": "s", "mapped": "m"])
    }
}
