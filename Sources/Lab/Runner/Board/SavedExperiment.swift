import Clusters
import YAMLFiles
import Experiments
import Basics
import ClusterModel
import Faults
import Platform

/// Writes the experiments that the board saves into the working directory; it never replaces a file.
enum SavedExperiment {
    /// Saves a run's experiment with another schedule, and returns the file's name.
    static func write(_ plan: RunPlan, schedule: BoardSchedule) throws -> String {
        var experiment = plan.experiment
        experiment.file = "Saved from the board of a run of \(experiment.name)"
        let name = "\(try Self.freeName()).yaml"
        let steps = FaultSchedule(schedule.steps.filter { $0.at < experiment.duration })
        try Files.writeAtomically(
            Array(experiment.resolvedText(schedule: steps, seed: plan.seed).utf8),
            to: name,
            mode: 0o600
        )
        return name
    }

    /// Saves the board's workload with a schedule, and a file for a cluster like this one.
    static func write(
        _ cluster: ResolvedCluster,
        schedule: BoardSchedule
    ) throws -> String {
        let name = try Self.freeName()
        var experiment = try BoardPlan(on: cluster).experiment
        experiment.file = "Saved from the board of cluster \(cluster.name)"
        experiment.duration = schedule.end + 2_000_000_000
        // A cluster file has only voters.
        let learners = try cluster.members.filter { $0.isLearner == true }.map {
            ScheduledFault(at: 0, fault: try Fault(words: ["add", $0.name, "--learner"]))
        }
        let text = experiment.resolvedText(
            schedule: FaultSchedule(schedule.steps + learners),
            seed: .random(in: 0..<10_000),
            clusterPath: "./\(name).cluster.yaml"
        )
        try Files.writeAtomically(
            Array(Self.document(like: cluster, named: name).yaml.utf8),
            to: "\(name).cluster.yaml",
            mode: 0o600
        )
        try Files.writeAtomically(Array(text.utf8), to: "\(name).yaml")
        return "\(name).yaml"
    }

    private static func freeName() throws -> String {
        var number = 1
        let taken = Set(try Files.list("."))
        while ["yaml", "cluster.yaml"].contains(where: { taken.contains("board-\(number).\($0)") })
        {
            number += 1
        }
        return "board-\(number)"
    }

    /// Whether the saved cluster has this one's name and addresses, so that only one of them can run.
    ///
    /// They stay if they select a host or a unit, or TLS with the user's own certificates.
    static func keepsAddresses(of cluster: ResolvedCluster) -> Bool {
        cluster.voters.contains {
            !$0.isLocal || $0.unit != nil
                || cluster.tls == nil
                    && ($0.advertiseClientURL.isSecure || $0.advertisePeerURL.isSecure)
        }
    }

    /// The cluster's file without its directories and ports, so that both can run at once.
    private static func document(like cluster: ResolvedCluster, named name: String) -> JSONText {
        var cluster = cluster
        cluster.members = cluster.voters
        let keepsAddresses = Self.keepsAddresses(of: cluster)
        // The name selects the ports, and clients of the original must not write into a run.
        if !keepsAddresses { cluster.name = name }
        let dropped =
            ["token", "initialState", "stateDirectory", "dataDirectory"]
            + (keepsAddresses ? [] : ["host", "urls", "ports"])
        func stripped(_ value: JSONText) -> JSONText {
            guard case .object(let fields) = value else { return value }
            return .object(
                fields.filter { !dropped.contains($0.0) }.map { name, value in
                    guard name == "members", case .array(let members) = value else {
                        return (name, value)
                    }
                    return (name, .array(members.map(stripped)))
                }
            )
        }
        return stripped(cluster.document)
    }
}
