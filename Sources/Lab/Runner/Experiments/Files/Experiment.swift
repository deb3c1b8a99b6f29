import YAMLFiles
package import ClusterModel
package import Faults
package import Verdicts
package import Workloads

/// What to run, with every value drawn or derived that its file left open.
package struct Experiment: Sendable, Hashable {
    /// Its name: that of its file, without the suffix.
    package var name: String
    /// The file it was read from, as the user named it.
    package var file: String
    /// The cluster file, as a path that can be opened from here.
    package var clusterFile: String
    /// The kind of store that wins over the cluster file's.
    package var store: StoreChoice?
    package var flags: [Flag] = []
    /// The settings of a system's client; all of them once it is adapted to its cluster.
    package var settings: [ClientSetting] = []
    /// The initial data that overrides the cluster file's.
    package var data: InitialData?
    /// The title and the description of its reports.
    package var title: String?
    package var summary: String?
    /// The timeout of the clients' requests, in nanoseconds; nil for the default.
    package var clientTimeout: Int64?
    /// Whether the canary's requests go beside the workload's.
    package var hasCanary = true
    /// The health check of the control plane's endpoint, which overrides the cluster file.
    package var endpointCheck: ControlPlaneEndpoint.Check?
    /// Whether the lab also checks the guarantees that operators rely on, which changes no verdict.
    package var isAudited = false
    /// Whether each step waits until the cluster has recovered from the one before it.
    package var isSequential = false
    package var workload = WorkloadOptions()
    /// Nil unless the workload's kind is `own`.
    package var own: OwnWorkload?
    /// False if only the user's programs send requests.
    package var hasWorkload = true
    /// Whether the requests go to etcd's API, as opposed to a client program.
    package var hasEtcdAPI = true
    /// How many operations the clients together begin in a second.
    package var rate: Double = 200
    package var clients = 6
    /// The members that clients are pinned to, in turn; nil for all members.
    package var pinning: [String]?
    /// How long the clients work, in nanoseconds.
    package var duration: Int64 = 30_000_000_000
    /// The seed that everything is drawn from; nil until it is drawn.
    package var seed: UInt64?
    package var disturbance = Disturbance.none
    /// The store that an assessment upgrades to.
    package var upgradeTarget: MemberStore?
    package var expectations = Expectations()
    package var programs: [Program] = []
    /// The key or prefix of the programs' election or lock, which the lab watches.
    package var election: String?
    /// The changes that the lab has made to it, a sentence each.
    package var notes: [String] = []

    /// What happens to the cluster, before and after it is drawn.
    package enum Disturbance: Sendable, Hashable {
        case none
        case schedule(FaultSchedule)
        case nemesis(Nemesis)
        /// The schedule is yet to be derived from the cluster.
        case assessment
    }

    /// Where its file names members, in the order of the file.
    var mentions: [Mention] = []

    /// A place of the file that names a member, which only the cluster can tell to exist.
    struct Mention: Sendable, Hashable {
        var member: String
        /// What names it, as the beginning of a sentence.
        var subject: String
        var position: SourcePosition
        /// Whether it may also name a dependency or a program's instance, as a fault may.
        var allowsAnyProcess = true
    }

    package init(name: String, file: String, clusterFile: String) {
        self.name = name
        self.file = file
        self.clusterFile = clusterFile
    }

    package var timeout: Duration { .nanoseconds(self.clientTimeout ?? 1_000_000_000) }

    /// Whether it is an assessment, or has at least two minutes of load.
    package var isLong: Bool { self.disturbance == .assessment || self.duration >= 120_000_000_000 }

    /// Whether the load goes on until its steps have finished, however long they take.
    package var extendsLoad: Bool {
        self.isSequential || self.steps.contains { $0.isDuringFaults == true }
    }

    /// The length of the load, for people.
    package var durationText: String {
        let waits = self.extendsLoad && !self.steps.isEmpty
        return SpanText.print(self.duration) + (waits ? " plus recovery time" : "")
    }

    package var nemesis: Nemesis? {
        if case .nemesis(let nemesis) = self.disturbance { nemesis } else { nil }
    }

    /// The schedule for these members; the same seed gives the same one.
    package func schedule(members: [String], seed: UInt64) -> FaultSchedule {
        switch self.disturbance {
        case .none, .assessment: FaultSchedule([])
        case .schedule(let schedule): schedule
        case .nemesis(let nemesis):
            nemesis.schedule(members: members, length: self.duration, seed: seed)
        }
    }

    /// The expectations of a run: the declared ones, and that a tenth of the planned requests were
    /// acknowledged, or a hundred operations, whichever is less.
    package var effectiveExpectations: Expectations {
        var expectations = self.expectations
        // The board's workload has no final reads, and no end at which to prove anything.
        expectations.progress = expectations.lostAcks != nil || self.own != nil
        expectations.adoptReadRules(of: self.workload)
        let asked = self.rate * Double(self.duration) / 1e9
        expectations.operationsMin = self.hasWorkload ? max(1, min(100, Int(asked / 10))) : 0
        return expectations
    }
}

extension Experiment {
    /// The faults of a resolved experiment.
    package var steps: [ScheduledFault] {
        get { if case .schedule(let schedule) = self.disturbance { schedule.steps } else { [] } }
        set { self.disturbance = .schedule(FaultSchedule(newValue)) }
    }
}
