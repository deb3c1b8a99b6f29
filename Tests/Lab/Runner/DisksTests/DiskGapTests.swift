import ClusterModel
import Disks
import Platform
import TestSupport
import Testing

@Suite(.enabled(if: TestMachine.hasRecentKernel, "needs Linux 5.19")) struct DiskGapTests {
    private static let slow = MemberDisk.Condition.slow(.milliseconds(1))
    private static let synced = "file = make('log', b'a', os.O_DSYNC)"
    private static let plain = "file = make('log', bytes(4096))"
    private static let mapped = "\(plain); memory = mmap.mmap(file, 4096)"

    /// What the script does before the fault and during it.
    private static let cases: [(MemberDisk.Condition, String, String, [DiskGap])] = [
        (slow, plain, "os.write(file, b'b'); os.fsync(file)", []),
        (slow, plain, "submit(file, 2)", [.aio]),
        (slow, plain, "submit(file, 0)", []),
        (slow, "libc.syscall(425, 0, None)", "pass", [.ioUring]),
        (slow, synced, "pass", []),
        (slow, synced, "os.write(file, b'b')", [.synchronousWrites]),
        (.failing, "pass", "\(synced); os.close(file)", [.synchronousWrites]),
        (.failing, plain, "os.pwritev(file, [b'b'], 0, os.RWF_DSYNC)", [.synchronousWrites]),
        (.full, mapped, "pass", []),
        (.full, mapped, "memory[0] = 1", [.mapping]),
        (.full, plain, "submit(file, 2)", []),
        (
            .full, plain, "submit(file, 1); assert ctypes.get_errno() == errno.ENOSPC",
            [.earlyAIOError]
        ),
    ]

    @Test(arguments: cases)
    func `a disk fault names the I/O that it does not affect as a real one would`(
        _ condition: MemberDisk.Condition,
        before: String,
        during: String,
        gaps: [DiskGap]
    ) async throws {
        let script = try await RunningScript(
            "\(before); meet('fault'); time.sleep(0.05); \(during); meet('heal')",
            condition == .full ? .writes : .syncs
        )
        try await script.meet("fault") { script.disk.set(condition, for: 1) }
        try await script.meet("heal") { script.disk.inspect([script.child.pid], for: 1) }
        #expect(await script.succeeds())
        #expect(script.disk.gaps(of: 1).sorted() == gaps)
    }

    @Test(arguments: [("file", [DiskGap.repeatedSync]), ("make('other')", [])])
    func `a sync that follows a failed one of the same file is named`(
        _ second: String,
        _ gaps: [DiskGap]
    ) async throws {
        let script = try await RunningScript(
            "\(Self.plain); meet('fault'); assert libc.fsync(file) == -1; meet('heal'); os.fsync(\(second))"
        )
        try await script.meet("fault") { script.disk.set(.failing, for: 1) }
        try await script.meet("heal") { script.disk.set(nil, for: 1) }
        #expect(await script.succeeds())
        #expect(script.disk.gaps(of: 1).sorted() == gaps)
    }
}
