package import Faults
package import Histories
package import LabEvents

/// What happened in a run, worked out once from its history: by it a run is judged, and told.
package struct RunCourse: Sendable {
    package let history: History
    package let setup: RecordedSetup
    package var clock: LoadClock { self.history.clock }
    /// What became of each fault, by the time it was asked for.
    package let faults: [FaultRecord]
    /// When each of them could keep the cluster from serving.
    let effects: [Range<Int64>]
    /// When the last thing happened: nanoseconds since the run's start.
    package let duration: Int64
    package let timeline: RunTimeline
    /// When the cluster had a quorum.
    package let majority: MajorityTime
    package private(set) var writes: Acknowledgements
    /// When linearizable reads were answered.
    package private(set) var reads: Acknowledgements
    /// What each fault cost, in the order of `faults`.
    package private(set) var outages: [FaultOutage] = []
    /// The times in which there may have been no leader, ascending; limits apply to these.
    package let possibleVacancies: [Election]
    /// Those of them in which the leader is known to have been lost.
    package let vacancies: [Election]
    /// Those of them after which the old leader did not simply return.
    package let elections: [Election]
    /// The greatest error of an election's length apart from unknown time, in nanoseconds.
    package let electionResolution: Int64
    package let exits: [UnplannedExit]
    /// Those of the whole load.
    package let failedRequests: FailedRequests
    /// If so, the record of the lab's own delays and acts may be incomplete.
    let hasLabFailure: Bool
    /// See `History.startDelays`.
    package let startDelays: [Range<Int64>]
    /// The workload's requests during `startDelays`.
    package let requestsInStartDelays: RequestCount
    /// The final comparison of the members; nil when there was none after the last restore.
    package let agreement: MemberAgreement?
    package let lateness: LabLateness
    package let program: ProgramCourse
    package let epochs: Epochs
    /// The end of the load, if the lab then healed a fault.
    package let finalHeal: Int64?
    package let states: ClusterStates
    package let catchUps: CatchUps
    package let claims: LeaderClaims
    /// See `History.delayedResponses`.
    let delayedResponses: Set<Int64>
    let requests: LoadRequests

    /// Works it out; the faults are those of the history's events unless others are given.
    package init(of history: History, faults: [FaultRecord]? = nil) {
        let faults = (faults ?? history.faults).enumerated()
            .sorted {
                ($0.element.requestedStart, $0.offset) < ($1.element.requestedStart, $1.offset)
            }
            .map(\.element)
        let duration = Self.duration(history)
        var timeline = RunTimeline(of: history, until: duration)
        let states = ClusterStates(timeline, faults: faults)
        let failures = history.failureTimes
        let effects = faults.map {
            timeline.effect(of: $0, failure: failures[$0.id], until: duration)
        }
        let restores = zip(faults, effects).filter { fault, _ in fault.isRestore }.map(\.1)
        let majority = MajorityTime(states, timeline, restores: restores, until: duration)
        let requests = LoadRequests(of: history, timeline, until: duration)
        let leaderships: any LeaderEvidence =
            if history.hasEtcdAPI {
                Leaderships(of: history, timeline, states, faults: faults, until: duration)
            } else {
                RoleClaims(
                    timeline,
                    states,
                    requests: requests,
                    majority: majority,
                    until: duration
                )
            }
        let losses = leaderships.vacancies(under: majority)
        timeline.leaders = LeaderSpan.fillingGaps(leaderships.spans, until: duration)
        let program = ProgramCourse(
            of: history,
            timeline,
            lastRequest: requests.end
        )
        self.setup = RecordedSetup(of: history)
        self.exits = UnplannedExit.all(in: history, faults: faults)
        self.effects = effects
        let causes = Attribution(
            to: faults,
            timeline,
            self.setup,
            instances: program.instances,
            exits: self.exits,
            effects: effects
        )
        let labelled = causes.attributed(losses, majority)
        // Without an election, a time below the resolution is no evidence that the leader was lost.
        let gaps = losses.filter { !$0.isSameTerm || $0.time.count > $0.error }
            .flatMap { $0.unknown.isEmpty ? [$0.time] : $0.unknown.gaps(in: $0.time) }
        let known = labelled.filter { !$0.isInDoubt }
        func acknowledgements(of wanted: OperationClass) -> Acknowledgements {
            let search = OutageSearch(for: wanted, in: requests, majority: majority)
            let found = search.acknowledgements(
                vacancies: gaps,
                impairments: leaderships.impairments
            )
            let partial = PartialOutages(of: wanted, in: requests)
            return causes.attributed(partial.added(to: found, majority: majority), known)
        }
        let index = RequestIndex(requests)
        self.history = history
        self.delayedResponses = history.delayedResponses
        self.faults = faults
        self.duration = duration
        self.timeline = timeline
        self.states = states
        self.finalHeal = timeline.start(of: .recovery).flatMap { time in
            let isHealing = faults.contains {
                !$0.isOperation && $0.start <= time && time <= ($0.requestedEnd ?? .max)
            }
            return isHealing ? time : nil
        }
        self.majority = majority
        self.requests = requests
        self.possibleVacancies = labelled.filter { !$0.isSameTerm || $0.length > $0.error }
        self.vacancies = self.possibleVacancies.filter { !$0.isInDoubt }
        self.electionResolution = type(of: leaderships).resolution
        self.elections = labelled.filter { !$0.isSameTerm }
        self.writes = acknowledgements(of: .write)
        self.reads = acknowledgements(of: .read)
        self.failedRequests = index.failures(
            calledIn: History.times.lowerBound..<History.times.upperBound
        )
        self.hasLabFailure = history.events(of: Undecided.self).contains {
            $0.event.reason == .labFailure
        }
        let startDelays = history.startDelays(until: duration)
        self.startDelays = startDelays
        self.requestsInStartDelays = startDelays.map { index.failures(calledIn: $0).total }.sum
        self.catchUps = CatchUps(history: history, timeline, states)
        self.epochs = Epochs(of: history, faults: faults)
        self.agreement = MemberAgreement(in: history, after: timeline.restores.last ?? .min)
        self.claims = LeaderClaims(in: history, timeline, faults: faults)
        self.program = program
        self.lateness = LabLateness(in: history)
        if !faults.isEmpty { self.tabulateOutages(index) }
    }

    /// An outage without another cause belongs to the fault in whose recovery it begins.
    private mutating func tabulateOutages(_ requests: RequestIndex) {
        self.outages = OutageTable(of: self, requests).rows()
        let writes = self.recoveringFaults(in: self.writes)
        let reads = self.recoveringFaults(in: self.reads)
        guard !writes.isEmpty || !reads.isEmpty else { return }
        for (outage, fault) in writes { self.writes.outages[outage].fault = fault }
        for (outage, fault) in reads { self.reads.outages[outage].fault = fault }
        self.outages = OutageTable(of: self, requests).rows()
    }

    /// The positions of the unexplained outages that begin in a recovery, and those of its fault.
    private func recoveringFaults(in answers: Acknowledgements) -> [(outage: Int, fault: Int)] {
        var found: [(outage: Int, fault: Int)] = []
        for (index, outage) in answers.outages.enumerated() where outage.fault == nil {
            guard self.vacancies.overlapping(outage.time).isEmpty, !self.isOverload(outage) else {
                continue
            }
            let start = outage.time.lowerBound
            let cause = self.outages.last { row in
                guard let healed = self.faults[row.fault].end, let recovery = row.recovery else {
                    return false
                }
                return healed < start && start - healed < recovery
            }
            if let cause { found.append((outage: index, fault: cause.fault)) }
        }
        return found
    }

    package func acknowledgements(of operations: OperationClass) -> Acknowledgements {
        switch operations {
        case .write: self.writes
        case .read: self.reads
        case .serializableRead, .other:
            OutageSearch(for: operations, in: self.requests, majority: self.majority)
                .acknowledgements(vacancies: [])
        }
    }

    /// Whether a run on the lab's own cluster began its load, and did not reach its final reads.
    package var isUnfinished: Bool {
        let phases = self.timeline.phases.map(\.event)
        return phases.contains(.setup) && phases.contains(.load) && !phases.contains(.final)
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
        return Undecided(.harnessDelay, delay.sentence(on: self.clock))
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
