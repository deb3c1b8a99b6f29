import LabPlatform
import RunSets
import TestSupport
import Testing

@Suite struct JobsTests {
    @Test(arguments: [(2, 23, 8), (64, 128, 128), (64, 8, 8), (4, 0, 1)])
    func `the limit follows processors and memory`(processors: Int, gibibytes: Int, jobs: Int) {
        #expect(JobCount(processors: processors, memoryBytes: gibibytes << 30).limit == jobs)
    }

    @Test(arguments: [(0.1, 8), (0.2, 7), (0.5, 3), (1.5, 2)])
    func `jobs start while the processors have room`(processorsPerJob: Double, jobs: Int) {
        var count = JobCount(processors: 2, memoryBytes: nil)
        var running = 0
        for _ in 0..<20 {
            running = max(running, count.current)
            count.noteUtilisation(min(1, Double(running) * processorsPerJob / 2), running: running)
        }
        #expect(running == jobs)
        count.noteUtilisation(1, running: running)
        #expect(count.current == max(2, jobs - 1))
    }

    @Test(arguments: [(true, 4, 0.5), (true, 1, 1.0), (false, 4, 0.5), (false, 2, 1.0)])
    func `a quota or a busy machine leaves less room`(
        hasCgroup: Bool,
        usable: Int,
        share: Double
    ) throws {
        // In each second, this cgroup and another each keep one of four processors busy.
        func times(after seconds: Int) -> ProcessorTimes? {
            let files = [
                "/proc/stat": "cpu  \(seconds * 200) 0 0 \(seconds * 200) 0 0 0 0 0 0\n"
                    + "cpu0\ncpu1\ncpu2\ncpu3\nintr 1\n",
                "/proc/self/cgroup": hasCgroup ? "0::/job\n" : "",
                "/sys/fs/cgroup/job/cpu.stat": "usage_usec \(seconds * 1_000_000)\nuser_usec 1\n",
            ]
            return ProcessorTimes { files[$0] }
        }
        let earlier = try #require(times(after: 1))
        #expect(times(after: 3)?.utilisation(since: earlier, usable: usable) == share)
    }

    @Test(arguments: [("max", 8 << 30), ("1048576", 1 << 20)])
    func `the limit of a parent cgroup bounds the memory`(limit: String, bytes: Int) {
        let files = [
            "/proc/meminfo": "MemTotal: 99999999 kB\nMemAvailable:    8388608 kB\n",
            "/proc/self/cgroup": "0::/job/step\n", "/sys/fs/cgroup/job/memory.max": "\(limit)\n",
        ]
        #expect(UsableMemory.bytes { files[$0] } == bytes)
    }

    @Test func `one stall lowers the count once, and it recovers`() {
        var count = JobCount(processors: 2, memoryBytes: nil)
        count.noteUtilisation(0, running: 8)
        for _ in 0..<8 { count.noteRun(wasLate: true) }
        #expect(count.current == 6)
        for _ in 0..<100 { count.noteRun(wasLate: true) }
        #expect(count.current == 1)
        for _ in 0..<100 { count.noteRun(wasLate: false) }
        #expect(count.current == 8)

        var fixed = JobCount(fixed: 3)
        fixed.noteRun(wasLate: true)
        #expect(fixed.current == 3)
    }

    @Test func `a stop cancels the work in progress, and starts no more`() async throws {
        var items = (1...9).makeIterator()
        var cancelled: Set<Int> = []
        try await Jobs(3).perform {
            items.next()
        } work: { item in
            if item > 1 { try? await Task.sleep(for: .seconds(600)) }
            return Task.isCancelled
        } finish: { item, wasCancelled in
            if wasCancelled { cancelled.insert(item) }
            return false
        }
        #expect(cancelled == [2, 3] && items.next() == 4)
    }

    @Test(arguments: [("", true), ("expectations: {writeOutage: 1m}", false)])
    func `only runs without time limits share the machine`(
        line: String,
        areParallel: Bool
    ) async throws {
        let shell = try Shell(experiment: "duration: 1s\nrate: 20\n\(line)", cluster: "one")
        let result = try await shell.tern(
            "run",
            "try.yaml",
            "--store",
            "tern",
            "--until-violation",
            "--repeat",
            "2"
        )
        #expect(
            result.errors.contains("run 2/2") && result.output.contains("of 2 runs held"),
            "\(result.errors)"
        )
        let hasRoom = JobCount(processors: 1, memoryBytes: UsableMemory.bytes()).limit > 1
        #expect(result.errors.contains("2 at a time") == (areParallel && hasRoom))
    }
}
