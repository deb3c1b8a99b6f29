package import Faults
package import Histories

/// What happened in a run, worked out once from its history: by it a run is judged, and told.
package struct RunCourse: Sendable {
    package let history: History
    package let setup: RecordedSetup
    /// What became of each fault, by the time it was asked for.
    package let faults: [FaultRecord]
    /// When the last thing happened: nanoseconds since the run's start.
    package let duration: Int64
    package let timeline: RunTimeline
    /// When the faults left a majority that could serve.
    package let majority: MajorityTime
    package let writes: Acknowledgements
    /// When linearizable reads were answered.
    package let reads: Acknowledgements
    /// What each fault cost, in the order of `faults`.
    package private(set) var outages: [FaultOutage] = []
    /// Ascending.
    package let elections: [Election]
    /// Those of the whole load.
    package let failedRequests: FailedRequests
    /// The final comparison of the members; nil when there was none after the last restore.
    package let agreement: MemberAgreement?
    package let lateness: LabLateness
    package let program: ProgramCourse
    let epochs: Epochs
    private let search: OutageSearch

    /// Works it out; the faults are those of the history's events unless others are given.
    package init(of history: History, faults: [FaultRecord]? = nil) {
        let faults = (faults ?? history.faults).enumerated()
            .sorted {
                ($0.element.requestedStart, $0.offset) < ($1.element.requestedStart, $1.offset)
            }
            .map(\.element)
        let duration = Self.duration(history)
        let timeline = RunTimeline(of: history, until: duration)
        let planned = PlannedDowntime(
            history: history,
            timeline: timeline,
            faults: faults,
            end: duration
        )
        let majority = MajorityTime(
            of: timeline.voters,
            under: faults.filter { !$0.isOperation } + planned.stops,
            excluding: planned.restores,
            until: duration
        )
        let requests = LoadRequests(of: history, timeline, until: duration)
        let program = ProgramCourse(
            of: history,
            faults: faults,
            timeline,
            lastRequest: requests.end
        )
        let leaderships = Leaderships(
            history: history,
            timeline: timeline,
            faults: faults,
            end: duration
        )
        let losses = leaderships.elections(under: majority)
        self.setup = RecordedSetup(of: history)
        let causes = Attribution(
            to: faults,
            timeline,
            self.setup,
            instances: program.instances,
            end: duration
        )
        let index = RequestIndex(requests, in: history)
        self.history = history
        self.faults = faults
        self.duration = duration
        self.majority = majority
        self.search = OutageSearch(history, requests, elections: losses, majority: majority)
        self.elections = causes.attributed(losses, majority)
        self.writes = causes.attributed(self.search.acknowledgements(of: .write), self.elections)
        self.reads = causes.attributed(self.search.acknowledgements(of: .read), self.elections)
        self.failedRequests = index.failures(calledIn: Int64.min..<Int64.max)
        var observed = timeline
        if history.isOfExistingCluster, faults.isEmpty {
            observed.leaders = LeaderSpan.ending(timeline.leaders, at: losses)
        }
        self.timeline = observed
        self.epochs = Epochs(of: history, faults: faults)
        self.agreement = MemberAgreement(in: history, after: timeline.restores.last ?? .min)
        self.program = program
        self.lateness = LabLateness(in: history)
        if !faults.isEmpty { self.outages = OutageTable(of: self, leaderships, index).rows() }
    }

    package func acknowledgements(of operations: OperationClass) -> Acknowledgements {
        switch operations {
        case .write: self.writes
        case .read: self.reads
        case .serializableRead, .other: self.search.acknowledgements(of: operations)
        }
    }

    /// Whether the load's requests went to apiservers instead of members.
    package var isLoadOnAPI: Bool {
        self.setup.apiservers.contains { self.failedRequests.members[$0] != nil }
    }

    /// The longest time for which the lab itself held somebody up; nil when it was never late.
    package var delay: LabDelay? { self.lateness.longest }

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
