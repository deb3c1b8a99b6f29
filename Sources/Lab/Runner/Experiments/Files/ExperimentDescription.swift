import Histories
import Platform
package import YAMLFiles
import Basics
import ClusterModel
import Clusters
import Faults
import Verdicts
import Workloads

/// What an experiment file may say: read by the strict reader and printed by `tern schema experiment`.
package enum ExperimentDescription {
    static let rangeForm = YAMLText(
        "a duration or a range of durations",
        pattern: "\(Quantity.durationPattern)(\\.\\.\(Quantity.durationPattern))?",
        rule: "as in 2s or 500ms..1.5s"
    )
    static let faultForm = YAMLText(
        "a fault",
        pattern: "[a-z-]+( .+)?",
        rule: "as in \"kill @leader\" or \"cut n1 n2 --one-way\""
    )
    static let actionForm = YAMLText("the name of an action", pattern: "[a-z]+(-[a-z]+)*")
    static let kindForm = YAMLText("a kind of fault", words: FaultKind.allCases.map(\.rawValue))
    static let weight = YAMLShape.integer(0...1_000_000)
    static let limits = YAMLShape.either([
        .duration,
        .table(
            keys: YAMLText("a percentile", pattern: "p[1-9][0-9]?|max", rule: "p1 to p99, or max"),
            .duration
        ),
    ])
    static let roundRobin = "round-robin"
    static let lease = "lease"

    package static let experiment = FileKeys<Experiment, Experiment>(
        "experiment",
        "An experiment: a cluster, a workload, faults and expectations."
    ) { keys in
        keys.add(
            "apiVersion",
            .choice(["tern/v1"]),
            required: true,
            "The version of this format.",
            write: { _ in .string("tern/v1") }
        )
        keys.add(
            "kind",
            .choice(["Experiment"]),
            required: true,
            "The kind of file.",
            write: { _ in .string("Experiment") }
        )
        keys.add(
            "name",
            .text(YAMLText("a title")),
            "The title of its reports. Default: the name of this file.",
            read: { $0.title = $1.string },
            write: { $0.title.map(JSONText.string) }
        )
        keys.add(
            "description",
            .text(YAMLText("a text")),
            "A description for its reports.",
            read: { $0.summary = $1.string },
            write: { $0.summary.map(JSONText.string) }
        )
        keys.add(
            "cluster",
            .text(YAMLText("a cluster file or name")),
            required: true,
            "The cluster to run on: a path relative to this file, or the name of a"
                + " cluster file in this file's directory, in its parent, in ./clusters or"
                + " among the shipped files.",
            check: { $0.readCluster($1, &$2) },
            write: { .string($0.clusterFile) }
        )
        keys.add(
            "store",
            .text(YAMLText("a store", pattern: StoreChoice.pattern, rule: StoreChoice.rule)),
            "The store, such as etcd, etcd@3.5.24 or tern. Overrides the cluster file.",
            read: { $0.store = $1.string.flatMap(StoreChoice.init(parsing:)) },
            write: { $0.store.map { .string("\($0)") } }
        )
        keys.add(
            "flags",
            .table(
                keys: YAMLText(
                    "a flag name",
                    pattern: "([a-z][a-z0-9-]*:)?[a-z0-9]+(-[a-z0-9]+)*",
                    rule: "without its leading dashes"
                ),
                .either([.scalar, .list(.scalar, count: 1...100)])
            ),
            "Store flags for every member, which override the cluster file. On a system they reach the first service, or the one in SERVICE:NAME. Of a list, the seed chooses one value.",
            read: { $0.readFlags($1) },
            write: { JSONText.settings($0.flags.map { ($0.name, $0.values[0]) }) }
        )
        keys.add(
            "endpointCheck",
            .choice(ControlPlaneEndpoint.Check.allCases.map(\.rawValue)),
            "The health check of the apiservers, which overrides kubernetes.endpoint.check of the cluster file.",
            read: { $0.endpointCheck = $1.word() },
            write: { $0.endpointCheck.map(JSONText.word) }
        )
        keys.add(
            "settings",
            SystemDescription.settings,
            "Settings of a system's client, which override system.settings of the cluster file.",
            read: { $0.settings = $1.settings(ClientSetting.init) },
            write: { JSONText.settings($0.settings.map { ($0.name, $0.value) }) }
        )
        keys.add(
            "data",
            .text(YAMLText("a snapshot file or a size")),
            "The initial data: a snapshot file, relative to this file, or a size. Overrides the cluster file.",
            read: { experiment, value in
                experiment.data = value.string.map { InitialData($0, in: experiment.path(".")) }
            },
            write: { $0.data.map { .string($0.argument) } }
        )
        keys.add(
            "workload",
            .either([Experiment.workloadShape, .choice([Experiment.noWorkload])]),
            "The client workload, or none to test only a program on a system.",
            check: { $0.readWorkload($1, &$2) },
            write: { $0.workloadDocument }
        )
        keys.add(
            "rate",
            .number(0.1...1_000_000),
            "Operations started per second, across all clients. Default: 200.",
            read: { $0.rate = $1.number ?? $0.rate },
            write: {
                guard $0.hasWorkload else { return nil }
                return Int64(exactly: $0.rate).map(JSONText.integer) ?? .number($0.rate)
            }
        )
        keys.add(
            "clients",
            .integer(1...1_000),
            "The number of clients, each with at most one operation in flight. Default:"
                + " 6.",
            read: { $0.clients = $1.integer ?? $0.clients },
            write: { $0.hasWorkload ? .integer($0.clients) : nil }
        )
        keys.add(
            "clientTimeout",
            .duration,
            "The timeout of each request of the clients. Default: 1s.",
            check: { $0.clientTimeout = $1.length(of: "timeout", &$2) },
            write: { $0.clientTimeout.map(JSONText.span) }
        )
        keys.add(
            "canary",
            .boolean,
            "Whether the lab sends a small write and a read to each member every 100 ms, to measure outages. Default: true, except with your own workload.",
            read: { $0.hasCanary = $1.boolean ?? $0.hasCanary },
            write: { $0.hasCanary && $0.own == nil ? nil : .boolean($0.hasCanary) }
        )
        keys.add(
            "audit",
            .boolean,
            "Whether the lab also checks member lists, alarms, health, versions and permissions, as tern explore does. The results change no verdict. Default: false.",
            read: { $0.isAudited = $1.boolean ?? false },
            write: { $0.isAudited ? .boolean(true) : nil }
        )
        keys.add(
            "clientPinning",
            .either([
                .choice([Self.roundRobin]),
                .list(.text(ClusterDescription.memberNameForm), count: 1...1_000),
            ]),
            "The assignment of clients to members: round-robin over all members, or over"
                + " a list of members. Default: round-robin.",
            read: { $0.readPinning($1) },
            write: { $0.pinning.map(JSONText.strings) ?? .string(Self.roundRobin) }
        )
        keys.add(
            "duration",
            .duration,
            "The duration of the load, after which all faults are healed. Default: 30s.",
            check: { $0.duration = $1.length(of: "run", &$2) ?? $0.duration },
            write: { .span($0.duration) }
        )
        keys.add(
            "seed",
            .either([
                .integer(0...Int.max),
                .text(
                    YAMLText(
                        "a seed in quotes",
                        pattern: "[0-9]{1,20}",
                        rule: "at most 20 digits"
                    )
                ),
            ]),
            "The seed of all random choices. Default: randomly generated for each run,"
                + " and printed.",
            check: { $0.seed = $1.seed(&$2) },
            write: { $0.seed.map { Int64(exactly: $0).map(JSONText.integer) ?? .string("\($0)") } }
        )
        keys.add(
            "schedule",
            .either([.list(Self.step.shape, count: 0...10_000), .choice(["assessment"])]),
            "A list of faults, which may overlap, or assessment for a list that is fitted to the cluster. Mutually exclusive with nemesis.",
            write: { .array($0.steps.map(Self.step.document)) }
        )
        keys.add(
            "sequential",
            .boolean,
            "Whether each step waits until the cluster has recovered from the one before it, which lengthens the load. Default: false.",
            read: { $0.isSequential = $1.boolean ?? false },
            write: { $0.isSequential ? .boolean(true) : nil }
        )
        keys.add(
            "nemesis",
            .either([Self.nemesis.shape, .choice(["standard"])]),
            "Settings for randomly generated faults, or standard for a dense mix of kills, pauses, partitions and clock jumps. Mutually exclusive with schedule."
        )
        keys.add(
            "program",
            Self.program.shape,
            "A program that runs during the faults.",
            check: { $0.readPrograms([$1], &$2) },
            write: { $0.programs.count == 1 ? Self.program.document($0.programs[0]) : nil }
        )
        keys.add(
            "programs",
            .list(Self.program.shape, count: 1...32),
            "Several programs. Each starts when the one before it is ready.",
            check: { $0.readPrograms($1.items, &$2) },
            write: { $0.programs.count > 1 ? .array($0.programs.map(Self.program.document)) : nil }
        )
        keys.add(
            "election",
            .text(YAMLText("a key or a prefix", pattern: ".+")),
            "The key or prefix in etcd of your program's election or lock. The lab watches it to find @holder and to time takeovers.",
            read: { $0.election = $1.string },
            write: { $0.election.map(JSONText.string) }
        )
        keys.add(
            "expectations",
            Self.expectations.shape,
            "The guarantees and limits that the run is checked against.",
            check: { $0.readExpectations($1, &$2) },
            write: { Self.expectations.document($0.expectations) }
        )
    }

    static let workload = FileKeys<WorkloadOptions, WorkloadOptions>(
        "workload",
        "The client workload."
    ) { keys in
        keys.add(
            "kind",
            .choice(WorkloadOptions.Kind.allCases.map(\.rawValue)),
            "register: reads, writes and compare-and-set on a few keys; kubernetes:"
                + " guarded updates, paginated lists and watches; watch: writes, and various"
                + " watches that resume after disconnections; lease: short-lived leases with"
                + " attached keys; users: reads and writes by users while their roles are"
                + " granted and revoked; transactions: multi-key and nested transactions, and"
                + " reads at past and compacted revisions; lock: locks and elections with fenced"
                + " writes; api: objects of the Kubernetes API, through the cluster's apiservers; set: adds to sets and reads of them, on a system; append: transactions that read lists and append to them; own: the requests of your generator, judged by your checker, on a system. Default: register.",
            read: { $0.kind = $1.word() ?? $0.kind },
            write: { .word($0.kind) }
        )
        keys.add(
            "mix",
            .list(.choice(WorkloadOptions.Kind.mixable.map(\.rawValue)), count: 1...5),
            "More workloads; the clients take kind and these in turn.",
            read: { $0.mix = $1.items.compactMap { $0.word() } },
            write: { $0.mix.map { .strings($0.map(\.rawValue)) } }
        )
        keys.add(
            "compactNewest",
            .boolean,
            "Whether every compaction of the workload watch is at the newest revision. Default: false.",
            read: { $0.compactsNewest = $1.boolean },
            write: { $0.compactsNewest.map(JSONText.boolean) }
        )
        keys.add(
            "watchAhead",
            .integer(1...1_000_000),
            "The most revisions by which a watch of the workload watch starts in the future. Default: 20.",
            read: { $0.watchAhead = $1.integer },
            write: { $0.watchAhead.map { .integer($0) } }
        )
        keys.add(
            "sharedStream",
            .boolean,
            "Whether all watches of a client share one stream. Default: false.",
            read: { $0.sharesStream = $1.boolean },
            write: { $0.sharesStream.map(JSONText.boolean) }
        )
        keys.add(
            "readDelay",
            .duration,
            "The time that every second client waits after each message of a watch. Default: none.",
            read: { $0.readDelay = $1.nanoseconds },
            write: { $0.readDelay.map(JSONText.span) }
        )
        keys.add(
            "membership",
            .boolean,
            "Whether another client adds and removes a learner that never starts, and checks the member lists. Default: false.",
            read: { $0.changesMembers = $1.boolean },
            write: { $0.changesMembers.map(JSONText.boolean) }
        )
        keys.add(
            "keys",
            .integer(1...1_000_000),
            "The number of keys; for lock, of locks and elections. Default: 10.",
            read: { $0.keys = $1.integer ?? $0.keys },
            write: { .integer($0.keys) }
        )
        keys.add(
            "writesPerKey",
            .integer(1...1_000),
            "The number of writes to a set or a list after which a new key replaces it. Default: 100 for a set, and 8 for a list.",
            read: { $0.writesPerKey = $1.integer },
            write: { $0.writesPerKey.map { .integer($0) } }
        )
        keys.add(
            "valueSize",
            .integer(1...1_000_000),
            "The length of a value in bytes. Default: 16.",
            read: { $0.valueSize = $1.integer ?? $0.valueSize },
            write: { .integer($0.valueSize) }
        )
        keys.add(
            "reads",
            .choice(WorkloadOptions.Reads.allCases.map(\.rawValue)),
            "The consistency level of reads. Default: linearizable.",
            read: { $0.reads = $1.word() ?? $0.reads },
            write: { .word($0.reads) }
        )
        keys.add(
            "weights",
            .table(keys: Self.actionForm, Self.weight),
            "The relative frequency of each action. Omitted actions keep their default.",
            read: {
                $0.weights = $1.entries.map {
                    WorkloadOptions.Weight($0.key, $0.value.integer ?? 0)
                }
            },
            write: {
                $0.weights.isEmpty
                    ? nil : .object($0.weights.map { ($0.action, JSONText.integer($0.weight)) })
            }
        )
        keys.add(
            "pageSize",
            .integer(1...10_000),
            "The maximum number of keys in a page of a list with kubernetes, or in its first page with api. Default: 5.",
            read: { $0.pageSize = $1.integer ?? $0.pageSize },
            write: { .integer($0.pageSize) }
        )
        keys.add(
            "watchers",
            .integer(1...100),
            "The number of open watches per client; watch only. Default: 3.",
            read: { $0.watchers = $1.integer ?? $0.watchers },
            write: { .integer($0.watchers) }
        )
        keys.add(
            "ttl",
            .integer(1...100_000),
            "The minimum lease TTL in seconds; lease and lock only. Default: 2.",
            read: { $0.ttl = $1.integer ?? $0.ttl },
            write: { .integer($0.ttl) }
        )
    }

    static let program = FileKeys<Program, Program>(
        "program",
        "A program that runs during the faults."
    ) { keys in
        keys.include(ServiceDescription.service(isDependency: false), at: \Program.service)
        keys.add(
            "instances",
            .integer(1...Program.instancesMax),
            "The number of instances, named app1, app2 and so on. Default: 1.",
            read: { $0.count = $1.integer ?? 1 },
            write: { .integer($0.count) }
        )
        keys.add(
            "wait",
            .duration,
            "The time after the recovery in which it must exit by itself. By default, it gets SIGTERM.",
            read: { $0.wait = $1.nanoseconds },
            write: { $0.wait.map(JSONText.span) }
        )
        keys.add(
            "service",
            .boolean,
            "Whether it is meant to run until the lab stops it, unlike a test suite. Default: false.",
            read: { $0.isService = $1.boolean ?? false },
            write: { $0.isService ? .boolean(true) : nil }
        )
    }

    static let step = FileKeys<ScheduledFault?, ScheduledFault>(
        "step",
        "One fault of a schedule."
    ) { keys in
        keys.add(
            "at",
            .duration,
            required: true,
            "The start time, from the start of the load.",
            read: { if let time = $1.nanoseconds { $0?.at = time } else { $0 = nil } },
            write: { .span($0.at) }
        )
        keys.add(
            "fault",
            .text(Self.faultForm),
            required: true,
            "The fault, in command-line syntax, such as \"isolate @leader\".",
            check: {
                if let fault = $1.parsed(&$2, by: { try Fault(parsing: $0) }) {
                    $0?.fault = fault
                } else {
                    $0 = nil
                }
            },
            write: { .string($0.fault.description) }
        )
        keys.add(
            "when",
            .text(YAMLText("a condition")),
            "The event to wait for after the start time: \(FaultCondition.Activity.allCases.map(\.rawValue).joined(separator: ", ")), \"after ACTION\" of the workload, or log \"TEXT\" for a new line of a log. Its member is the target @trigger.",
            check: { step, value, problems in
                step?.condition = value.parsed(&problems) { try FaultCondition(parsing: $0) }
            },
            write: { $0.condition.map { .string($0.description) } }
        )
        keys.add(
            "for",
            .either([.choice([Self.lease]), .duration]),
            "The duration, or lease to outlast the lease of your program's holder. Default: until the load ends.",
            check: { step, value, problems in
                let outlastsLease = value.string == Self.lease
                step?.outlastsLease = outlastsLease ? true : nil
                step?.duration =
                    outlastsLease
                    ? ScheduledFault.leaseTimeMin : value.length(of: "fault", &problems)
            },
            write: {
                $0.outlastsLease == true ? .string(Self.lease) : $0.duration.map(JSONText.span)
            }
        )
        keys.add(
            "seed",
            .text(YAMLText("a seed", pattern: "[0-9]{1,20}", rule: "at most 20 digits")),
            "The seed of the fault's random targets, such as @any. Default: derived from the run's seed.",
            check: { $0?.seed = $1.seed(&$2) },
            write: { $0.seed.map { .string("\($0)") } }
        )
        keys.add(
            "optional",
            .boolean,
            "Whether to skip the fault if it cannot apply, as when there is no leader, its member is down,"
                + " or its condition is never met. Default: false, which makes such a run inconclusive.",
            read: { $0?.isOptional = $1.boolean ?? false },
            write: { $0.isOptional ? .boolean(true) : nil }
        )
        keys.add(
            "duringFaults",
            .boolean,
            "Whether a change of a system's members or version starts while other members are down or cut off. Default: false, which waits for them.",
            read: { $0?.isDuringFaults = $1.boolean },
            write: { $0.isDuringFaults.map(JSONText.boolean) }
        )
    }

    static let nemesis = FileKeys<Nemesis, Nemesis>(
        "nemesis",
        "Settings for randomly generated faults."
    ) { keys in
        keys.add(
            "weights",
            .table(keys: Self.kindForm, Self.weight),
            required: true,
            "The relative frequency of each fault kind.",
            check: { $0.readWeights($1, &$2) }
        )
        keys.add(
            "interval",
            .text(Self.rangeForm),
            "The time between the starts of two faults. Default: 2s..6s.",
            check: { $0.interval = $1.range(&$2) ?? $0.interval }
        )
        keys.add(
            "duration",
            .text(Self.rangeForm),
            "The duration of a fault. Default: 2s..8s.",
            check: { $0.duration = $1.range(&$2) ?? $0.duration }
        )
        keys.add(
            "durations",
            .table(keys: Self.kindForm, .text(Self.rangeForm)),
            "Durations for individual fault kinds, overriding the general duration.",
            check: {
                for (index, choice) in $0.choices.enumerated() {
                    $0.choices[index].duration = $1[choice.kind.rawValue]?.range(&$2)
                }
            }
        )
        keys.add(
            "overlap",
            .integer(1...100),
            "The maximum number of concurrent faults. Default: 2.",
            read: { $0.overlap = $1.integer ?? $0.overlap }
        )
        keys.add(
            "crashPoints",
            .list(.text(YAMLText("a crash point")), count: 1...1_000),
            "The crash points from which kills, pauses and delays choose, such as \"@wal\". The entry \"none\" stands for no point.",
            check: {
                $0.crashPoints = $1.choices(nilFor: "none", &$2) { try CrashPoint(parsing: $0) }
            }
        )
        keys.add(
            "targets",
            .list(.text(YAMLText("a target")), count: 1...1_000),
            "The targets from which each fault chooses: members, @apps, @holder, or the name of an instance or a dependency. Default: members.",
            check: { $0.targets = $1.choices(nilFor: "members", &$2) { try Target(parsing: $0) } }
        )
        keys.add(
            "quiet",
            .duration,
            "The fault-free period at the end of the load. Default: 5s.",
            read: { $0.quiet = $1.nanoseconds ?? $0.quiet }
        )
    }

    static let expectations = FileKeys<Expectations, Expectations>(
        "expectations",
        "The guarantees and limits that the run is checked against."
    ) { keys in
        keys.add(
            "linearizable",
            .boolean,
            "Whether all operations, including every read, must be linearizable."
                + " Default: true.",
            read: { $0.linearizable = $1.boolean ?? $0.linearizable },
            write: { $0.linearizable && $0.isolation != nil ? nil : .boolean($0.linearizable) }
        )
        keys.add(
            "isolation",
            .choice(IsolationLevel.allCases.map(\.rawValue)),
            "The isolation level that transactions on lists must meet, in place of linearizable. Default: strict, which is strict serializability.",
            read: { $0.isolation = $1.word() },
            write: { $0.isolation.map { .word($0) } }
        )
        keys.add(
            "allowDuplicates",
            .boolean,
            "Whether a read may return an element more than once; workload set only. Default: true only if linearizable is false.",
            read: { $0.allowDuplicates = $1.boolean },
            write: { $0.allowDuplicates.map(JSONText.boolean) }
        )
        keys.add(
            "watch",
            .boolean,
            "Whether watches must meet their guarantees: filter, ordered, unique, atomic, reliable,"
                + " resumable, bookmarkable, prev_kv. Default: true if the workload has watches.",
            read: { $0.watch = $1.boolean ?? $0.watch },
            write: { .boolean($0.watch) }
        )
        keys.add(
            "lease",
            .boolean,
            "Whether leases must meet their guarantees: no early expiry, no keys left afterwards."
                + " Default: true if the workload has leases.",
            read: { $0.lease = $1.boolean ?? $0.lease },
            write: { .boolean($0.lease) }
        )
        keys.add(
            "users",
            .boolean,
            "Whether requests must be allowed or denied according to the users'"
                + " permissions; workload users only. Default: true.",
            read: { $0.users = $1.boolean ?? $0.users },
            write: { .boolean($0.users) }
        )
        keys.add(
            "lostAcks",
            .integer(0...Int.max),
            "The maximum number of lost acknowledged writes. Default: 0.",
            read: { $0.lostAcks = $1.integer ?? $0.lostAcks },
            write: { $0.lostAcks.map(JSONText.integer) }
        )
        keys.add(
            "exitStatus",
            .integer(0...255),
            "The status with which the program must exit. Default: 0.",
            read: { $0.exitStatus = $1.integer },
            write: { $0.exitStatus.map(JSONText.integer) }
        )
        keys.add(
            "exclusive",
            .boolean,
            "Whether it is a violation if a holder in the program acts after a later one. Default: false.",
            read: { $0.exclusive = $1.boolean ?? false },
            write: { $0.exclusive ? .boolean(true) : nil }
        )
        keys.add(
            "takeoverWithin",
            .duration,
            "The maximum time from a fault on your program's holder until it has a working holder again.",
            check: { $0.takeoverWithin = $1.length(of: "limit", &$2) },
            write: { $0.takeoverWithin.map(JSONText.span) }
        )
        keys.add(
            "convergesWithin",
            .duration,
            "The longest time without a fault in which a program may report an old value, or leave its key unregistered. Default: 15s.",
            check: { $0.convergesWithin = $1.length(of: "limit", &$2) },
            write: { $0.convergesWithin.map(JSONText.span) }
        )
        keys.add(
            "forbiddenLogs",
            LogTextDescription.list,
            "Texts or patterns that no line of a member's log may contain.",
            check: { $0.forbiddenLogs = LogTextDescription.read($1, &$2) },
            write: { LogTextDescription.document($0.forbiddenLogs) }
        )
        keys.add(
            "requiredLogs",
            LogTextDescription.list,
            "Texts or patterns that some member must log after the load began, or the run is Inconclusive. A search needs each in only one run.",
            check: { $0.requiredLogs = LogTextDescription.read($1, &$2) },
            write: { LogTextDescription.document($0.requiredLogs) }
        )
        keys.add(
            "newLeaderWithin",
            Self.limits,
            "The maximum time from the loss of a leader to a leader in a higher term, or limits by percentile.",
            read: { $0.newLeaderWithin = $0.readLimits(.newLeaderWithin, $1) },
            write: { $0.limits(.newLeaderWithin, max: $0.newLeaderWithin) }
        )
        keys.add(
            "leaderOverlap",
            .duration,
            "The longest time for which two members of one service may both claim to lead; 0s allows no overlap.",
            read: { $0.leaderOverlap = $1.duration?.nanoseconds },
            write: { $0.leaderOverlap.map(JSONText.span) }
        )
        keys.add(
            "writeOutage",
            Self.limits,
            "The maximum time without an acknowledged write during the load, or limits by percentile.",
            read: { $0.writeOutage = $0.readLimits(.writeOutage, $1) },
            write: { $0.limits(.writeOutage, max: $0.writeOutage) }
        )
        keys.add(
            "recoveryWithin",
            .duration,
            "The maximum time from the end of a step until writes are acknowledged and each member that it hit is back.",
            check: { $0.recoveryWithin = $1.length(of: "limit", &$2) },
            write: { $0.recoveryWithin.map(JSONText.span) }
        )
        keys.add(
            "elections",
            .integer(0...Int.max),
            "The maximum number of elections during the load.",
            read: { $0.elections = $1.integer },
            write: { $0.elections.map(JSONText.integer) }
        )
        keys.add(
            "services",
            .list(.text(YAMLText("the name of a service")), count: 1...100),
            "The services of a system to which newLeaderWithin and elections apply. Default: each with a role and one leader.",
            read: { $0.services = $1.words },
            write: { $0.services.map(JSONText.strings) }
        )
        keys.add(
            "failedRequests",
            .text(
                YAMLText(
                    "a percentage",
                    pattern: "(100|[0-9]{1,2}([.][0-9]{1,4})?)%",
                    rule: "from 0% to 100%, such as 2.5%"
                )
            ),
            "The maximum share of the load's requests that fail or time out.",
            read: { $0.failedRequests = $1.string.flatMap(FailureLimit.init) },
            write: { $0.failedRequests.map { .string($0.description) } }
        )
    }
}
