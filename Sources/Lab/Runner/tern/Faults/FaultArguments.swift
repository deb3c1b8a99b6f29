import ArgumentParser
import Basics
import Faults

/// The words after a fault's verb.
///
/// `Fault` parses them. The options are declared here so that the help lists them; a command shows and
/// accepts only those of its kind.
struct FaultArguments<Verb: FaultVerb>: ParsableArguments {
    @Argument(parsing: .allUnrecognized, help: Verb.kind.argumentHelp)
    var positional: [String] = []

    @Option(
        name: .shortAndLong,
        help: Verb.help("--signal", "name", "Signal name or number, such as TERM or 15.")
    )
    var signal: String?

    @Option(
        help: Verb.help(
            "--at",
            "point",
            "Wait for a crash point: a write, sync or rename such as 'sync:*.wal#3', a Go function such as"
                + " wal.WAL.Save, or one of \(CrashPointGroup.allCases.map { "@\($0)" }.joined(separator: ", "))."
        )
    )
    var at: String?

    @Option(help: Verb.help("--rate", "factor", "Speed of the clocks, from 0.1 to 10."))
    var rate: String?

    @Flag(help: Verb.help("--one-way", nil, "Affect only the traffic from <a> to <b>."))
    var oneWay = false

    @Option(
        help: Verb.help(
            "--until",
            "condition",
            "With snapshot, heal when the members can catch up only by snapshot."
        )
    )
    var until: String?

    @Flag(help: Verb.help("--learner", nil, "Add a learner, which does not vote until promoted."))
    var learner = false

    @Option(help: Verb.help("--store", "store", "Store to run: etcd, or tern for ternd."))
    var store: String?

    @Option(help: Verb.help("--binary", "path", "Executable to run."), completion: .file())
    var binary: String?

    @Option(
        help: Verb.help(
            "--bump-revision",
            "number",
            "Raise the revision by this much, above any that clients have seen."
        )
    )
    var bumpRevision: String?

    @Flag(
        help: Verb.help(
            "--mark-compacted",
            nil,
            "Mark the raised revision as compacted, which ends the clients' watches."
        )
    )
    var markCompacted = false

    @Flag(help: Verb.help("--force", nil, "Proceed even if the cluster would lose its quorum."))
    var force = false

    /// The options that were given, each with its value if it takes one.
    private var options: [[String]] {
        let flags: KeyValuePairs = [
            "--one-way": self.oneWay, "--learner": self.learner,
            "--mark-compacted": self.markCompacted, "--force": self.force,
        ]
        let values: KeyValuePairs = [
            "--signal": self.signal, "--until": self.until, "--store": self.store,
            "--binary": self.binary, "--bump-revision": self.bumpRevision, "--at": self.at,
            "--rate": self.rate,
        ]
        return flags.filter(\.value).map { [$0.key] }
            + values.compactMap { name, value in value.map { [name, $0] } }
    }

    func fault() throws -> Fault {
        try Fault(words: [Verb.kind.rawValue] + self.positional + self.options.joined())
    }

    func validate() throws {
        let own = Verb.kind.options
        let stray = self.positional.filter {
            $0.hasPrefix("--") || $0.first == "-" && $0.dropFirst().first?.isLetter == true
        }
        let names = self.options.map { $0[0] } + stray.map { String($0.prefix { $0 != "=" }) }
        guard let name = names.first(where: { !own.contains($0) }) else { return }
        let common =
            ["--seed", "--yes", "--cluster", "--output"]
            + (FaultKind.operations.contains(Verb.kind) ? [] : ["--for"])
        let guess = Suggestion.nearest(to: name, in: own + common)
        throw ValidationError(UsageText.unknownOption(name, guess: guess))
    }
}

extension FaultVerb {
    /// An option's help, which is hidden unless this kind has the option.
    fileprivate static func help(_ option: String, _ value: String?, _ text: String) -> ArgumentHelp
    {
        ArgumentHelp(
            text,
            valueName: value,
            visibility: self.kind.options.contains(option) ? .default : .private
        )
    }
}
