import ArgumentParser
import RunSets

struct MergeCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "merge",
        abstract: "Merge the shards of a search into one report.",
        discussion: """
            Takes the folders of tern explore --shard, groups their findings by symptom, and keeps the smallest \
            experiment of each. Exits as tern explore does, but never with 0 if a shard is missing or unfinished.
            """,
        example: "tern merge shards/* --out search"
    )

    @Argument(help: "The folder of each shard.", completion: .directory)
    var shards: [String]

    @Option(help: "Directory for the result. By default, a new directory in .tern/runs.")
    var out: String?

    @OptionGroup var options: OutputOptions

    func run() throws {
        var merger = try ShardMerger(self.shards, out: self.out)
        throw try self.options.output.show(merger.merge(), in: merger.directory)
    }
}
