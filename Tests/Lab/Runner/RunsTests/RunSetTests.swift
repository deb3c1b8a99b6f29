import Histories
import RunSets
import Experiments
import Faults
import Platform
import Reports
import Runs
import TestSupport
import Testing

extension Shell {
    /// Runs `tern` with words and a shell script as the program, expects a status, and returns all output.
    @discardableResult
    func expect(
        _ status: Int32,
        _ words: String,
        script: String? = nil,
        with variables: [String: String] = [:]
    ) async throws -> String {
        let program = script.map { ["--", "sh", "-c", $0] } ?? []
        let result = try await self.tern(
            words.split(separator: " ").map(String.init) + program,
            with: variables
        )
        #expect(result.status == status, "\(words): \(result.output)\(result.errors)")
        return result.output + result.errors
    }
}

@Suite(.serialized) struct RunSetTests {
    private static let brief =
        "workload: {weights: {cas: 0, cas-revision: 0, delete: 0, list: 0, txn: 0}}\n"
        + "rate: 15\nclients: 1\nflags: {heartbeat-interval: 20, election-timeout: 200}\n"

    private func latestSet(_ shell: Shell) throws -> RunSet {
        try #require(try RunSet.named(shell.latest.path)).set
    }

    @Test func `variants alternate, and can be listed and compared`() async throws {
        let shell = try Shell(experiment: Self.brief + "duration: 300ms", cluster: "one")
        try await shell.expect(
            0,
            "run try.yaml --seed 7 --repeat 2 --vary flags.election-timeout=100,300"
        )
        let runs = try self.latestSet(shell).runs
        #expect(runs.map { $0.flags["election-timeout"] } == ["100", "300", "300", "100"])
        #expect(runs.map { $0.reproduce.contains("--seed 8") } == [false, false, true, true])
        #expect(runs[1].electionBound?.to == 580_000_000)
        #expect(try await shell.expect(0, "ls").contains("; one; election-timeout=100,300"))
        #expect(
            try await shell.expect(0, "compare latest/runs/001 latest/runs/004 --out equal -o json")
                .contains("from=latest/runs/004")
        )
        try await shell.expect(0, "compare latest latest/runs/001")
        #expect(try self.latestSet(shell).runs.map(\.variant) == runs.map(\.variant))
    }

    @Test func `a percentile fails the set and not its runs`() async throws {
        let lines =
            "duration: 6s\nschedule: [{at: 1s, fault: kill @leader, for: 2s}]\nexpectations: {newLeaderWithin: {p50: 1ms, max: 1m}}"
        let shell = try Shell(experiment: Self.brief + lines)
        #expect(
            try await shell.expect(1, "run try.yaml --repeat 1").contains(
                "FAIL newLeaderWithin.p50"
            )
        )
        #expect(try self.latestSet(shell).runs.map(\.verdict) == [.holds])
    }

    @Test func `an interrupt keeps the finished runs`() async throws {
        let shell = try Shell(experiment: Self.brief + "duration: 300ms", cluster: "one")
        let process = try await shell.start("run", "try.yaml", "--repeat", "50")
        while process.exitStatus == nil, !Files.exists(shell.latest.file("runs/002")) {
            try await Task.sleep(for: .milliseconds(20))
        }
        process.signal(Signals.interrupt)
        #expect(await process.wait() == .exited(130))
        #expect(try Files.list(shell.latest.file("runs")).count == self.latestSet(shell).runs.count)
        #expect(try await shell.expect(2, "report").contains("The set ended before run"))
    }

    @Test func `a soak test keeps only its violation, which is replayed and shrunk`() async throws {
        let lines = "duration: 500ms\nschedule: [{at: 0s, fault: pause n1, for: 100ms}]"
        let shell = try Shell(experiment: Self.brief + lines, cluster: "one")
        let failsEverySecondTime = """
            echo >>starts; [ $(($(wc -l <starts) % 2)) = 1 ] || exit 1
            until grep -q '"event":"loadEnd"' "$TERN_SHARED_DIR/../history.jsonl"; do sleep 0.1; done
            """
        try await shell.expect(
            1,
            "run try.yaml --repeat 9 --until-violation --wait 1m",
            script: failsEverySecondTime
        )
        #expect(try Files.list(shell.latest.file("runs")) == ["002"])
        #expect(
            try await shell.expect(1, "replay latest --repeat 2").contains(
                "exitStatus (1) returned in 1 of 2 runs"
            )
        )
        try await shell.expect(0, "shrink latest --out small.yaml")
        #expect(try Experiment.load("\(shell.scratch.path)/small.yaml").steps.isEmpty)
        try await shell.expect(64, "shrink latest --out small.yaml")
        #expect(try await shell.expect(1, "shrink latest").contains("No smaller"))
        #expect(try RunFiles(named: shell.latest.path).hasHistory)
    }

    @Test(arguments: [[0], [13], [3, 17]])
    func `shrinking keeps just the faults that matter`(_ culprits: [Int]) async throws {
        var experiment = Experiment(name: "", file: "", clusterFile: "")
        experiment.duration = 100_000_000_000
        experiment.steps = try (0..<20).map {
            ScheduledFault(
                at: Int64($0) * 5_000_000_000,
                fault: try Fault(parsing: "kill n\($0)"),
                duration: 4_000_000_000
            )
        }
        let needed = culprits.map { experiment.steps[$0].fault }
        var runs = 0
        let small = try await experiment.shrunk(attempts: 1) { next in
            while let proposal = next() {
                runs += 1
                #expect(proposal.steps.allSatisfy { (0..<proposal.duration).contains($0.at) })
                let hasCulprits = needed.allSatisfy(proposal.steps.map(\.fault).contains)
                if proposal.clients > 1, hasCulprits { return proposal }
            }
            return nil
        }
        #expect(small.steps.map(\.fault) == needed)
        #expect(small.clients == 3 && small.duration < 7_000_000_000 && runs < 70)
    }

    @Test func `a violation that seldom returns still shrinks to a few faults`() async throws {
        var experiment = Experiment(name: "", file: "", clusterFile: "")
        experiment.duration = 30_000_000_000
        experiment.steps = try (0..<24).map {
            ScheduledFault(
                at: Int64($0) * 1_000_000_000,
                fault: try Fault(parsing: "\($0 % 8 == 3 ? "isolate" : "kill") n\($0)"),
                duration: 500_000_000
            )
        }
        let needed = experiment.steps.map(\.fault).filter { $0.kind == .isolate }
        var tries: [Experiment: Int] = [:]
        let small = try await experiment.shrunk(attempts: 1) { next in
            while let proposal = next() {
                tries[proposal, default: 0] += 1
                let hasCulprits = needed.allSatisfy(proposal.steps.map(\.fault).contains)
                if hasCulprits, tries[proposal] == 2 { return proposal }
            }
            return nil
        }
        #expect(small.steps.map(\.fault) == needed)
    }

    @Test(arguments: [
        ("quick --repeat 0", "from 1 to"),
        ("quick --vary colour=a,b", "store, cluster, endpoint-check, flags.NAME or settings.NAME"),
        ("quick --vary store=etcd,etcd", "different values"),
        ("quick --store etcd --vary store=etcd,tern", "set twice"),
        ("quick --vary flags.election-timeout=1000,soon", "cannot parse"),
        ("quick --flag name=x", "derived"),
        ("app-failover", "needs a program"), ("quick -- ./absent", "no such executable"),
        ("quick --instances 0 -- true", "from 1 to 32"),
        ("transactions -- true", "beside a program"),
    ])
    func `a wrong request is refused before anything runs`(
        _ words: String,
        _ message: String
    ) async throws {
        let shell = try Shell()
        #expect(try await shell.expect(64, "run \(words)").contains(message))
        #expect(!Files.exists(shell.latest.path))
    }
}
