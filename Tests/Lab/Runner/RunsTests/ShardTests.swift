import Experiments
import Histories
import Platform
import Reports
import RunSets
import TestSupport
import Testing

@Suite struct ShardTests {
    private let shell: Shell

    init() throws { self.shell = try Shell() }

    private func set(_ folder: String) throws -> RunSet? {
        try RunSet.named("\(self.shell.scratch.path)/\(folder)")?.set
    }

    /// Writes one of two shards, with two runs that held.
    private func write(
        shard number: Int,
        to folder: String,
        store: String = "etcd",
        faults: Int64? = nil,
        _ change: (inout RunSet) -> Void = { _ in }
    ) throws {
        let directory = RunDirectory(existing: "\(self.shell.scratch.path)/\(folder)")
        var set = RunSet(experiment: "explore", reproduce: "", planned: 2)
        set.search = SearchRecord(
            settings: ["store": store],
            firstSeed: 1,
            shard: .init(number: number, count: 2)
        )
        set.runs = [number, number + 2].map { seed in
            var run = RunSample(verdict: .holds, sentence: "Holds: seed \(seed)")
            (run.seed, run.experiment) = (UInt64(seed), "seed")
            return run
        }
        set.findings = []
        try Files.makeDirectories(directory.file("findings/7-x"))
        if let faults {
            var finding = SearchFinding(
                symptom: "promotion",
                sentence: folder,
                foundAfter: Int64(number),
                directory: "findings/7-x"
            )
            (finding.seeds, finding.size) = ([UInt64(number)], [faults, 1, 1])
            set.findings = [finding]
            try Files.writeAtomically(
                folder.utf8,
                to: directory.file("findings/7-x/experiment.yaml")
            )
        }
        change(&set)
        try set.report.write(to: directory)
    }

    @Test func `a merge counts a seed once, and keeps the smallest experiment of a symptom`()
        async throws
    {
        try self.write(shard: 1, to: "a", faults: 5)
        try self.write(shard: 2, to: "b", faults: 2)
        try self.write(shard: 1, to: "again", faults: 5) { $0.runs[1].verdict = .violated }
        #expect(try await self.shell.tern("merge", "a", "b", "again", "--out", "all").status == 1)
        let merged = try #require(try self.set("all"))
        #expect(merged.runs.map(\.seed) == [1, 2, 3, 4])
        #expect(merged.runs.map(\.verdict) == [.holds, .holds, .violated, .holds])
        #expect(merged.findings?.map(\.seeds) == [[1, 2]])
        #expect(
            try Files.readText(
                "\(self.shell.scratch.path)/all/findings/1-promotion/experiment.yaml"
            ) == "b"
        )
    }

    @Test(arguments: [
        ("a b", 0, "4 of 4 runs held"), ("a", 2, "Shard 2 is missing"),
        ("a cut", 2, "Shard 2 is unfinished"),
        ("a b/findings", 2, "Shard 2 is missing"), ("a cut b", 0, "4 of 4 runs held"),
        ("a other", 64, "store: ternd instead of etcd"),
        ("a absent", 64, "has no set.json"),
    ])
    func `a merge holds only with every shard of one search`(
        folders: String,
        status: Int32,
        words: String
    ) async throws {
        try self.write(shard: 1, to: "a")
        try self.write(shard: 2, to: "b")
        try self.write(shard: 2, to: "cut") { $0.runs.removeLast() }
        try self.write(shard: 2, to: "other", store: "ternd")
        let result = try await self.shell.tern(
            ["merge"] + folders.split(separator: " ").map(String.init)
        )
        #expect(result.status == status)
        #expect((result.output + result.errors).contains(words))
    }

    /// The store crashes at its start, which makes a run short; the second run of the shard waits for a file.
    @Test func `a killed shard continues, and runs each of its seeds once`() async throws {
        let path = self.shell.scratch.path
        let script = #"""
            #!/bin/sh
            case "$*" in */runs/004/*) [ -e '\#(path)/go' ] || exec sleep 100 ;; esac
            case "$*" in */runs/*) echo 'panic: runtime error: index out of range' >&2; exit 2 ;; esac
            exec '\#(try BuiltTool.path("ternd"))' "$@"
            """#
        try Files.writeAtomically(script.utf8, to: "\(path)/ternd", mode: 0o755)
        try self.shell.write(
            Files.readText("\(BuiltTool.repository())/clusters/one.yaml"),
            to: "own.yaml"
        )
        let environment = self.shell.environment.merging(["TERN_TERND": "\(path)/ternd"]) { $1 }
        let options =
            "--store tern -c ./own.yaml --seeds 1..6 -j 1 --shrink-for 0s --replays 0 --resume --out b"
        let command = "explore \(options) --shard 2/2".split(separator: " ").map(String.init)
        let first = try await ChildProcess.start(
            ProcessPlan(
                BuiltTool.path("tern"),
                command,
                environment: environment,
                workingDirectory: path
            )
        )
        try #require(try await eventually { try self.set("b")?.runs.count == 1 })
        #expect(
            try await self.shell.tern(command, with: environment).errors.contains("still running")
        )
        first.signal(9)
        _ = await first.wait()
        #expect(try self.set("b")?.isComplete == false)
        let other = try await self.shell.tern(command.dropLast() + ["1/2"], with: environment)
        #expect(other.errors.contains("shard 2/2 instead of 1/2"))

        try self.shell.write("", to: "go")
        let resumed = try await self.shell.tern(command, with: environment)
        #expect(resumed.status == 1 && !resumed.errors.contains("seed 2:"), "\(resumed.errors)")
        let set = try #require(try self.set("b"))
        #expect(set.isComplete && set.runs.map(\.seed) == [2, 4, 6])
        #expect(set.findings?.map(\.seeds) == [[2, 4, 6]])

        #expect(try await self.shell.tern("merge", "b", "--out", "deep/all").status == 1)
        let folder = try #require(try self.set("deep/all")?.findings?.first?.directory)
        let experiment = try Files.readText("\(path)/deep/all/\(folder)/experiment.yaml")
        #expect(experiment.contains("../../../../own.yaml"))
    }

    @Test func `a comparison does not hold if a search in it has a finding`() async throws {
        try self.write(shard: 1, to: "a", faults: 1)
        try self.write(shard: 2, to: "b")
        #expect(try await self.shell.tern("compare", "a", "b", "--out", "c").status == 1)
        #expect(try await self.shell.tern("compare", "c", "b").status == 1)
    }
}
