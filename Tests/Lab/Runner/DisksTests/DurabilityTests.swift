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

    private func expectAfterPowerLoss(_ expected: [String: String], untested: [String] = []) throws
    {
        self.disk.cutPower(seed: 0)
        self.disk.processEnded()
        #expect(try self.disk.takePowerLoss()?.isTorn == false)
        var files: [String: String] = [:]
        for name in try Files.list(self.data) {
            files[name] = try Files.readText("\(self.data)/\(name)")
        }
        #expect(files == expected)
        let names = self.disk.untestedFiles.flatMap { $0.split(separator: "/").suffix(1) }
        #expect(names.map(String.init) == untested)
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

    @Test func `another program's overwrite of an idle member's last write is named`() async throws
    {
        let member = Task {
            try await self.runMember(
                Self.unsynced + """
                    os.write(log, b'b')
                    while not os.path.exists('done'): time.sleep(0.05)
                    """
            )
        }
        try await self.runOther(
            """
            while not os.path.exists('log') or os.stat('log').st_size < 2: time.sleep(0.01)
            time.sleep(2); make('log', b'x'); make('done')
            """
        )
        try await member.value
        try self.expectAfterPowerLoss(["log": "xb", "done": ""], untested: ["log"])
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
