import Histories
package import YAMLFiles
import ClusterModel
import Clusters
import Faults
import Foundation
import Platform
import Verdicts
package import Workloads

extension Experiment {
    /// Reads an experiment file; throws everything that is wrong in it, with its places.
    ///
    /// `clusterFile` and `duration`, in nanoseconds, win over the file's. `dropsFaults` ignores its schedule or nemesis.
    package static func load(
        _ path: String,
        clusterFile: String? = nil,
        duration: Int64? = nil,
        dropsFaults: Bool = false
    ) throws(YAMLError) -> Experiment {
        let text = try StrictYAML.text(ofFile: path)
        let (experiment, problems) = try Self.draft(
            text,
            file: path,
            clusterFile: clusterFile,
            duration: duration,
            dropsFaults: dropsFaults
        )
        guard !problems.isEmpty else { return experiment }
        // Told now, since the run would tell it only once the rest is mended.
        let cluster = try? ClusterSpec.load(experiment.clusterFile)
        throw YAMLError(problems + (cluster.map(experiment.unknownMembers(in:)) ?? []))
    }

    /// Reads an experiment file's text; `file` is the name that problems carry.
    package init(
        parsing text: String,
        file: String,
        duration: Int64? = nil
    ) throws(YAMLError) {
        let (experiment, problems) = try Self.draft(text, file: file, duration: duration)
        guard problems.isEmpty else { throw YAMLError(problems) }
        self = experiment
    }

    /// What a text says as far as it can be understood, and what is wrong in it.
    private static func draft(
        _ text: String,
        file: String,
        clusterFile: String? = nil,
        duration: Int64?,
        dropsFaults: Bool = false
    ) throws(YAMLError) -> (Experiment, [YAMLProblem]) {
        let shape = ExperimentDescription.experiment.shape
        let draft = try StrictYAML.draft(text, file: file, as: shape)
        let value = draft.value
        var problems = draft.problems
        let name = URL(fileURLWithPath: file).deletingPathExtension().lastPathComponent
        var experiment = ExperimentDescription.experiment.read(
            value,
            over: Experiment(name: name, file: file, clusterFile: clusterFile ?? ""),
            &problems
        )
        // The faults are checked against the load's length, so that has to be known first.
        experiment.duration = duration ?? experiment.duration
        let option = duration == nil ? "duration:" : "--duration"
        let setting = "\(option) \(SpanText.print(experiment.duration))"
        if !dropsFaults { experiment.readDisturbance(value, length: setting, &problems) }
        return (experiment, problems)
    }

    mutating func readCluster(_ cluster: YAMLValue, _ problems: inout [YAMLProblem]) {
        guard let written = cluster.string, self.clusterFile.isEmpty else { return }
        let candidates = Self.clusterFiles(written, besides: self.file)
        // An experiment may be called like a cluster, also like its own; a path means what it says.
        let found = candidates.first { candidate in
            Files.isFile(candidate) && (candidates.count == 1 || !Self.isExperiment(candidate))
        }
        if let found {
            self.clusterFile = found
        } else {
            let looked = candidates.joined(separator: ", ")
            problems.append(
                cluster.problem("there is no cluster file \"\(written)\"; looked for \(looked)")
            )
        }
    }

    /// The file to which a message tells the user to add a key; a shipped one is not theirs to edit.
    var editableClusterFile: String {
        ShippedFiles.contains(self.clusterFile)
            ? "a copy of \(self.clusterFile), and name that with --cluster" : self.clusterFile
    }

    private static func isExperiment(_ path: String) -> Bool {
        let value = try? StrictYAML.parse(StrictYAML.text(ofFile: path), file: path)
        return value?["kind"]?.string == "Experiment"
    }

    /// Where a cluster may stand: a path is relative to the experiment's directory, a name may stand
    /// beside the experiment, above it, or among the shipped ones.
    private static func clusterFiles(_ written: String, besides file: String) -> [String] {
        if written.hasPrefix("/") { return [written] }
        let slash = file.lastIndex(of: "/")
        let directory = slash.map { String(file[...$0]) } ?? ""
        if ShippedFiles.isPath(written) { return ["\(directory)\(written)"] }
        return [
            "\(directory)\(written).yaml", "\(directory)../\(written).yaml",
        ] + ShippedFiles.directories().map { "\($0)/\(written).yaml" }
    }

    mutating func readWorkload(_ value: YAMLValue, _ problems: inout [YAMLProblem]) {
        guard value.string != Self.noWorkload else { return self.dropWorkload() }
        self.use(ExperimentDescription.workload.read(value, over: self.workload, &problems))
        // Which actions there are follows from the kind, if that was understood.
        let isKindKnown = value["kind"].map { $0.string != nil } ?? true
        guard isKindKnown else { return }
        self.readOwnWorkload(value, &problems)
        if let problem = self.workload.problem { problems.append(value.problem(problem)) }
    }

    /// Sets the workload, and turns on the checks that apply to it.
    package mutating func use(_ workload: WorkloadOptions) {
        self.workload = workload
        self.expectations.cover(workload)
    }

    mutating func readPinning(_ value: YAMLValue) {
        guard value.isList else { return }
        self.pinning = value.items.compactMap(\.string)
        self.mentions += value.items.compactMap { item in
            item.string.map {
                Mention(
                    member: $0,
                    subject: "clientPinning",
                    position: item.position,
                    allowsAnyProcess: false
                )
            }
        }
    }

    private mutating func readDisturbance(
        _ value: YAMLValue,
        length: String,
        _ problems: inout [YAMLProblem]
    ) {
        // A length that was written and not understood holds nothing back.
        let isLengthKnown = value["duration"].map { $0.duration != nil } ?? true
        let knownLength = isLengthKnown ? length : nil
        if let nemesis = value["nemesis"] {
            if value["schedule"] != nil {
                problems.append(
                    nemesis.problem("an experiment has a schedule or a nemesis, not both")
                )
            }
            self.readNemesis(nemesis, length: knownLength, &problems)
        } else if value["schedule"]?.string != nil {
            self.disturbance = .assessment
        } else if let schedule = value["schedule"] {
            self.readSchedule(schedule, length: knownLength, &problems)
        }
    }

    private mutating func readNemesis(
        _ nemesis: YAMLValue,
        length: String?,
        _ problems: inout [YAMLProblem]
    ) {
        guard nemesis.string == nil else {
            self.disturbance = .nemesis(.standard)
            return
        }
        let count = problems.count
        let drawing = ExperimentDescription.nemesis.read(
            nemesis,
            over: Nemesis(choices: []),
            &problems
        )
        for case (.member(let name)?, let item) in zip(
            drawing.targets ?? [],
            nemesis["targets"]?.items ?? []
        ) {
            self.mentions.append(
                Mention(member: name, subject: "the nemesis", position: item.position)
            )
        }
        if drawing.targets?.contains(nil) == false,
            let choice = drawing.choices.first(where: {
                $0.weight > 0 && !$0.kind.suitsServices
            })
        {
            problems.append(
                nemesis.problem(
                    "\(choice.kind) hits only members; add members to the targets, or remove it"
                )
            )
        }
        self.disturbance = .nemesis(drawing)
        // Nor is it checked against times that are wrong themselves.
        let isUnderstood = problems.count == count
        if isUnderstood, let length, let problem = self.tooShort(for: drawing, length) {
            problems.append(nemesis.problem(problem))
        }
    }

    private mutating func readSchedule(
        _ schedule: YAMLValue,
        length: String?,
        _ problems: inout [YAMLProblem]
    ) {
        var steps: [ScheduledFault] = []
        var late: [YAMLValue] = []
        for item in schedule.items {
            guard var step = ScheduledFault(item, &problems) else { continue }
            if step.fault.has(.changesVersion) {
                step.fault = step.fault.mappingPaths(self.path)
            }
            if let file = step.fault.restoredFile, file != Fault.latestBackup,
                !steps.contains(where: {
                    $0.at <= step.at && $0.fault.backupFile == file
                })
            {
                problems.append(
                    item.problem(
                        "a run can restore only its own backups; add \"backup \(file)\" above, at an earlier time"
                    )
                )
            }
            // A condition that could not be read has its own problem.
            if step.condition != nil || item["when"] == nil,
                let problem = self.conditionProblem(of: step)
            {
                problems.append(item.problem(problem))
            }
            if step.outlastsLease == true, !self.isSequential {
                problems.append(
                    item.problem(
                        "\"for: lease\" needs sequential: true, because its length is not known in advance"
                    )
                )
            }
            if step.at >= self.duration { late.append(item) }
            steps.append(step)
            self.mentions += Self.mentions(of: step.fault, at: item["fault"]?.position)
        }
        // The load's length is one setting, however many faults it is too short for.
        if let length, let first = late.first {
            problems.append(first.problem(Self.tooLate(late.count, steps, length)))
        }
        self.disturbance = .schedule(FaultSchedule(steps))
    }

    private func conditionProblem(of step: ScheduledFault) -> String? {
        guard let condition = step.condition else {
            return step.fault.targets.contains(.trigger)
                ? "@trigger needs a condition in the key \"when\"" : nil
        }
        if self.isSequential { return "the steps of a sequential schedule cannot have conditions" }
        // Only the generator knows the actions of a user-defined workload.
        guard case .after(let action) = condition, self.own == nil,
            !self.workload.requestActions.contains(action)
        else { return nil }
        return
            "the workload sends no \"\(action)\"; choose from \(self.workload.requestActions.joined(separator: ", "))"
    }

    /// What is wrong with a run that is over before its nemesis would begin; nil when it is not.
    private func tooShort(for nemesis: Nemesis, _ length: String) -> String? {
        let least = nemesis.quiet + nemesis.interval.lowerBound
        guard self.duration <= least else { return nil }
        return "\(self.name) would run for \(SpanText.print(self.duration)) without a fault"
            + " (\(length)): the first fault starts after"
            + " \(SpanText.print(nemesis.interval.lowerBound)), and none in the last"
            + " \(SpanText.print(nemesis.quiet)); set a duration longer than"
            + " \(SpanText.print(least))"
    }

    private static func tooLate(_ count: Int, _ steps: [ScheduledFault], _ length: String) -> String
    {
        let others = count == 2 ? "another fault" : "\(count - 1) other faults"
        let who = count == 1 ? "this fault starts" : "this and \(others) start"
        let last = steps.map(\.at).max() ?? 0
        return "\(who) after the load has ended (\(length)); set a duration longer than"
            + " \(SpanText.print(last))"
    }

    /// The absolute form of a path that is relative to the experiment's file.
    package func path(_ written: String) -> String {
        let path = written.hasPrefix("/") ? written : "\(Files.parent(of: self.file))/\(written)"
        return (try? Files.absolute(path)) ?? path
    }

    private static func mentions(of fault: Fault, at position: SourcePosition?) -> [Mention] {
        guard let position else { return [] }
        return fault.namedMembers.map { name in
            Mention(member: name, subject: "the fault \"\(fault)\"", position: position)
        }
    }

    mutating func readPrograms(_ values: [YAMLValue], _ problems: inout [YAMLProblem]) {
        for value in values {
            var program = ExperimentDescription.program.read(value, over: Program(), &problems)
            program.service = program.service.placed(besides: self.file)
            if value["command"] == nil, program.service.name != Program.defaultName {
                problems.append(
                    value.problem("the program \(program.service.name) needs a command")
                )
            }
            if let wait = value["wait"], program.service.restart != .no {
                problems.append(
                    wait.problem(
                        "a restart would hide the result of a program that must finish; remove restart or wait"
                    )
                )
            }
            if let wait = value["wait"], program.isService {
                problems.append(wait.problem("a service does not finish; remove service or wait"))
            }
            self.programs.append(program)
        }
    }

    mutating func readExpectations(_ value: YAMLValue, _ problems: inout [YAMLProblem]) {
        self.expectations = ExperimentDescription.expectations.read(
            value,
            over: self.expectations,
            &problems
        )
        if let linearizable = value["linearizable"], self.expectations.linearizable,
            let level = self.expectations.isolation, level != .strict
        {
            problems.append(
                linearizable.problem(
                    "the isolation level \(level.rawValue) is weaker than linearizable; remove one of the two keys"
                )
            )
        }
        if let users = value["users"], self.expectations.users, self.workload.kind != .users {
            problems.append(
                users.problem("permissions can be checked only with the workload \"users\"")
            )
        }
    }
}

extension Expectations {
    /// Reads the limits on percentiles, and returns the limit on the maximum.
    mutating func readLimits(_ subject: PercentileLimit.Subject, _ value: YAMLValue) -> Int64? {
        self.percentiles += value.entries.compactMap { entry in
            entry.value.nanoseconds.flatMap {
                PercentileLimit(name: "\(subject.rawValue).\(entry.key)", limit: $0)
            }
        }
        return (value["max"] ?? value).nanoseconds
    }
}

extension ScheduledFault {
    fileprivate init?(_ value: YAMLValue, _ problems: inout [YAMLProblem]) {
        // Both values of the blank step are replaced.
        guard value["at"] != nil, value["fault"] != nil,
            let step = ExperimentDescription.step.read(
                value,
                over: ScheduledFault(at: 0, fault: .ring),
                &problems
            )
        else { return nil }
        if let duration = value["for"], step.fault.runsToCompletion {
            problems.append(
                duration.problem("\"\(step.fault)\" lasts until it is complete; remove \"for\"")
            )
        }
        self = step
    }
}

extension Nemesis {
    mutating func readWeights(_ weights: YAMLValue, _ problems: inout [YAMLProblem]) {
        self.choices = weights.entries.compactMap { entry in
            FaultKind(rawValue: entry.key).map { Choice($0, weight: entry.value.integer ?? 0) }
        }
        guard weights.isMapping, self.choices.count == weights.entries.count,
            weights.entries.allSatisfy({ $0.value.integer == 0 })
        else { return }
        problems.append(
            weights.problem(
                "this nemesis generates no faults: give a fault kind a weight above 0, as in kill: 1, or remove the nemesis"
            )
        )
    }
}
