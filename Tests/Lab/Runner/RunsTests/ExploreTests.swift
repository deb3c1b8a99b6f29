import Experiments
import LabEvents
import RunSets
import ClusterModel
import Faults
import Histories
import Platform
import Reports
import Runs
import TestSupport
import Testing

@Suite struct ExploreTests {
    @Test func `every seed gives a valid experiment, and always the same`() throws {
        let (space, shell) = (try SearchSpace(cluster: nil, store: .tern), try Shell())
        var schedules: Set<[ScheduledFault]> = []
        for seed in UInt64(1)...20 {
            func draw() throws -> Experiment {
                try Experiment.load(
                    space.writeExperiment(seed: seed, to: "\(shell.scratch.path)/try.yaml")
                )
            }
            let experiment = try draw()
            #expect(try draw() == experiment)
            schedules.insert(experiment.steps)
        }
        #expect(schedules.count > 10)
        #expect(schedules.joined().contains { $0.fault.crashPoint?.group != nil })
        #expect(schedules.joined().contains { $0.condition != nil })
        #expect(schedules.joined().contains { !$0.isOptional && $0.fault.operation != nil })
    }

    @Test(arguments: [
        ([4, 6], Int?.some(1)), ([4, 6, 5], nil), ([6, 5], nil), ([6, 5, 4], 2), ([5, 4], 1),
        ([7, 5, 6], nil),
    ])
    func `an upgrade target needs the releases on the way to it`(minors: [Int], unreachable: Int?) {
        let releases = minors.map {
            PlannedRelease(store: "etcd", binary: "\($0)", minor: $0, emulatesVersions: false)
        }
        #expect(releases.firstUnreachable == unreachable)
    }

    @Test func `draws move members to the upgrade target`() throws {
        let space = try SearchSpace(cluster: "three", store: .etcd, upgradeTargets: ["tern"])
        let shell = try Shell()
        let hasUpgrade = try (UInt64(1)...60).contains { seed in
            try Files.readText(
                space.writeExperiment(seed: seed, to: "\(shell.scratch.path)/try.yaml")
            )
            .contains(/upgrade [n\d ]+ --store tern/)
        }
        #expect(hasUpgrade)
    }

    @Test func `a search groups the runs of a crashing store, and keeps no data`() async throws {
        let shell = try Shell()
        var environment = shell.environment
        // The crash waits for the load, because an earlier one is a failure to start.
        let script = #"""
            run=$(echo "$*" | sed -n 's|.*--data-dir[= ]\(.*/runs/[0-9]*\)/.*|\1|p')
            while [ -n "$run" ] && sleep 0.5 && kill -0 $$; do
                grep -qs '"type":"ok"' "$run/history.jsonl" && kill -ABRT $$
            done &
            exec '\#(try BuiltTool.path("ternd"))' "$@"
            """#
        environment["TERN_TERND"] = "\(shell.scratch.path)/ternd"
        try Files.writeAtomically(
            "#!/bin/sh\n\(script)\n".utf8,
            to: "\(shell.scratch.path)/ternd",
            mode: 0o755
        )
        let result = try await BuiltTool.run(
            BuiltTool.path("tern"),
            "explore --store tern -c one --seeds 1..2 --shrink-for 0s --replays 1 --out search"
                .split(separator: " ").map(String.init),
            environment: environment,
            directory: shell.scratch.path,
            limit: .seconds(400)
        )
        #expect(result.status == 1, "\(result.output)\(result.errors)")
        let path = "\(shell.scratch.path)/search"
        let findings = try RunSet.named(path)?.set.findings
        let finding = try #require(findings?.first)
        #expect(findings?.count == 1 && finding.seeds.sorted() == [1, 2])
        let files = try Files.list("\(path)/runs/001")
        #expect(files.contains("history.jsonl") && !files.contains("data"))
        #expect(
            finding.symptom.hasPrefix("crash: ") && finding.issue == nil && finding.replays == 1
        )
        #expect(
            try Files.list("\(path)/\(finding.directory)").sorted() == [
                "README.md", "experiment.resolved.yaml", "experiment.yaml", "history.jsonl", "logs",
                "report.html", "symptom.txt", "verdict.json",
            ]
        )
    }

    @Test func `a runtime error at the start is a finding, and the search goes on`() async throws {
        let shell = try Shell()
        var environment = shell.environment
        environment["TERN_TERND"] = "\(shell.scratch.path)/ternd"
        let script = #"""
            #!/bin/sh
            case "$*" in */runs/*) echo 'panic: runtime error: index out of range' >&2; exit 2 ;; esac
            exec '\#(try BuiltTool.path("ternd"))' "$@"
            """#
        try Files.writeAtomically(script.utf8, to: "\(shell.scratch.path)/ternd", mode: 0o755)
        let result = try await BuiltTool.run(
            BuiltTool.path("tern"),
            "explore --store tern -c one --seeds 1..5 --shrink-for 0s --replays 1 --out search"
                .split(separator: " ").map(String.init),
            environment: environment,
            directory: shell.scratch.path,
            limit: .seconds(400)
        )
        #expect(result.status == 1, "\(result.output)\(result.errors)")
        let findings = try RunSet.named("\(shell.scratch.path)/search")?.set.findings
        #expect(findings?.map(\.symptom) == ["crash: panic: runtime error: index out of range"])
        #expect(findings?.first?.seeds.count == 5 && findings?.first?.reproduced == 1)
    }

    @Test(.enabled(if: TestMachine.hasRecentKernel, "needs Linux 5.19"))
    func `conditions, a delayed thread and the harder clients work together`() async throws {
        let shell = try Shell(
            experiment: """
                flags: {strict-reconfig-check: false}
                workload: {kind: watch, mix: [register], sharedStream: true, readDelay: 10ms, compactNewest: true, watchAhead: 200, membership: true}
                rate: 100
                duration: 10s
                schedule:
                - {at: 0s, when: defragmenting, fault: 'pause @trigger', for: 200ms, optional: true}
                - {at: 1s, fault: defrag n2}
                - {at: 3s, when: after cas, fault: 'delay @trigger 20ms --at sync:*.wal', for: 1s}
                - {at: 4s, fault: 'slow-disk n1 10ms --file *.wal', for: 1s}
                - {at: 4s, when: campaigning, fault: 'slow @trigger @clients 10ms', for: 200ms, optional: true}
                - {at: 5s, fault: move-leader @followers}
                """
        )
        let faults = try await shell.run(store: "tern").faults
        #expect(faults.count == 6 && faults.contains { "\($0.fault)" == "pause n2" })
    }

    @Test(
        .enabled(if: TestMachine.hasRecentKernel, "needs Linux 5.19"),
        arguments: [
            ("when: receiving-snapshot, fault: kill n1", "was not met"),
            (
                "fault: slow-cpu n1 90%, for: 4s}, {at: 1s, when: after write, fault: kill @trigger",
                "only while the conflicting fault"
            ),
            (
                "when: defragmenting, fault: 'delay n1 1ms --at sync:*.wal#20', for: 30s}, {at: 200ms, fault: defrag n1",
                "had finished defragmenting"
            ),
            ("fault: slow-disk n1 1ms --file absent, for: 1s", "no sync was affected"),
        ]
    )
    func `a fault that never had its chance makes the run inconclusive`(
        _ step: String,
        _ words: String
    ) async throws {
        let result = try await Shell(
            experiment: "duration: 4s\nschedule: [{at: 0s, \(step)}]",
            cluster: "one"
        ).tern("run", "try.yaml", "--store", "tern")
        let text = (result.output + result.errors).split(whereSeparator: \.isWhitespace).joined(
            separator: " "
        )
        #expect(result.status == 2 && text.contains(words), "\(text)")
    }

    @Test func `a fault during an election meets its condition`() async throws {
        // An isolated member campaigns until it is healed.
        let shell = try Shell(
            experiment: """
                duration: 13s
                schedule:
                  - {at: 1s, when: campaigning, fault: 'pause @trigger', for: 200ms}
                  - {at: 1s, fault: 'split n1/n2/n3', for: 5s}
                """
        )
        #expect(try await shell.run(store: "tern").faults.count == 2)
    }

    /// The histories are of etcd 3.5.1 and 3.5.16.
    @Test(arguments: [(17780, "stale-read"), (19179, "watch-resumable")])
    func `a symptom is labelled only in a release that has the issue`(
        _ issue: Int,
        _ kind: String
    ) throws {
        let (run, shell) = ("\(BuiltTool.repository())/Tests/Lab/KnownIssues/\(issue)", try Shell())
        #expect(try Symptom.all(ofRun: run).map(\.name) == ["etcd issue \(issue)"])
        let history = String(decoding: try Files.read("\(run)/history.jsonl"), as: UTF8.self)
        try shell.write(
            history.replacing(/etcd 3\.5\.\d+/, with: "etcd 3.7.1"),
            to: "history.jsonl"
        )
        #expect(try Symptom.all(ofRun: shell.scratch.path).map(\.name) == [kind])
    }

    @Test func `a known issue does not hide another violation of its run`() throws {
        let shell = try Shell()
        let path = "\(BuiltTool.repository())/Tests/Lab/KnownIssues/19179/history.jsonl"
        var lines = String(decoding: try Files.read(path), as: UTF8.self).split(separator: "\n")
        let last = try #require(lines.lastIndex { $0.contains(#""events":"#) })
        lines.insert(lines[last], at: last)
        try shell.write(lines.joined(separator: "\n") + "\n", to: "history.jsonl")
        #expect(
            try Symptom.all(ofRun: shell.scratch.path).map(\.name).sorted() == [
                "etcd issue 19179", "watch-unique",
            ]
        )
    }
}
