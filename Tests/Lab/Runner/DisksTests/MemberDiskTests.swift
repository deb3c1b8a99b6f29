import ClusterModel
import Disks
import Glibc
import Platform
import TestSupport
import Testing

/// A real process on a `MemberDisk`: a Python script in the disk's directory.
@Suite(.enabled(if: TestMachine.hasRecentKernel, "needs Linux 5.19")) struct MemberDiskTests {
    private static let prelude = """
        import errno, os, signal, sys, time
        def make(name, data=b'', flags=0):
            file = os.open(name, os.O_RDWR | os.O_CREAT | flags)
            os.write(file, data)
            return file
        def sync_directory():
            os.fsync(os.open('.', os.O_RDONLY))

        """

    /// Runs a script, cuts the power at its end, and returns the files with their contents.
    private func files(
        after script: String,
        seed: UInt64
    ) async throws -> (files: [String: String], loss: PowerLoss) {
        let scratch = try TemporaryDirectory()
        let disk = MemberDisk(.writes, tern: try BuiltTool.path("tern"))
        let child = try await self.start(
            script + "\nos.kill(os.getpid(), signal.SIGSTOP)",
            on: disk,
            in: scratch
        )
        try #require(try await eventually { ProcessTable.state(of: child.pid)?.isStopped == true })
        disk.cutPower(seed: seed)
        child.signal(SIGKILL)
        _ = await child.wait()
        disk.processEnded()
        var files: [String: String] = [:]
        for name in try Files.list(scratch.path) {
            let path = "\(scratch.path)/\(name)"
            files[name] = Files.isDirectory(path) ? "/" : try Files.readText(path)
        }
        return (files, try #require(try disk.takePowerLoss()))
    }

    private func start(
        _ script: String,
        on disk: MemberDisk,
        in scratch: TemporaryDirectory
    ) async throws -> ChildProcess {
        var plan = ProcessPlan(
            "python3",
            ["-BSc", Self.prelude + script],
            workingDirectory: scratch.path
        )
        plan.standardError = .inherit
        return try await disk.start(plan, directories: [scratch.path])
    }

    @Test func `a power loss keeps what was synced, and a legal part of the rest`() async throws {
        let script = """
            log = make('log', b'a' * 4096)
            old = make('old', b'old'); os.fsync(old)
            gone = make('gone', b'gone'); os.fsync(gone)
            os.fdatasync(log)
            sync_directory()
            os.pwrite(log, b'b' * 4096, 0)
            os.writev(log, [b'c' * 2048, b'c' * 2048])
            new = make('new', b'new')
            os.rename('new', 'old')
            os.unlink('gone')
            os.mkdir('directory')
            """
        // The directory after none to all of the four unsynced changes.
        let states = [
            ["gone", "old"], ["gone", "new", "old"], ["gone", "old"], ["old"],
            ["directory", "old"],
        ]
        var seen: Set<String> = []
        for seed in 0..<8 as Range<UInt64> {
            let (files, loss) = try await self.files(after: script, seed: seed)
            let log = Array(try #require(files["log"]))
            let kept = 4 - loss.entries
            #expect(files.keys.sorted().filter { $0 != "log" } == states[kept])
            #expect(files["old"] == (kept < 2 ? "old" : "") && files["gone"] ?? "gone" == "gone")
            #expect((4_096...8_192).contains(log.count) && log.count % 512 == 0)
            for start in stride(from: 0, to: log.count, by: 512) {
                let allowed: [Set<Character>] = start < 4_096 ? [["a"], ["b"]] : [["c"]]
                #expect(allowed.contains(Set(log[start..<start + 512])))
            }
            if !loss.isTorn { #expect(Set(log) == ["a"] && kept == 0) }
            seen.insert(String(Set(log).sorted()))
        }
        #expect(seen.isSuperset(of: ["a", "abc"]), "\(seen)")
    }

    @Test(arguments: 0..<4 as Range<UInt64>)
    func `changes that are durable by other means survive`(seed: UInt64) async throws {
        let script = """
            meta = make('meta', b'1')
            make('meta', b'2', os.O_DSYNC)
            short = make('short', b'abc'); os.fsync(short)
            os.pwrite(short, b'x', 2)
            os.ftruncate(short, 1)
            os.mkdir('tmp')
            file = make('tmp/file', b'file')
            os.rename('tmp', 'directory')
            os.rename('directory/file', 'file')
            os.fdatasync(file)
            """
        let files = try await self.files(after: script, seed: seed).files
        #expect(files == ["meta": "2", "short": "a", "directory": "/", "file": "file"])
    }

    @Test(arguments: [
        (MemberDisk.Condition.full, "make('file')", ENOSPC),
        (.failing, "sync_directory()", EIO),
        (.failing, "make('file', b'data')", 0),
    ])
    func `a condition fails its calls, and only on the disk`(
        _ condition: MemberDisk.Condition,
        _ call: String,
        _ error: Int32
    ) async throws {
        let (scratch, other) = (try TemporaryDirectory(), try TemporaryDirectory())
        let disk = MemberDisk(.writes, tern: try BuiltTool.path("tern"))
        disk.set(condition, for: 1)
        let script = """
            os.fsync(make('\(other.path)/file', b'data'))
            try: \(call)
            except OSError as error: sys.exit(error.errno)
            """
        #expect(try await self.start(script, on: disk, in: scratch).wait() == .exited(error))
        #expect(disk.hits(of: 1) == (error == 0 ? 0 : 1))
        withExtendedLifetime((scratch, other)) {}
    }

    @Test func `a slow sync takes its time, and a hanging one waits for the heal`() async throws {
        let scratch = try TemporaryDirectory()
        let disk = MemberDisk(.syncs, tern: try BuiltTool.path("tern"))
        disk.set(.slow(.milliseconds(200)), for: 1)
        let timed =
            "start = time.monotonic(); sync_directory(); sys.exit(time.monotonic() - start < 0.2)"
        #expect(try await self.start(timed, on: disk, in: scratch).wait() == .exited(0))
        disk.processEnded()
        disk.set(nil, for: 1)
        disk.set(.slow(nil), for: 2)
        let child = try await self.start("sync_directory()", on: disk, in: scratch)
        try #require(try await eventually { disk.hits(of: 2) == 1 })
        try await Task.sleep(for: .milliseconds(200))
        #expect(child.exitStatus == nil)
        disk.set(nil, for: 2)
        #expect(await child.wait() == .exited(0))
        withExtendedLifetime(scratch) {}
    }
}
