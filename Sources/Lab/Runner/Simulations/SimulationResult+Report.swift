import Runs
package import Experiments
import Basics
import Checkers
package import Histories
import Platform
package import Reports
package import Simulator
import Verdicts
import Workloads

extension SimulationResult {
    /// What `tern sim` ends with, and so do `tern check` and `tern report` of what `write` leaves.
    package var status: RunStatus {
        if self.violation != nil { return .violated }
        return self.isUndecided ? .inconclusive : .holds
    }

    /// Tells the run as the lab tells its own: the history, and the report in all its forms.
    ///
    /// - Parameters:
    ///   - directory: Where to.
    ///   - arguments: What its command line said besides the seed.
    /// - Returns: The report.
    /// - Throws: `PlatformError` when a file cannot be written.
    @discardableResult
    package func write(
        to directory: RunDirectory,
        arguments: [String] = []
    ) throws -> RunReport {
        var writer = HistoryWriter()
        writer.write(self.record(arguments: arguments))
        try Files.writeAtomically(writer.buffer, to: directory.history)
        let drawn = SimulationText.options(self.options) + "\n"
        try Files.writeAtomically(Array(drawn.utf8), to: directory.file(RunFiles.drawn))
        let report = try RunFiles(path: directory.path).report()
        try report.write(to: directory)
        return report
    }

    /// The history with what there is to say of the run; it tells of more than what clients saw if the
    /// run recorded its world (`SwarmOptions.recordsWorld`).
    package func record(arguments: [String] = []) -> History {
        var history = self.history
        history.header =
            HeaderKey.fields([
                .run: "seed \(self.options.seed)", .experiment: "simulation",
                .seed: "\(self.options.seed)",
                .cluster: "\(self.options.voters) members, simulated", .store: "ternd, simulated",
                .workload: self.options.workload.kind.rawValue,
                .command: SimulationText.command(self.options.seed, arguments), .lab: Release.text,
            ]) + [Compactions.field(retentions: []), self.expectations.field]
        return history
    }
}
