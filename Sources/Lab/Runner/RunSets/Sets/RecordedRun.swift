import Clusters
package import Experiments
import ClusterModel
import ClusterCommands
import Faults
import Histories
import LabEvents
import Platform
import Reports
import YAMLFiles

/// A finished run as the input of `tern replay` and `tern shrink`.
package final class RecordedRun: Sendable {
    package let path: String
    /// Its resolved experiment, without the faults that it skipped.
    let experiment: Experiment
    /// The same, up to the time at which a violation stopped the load.
    let untilViolation: Experiment
    /// The kind of its first violation, or its symptom.
    let violation: String?
    /// The symptom of its finding, if it is the folder of one.
    let symptom: String?
    let store: String
    private let file: String

    /// Reads a run; the name of a set means its first violated run.
    ///
    /// `findingFile` replaces the experiment in the folder of a finding.
    package init(named name: String, findingFile: String? = nil) throws {
        let files = try RunFiles(named: name)
        let history = try files.record().history
        let directory = RunDirectory(existing: files.path)
        self.symptom = try FindingFolder.symptom(in: files.path)
        // The resolved file of a finding has paths of the machine that found it.
        let file =
            self.symptom == nil
            ? directory.experiment : findingFile ?? directory.file("experiment.yaml")
        self.file = file
        guard Files.isFile(file), !history.isOfExistingCluster else {
            throw UnfitExperiment(
                description:
                    "\(name) is not a run on a cluster that tern run started; repeat it with the command in its report"
            )
        }
        let sample = try RunSample(files)
        let skipped = Set(history.events(of: NoteEvent.self).compactMap(\.event.skipped))
        var experiment = try Experiment.load(file)
        experiment.name = String(sample.experiment.map { $0 == "/" ? "-" : $0 })
        let done = FaultSchedule(experiment.steps.filter { !skipped.contains("\($0)") })
        experiment.steps = done.withoutMissingMembers(of: experiment.steps).steps
        self.experiment = experiment
        let phases = history.events(of: RunPhase.self)
        // A sequential schedule runs later than its times say.
        if !experiment.isSequential, let start = phases.first(where: { $0.event == .load })?.time,
            let end = phases.first(where: { $0.event == .recovery })?.time
        {
            // Faults in progress outlast a violation, but no new one starts.
            let last = history.faults.map(\.requestedStart).max() ?? start
            experiment.steps.removeAll { $0.at > ($0.isOptional ? min(last, end) : end) - start }
            experiment.duration = min(
                experiment.duration,
                (max(0, end - start) / 1_000_000_000 + 3) * 1_000_000_000
            )
        }
        self.untilViolation = experiment
        self.path = Screen.shortened(path: files.resolvedPath)
        self.violation = self.symptom ?? sample.violations.first
        self.store = sample.storeName
    }

    /// The options that run its resolved experiment.
    package var options: RunPlan.Options {
        RunPlan.Options(
            argument: self.symptom == nil ? RunDirectory(existing: self.path).experiment : self.file
        )
    }
}

extension Experiment {
    /// Writes a resolved experiment, and returns the path.
    func write(to path: String) throws -> String {
        let text = self.resolvedText(schedule: FaultSchedule(self.steps), seed: self.seed ?? 0)
        try OutputFile.write(Array(text.utf8), to: path)
        return path
    }

    /// Nil for a cluster file of the user.
    func shippedClusterName() throws -> String? {
        let path = try Files.absolute(self.clusterFile)
        return ShippedFiles.names().first { name in
            ShippedFiles.directories().dropFirst().contains { "\($0)/\(name).yaml" == path }
        }
    }

    /// Writes it with paths relative to the new file, and a shipped cluster by name, so that its folder can move.
    func writeMovable(to path: String) throws -> String {
        try OutputFile.write(Array(self.movableText(at: path).utf8), to: path)
        return path
    }

    /// The same without the values of its variables, for a file that others may get.
    func writeShared(to path: String) throws -> String {
        try OutputFile.write(Array(SharedYAML.text(of: self.movableText(at: path)).utf8), to: path)
        return path
    }

    private func movableText(at path: String) throws -> String {
        let home = try Files.parent(of: Files.absolute(path)).split(separator: "/")
        func relative(_ path: String) -> String {
            let parts = path.split(separator: "/")
            let shared = zip(parts, home).prefix { $0 == $1 }.count
            let up: [Substring] =
                shared == home.count ? ["."] : home.dropFirst(shared).map { _ in ".." }
            return shared == 0 ? path : (up + parts.dropFirst(shared)).joined(separator: "/")
        }
        var moved = self
        moved.file = self.name
        for (index, program) in self.programs.enumerated() {
            moved.programs[index].service.directory = relative(program.service.directory)
        }
        if let own = self.own { moved.own?.place.directory = relative(own.place.directory) }
        let cluster = try Files.absolute(self.clusterFile)
        return moved.resolvedText(
            schedule: FaultSchedule(self.steps),
            seed: self.seed ?? 0,
            clusterPath: try self.shippedClusterName() ?? relative(cluster)
        )
    }
}
