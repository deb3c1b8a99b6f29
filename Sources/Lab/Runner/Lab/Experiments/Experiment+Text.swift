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
        let flags = self.flags.map { ($0.name, JSONText.string($0.chosen(seed: seed).value)) }
        let document = Self.mapping([
            "apiVersion": .string("tern/v1"),
            "kind": .string("Experiment"),
            "cluster": .string(clusterFile),
            "store": self.store.map { .string($0.rawValue) },
            "flags": flags.isEmpty ? nil : .object(flags),
            "workload": self.workloadDocument,
            "rate": Int(exactly: self.rate).map { .integer($0) } ?? .number(self.rate),
            "clients": .integer(self.clients),
            "clientPinning": self.pinning.map(JSONText.strings)
                ?? .string(ExperimentDescription.roundRobin),
            "duration": Self.span(self.duration),
            "seed": Int64(exactly: seed).map { .integer($0) } ?? .string("\(seed)"),
            "schedule": .array(schedule.steps.map(Self.document(of:))),
            "program": self.programDocument,
            "expectations": self.expectationsDocument,
        ])
        return
            "# \(UnitText.comment(self.file)), with all random choices generated from seed \(seed).\n"
            + document.yaml(inlineFrom: 2)
    }

    private var workloadDocument: JSONText {
        Self.mapping([
            "kind": .string(self.workload.kind.rawValue),
            "keys": .integer(self.workload.keys),
            "valueSize": .integer(self.workload.valueSize),
            "reads": .string(self.workload.reads.rawValue),
            "pageSize": .integer(self.workload.pageSize),
            "watchers": .integer(self.workload.watchers),
            "ttl": .integer(self.workload.ttl),
            "weights": .object(
                self.workload.resolvedWeights.map { ("\($0.action)", .integer($0.weight)) }
            ),
        ])
    }

    private static func document(of step: ScheduledFault) -> JSONText {
        Self.mapping([
            "at": Self.span(step.at),
            "fault": .string(step.fault.description),
            "for": step.duration.map(Self.span),
            "optional": step.isOptional ? .boolean(true) : nil,
            "seed": step.seed.map { .string("\($0)") },
        ])
    }

    private var programDocument: JSONText? {
        guard let program = self.program else { return nil }
        return Self.mapping([
            "instances": .integer(program.instances),
            "directory": .string(program.directory),
            "command": program.command.isEmpty ? nil : .strings(program.command),
            "wait": program.wait.map(Self.span),
        ])
    }

    private var expectationsDocument: JSONText {
        let expected = self.expectations
        return Self.mapping([
            "linearizable": .boolean(expected.linearizable),
            "watch": .boolean(expected.watch),
            "lease": .boolean(expected.lease),
            "users": .boolean(expected.users),
            "lostAcks": expected.lostAcks.map { .integer($0) },
            "exitStatus": expected.exitStatus.map { .integer($0) },
            "exclusive": expected.exclusive ? .boolean(true) : nil,
            "newLeaderWithin": self.limits(.newLeaderWithin, max: expected.newLeaderWithin),
            "writeOutage": self.limits(.writeOutage, max: expected.writeOutage),
            "failedRequests": expected.failedRequests.map { .string($0.description) },
        ])
    }

    private func limits(_ subject: PercentileLimit.Subject, max: Int64?) -> JSONText? {
        let percentiles = self.expectations.percentiles.filter { $0.subject == subject }
            .map { ("p\($0.percent)", Self.span($0.limit)) }
        guard !percentiles.isEmpty else { return max.map(Self.span) }
        return .object(percentiles + (max.map { [("max", Self.span($0))] } ?? []))
    }

    /// The rate as a file writes it: without a fraction where it has none.
    var rateText: String {
        self.rate == self.rate.rounded() ? "\(Int(self.rate))" : "\(self.rate)"
    }

    private static func span(_ nanoseconds: Int64) -> JSONText {
        .string(SpanText.print(nanoseconds))
    }

    /// The entries that have a value.
    private static func mapping(_ entries: KeyValuePairs<String, JSONText?>) -> JSONText {
        .object(entries.compactMap { key, value in value.map { (key, $0) } })
    }
}
