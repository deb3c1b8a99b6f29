import Basics
import ClusterModel
import Faults
import Histories
import YAMLFiles

/// The key `promises` of a system.
enum PromisesDescription {
    static let promises = FileKeys<Promises, Promises>(
        "promises",
        "The claims of a system."
    ) { keys in
        keys.add(
            "linearizable",
            .boolean,
            "Whether every read sees all earlier writes; false allows stale reads. Default: true.",
            read: { $0.isLinearizable = $1.boolean ?? $0.isLinearizable },
            write: { .boolean($0.isLinearizable) }
        )
        keys.add(
            "workloads",
            .list(.text(YAMLText("a workload")), count: 1...10),
            "The workloads that the client can perform. Default: [set].",
            read: { $0.workloads = $1.words },
            write: { .strings($0.workloads) }
        )
        keys.add(
            "isolation",
            .choice(IsolationLevel.allCases.map(\.rawValue)),
            "The level of its transactions, which the workload append needs.",
            read: { $0.isolation = $1.string },
            write: { $0.isolation.map(JSONText.string) }
        )
        keys.add(
            "failoverTime",
            .duration,
            "The longest time in which a lost leader is replaced, which sets the length of faults. Default: 10s.",
            check: { promises, value, problems in
                guard let time = value.duration else { return }
                if (.seconds(1) ... .seconds(600)).contains(time) {
                    promises.failoverTime = time
                } else {
                    problems.append(
                        value.problem("expected a time from 1s to 10m, found \(value.text)")
                    )
                }
            },
            write: { .string(SpanText.whole($0.failoverTime)) }
        )
    }
}
