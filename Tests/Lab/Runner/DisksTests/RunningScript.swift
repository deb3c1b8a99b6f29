import ClusterModel
import Disks
import Glibc
import Platform
import TestSupport
import Testing

/// A Python script on a `MemberDisk`, which takes turns with the test through empty files.
struct RunningScript {
    private static let prelude = """
        def reach(name): os.mknod('../' + name)
        def meet(name):
            reach(name)
            while not os.access('../' + name + '.done', os.F_OK): time.sleep(0.005)

        """

    let disk: MemberDisk
    let child: ChildProcess
    private let scratch: TemporaryDirectory

    init(
        _ script: String,
        _ calls: DiskInterception = .syncs,
        clock: MemberClock? = nil
    )
        async throws
    {
        self.scratch = try TemporaryDirectory()
        self.disk = MemberDisk(calls, clock: clock, tern: try BuiltTool.path("tern"))
        let directory = "\(self.scratch.path)/data"
        try Files.makeDirectories(directory)
        var plan = ProcessPlan(
            "python3",
            ["-BSc", MemberDiskTests.prelude + Self.prelude + script],
            workingDirectory: directory
        )
        plan.standardError = .inherit
        self.child = try await self.disk.start(plan, directories: [directory])
    }

    func hasReached(_ name: String) -> Bool { Files.exists("\(self.scratch.path)/\(name)") }

    func reach(_ name: String) async throws {
        try #require(try await eventually { self.hasReached(name) }, "\(name)")
    }

    /// Acts while the script waits in `meet`.
    func meet(_ name: String, _ action: () -> Void = {}) async throws {
        try await self.reach(name)
        action()
        try Files.makeDirectories("\(self.scratch.path)/\(name).done")
    }

    func succeeds() async -> Bool {
        let status = await self.child.wait()
        return withExtendedLifetime(self.scratch) { status == .exited(0) }
    }

    func kill() { self.child.signal(SIGKILL) }
}
