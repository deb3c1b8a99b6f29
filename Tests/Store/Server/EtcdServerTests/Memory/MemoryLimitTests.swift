import Glibc
import Platform
import StorePlatform
import TestSupport
import Testing

@Suite struct MemoryLimitTests {
    @Test(
        arguments: [
            ([:], 900),
            (["/proc/self/cgroup": "0::/\n", "/sys/fs/cgroup/memory.max": "max\n"], 900),
            (
                [
                    "/proc/self/cgroup": "0::/a.slice/b.service\n",
                    "/sys/fs/cgroup/a.slice/memory.max": "\(300 << 20)\n",
                    "/sys/fs/cgroup/a.slice/b.service/memory.max": "max\n",
                ], 200
            ),
            (
                [
                    "/proc/self/cgroup": "4:memory:/a\n",
                    "/sys/fs/cgroup/memory/memory.limit_in_bytes": "9223372036854771712\n",
                    "/sys/fs/cgroup/memory/a/memory.limit_in_bytes": "\(150 << 20)\n",
                ], 50
            ),
            (
                [
                    "/proc/self/cgroup": "0::/\n",
                    "/sys/fs/cgroup/memory.max": "\(500 << 20)\n",
                    "/sys/fs/cgroup/memory.high": "\(128 << 20)\n",
                ], 28
            ),
            // Other processes take 150 MiB, and caches 40.
            (
                [
                    "/proc/self/cgroup": "0::/a\n",
                    "/sys/fs/cgroup/memory.max": "\(300 << 20)\n",
                    "/sys/fs/cgroup/memory.high": "max\n",
                    "/sys/fs/cgroup/memory.current": "\(290 << 20)\n",
                    "/sys/fs/cgroup/memory.stat":
                        "file \(99 << 20)\ninactive_file \(30 << 20)\nactive_file \(10 << 20)\n",
                ], 50
            ),
            (
                [
                    "/proc/self/cgroup": "4:memory:/\n",
                    "/sys/fs/cgroup/memory/memory.limit_in_bytes": "\(300 << 20)\n",
                    "/sys/fs/cgroup/memory/memory.usage_in_bytes": "\(290 << 20)\n",
                    "/sys/fs/cgroup/memory/memory.stat":
                        "inactive_file \(5 << 20)\ntotal_inactive_file \(40 << 20)\n",
                ], 50
            ),
        ] as [([String: String], Int)]
    )
    func `free memory is what the machine and every cgroup leave`(
        cgroups: [String: String],
        mebibytes: Int
    ) {
        let pages = (1 << 20) / Int(getpagesize())
        // Files back 400 of the 500 resident MiB.
        let files = cgroups.merging([
            "/proc/self/statm": "\(900 * pages) \(500 * pages) \(400 * pages) 0 0 0 0\n",
            "/proc/meminfo": "MemTotal: 9999999 kB\nMemAvailable: \(900 << 10) kB\n",
        ]) { first, _ in first }
        #expect(OwnMemory { files[$0] }.freeBytes() == mebibytes << 20)
    }

    @Test func `a member that runs out of memory says so, and does not blame its database`()
        async throws
    {
        let fixture = try await ternd()
        let member = fixture.members[0]
        let limit = ["prlimit", "--pid=\(try #require(member.pid))", "--data=1", "--core=0"]
        try #require(try await BuiltTool.run("/usr/bin/env", limit).status == 0)
        let put = Array(
            #"{"key":"AA==","value":"\#(String(repeating: "A", count: 1_000_000))"}"#.utf8
        )
        for _ in 0..<100 {
            let answer = askHTTP(member.clientPort, "POST /v3/kv/put", body: put)
            guard answer.hasPrefix("200") else { break }
        }
        try await member.awaitLog("allow it more")
        #expect(try !Files.readText(member.logPath).contains("damaged"))
    }
}
