package import Faults
package import Histories
package import LabEvents

/// The faults, leaders, elections and outages of a run, derived once from its history.
///
/// Both the verdict and the reports are based on it.
package struct RunAnalysis: Sendable {
    package let history: History
    package let setup: RecordedSetup
    package var clock: LoadClock { self.history.clock }
    /// What became of each fault, by the time it was asked for.
    package let faults: [FaultRecord]
    let steps: StepTimes
    /// When the last thing happened: nanoseconds since the run's start.
    package let duration: Int64
    package let timeline: ClusterTimeline
    package let circumstances: Circumstances
    package var majority: MajorityTime { self.circumstances.majority }
    package let writes: Acknowledgements
    /// When linearizable reads were answered.
    package let reads: Acknowledgements
    /// The leader timeline of the first service.
    package let leader: LeaderTimeline
    package let firstService: ServiceLeader
    /// The further services in which a member claimed to lead, in order of name.
    package let furtherServices: [ServiceLeader]
    /// The row of each fault, in the order of `faults`.
    package private(set) var outages: [FaultOutage] = []
    /// The recoveries of the steps that disturbed the cluster and ended during the load.
    package private(set) var recoveries: [Recovery] = []
    /// The times in which the first service is known to have lost its leader, ascending.
    package let vacancies: [Election]
    package var possibleVacancies: [Election] { self.firstService.possibleVacancies }
    package var elections: [Election] { self.firstService.elections }
    package var electionResolution: Int64 { self.firstService.resolution }
    package let startLimits: [StartLimit]
    package let exits: [UnplannedExit]
    /// The failures over the whole load.
    package let failedRequests: FailedRequests
    /// See `History.startDelays`.
    package let startDelays: [Range<Int64>]
    /// The times in which the lab itself may have failed requests, ascending.
    package let excusedTimes: [Range<Int64>]
    /// The workload's requests in those times.
    package let excusedRequests: RequestCount
    /// The final comparison of the members; nil when there was none after the last restore.
    package let agreement: MemberAgreement?
    package let lateness: LabLateness
    package let program: ProgramTimeline
    package let epochs: Epochs
    package let states: ClusterStates
    package let catchUps: CatchUps
    package let claims: LeaderClaims
    /// See `History.delayedResponses`.
    let delayedResponses: Set<Int64>
    let requests: LoadRequests

    /// Works it out from the history alone, and reads no expectation.
    ///
    /// The faults are those of the history's events unless others are given. `unknown` adds to the time
    /// that may not count against the system.
    package init(of history: History, faults: [FaultRecord]? = nil, unknown: [UnknownTime] = []) {
        let faults = (faults ?? history.faults).enumerated()
            .sorted {
                ($0.element.requestedStart, $0.offset) < ($1.element.requestedStart, $1.offset)
            }
            .map(\.element)
        let duration = Self.duration(history)
        var timeline = ClusterTimeline(of: history, until: duration)
        let states = ClusterStates(of: history, timeline, faults: faults)
        let steps = StepTimes(faults, in: history, timeline, until: duration)
        let restores = zip(faults, steps.effects).filter { fault, _ in fault.isRestore }.map(\.1)
        let majority = MajorityTime(states, timeline, restores: restores, until: duration)
        let lateness = LabLateness(in: history)
        let circumstances = Circumstances(
            of: history,
            timeline,
            faults: faults,
            majority: majority,
            lateness: lateness,
            adding: unknown,
            until: duration
        )
        let requests = LoadRequests(of: history, timeline, until: duration)
        let search = OutageSearch(for: .write, in: requests, majority: majority)
        let evidence: any LeaderEvidence =
            if history.hasEtcdAPI {
                Leaderships(of: history, timeline, states, faults: faults, until: duration)
            } else {
                RoleClaims(timeline, states, requests: requests, writes: search, until: duration)
            }
        let vacancies = evidence.vacancies
        let leaderless = vacancies.map(\.election.time)
        var writes = Acknowledgements(
            search,
            of: .write,
            in: requests,
            circumstances,
            leaderless: leaderless
        )
        var reads = Acknowledgements(of: .read, in: requests, circumstances, leaderless: leaderless)
        let loadStart = min(timeline.start(of: .load) ?? .min, faults.first?.requestedStart ?? .max)
        let load = min(loadStart, timeline.loadEnd)..<timeline.loadEnd
        var leader = LeaderTimeline(
            vacancies,
            circumstances,
            load: load,
            unserved: writes.outages.filter { !$0.isClosed },
            until: duration
        )
        timeline.leaders = LeaderSpan.fillingGaps(evidence.spans, until: duration)

        let program = ProgramTimeline(
            of: history,
            timeline,
            faults: faults,
            circumstances,
            lastRequest: requests.end,
            until: duration
        )
        let recoveries = RecoverySearch(
            steps,
            timeline,
            states,
            requests,
            writes: writes,
            circumstances
        ).all()
        let catchUps = CatchUps(history: history, timeline, states)
        let catchUpTimes = faults.indices.map {
            catchUps.time(after: faults[$0], reach: steps.reach(of: $0))
        }
        let rows = StepRows(
            steps,
            recoveries: recoveries,
            catchUps: catchUpTimes,
            instances: program.instances
        )
        rows.assign(&writes)
        rows.assign(&reads)
        rows.assign(&leader, states)
        let claims = LeaderClaims(in: history, timeline, faults: faults, until: duration)
        let services = MemberServices(in: history)
        self.furtherServices = ServiceClaims.all(
            of: claims,
            in: history,
            timeline,
            states,
            until: duration
        ).map { service in
            let members = timeline.members.map(\.name).filter {
                services.service(of: $0) == service.name
            }
            var leader = LeaderTimeline(
                service.vacancies,
                circumstances,
                load: load,
                unserved: [],
                ownQuorum: ServiceQuorum(of: members, states, until: duration),
                until: duration
            )
            rows.assign(&leader, states)
            return ServiceLeader(
                service.name,
                vacancies: leader.vacancies,
                resolution: RoleClaims.resolution
            )
        }
        self.firstService = ServiceLeader(
            Self.firstServiceName(services, timeline, claims),
            isFirst: true,
            isObserved: timeline.leaders.contains { !$0.member.isEmpty },
            vacancies: leader.vacancies,
            resolution: type(of: evidence).resolution
        )

        let index = RequestIndex(requests)
        self.history = history
        self.setup = RecordedSetup(of: history)
        self.faults = faults
        self.steps = steps
        self.duration = duration
        self.timeline = timeline
        self.states = states
        self.circumstances = circumstances
        self.requests = requests
        self.writes = writes
        self.reads = reads
        self.leader = leader
        self.vacancies = self.firstService.possibleVacancies.filter { !$0.isInDoubt }
        self.startLimits = StartLimit.all(in: history, timeline, faults: faults)
        self.exits = UnplannedExit.all(in: history, faults: faults)
        self.delayedResponses = history.delayedResponses
        self.failedRequests = index.failures(
            calledIn: History.times.lowerBound..<History.times.upperBound
        )
        self.excusedTimes = circumstances.excusedCalls(beside: writes, timeout: requests.timeout)
        self.excusedRequests = self.excusedTimes.map(index.total).sum
        self.startDelays = history.startDelays(until: duration)
        self.catchUps = catchUps
        self.epochs = Epochs(of: history, faults: faults)
        self.agreement = MemberAgreement(in: history, after: timeline.restores.last ?? .min)
        self.claims = claims
        self.program = program
        self.lateness = lateness
        guard !faults.isEmpty else { return }
        let table = OutageTable(of: self, index, rows.active)
        self.outages = faults.indices.map {
            table.row(of: $0, recovery: recoveries[$0], catchUp: catchUpTimes[$0])
        }
        self.recoveries = self.outages.filter { !faults[$0.fault].touches(program.instances) }
            .compactMap(\.recovery).filter(\.isInLoad)
    }

    package func acknowledgements(of operations: OperationClass) -> Acknowledgements {
        switch operations {
        case .write: self.writes
        case .read: self.reads
        case .serializableRead, .other:
            Acknowledgements(of: operations, in: self.requests, self.circumstances)
        }
    }

    /// Whether a run on the lab's own cluster began its load, and did not reach its final reads.
    package var isUnfinished: Bool { self.timeline.isUnfinished }

    /// The counted part of a period in which the lab was late or put off a member's start, in nanoseconds.
    package func harnessDelay(in time: Range<Int64>) -> Int64 {
        let pieces = self.majority.pieces(of: time)
        let late = pieces.flatMap(self.startDelays.gaps).map(self.lateness.length).reduce(0, +)
        return late + pieces.flatMap(self.startDelays.parts).length
    }

    /// The number of terms with an acknowledged write of the load, apart from the first of each epoch.
    package var changesOfTerm: Int {
        guard self.history.subject.hasTerms else { return 0 }
        let writes = self.requests.operations.filter {
            $0.term > 0 && self.history.acknowledges($0, as: .write)
        }
        let epochs = Dictionary(grouping: writes) { self.timeline.epoch(at: $0.ret) }
        return epochs.values.map { Set($0.map(\.term)).count - 1 }.reduce(0, +)
    }

    /// The number of the workload's acknowledged writes.
    package var workloadWrites: Int {
        self.requests.operations.count { !$0.isCanary && self.history.acknowledges($0, as: .write) }
    }

    /// Whether the load's requests went to apiservers instead of members.
    package var isLoadOnAPI: Bool {
        self.setup.apiRoutes.contains { self.failedRequests.members[$0] != nil }
    }

    /// The longest time for which the lab itself held somebody up; nil when it was never late.
    package var delay: LabDelay? { self.lateness.longest }

    /// The doubt that a long delay casts on the whole run.
    package var longDelay: Undecided? {
        let hidesFailures =
            self.failedRequests.application.isUnknown || self.failedRequests.total.isUnknown
        guard let delay = self.delay, delay.isLong || hidesFailures else { return nil }
        return Undecided(
            delay.isOfGenerator ? .generator : .harnessDelay,
            delay.sentence(on: self.clock)
        )
    }

    private static func firstServiceName(
        _ services: MemberServices,
        _ timeline: ClusterTimeline,
        _ claims: LeaderClaims
    ) -> String {
        let voters = timeline.voters.flatMap(\.members)
        return claims.all.first { voters.contains($0.member) }?.service
            ?? voters.first.flatMap(services.service) ?? ""
    }

    private static func duration(_ history: History) -> Int64 {
        var last: Int64 = 1
        for operation in history.operations {
            last = max(last, operation.ret == .max ? operation.call : operation.ret)
        }
        for event in history.events { last = max(last, event.time) }
        for batch in history.watchBatches { last = max(last, batch.time) }
        return last
    }
}
