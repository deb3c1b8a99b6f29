import Clusters
import Platform
import ArgumentParser
import Basics
import ClusterCommands
import ClusterModel
import Supervision

/// Which cluster a command that names members acts on.
struct ClusterOption: ParsableArguments {
    @Option(
        name: .shortAndLong,
        help: "Cluster name. Optional if only one cluster is up."
    )
    var cluster: String?

    func directory(
        among candidates: ClusterCatalog.Candidates = .running
    ) throws -> ClusterDirectory {
        try ClusterCatalog().find(self.cluster, among: candidates, advice: "--cluster NAME")
    }
}

/// Which cluster a command that acts on whole clusters means.
struct ClusterArgument: ParsableArguments {
    @Argument(
        help: ArgumentHelp("Cluster name. Optional if only one cluster is up.", valueName: "name")
    )
    var word: String?

    @Option(name: .shortAndLong, help: "Same as the argument <name>.")
    var cluster: String?

    var name: String? { self.word ?? self.cluster }

    func validate() throws {
        guard let word = self.word, let cluster = self.cluster, word != cluster else { return }
        throw ValidationError("give one cluster, not both \(word) and \(cluster)")
    }
}

/// A command was ended by a signal in the middle of its work, and has cleaned up.
struct Interrupted: ExitCoded {
    let description = "interrupted"
    let exitCode: Int32 = 130
}

/// The answer to the questions about installed clusters and other hosts.
struct ConsentOption: ParsableArguments {
    @Flag(name: .shortAndLong, help: "Do not ask before acting on an installed or remote cluster.")
    var yes = false

    var value: Consent { Consent(isGiven: self.yes) }
}

/// The option of the commands that change a cluster.
struct DryRunOption: ParsableArguments {
    @Flag(name: .customLong("dry-run"), help: "Print the steps, and change nothing.")
    var isSet = false
}

extension OutputOptions {
    /// Prints plans, and throws the error with which their command would end.
    func finish(with plans: [ChangePlan]) throws {
        print(try self.show(plans, as: plans.map(\.text).joined(separator: "\n")))
        if let refusal = plans.compactMap(\.refusal).first { throw refusal }
    }
}

/// The launcher of a cluster that a command starts.
struct LauncherOption: ParsableArguments {
    @Option(help: "Program that runs the members. Overrides the cluster file.")
    var launcher: Launcher?
}

extension Launcher: ExpressibleByArgument {}

struct DataOption: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "Snapshot to start from, or a size such as 2GB of generated objects. Overrides the cluster file.",
            valueName: "file|size"
        ),
        completion: .file(),
        transform: { InitialData($0, in: try Files.workingDirectory()) }
    )
    var data: InitialData?
}

enum RunningCluster {
    /// Nil unless exactly one cluster is up.
    ///
    /// An installed cluster must be named, and so never counts.
    static var only: ResolvedCluster? {
        guard let directory = try? ClusterCatalog().find(nil, advice: ""), !directory.isInstalled,
            case .running = directory.supervision()
        else { return nil }
        return try? directory.cluster()
    }
}
