import Faults
import Workloads

/// The choices of a run that concentrates on one part of the store.
///
/// Independent draws seldom combine the requests, flags and faults that reach the same code.
struct SearchFocus {
    var group: CrashPointGroup?
    var workloads: [WorkloadOptions.Kind] = [
        .register, .register, .kubernetes, .watch, .lease,
    ]
    /// The actions that are frequent.
    var actions: [String] = []
    /// The flags that are always set.
    var flags: Set<String> = []
    /// The sets of kinds from which a run starts, before it adds others.
    var faults: [[FaultKind]]
    var activities: [FaultCondition.Activity] = []
    var needsPeers = false

    /// The choices of a run without a focus.
    static let broad = Self(
        workloads: [.register, .kubernetes, .watch, .watch, .lease, .transactions, .lock],
        faults: [[], [], [.kill], [.pause], [.isolate]],
        activities: [.campaigning]
    )

    static func on(_ group: CrashPointGroup) -> Self {
        var focus =
            switch group {
            case .wal:
                Self(faults: [[.kill], [.powerLoss], [.powerLoss, .slowDisk], [.failedSync]])
            case .apply:
                Self(
                    actions: ["write", "put", "update"],
                    faults: [[.kill], [.kill], [.kill, .delay]]
                )
            case .backend:
                Self(
                    flags: ["backend-batch-limit"],
                    faults: [[.kill], [.powerLoss], [.delay]]
                )
            case .compaction:
                Self(
                    workloads: [.watch],
                    actions: ["compact", "delete"],
                    flags: ["experimental-compaction-batch-limit", "backend-batch-interval"],
                    faults: [[.kill], [.kill], [.kill, .delay]],
                    activities: [.compacting]
                )
            case .defrag:
                Self(
                    flags: ["backend-batch-interval"],
                    faults: [
                        [.kill, .defrag], [.kill, .defrag], [.delay, .defrag],
                        [.fullDisk, .defrag], [.failedSync, .defrag],
                    ],
                    activities: [.defragmenting]
                )
            case .snapshot:
                Self(
                    workloads: [.watch, .watch, .watch, .lease, .register],
                    actions: ["watch"],
                    flags: ["snapshot-count", "experimental-snapshot-catchup-entries"],
                    faults: [[.kill], [.powerLoss], [.replace]],
                    needsPeers: true
                )
            case .watch:
                Self(
                    workloads: [.watch],
                    actions: ["watch"],
                    faults: [[.delay], [.delay], [.kill], [.pause, .isolate]]
                )
            case .read:
                Self(
                    workloads: [.register],
                    actions: ["read"],
                    faults: [
                        [.pause], [.pause, .slow], [.pause, .blackhole],
                        [.delay, .isolate, .moveLeader],
                    ],
                    activities: [.campaigning],
                    needsPeers: true
                )
            case .lease:
                Self(
                    workloads: [.lease, .lease, .lock],
                    actions: ["keep-alive"],
                    faults: [[.pause], [.slowDisk], [.delay], [.kill, .moveLeader]],
                    needsPeers: true
                )
            }
        focus.group = group
        return focus
    }
}
