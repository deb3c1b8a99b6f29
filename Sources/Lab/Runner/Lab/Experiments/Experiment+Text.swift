import Basics
import Clusters
package import Faults
import Platform
import Verdicts
import Workloads

extension Experiment {
    /// The experiment as a file in which nothing is left to draw: the seed, every weight, and the
    /// schedule that a nemesis drew.
    ///
    /// It can be run itself, from wherever it lies, and then does the same again, as far as a real
    /// cluster can. `clusterPath` replaces the absolute path of its cluster file.
    package func resolvedText(
        schedule: FaultSchedule,
        seed: UInt64,
        clusterPath: String? = nil
    ) -> String {
        // Fails only when the working directory is gone.
        let clusterFile = clusterPath ?? (try? Files.absolute(self.clusterFile)) ?? self.clusterFile
        var lines = [
            "# \(UnitText.comment(self.file)), with all random choices generated from seed \(seed).",
            "apiVersion: tern/v1",
            "kind: Experiment",
            "cluster: \(Self.quoted(clusterFile))",
        ]
        if let store = self.store { lines.append("store: \(store.rawValue)") }
        if !self.flags.isEmpty { lines.append("flags:") }
        lines += self.flags.map { "  \($0.name): \(Self.quoted($0.chosen(seed: seed).value))" }
        lines += [
            "workload:",
            "  kind: \(self.workload.kind.rawValue)",
            "  keys: \(self.workload.keys)",
            "  valueSize: \(self.workload.valueSize)",
            "  reads: \(self.workload.reads.rawValue)",
            "  pageSize: \(self.workload.pageSize)",
            "  watchers: \(self.workload.watchers)",
            "  ttl: \(self.workload.ttl)",
            "  weights:",
        ]
        lines += self.workload.resolvedWeights.map { "    \($0.action): \($0.weight)" }
        lines += [
            "rate: \(self.rateText)",
            "clients: \(self.clients)",
            "clientPinning: \(self.pinningText)",
            "duration: \(SpanText.print(self.duration))",
            "seed: \(seed)",
        ]
        lines += self.scheduleLines(schedule)
        lines += self.programLines
        lines += self.expectationLines
        return lines.joined(separator: "\n") + "\n"
    }

    private var pinningText: String {
        guard let pinning = self.pinning else { return ExperimentDescription.roundRobin }
        return "[\(pinning.map(Self.quoted).joined(separator: ", "))]"
    }

    private func scheduleLines(_ schedule: FaultSchedule) -> [String] {
        guard !schedule.steps.isEmpty else { return ["schedule: []"] }
        return ["schedule:"]
            + schedule.steps.map { step in
                let length = step.duration.map { ", for: \(SpanText.print($0))" } ?? ""
                let fault = Self.quoted(step.fault.description)
                let choice = step.isOptional ? ", optional: true" : ""
                let seed = step.seed.map { ", seed: \"\($0)\"" } ?? ""
                return
                    "  - {at: \(SpanText.print(step.at)), fault: \(fault)\(length)\(choice)\(seed)}"
            }
    }

    private var expectationLines: [String] {
        var lines = ["expectations:", "  linearizable: \(self.expectations.linearizable)"]
        if self.expectations.watch { lines.append("  watch: true") }
        if self.expectations.lease { lines.append("  lease: true") }
        if self.workload.kind == .users { lines.append("  users: \(self.expectations.users)") }
        if let lost = self.expectations.lostAcks { lines.append("  lostAcks: \(lost)") }
        if let status = self.expectations.exitStatus { lines.append("  exitStatus: \(status)") }
        if self.expectations.exclusive { lines.append("  exclusive: true") }
        return lines + self.limitLines(.newLeaderWithin, max: self.expectations.newLeaderWithin)
            + self.limitLines(.writeOutage, max: self.expectations.writeOutage)
    }

    private func limitLines(_ subject: PercentileLimit.Subject, max: Int64?) -> [String] {
        let percentiles = self.expectations.percentiles.filter { $0.subject == subject }
            .map { "    p\($0.percent): \(SpanText.print($0.limit))" }
        let max = max.map { [SpanText.print($0)] } ?? []
        guard !percentiles.isEmpty else { return max.map { "  \(subject.rawValue): \($0)" } }
        return ["  \(subject.rawValue):"] + percentiles + max.map { "    max: \($0)" }
    }

    private var programLines: [String] {
        guard let program = self.program else { return [] }
        var lines = [
            "program:", "  instances: \(program.instances)",
            "  directory: \(Self.quoted(program.directory))",
        ]
        if !program.command.isEmpty {
            lines.append("  command: [\(program.command.map(Self.quoted).joined(separator: ", "))]")
        }
        if let wait = program.wait { lines.append("  wait: \(SpanText.print(wait))") }
        return lines
    }

    /// The rate as a file writes it: without a fraction where it has none.
    var rateText: String {
        self.rate == self.rate.rounded() ? "\(Int(self.rate))" : "\(self.rate)"
    }

    /// A double-quoted scalar: what YAML 1.2 (chapter 7.3.1) shares with JSON.
    private static func quoted(_ text: String) -> String { JSONEscapes.plain.quoted(text) }
}
