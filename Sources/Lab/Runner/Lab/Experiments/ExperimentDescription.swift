package import Clusters
import Faults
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
    static let kindForm = YAMLText(
        "a kind of fault",
        pattern: FaultKind.allCases.map(\.rawValue).joined(separator: "|"),
        rule: FaultKind.allCases.map(\.rawValue).joined(separator: ", ")
    )
    static let weight = YAMLShape.integer(0...1_000_000)
    static let limits = YAMLShape.either([
        .duration,
        .table(
            keys: YAMLText("a percentile", pattern: "p[1-9][0-9]?|max", rule: "p1 to p99, or max"),
            .duration
        ),
    ])
    static let roundRobin = "round-robin"

    package static let experiment = YAMLObject(
        "experiment",
        "An experiment: a cluster, a workload, faults and expectations.",
        [
            YAMLField(
                "apiVersion",
                .choice(["tern/v1"]),
                required: true,
                "The version of this format."
            ),
            YAMLField(
                "kind",
                .choice(["Experiment"]),
                required: true,
                "The kind of file."
            ),
            YAMLField(
                "cluster",
                .text(YAMLText("a cluster file or name")),
                required: true,
                "The cluster to run on: a path relative to this file, or the name of a"
                    + " cluster file in this file's directory, in its parent, in ./clusters or"
                    + " among the shipped files."
            ),
            YAMLField(
                "store",
                .choice(StoreKind.allCases.map(\.rawValue)),
                "The store kind. Overrides the cluster file."
            ),
            YAMLField(
                "flags",
                .table(
                    keys: ClusterDescription.flagNameForm,
                    .either([.scalar, .list(.scalar, count: 1...100)])
                ),
                "Store flags for every member, which override the cluster file. Of a list, the seed chooses one value."
            ),
            YAMLField("workload", .object(Self.workload), "The client workload."),
            YAMLField(
                "rate",
                .number(0.1...1_000_000),
                "Operations started per second, across all clients. Default: 200."
            ),
            YAMLField(
                "clients",
                .integer(1...1_000),
                "The number of clients, each with at most one operation in flight. Default:"
                    + " 6."
            ),
            YAMLField(
                "clientPinning",
                .either([
                    .choice([Self.roundRobin]),
                    .list(.text(ClusterDescription.memberNameForm), count: 1...1_000),
                ]),
                "The assignment of clients to members: round-robin over all members, or over"
                    + " a list of members. Default: round-robin."
            ),
            YAMLField(
                "duration",
                .duration,
                "The duration of the load, after which all faults are healed. Default: 30s."
            ),
            YAMLField(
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
                    + " and printed."
            ),
            YAMLField(
                "schedule",
                .list(.object(Self.step), count: 0...10_000),
                "An explicit list of faults, which may overlap. Mutually exclusive with"
                    + " nemesis."
            ),
            YAMLField(
                "nemesis",
                .object(Self.nemesis),
                "Settings for randomly generated faults. Mutually exclusive with schedule."
            ),
            YAMLField("program", .object(Self.program), "A program that runs during the faults."),
            YAMLField(
                "expectations",
                .object(Self.expectations),
                "The guarantees and limits that the run is checked against."
            ),
        ]
    )

    static let workload = YAMLObject(
        "workload",
        "The client workload.",
        [
            YAMLField(
                "kind",
                .choice(WorkloadOptions.Kind.allCases.map(\.rawValue)),
                "register: reads, writes and compare-and-set on a few keys; kubernetes:"
                    + " guarded updates, paginated lists and watches; watch: writes, and various"
                    + " watches that resume after disconnections; lease: short-lived leases with"
                    + " attached keys; users: reads and writes by users while their roles are"
                    + " granted and revoked; transactions: multi-key and nested transactions, and"
                    + " reads at past and compacted revisions; lock: locks and elections with fenced"
                    + " writes. Default: register."
            ),
            YAMLField(
                "keys",
                .integer(2...1_000_000),
                "The number of keys; for lock, of locks and elections. Default: 10."
            ),
            YAMLField(
                "valueSize",
                .integer(1...1_000_000),
                "The length of a value in bytes. Default: 16."
            ),
            YAMLField(
                "reads",
                .choice(WorkloadOptions.Reads.allCases.map(\.rawValue)),
                "The consistency level of reads. Default: linearizable."
            ),
            YAMLField(
                "weights",
                .table(keys: Self.actionForm, Self.weight),
                "The relative frequency of each action. Omitted actions keep their default."
            ),
            YAMLField(
                "pageSize",
                .integer(1...10_000),
                "The maximum number of keys in a page of a list; kubernetes only. Default: 5."
            ),
            YAMLField(
                "watchers",
                .integer(1...100),
                "The number of open watches per client; watch only. Default: 3."
            ),
            YAMLField(
                "ttl",
                .integer(1...100_000),
                "The minimum lease TTL in seconds; lease and lock only. Default: 2."
            ),
        ]
    )

    static let program = YAMLObject(
        "program",
        "A program that runs during the faults.",
        [
            YAMLField(
                "command",
                .list(.scalar, count: 1...10_000),
                "The program and its arguments. A command after -- overrides it."
            ),
            YAMLField(
                "instances",
                .integer(1...Program.instancesMax),
                "The number of instances, named app1, app2 and so on. Default: 1."
            ),
            YAMLField(
                "directory",
                .text(YAMLText("a directory")),
                "The working directory, relative to this file. Default: this file's."
            ),
            YAMLField(
                "wait",
                .duration,
                "The time after the recovery in which it must exit by itself. By default, it gets SIGTERM."
            ),
        ]
    )

    static let step = YAMLObject(
        "step",
        "One fault of a schedule.",
        [
            YAMLField(
                "at",
                .duration,
                required: true,
                "The start time, from the start of the load."
            ),
            YAMLField(
                "fault",
                .text(Self.faultForm),
                required: true,
                "The fault, in command-line syntax, such as \"isolate @leader\"."
            ),
            YAMLField("for", .duration, "The duration. Default: until the load ends."),
            YAMLField(
                "seed",
                .text(YAMLText("a seed", pattern: "[0-9]{1,20}", rule: "at most 20 digits")),
                "The seed of the fault's random targets, such as @any. Default: derived from the run's seed."
            ),
            YAMLField(
                "optional",
                .boolean,
                "Whether to skip the fault if it targets the leader and there is no leader at"
                    + " that time. Default: false, which makes such a run inconclusive."
            ),
        ]
    )

    static let nemesis = YAMLObject(
        "nemesis",
        "Settings for randomly generated faults.",
        [
            YAMLField(
                "weights",
                .table(keys: Self.kindForm, Self.weight),
                required: true,
                "The relative frequency of each fault kind."
            ),
            YAMLField(
                "interval",
                .text(Self.rangeForm),
                "The time between the starts of two faults. Default: 2s..6s."
            ),
            YAMLField(
                "duration",
                .text(Self.rangeForm),
                "The duration of a fault. Default: 2s..8s."
            ),
            YAMLField(
                "durations",
                .table(keys: Self.kindForm, .text(Self.rangeForm)),
                "Durations for individual fault kinds, overriding the general duration."
            ),
            YAMLField(
                "overlap",
                .integer(1...100),
                "The maximum number of concurrent faults. Default: 2."
            ),
            YAMLField(
                "crashPoints",
                .list(.text(YAMLText("a crash point")), count: 1...1_000),
                "The crash points from which kills and pauses choose, such as \"@wal\". The entry \"none\" stands for no point."
            ),
            YAMLField(
                "quiet",
                .duration,
                "The fault-free period at the end of the load. Default: 5s."
            ),
        ]
    )

    static let expectations = YAMLObject(
        "expectations",
        "The guarantees and limits that the run is checked against.",
        [
            YAMLField(
                "linearizable",
                .boolean,
                "Whether all operations, including every read, must be linearizable."
                    + " Default: true."
            ),
            YAMLField(
                "watch",
                .boolean,
                "Whether watches must meet their guarantees: filter, ordered, unique, atomic, reliable,"
                    + " resumable, bookmarkable, prev_kv. Default: true if the workload has watches."
            ),
            YAMLField(
                "lease",
                .boolean,
                "Whether leases must meet their guarantees: no early expiry, no keys left afterwards."
                    + " Default: true if the workload has leases."
            ),
            YAMLField(
                "users",
                .boolean,
                "Whether requests must be allowed or denied according to the users'"
                    + " permissions; workload users only. Default: true."
            ),
            YAMLField(
                "lostAcks",
                .integer(0...Int.max),
                "The maximum number of lost acknowledged writes. Default: 0."
            ),
            YAMLField(
                "exitStatus",
                .integer(0...255),
                "The status with which the program must exit. Default: 0."
            ),
            YAMLField(
                "exclusive",
                .boolean,
                "Whether it is a violation if a holder in the program acts after a later one. Default: false."
            ),
            YAMLField(
                "newLeaderWithin",
                Self.limits,
                "The maximum time from the loss of a leader to a leader in a higher term, or limits by percentile."
            ),
            YAMLField(
                "writeOutage",
                Self.limits,
                "The maximum time without an acknowledged write during the load, or limits by percentile."
            ),
            YAMLField(
                "failedRequests",
                .text(
                    YAMLText(
                        "a percentage",
                        pattern: "(100|[0-9]{1,2}([.][0-9]{1,4})?)%",
                        rule: "from 0% to 100%, such as 2.5%"
                    )
                ),
                "The maximum share of the load's requests that fail or time out."
            ),
        ]
    )
}
