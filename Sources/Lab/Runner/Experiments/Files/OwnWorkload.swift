import Basics
package import ClusterModel
import Clusters
import Faults
package import Histories
import Verdicts
import Workloads
import YAMLFiles

/// The programs and the fixed requests of the workload `own`.
package struct OwnWorkload: Sendable, Hashable {
    /// A request in the file.
    struct Written: Sendable, Hashable {
        let json: JSONText
        let request: OwnRequest

        func hash(into hasher: inout Hasher) { hasher.combine(self.request) }
    }

    package static let checkTimeoutDefault = Duration.seconds(60)

    var generate: [String] = []
    var check: [String] = []
    /// The working directory and the variables of both programs.
    package var place = Service()
    var writtenFirst: [Written] = []
    var writtenFinal: [Written] = []
    /// Whether the lab asks the generator for each request, and shows it the client's last operation.
    package var showsAnswers = false
    package var checkTimeout = Self.checkTimeoutDefault
    /// The time for one final request through one member, with its repetitions.
    package var finalTimeout = Duration.seconds(60)

    package var first: [OwnRequest] { self.writtenFirst.map(\.request) }
    package var final: [OwnRequest] { self.writtenFinal.map(\.request) }

    /// Throws if the executable is missing.
    package func generator() throws -> Service { try self.program(self.generate) }
    package func checker() throws -> Service { try self.program(self.check) }

    private func program(_ command: [String]) throws -> Service {
        var service = self.place
        service.command = command
        return try service.located()
    }
}

extension OwnWorkload {
    static let keys = FileKeys<OwnWorkload, OwnWorkload>("workload", "") { keys in
        let requests = YAMLShape.list(
            .table(keys: YAMLText("a field"), .anything),
            count: 0...1_000
        )
        keys.add(
            "generate",
            ServiceDescription.words,
            "The program that prints the requests; own only.",
            read: { $0.generate = $1.words },
            write: { .strings($0.generate) }
        )
        keys.add(
            "check",
            ServiceDescription.words,
            "The program that reads the operations and prints results; own only.",
            read: { $0.check = $1.words },
            write: { .strings($0.check) }
        )
        keys.add(
            "first",
            requests,
            "Requests before the load, each repeated until it succeeds; own only.",
            check: { $0.writtenFirst = Self.requests(in: $1, &$2) },
            write: { $0.writtenFirst.isEmpty ? nil : .array($0.writtenFirst.map(\.json)) }
        )
        keys.add(
            "final",
            requests,
            "Requests after the recovery, through each member; own only.",
            check: { $0.writtenFinal = Self.requests(in: $1, &$2) },
            write: { $0.writtenFinal.isEmpty ? nil : .array($0.writtenFinal.map(\.json)) }
        )
        keys.add(
            "finalTimeout",
            .duration,
            "The time that a member has to answer a final request; own only. Default: 1m.",
            check: { own, value, problems in
                guard let length = value.length(of: "timeout", &problems) else { return }
                own.finalTimeout = .nanoseconds(length)
            },
            write: { $0.writtenFinal.isEmpty ? nil : .string(SpanText.whole($0.finalTimeout)) }
        )
        keys.add(
            "answers",
            .boolean,
            "Whether the lab asks the generator for each request, and shows it the client's last operation; own only. Default: false.",
            read: { $0.showsAnswers = $1.boolean ?? false },
            write: { $0.showsAnswers ? .boolean(true) : nil }
        )
        keys.add(
            "checkTimeout",
            .duration,
            "The longest time that the checker may take; own only. Default: 1m.",
            check: { own, value, problems in
                guard let length = value.length(of: "timeout", &problems) else { return }
                own.checkTimeout = .nanoseconds(length)
            },
            write: { .string(SpanText.whole($0.checkTimeout)) }
        )
        keys.add(
            "directory",
            .text(YAMLText("a directory")),
            "The working directory of both programs, relative to this file; own only. Default: this file's.",
            read: { $0.place.directory = $1.string ?? "." },
            write: { .string($0.place.directory) }
        )
    }

    private static func requests(in list: YAMLValue, _ problems: inout [YAMLProblem]) -> [Written] {
        list.items.filter(\.isMapping).compactMap { item in
            do {
                let request = try OwnRequest(parsing: Array(item.json.compact().utf8))
                return Written(json: item.json, request: request)
            } catch {
                problems.append(item.problem("\(error)"))
                return nil
            }
        }
    }
}

extension Experiment {
    /// The keys of the built-in workloads, and those of `own`.
    static var workloadShape: YAMLShape {
        var object = ExperimentDescription.workload.object
        object.fields += OwnWorkload.keys.object.fields
        return .object(object)
    }

    var workloadDocument: JSONText {
        guard self.hasWorkload else { return .string(Self.noWorkload) }
        guard let own = self.own, case .object(let members) = OwnWorkload.keys.document(own) else {
            return ExperimentDescription.workload.document(self.workload)
        }
        return .object([("kind", .word(WorkloadOptions.Kind.own))] + members)
    }

    /// Reads the keys of the workload `own`, and refuses them for any other.
    mutating func readOwnWorkload(_ value: YAMLValue, _ problems: inout [YAMLProblem]) {
        let ownKeys = OwnWorkload.keys.object.fields.map(\.key)
        let builtInKeys = ExperimentDescription.workload.object.fields.map(\.key).dropFirst()
        guard self.workload.kind == .own else {
            guard let entry = value.entries.first(where: { ownKeys.contains($0.key) }) else {
                return
            }
            return problems.append(YAMLProblem(entry.position, "\(entry.key) needs kind: own"))
        }
        for entry in value.entries where builtInKeys.contains(entry.key) {
            problems.append(
                YAMLProblem(entry.position, "\(entry.key) does not apply to your own workload")
            )
        }
        for key in ["generate", "check"] where value[key] == nil {
            problems.append(value.problem("your own workload needs the key \"\(key)\""))
        }
        var own = OwnWorkload.keys.read(value, over: OwnWorkload(), &problems)
        own.place = own.place.placed(besides: self.file)
        self.own = own
        // The client need not know the canary's registers.
        self.hasCanary = false
        self.expectations.linearizable = false
        self.expectations.lostAcks = nil
    }

    /// Refuses a missing program, and whatever would seem to be checked although only the user's checker runs.
    func checkOwnWorkload() throws(UnfitExperiment) {
        guard let own = self.own else { return }
        do { _ = try (own.generator(), own.checker()) } catch {
            throw UnfitExperiment(description: "\(error)")
        }
        let expected = self.expectations
        let keys: KeyValuePairs = [
            "an assessment": self.disturbance == .assessment,
            "linearizable": expected.linearizable, "isolation": expected.isolation != nil,
            "lostAcks": expected.lostAcks != nil,
            "allowDuplicates": expected.allowDuplicates != nil,
            "watch": expected.watch, "lease": expected.lease,
        ]
        guard let key = keys.first(where: \.value)?.key else { return }
        throw UnfitExperiment(
            description: "\(key) needs a built-in workload; only your checker judges your own"
        )
    }
}
