import RunSets
import ArgumentParser
import ClusterModel
import Experiments
import Faults
import Platform
import Reports
import Workloads

struct ExploreCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "explore",
        abstract: "Search for bugs with random experiments.",
        usage: "tern explore [<experiment>] [<options>] [-- <command> ...]",
        discussion: """
            Each seed draws a cluster, workloads, faults, operations and store flags for a short run. Failures are \
            grouped by symptom, and each finding is then shrunk and replayed. Exits with 1 if there is a finding, with 2 if \
            a cluster only hung or over a tenth of the runs were inconclusive, and otherwise with 0.
            """,
        example: "tern explore --store etcd --for 30m"
    )

    @Argument(
        help:
            "Experiment whose cluster, workload, programs and expectations all runs keep. The seeds then draw only schedules.",
        completion: .file(extensions: ["yaml", "yml"])
    )
    var experiment: String?

    @Option(
        name: .customLong("for"),
        help: ArgumentHelp(
            "Duration of the search, without shrinking. The default is 10m, or until the last seed.",
            valueName: "time"
        ),
        transform: { try SpanText.parse($0) }
    )
    var time: Int64?

    @Option(
        help: ArgumentHelp(
            "Seeds to run, such as 7, 1..200 or 1000.. without an end. By default, they start at a random one.",
            valueName: "range"
        ),
        transform: Self.range
    )
    var seeds: ClosedRange<UInt64>?

    @Option(
        help: ArgumentHelp(
            "Run only one part of the seeds, such as 2/4, for tern merge. Needs --seeds.",
            valueName: "i/n"
        ),
        transform: Self.parseShard
    )
    var shard: SearchRecord.Shard?

    @Flag(help: "Continue the search in --out, or start it if there is none.")
    var resume = false

    @Option(help: "Store to run: etcd, a release such as etcd@3.5.24, or tern for ternd.")
    var store: StoreChoice?

    @Option(
        name: .customLong("upgrade-to"),
        help: ArgumentHelp(
            "Release or executable for upgrades and downgrades, such as 3.6.14 or tern. Repeatable.",
            valueName: "release"
        )
    )
    var upgradeTargets: [String] = []

    @Option(
        name: .shortAndLong,
        help:
            "Cluster file for all runs, which may have a system. By default, each seed chooses a shipped one.",
        completion: .file(extensions: ["yaml", "yml"])
    )
    var cluster: String?

    @Option(
        help:
            "Workload of all runs. By default, each seed chooses one; on etcd and ternd, never append."
    )
    var workload: WorkloadOptions.Kind?

    @Option(
        name: .customLong("flag"),
        parsing: .unconditionalSingleValue,
        help: ArgumentHelp(
            "Flag for the members in all runs. Repeatable.",
            valueName: "name=value"
        ),
        transform: { try ServerFlag(parsing: $0) }
    )
    var flags: [ServerFlag] = []

    @Option(
        name: .customLong("setting"),
        help: ArgumentHelp(
            "Setting of a system's client in all runs. Repeatable.",
            valueName: "name=value"
        ),
        transform: { try ClientSetting(parsing: $0) }
    )
    var settings: [ClientSetting] = []

    @Flag(help: "Also start the members of a system on damaged, empty and old disks.")
    var damageDisks = false

    @Option(
        name: .customLong("exclude"),
        help: ArgumentHelp(
            "Kind of fault to leave out, such as power-loss. Repeatable.",
            valueName: "kind"
        ),
        transform: { text in
            guard let kind = FaultKind(rawValue: text) else {
                throw ValidationError("tern help faults lists the kinds")
            }
            return kind
        }
    )
    var excludedKinds: [FaultKind] = []

    @OptionGroup var jobs: JobsOption

    @Option(
        help: ArgumentHelp(
            "Time to shrink each finding; 0s turns it off. The default is 2m, or 4m for a system.",
            valueName: "time"
        ),
        transform: { try SpanText.parse($0) }
    )
    var shrinkFor: Int64?

    @Option(help: ArgumentHelp("Replays of each finding.", valueName: "count"))
    var replays = 5

    @Option(help: "Directory of the search. By default, a new directory in .tern/runs.")
    var out: String?

    @OptionGroup var options: OutputOptions
    @OptionGroup(title: "For your own program") var program: ProgramOptions

    private static func range(_ text: String) throws -> ClosedRange<UInt64> {
        guard let match = text.wholeMatch(of: /(\d{1,15})(?:(\.\.\.?|-)(\d{1,15})?)?/),
            let first = UInt64(match.1),
            case let last = match.3.flatMap({ UInt64($0) }) ?? (match.2 == nil ? first : .max),
            first <= last
        else { throw ValidationError("write a seed, or a rising range such as 1..200") }
        return first...last
    }

    private static func parseShard(_ text: String) throws -> SearchRecord.Shard {
        let numbers = text.split(separator: "/", omittingEmptySubsequences: false).map {
            Int($0) ?? 0
        }
        let shard = SearchRecord.Shard(
            number: numbers[0],
            count: numbers.count == 2 ? numbers[1] : 0
        )
        guard shard.isValid else {
            throw ValidationError(
                "write I/N, with I from 1 to N and at most \(SearchRecord.Shard.countMax) shards"
            )
        }
        return shard
    }

    private func validateSeeds() throws {
        if self.shard != nil, self.seeds == nil {
            throw ValidationError("--shard needs the same --seeds for all shards, such as 1..")
        }
        guard let seeds = self.seeds, seeds.upperBound < .max else { return }
        let shard = self.shard ?? .whole
        if seeds.count > SetRunner.runsMax * shard.count {
            throw ValidationError("a search has at most \(SetRunner.runsMax) runs in each --shard")
        }
        if seeds.count < shard.number {
            throw ValidationError("--seeds has too few seeds for shard \(shard)")
        }
    }

    func validate() throws {
        try self.validateSeeds()
        if self.resume, self.out == nil {
            throw ValidationError("--resume needs the search's directory in --out")
        }
        if self.experiment == nil, self.program.isGiven {
            throw ValidationError(
                "a program needs an experiment with its expectations, as in tern explore app-failover -- ./my-service"
            )
        }
        if self.experiment != nil, self.workload != nil || !self.upgradeTargets.isEmpty {
            throw ValidationError(
                "--workload and --upgrade-to are for a search without an experiment"
            )
        }
        if !(0...100).contains(self.replays) {
            throw ValidationError("--replays must be from 0 to 100, not \(self.replays)")
        }
        if self.time == 0 { throw ValidationError("--for must be greater than zero") }
    }

    private func space() throws -> SearchSpace {
        guard let experiment = self.experiment else {
            return try SearchSpace(
                cluster: self.cluster,
                store: self.store,
                upgradeTargets: self.upgradeTargets,
                workload: self.workload
            )
        }
        var options = RunPlan.Options(
            argument: experiment,
            cluster: self.cluster,
            store: self.store
        )
        self.program.apply(to: &options)
        return try SearchSpace(schedulesOf: options)
    }

    func run() async throws {
        var limits = Explorer.Limits(
            seeds: self.seeds
        )
        limits.shard = self.shard ?? .whole
        let isEndless = self.seeds?.upperBound ?? .max == .max
        limits.time = self.time ?? (isEndless ? 600_000_000_000 : nil)
        var space = try self.space()
        space.excludedKinds = self.excludedKinds
        space.flags = self.flags
        space.settings = self.settings
        if self.damageDisks { try space.allowDiskDamage() }
        limits.shrinkTime = self.shrinkFor ?? space.shrinkTime
        limits.jobs = self.jobs.count
        limits.replays = self.replays
        let explorer = try Explorer(space, limits, out: self.out, resumes: self.resume)
        warnOfDebugBuild()
        let format = self.options.output
        throw try await Interruption.whileWatching {
            try format.show(await explorer.run(), in: explorer.directory)
        }
    }
}
