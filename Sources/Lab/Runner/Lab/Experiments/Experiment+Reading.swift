package import Clusters
import Faults
import Foundation
import Platform
import Verdicts
import Workloads

extension Experiment {
    /// Reads an experiment file; throws everything that is wrong in it, with its places.
    ///
    /// `duration`, in nanoseconds, wins over the file's. `dropsFaults` ignores its schedule or nemesis.
    package static func load(
        _ path: String,
        duration: Int64? = nil,
        dropsFaults: Bool = false
    ) throws(YAMLError) -> Experiment {
        let text = try StrictYAML.text(ofFile: path)
        let (experiment, problems) = try Self.draft(
            text,
            file: path,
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
        duration: Int64?,
        dropsFaults: Bool = false
    ) throws(YAMLError) -> (Experiment, [YAMLProblem]) {
        let shape = YAMLShape.object(ExperimentDescription.experiment)
        let draft = try StrictYAML.draft(text, file: file, as: shape)
        let value = draft.value
        var problems = draft.problems
        let name = URL(fileURLWithPath: file).deletingPathExtension().lastPathComponent
        var experiment = Experiment(name: name, file: file, clusterFile: "")
        experiment.readCluster(value, &problems)
        experiment.readFlags(value["flags"])
        experiment.readLoad(value, &problems)
        // The faults are held to the load's length, so that has to be known first.
        experiment.duration = duration ?? experiment.duration
        let option = duration == nil ? "duration:" : "--duration"
        let setting = "\(option) \(SpanText.print(experiment.duration))"
        if !dropsFaults { experiment.readDisturbance(value, length: setting, &problems) }
        experiment.readProgram(value["program"])
        experiment.readExpectations(value["expectations"], &problems)
        return (experiment, problems)
    }

    private mutating func readCluster(_ value: YAMLValue, _ problems: inout [YAMLProblem]) {
        self.store = value["store"]?.string.flatMap(StoreKind.init(rawValue:))
        guard let cluster = value["cluster"], let written = cluster.string else { return }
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

    private mutating func readLoad(_ value: YAMLValue, _ problems: inout [YAMLProblem]) {
        if let workload = value["workload"] {
            self.workload = WorkloadOptions(workload)
            // Which actions there are follows from the kind, if that was understood.
            let isKindKnown = workload["kind"].map { $0.string != nil } ?? true
            if isKindKnown, let problem = self.workload.problem {
                problems.append(workload.problem(problem))
            }
        }
        self.rate = value["rate"]?.number ?? self.rate
        self.clients = value["clients"]?.integer ?? self.clients
        self.duration = value["duration"]?.duration?.nanoseconds ?? self.duration
        if let seed = value["seed"], let text = seed.string ?? seed.integer.map({ "\($0)" }) {
            self.seed = UInt64(text)
            if self.seed == nil { problems.append(seed.problem("a seed must be less than 2^64")) }
        }
        if let pinning = value["clientPinning"], pinning.isList {
            self.pinning = pinning.items.compactMap(\.string)
            self.mentions += pinning.items.compactMap { item in
                item.string.map {
                    Mention(member: $0, subject: "clientPinning", position: item.position)
                }
            }
        }
        if self.duration == 0, let duration = value["duration"] {
            problems.append(duration.problem("the duration of a run must be greater than zero"))
        }
    }

    private mutating func readDisturbance(
        _ value: YAMLValue,
        length: String,
        _ problems: inout [YAMLProblem]
    ) {
        // A length that was written and not understood holds nothing back.
        let isLengthKnown = value["duration"].map { $0.duration != nil } ?? true
        if let nemesis = value["nemesis"] {
            if value["schedule"] != nil {
                problems.append(
                    nemesis.problem("an experiment has a schedule or a nemesis, not both")
                )
            }
            let count = problems.count
            let drawing = Nemesis(nemesis, &problems)
            self.disturbance = .nemesis(drawing)
            // Nor is it held to times that are wrong themselves.
            let isUnderstood = isLengthKnown && problems.count == count
            if isUnderstood, let problem = self.tooShort(for: drawing, length) {
                problems.append(nemesis.problem(problem))
            }
        } else if let schedule = value["schedule"] {
            var steps: [ScheduledFault] = []
            var late: [YAMLValue] = []
            for item in schedule.items {
                guard var step = ScheduledFault(item, &problems) else { continue }
                if step.fault.kind == .upgrade { step.fault = step.fault.mappingPaths(self.path) }
                if case .restore(let file, _) = step.fault.operation,
                    !steps.contains(where: {
                        $0.at <= step.at && $0.fault.operation == .backup(file: file)
                    })
                {
                    problems.append(
                        item.problem(
                            "a run can restore only its own backups; add \"backup \(file)\" above, at an earlier time"
                        )
                    )
                }
                if isLengthKnown, step.at >= self.duration { late.append(item) }
                steps.append(step)
                self.mentions += Self.mentions(of: step.fault, at: item["fault"]?.position)
            }
            // The load's length is one setting, however many faults it is too short for.
            if let first = late.first {
                problems.append(first.problem(Self.tooLate(late.count, steps, length)))
            }
            self.disturbance = .schedule(FaultSchedule(steps))
        }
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
    private func path(_ written: String) -> String {
        let path = written.hasPrefix("/") ? written : "\(Files.parent(of: self.file))/\(written)"
        return (try? Files.absolute(path)) ?? path
    }

    private static func mentions(of fault: Fault, at position: SourcePosition?) -> [Mention] {
        guard let position else { return [] }
        return fault.namedMembers.map { name in
            Mention(member: name, subject: "the fault \"\(fault)\"", position: position)
        }
    }

    private mutating func readProgram(_ value: YAMLValue?) {
        guard let value else { return }
        self.program = Program(
            command: value["command"]?.items.compactMap(\.scalarText) ?? [],
            instances: value["instances"]?.integer ?? 1,
            directory: self.path(value["directory"]?.string ?? "."),
            wait: value["wait"]?.duration?.nanoseconds
        )
    }

    private mutating func readExpectations(_ value: YAMLValue?, _ problems: inout [YAMLProblem]) {
        self.expectations.users = value?["users"]?.boolean ?? (self.workload.kind == .users)
        if let users = value?["users"], self.expectations.users, self.workload.kind != .users {
            problems.append(
                users.problem("permissions can be checked only with the workload \"users\"")
            )
        }
        self.expectations.watch = value?["watch"]?.boolean ?? self.workload.kind.hasWatches
        self.expectations.lease = value?["lease"]?.boolean ?? self.workload.kind.hasLeases
        guard let value else { return }
        self.expectations.linearizable = value["linearizable"]?.boolean ?? true
        self.expectations.lostAcks = value["lostAcks"]?.integer ?? self.expectations.lostAcks
        self.expectations.exclusive = value["exclusive"]?.boolean ?? false
        self.expectations.exitStatus = value["exitStatus"]?.integer
        self.expectations.newLeaderWithin = self.readLimits(.newLeaderWithin, value)
        self.expectations.writeOutage = self.readLimits(.writeOutage, value)
        self.expectations.failedRequests = value["failedRequests"]?.string.flatMap(
            FailureLimit.init
        )
    }

    /// Reads the limits on percentiles, and returns the limit on the maximum.
    private mutating func readLimits(
        _ subject: PercentileLimit.Subject,
        _ expectations: YAMLValue
    ) -> Int64? {
        guard let value = expectations[subject.rawValue] else { return nil }
        self.expectations.percentiles += value.entries.compactMap { entry in
            entry.value.duration.flatMap {
                PercentileLimit(name: "\(subject.rawValue).\(entry.key)", limit: $0.nanoseconds)
            }
        }
        return (value["max"] ?? value).duration?.nanoseconds
    }
}

extension WorkloadOptions {
    fileprivate init(_ value: YAMLValue) {
        self.init()
        self.kind = value["kind"]?.string.flatMap(Kind.init(rawValue:)) ?? self.kind
        self.keys = value["keys"]?.integer ?? self.keys
        self.valueSize = value["valueSize"]?.integer ?? self.valueSize
        self.reads = value["reads"]?.string.flatMap(Reads.init(rawValue:)) ?? self.reads
        self.pageSize = value["pageSize"]?.integer ?? self.pageSize
        self.watchers = value["watchers"]?.integer ?? self.watchers
        self.ttl = value["ttl"]?.integer ?? self.ttl
        self.weights = (value["weights"]?.entries ?? []).map {
            Weight($0.key, $0.value.integer ?? 0)
        }
    }
}

extension ScheduledFault {
    fileprivate init?(_ value: YAMLValue, _ problems: inout [YAMLProblem]) {
        guard let at = value["at"]?.duration?.nanoseconds, let fault = value["fault"],
            let text = fault.string
        else { return nil }
        if let duration = value["for"], duration.duration == .zero {
            problems.append(duration.problem("the duration of a fault must be greater than zero"))
            return nil
        }
        do throws(FaultSyntaxError) {
            self.init(
                at: at,
                fault: try Fault(parsing: text),
                duration: value["for"]?.duration?.nanoseconds,
                isOptional: value["optional"]?.boolean ?? false
            )
        } catch {
            problems.append(fault.problem(error.description))
            return nil
        }
        if let duration = value["for"], self.fault.runsToCompletion {
            problems.append(
                duration.problem("\"\(self.fault)\" lasts until it is complete; remove \"for\"")
            )
        }
        if let seed = value["seed"], let text = seed.string {
            self.seed = UInt64(text)
            if self.seed == nil { problems.append(seed.problem("a seed must be less than 2^64")) }
        }
    }
}

extension Nemesis {
    fileprivate init(_ value: YAMLValue, _ problems: inout [YAMLProblem]) {
        self.init(choices: [])
        for entry in value["weights"]?.entries ?? [] {
            guard let kind = FaultKind(rawValue: entry.key) else { continue }
            let own = value["durations"]?[entry.key].flatMap { Self.range($0, &problems) }
            self.choices.append(Choice(kind, weight: entry.value.integer ?? 0, duration: own))
        }
        if let weights = value["weights"], weights.isMapping,
            self.choices.count == weights.entries.count,
            weights.entries.allSatisfy({ $0.value.integer == 0 })
        {
            problems.append(
                weights.problem(
                    "this nemesis generates no faults: give a fault kind a weight above 0, as in"
                        + " kill: 1, or remove the nemesis"
                )
            )
        }
        self.interval = value["interval"].flatMap { Self.range($0, &problems) } ?? self.interval
        self.duration = value["duration"].flatMap { Self.range($0, &problems) } ?? self.duration
        self.crashPoints = value["crashPoints"]?.items.map { item in
            guard let text = item.string, text != "none" else { return nil }
            do { return try CrashPoint(parsing: text) } catch {
                problems.append(item.problem("\(error)"))
                return nil
            }
        }
        self.overlap = value["overlap"]?.integer ?? self.overlap
        self.quiet = value["quiet"]?.duration?.nanoseconds ?? self.quiet
    }

    private static func range(
        _ value: YAMLValue,
        _ problems: inout [YAMLProblem]
    ) -> ClosedRange<Int64>? {
        // What does not fit its key is told already.
        guard let text = value.string else { return nil }
        let parts = text.split(separator: "..")
        let ends = parts.compactMap { Quantity.duration(parsing: String($0))?.nanoseconds }
        guard ends.count == parts.count else {
            problems.append(value.problem("the durations in this range are too long"))
            return nil
        }
        guard let low = ends.first, let high = ends.last, low <= high else {
            problems.append(
                value.problem("the lower bound of a range must not exceed its upper bound")
            )
            return nil
        }
        guard high > 0 else {
            problems.append(
                value.problem("the durations and intervals of a nemesis must be greater than zero")
            )
            return nil
        }
        return low...high
    }
}
