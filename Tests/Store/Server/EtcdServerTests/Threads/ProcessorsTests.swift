import Platform
import TestSupport
import Testing

@Suite struct ProcessorsTests {
    @Test(arguments: ["many", "-1", "65"])
    func `cannot be overridden by an invalid number of threads`(value: String) async throws {
        let result = try await BuiltTool.run(BuiltTool.path("ternd"), ["--client-threads=\(value)"])
        #expect(result.status == 2 && result.errors.contains("valid values: auto, 0 to 64"))
    }

    @Test(
        arguments: [
            ([:], 64),
            (
                [
                    "/proc/self/status":
                        "Name:\tternd\nCpus_allowed:\t00000001,000000f0\nCpus_allowed_list:\t4-7,32\n"
                ], 5
            ),
            (["/proc/self/status": "Cpus_allowed:\tffffffff,ffffffff,ffffffff\n"], 64),
            (["/proc/self/cgroup": "0::/\n", "/sys/fs/cgroup/cpu.max": "50000 100000\n"], 1),
            (
                [
                    "/proc/self/cgroup": "0::/a.slice/b.service\n",
                    "/sys/fs/cgroup/a.slice/cpu.max": "250000 100000\n",
                    "/sys/fs/cgroup/a.slice/b.service/cpu.max": "max 100000\n",
                ], 3
            ),
            (
                [
                    "/proc/self/cgroup": "5:cpuset:/\n4:cpu,cpuacct:/a\n",
                    "/sys/fs/cgroup/cpu/cpu.cfs_quota_us": "-1\n",
                    "/sys/fs/cgroup/cpu/cpu.cfs_period_us": "100000\n",
                    "/sys/fs/cgroup/cpu/a/cpu.cfs_quota_us": "400000\n",
                    "/sys/fs/cgroup/cpu/a/cpu.cfs_period_us": "100000\n",
                ], 4
            ),
        ] as [([String: String], Int)]
    )
    func `are limited by the affinity and by every cgroup`(files: [String: String], count: Int) {
        #expect(Processors.count(online: 64) { files[$0] } == count)
    }
}
