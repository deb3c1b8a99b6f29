import Basics
import Clusters
import Faults
import Foundation
import Histories
import Platform
import Reports
import Verdicts
import Workloads

extension RunPlan {
    /// The facts of the run that its history begins with.
    var header: [LabEvent.Field] {
        [
            .init("run", self.directory.id),
            .init("experiment", self.experiment.name),
            .init("seed", "\(self.seed)"),
            .init("cluster", self.cluster.name),
            .init("store", self.store),
            .init("security", self.cluster.security),
            .init("workload", self.experiment.workload.kind.rawValue),
            .init("reads", self.experiment.workload.reads.rawValue),
            .init("clients", "\(self.experiment.clients)"),
            .init("rate", self.experiment.rateText),
            .init("startedAt", self.startedAt),
            .init("command", self.command),
            .init("lab", Release.text),
            self.experiment.held.field,
        ]
    }
}

extension ExperimentRun {
    /// Says what will happen, with everything that was drawn.
    func announce() {
        let experiment = self.plan.experiment
        var lines = [
            "run \(self.plan.directory.id): \(experiment.name) on \(self.plan.cluster.name) ("
                + "\(self.plan.cluster.members.count) × \(ClusterText.stores(self.plan.cluster.stores))), seed \(self.plan.seed)",
            "workload \(experiment.workload.kind.rawValue), "
                + "\(experiment.clients) clients, \(experiment.rateText) op/s for "
                + SpanText.print(experiment.duration),
        ]
        lines += self.plan.schedule.steps.map { "  \($0)" }
        lines += self.plan.forecast.sentences.map { "note: \($0)" }
        for line in lines { self.printer.say(line) }
    }

    /// Reads the run back from its directory, as anybody can, and judges it.
    func conclude() throws -> RunReport {
        let report = try RunFiles(path: self.plan.directory.path).report()
        try report.write(to: self.plan.directory)
        let isWorthKeeping = report.status != .holds || self.plan.options.keepsData
        let directory = ClusterDirectory(path: self.plan.directory.path)
        if !isWorthKeeping, let use = try DirectoryUse.first(among: [directory.dataPath]) {
            self.printer.say("note: the data of this run is kept: \(use)")
        } else if !isWorthKeeping {
            try [directory.dataPath, directory.secretsPath].forEach(Files.remove)
        } else if Files.exists(directory.secretsPath) {
            self.printer.say(
                "note: tern-secrets/ and data/ of this run contain its keys and passwords;"
                    + " exclude them when you share the run"
            )
        }
        return report
    }
}
