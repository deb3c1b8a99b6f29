import Faults
package import Histories
import LabEvents

/// Lists the figures of a run by step.
struct OutageTable {
    /// The time after which a load balancer should have noticed a fault.
    private static let earlyFailures: Int64 = 5_000_000_000
    /// The most spans of an outage that other rows examine, because thousands of rows can share it.
    private static let sharedSpansMax = 200

    private let analysis: RunAnalysis
    private let requests: RequestIndex
    private let active: ActiveSteps
    private let elections: [Int?: [Election]]
    private let writes: [Int?: [Outage]]
    private let reads: [Int?: [Outage]]
    /// The outages of writes and of reads as other rows show them, in order of time.
    private let shared: (writes: [Outage], reads: [Outage])
    /// The workload's operations that were not acknowledged, in order of their calls.
    private let unacknowledged: [Operation]

    private var history: History { self.analysis.history }
    private var timeline: ClusterTimeline { self.analysis.timeline }

    init(of analysis: RunAnalysis, _ requests: RequestIndex, _ active: ActiveSteps) {
        self.analysis = analysis
        self.requests = requests
        self.active = active
        self.elections = Dictionary(grouping: analysis.vacancies, by: \.fault)
        self.writes = Dictionary(grouping: analysis.writes.outages, by: \.fault)
        self.reads = Dictionary(grouping: analysis.reads.outages, by: \.fault)
        func shown(_ outage: Outage) -> Outage {
            let spans = outage.timeline.spans
            guard spans.count > Self.sharedSpansMax else { return outage }
            let time = spans[0].time.lowerBound..<outage.time.upperBound
            var coarse = outage
            coarse.timeline = AvailabilityTimeline(
                time,
                notServed: [time],
                excluded: analysis.majority.gaps,
                unknown: [UnknownTime(time, .resolution)]
            )
            return coarse
        }
        self.shared = (analysis.writes.outages.map(shown), analysis.reads.outages.map(shown))
        self.unacknowledged = analysis.history.operations.filter {
            $0.outcome != .ok && !$0.isCanary && !analysis.history.isBesideLoad($0)
        }
    }

    func row(of position: Int, recovery: Recovery?, catchUp: Int64?) -> FaultOutage {
        let fault = self.analysis.faults[position]
        let window = self.analysis.steps.window(of: position)
        let elections = self.elections[position] ?? []
        let worst =
            elections.first { $0.newLeader == nil }
            ?? elections.filter { !$0.isSameTerm }.longest ?? elections.longest
        let newTerms = elections.compactMap(\.newTerms)
        let disruption = self.disruption(of: position, recovery: recovery)
        let late = window.lowerBound + Self.earlyFailures
        var row = FaultOutage(
            fault: position,
            window: window,
            disruption: disruption,
            leadership: self.leadership(under: fault, during: window, worst),
            vacancy: worst,
            catchUp: catchUp,
            needsCatchUp: self.analysis.catchUps.isNeeded(after: fault, window: window),
            termsBurnt: newTerms.count == elections.count ? newTerms.reduce(0, &+) : nil,
            errors: self.errors(within: window.lowerBound..<disruption.upperBound),
            failedRequests: self.requests.failures(calledIn: disruption),
            lateFailedRequests: late < window.upperBound
                ? self.requests.failures(calledIn: late..<window.upperBound) : nil,
            otherFaults: self.active.all(during: disruption).filter { $0 != position }
        )
        let hasOutage =
            !elections.isEmpty || self.writes[position] != nil || self.reads[position] != nil
        row.needsRecovery =
            fault.outcome != .ineffective || hasOutage || self.hasDisrupted(row, by: fault)
        if row.needsRecovery { row.recovery = recovery }
        self.addHitLeader(to: &row, elections: elections)
        if fault.isRestore { self.addDowntimes(to: &row) } else { self.addOutages(to: &row) }
        return row
    }

    private func addHitLeader(to row: inout FaultOutage, elections: [Election]) {
        let fault = self.analysis.faults[row.fault]
        switch row.leadership {
        case .notHit: break
        case .kept(let member):
            row.hasHitLeader = true
            row.sharedElection = self.analysis.elections.overlapping(row.window).first {
                $0.oldLeader == member
            }
        case .changed, .lost:
            row.hasHitLeader =
                fault.isLeaderTransfer || elections.contains { fault.hit.contains($0.oldLeader) }
        }
    }

    private func addOutages(to row: inout FaultOutage) {
        let (analysis, position, window) = (self.analysis, row.fault, row.window)
        func overlapping(in outages: [Outage]) -> Outage? {
            let time = analysis.steps.effects[position]
            return outages.overlapping(time).filter { $0.overlaps(step: position) }
                .map { $0.suffix(from: time.lowerBound) }.widest
        }
        let vacancy = row.vacancy
        func ordinaryGap(in answers: Acknowledgements) -> Outage? {
            guard let vacancy, answers.outages.overlapping(vacancy.time).isEmpty else {
                return answers.noOutage(during: window)
            }
            return answers.longestGap(during: vacancy)
        }
        row.writeOutage = self.writes[position]?.longest ?? ordinaryGap(in: analysis.writes)
        row.readOutage = self.reads[position]?.longest ?? ordinaryGap(in: analysis.reads)
        row.overlappingWriteOutage = overlapping(in: self.shared.writes)
        row.overlappingReadOutage = overlapping(in: self.shared.reads)
        // No history shows how long the cluster would have taken without the restore.
        let own = [row.writeOutage, row.readOutage].compactMap(\.self).filter { !$0.isEmpty }
        let last = [analysis.writes, analysis.reads].compactMap {
            $0.outages.overlapping(window).last
        }
        row.areOutagesCutShort = ([window] + (own + last).map(\.time)).contains(
            where: analysis.majority.touchesRestore
        )
    }

    /// A restore has the whole gap that clients saw as its downtime, and the time after its end as its outage.
    private func addDowntimes(to row: inout FaultOutage) {
        let (analysis, position, window) = (self.analysis, row.fault, row.window)
        let writes =
            analysis.writes.outages.overlapping(window) + self.writes[position, default: []]
        let reads = analysis.reads.outages.overlapping(window) + self.reads[position, default: []]
        func after(_ outages: ArraySlice<Outage>, in answers: Acknowledgements) -> Outage? {
            // No client saw the cluster after a restore that outlasted the load.
            guard window.upperBound < answers.load.upperBound else { return nil }
            let parts = outages.map { outage in
                var part = outage.suffix(from: window.upperBound)
                part.fault = position
                part.otherFaults = self.active.all(during: part.time).filter { $0 != position }
                return part
            }
            return parts.longest ?? answers.noOutage(during: window)
        }
        row.writeOutage = after(writes, in: analysis.writes)
        row.readOutage = after(reads, in: analysis.reads)
        row.writeDowntime = analysis.writes.outages.overlapping(window).widest
        row.readDowntime = analysis.reads.outages.overlapping(window).widest
        // Of two restores in one outage, only the last shows when the service resumes.
        row.areOutagesCutShort = (writes + reads).flatMap(\.otherFaults)
            .contains { $0 > position && analysis.faults[$0].isRestore }
    }

    /// Whether a request failed during a fault, or one of its members was out of service.
    private func hasDisrupted(_ row: FaultOutage, by fault: FaultRecord) -> Bool {
        let absences = self.analysis.states.periods(within: row.disruption) {
            fault.hit.contains(where: $0.isImpaired)
        }
        return row.failedRequests.total.failed > 0 || !absences.isEmpty
    }

    /// From a step's request to the last failed call of its recovery and its outages, or until the next step.
    ///
    /// The rest of a recovery would only dilute the share of failed requests.
    private func disruption(of position: Int, recovery: Recovery?) -> Range<Int64> {
        let window = self.analysis.steps.window(of: position)
        // An outage that never ends is no part of the recovery, and may have begun before the step.
        let open = self.analysis.writes.outages.overlapping(window).suffix(1).filter {
            !$0.isClosed
        }
        let back = (self.writes[position, default: []] + open).map(\.time.upperBound)
            .reduce(max(window.upperBound, recovery?.time.upperBound ?? .min), max)
        let end = min(back, self.analysis.steps.reach(of: position))
        let sent = self.analysis.requests.sent
        let calls = sent[sent.countInFront { $0.call < window.upperBound }...].prefix {
            $0.call < end
        }
        let lastFailure = calls.last(where: self.analysis.requests.hasFailed)
        let start = min(self.analysis.faults[position].requestedStart, window.lowerBound)
        return start..<(lastFailure.map { $0.call + 1 } ?? window.upperBound)
    }

    private func leadership(
        under fault: FaultRecord,
        during window: Range<Int64>,
        _ election: Election?
    ) -> FaultOutage.Leadership {
        if let election {
            guard let member = election.newLeader, let term = election.term else { return .lost }
            return election.isSameTerm
                ? .kept(member: member) : .changed(member: member, term: term)
        }
        if fault.isRestore || fault.touches(self.analysis.program.instances) { return .notHit }
        let last = fault.isOperation ? window.upperBound : fault.start
        let leaders = self.timeline.leaders
        return leaders[leaders.countInFront { $0.time.upperBound < fault.requestedStart }...]
            .prefix { $0.time.lowerBound <= last }.map(\.member).first(where: fault.hit.contains)
            .map { .kept(member: $0) } ?? .notHit
    }

    private func errors(within window: Range<Int64>) -> [FaultOutage.ErrorCount] {
        let first = self.unacknowledged.countInFront {
            $0.call < window.lowerBound - self.analysis.setup.clientTimeout
        }
        return ErrorTally.count(
            self.unacknowledged[first...].prefix { $0.call <= window.upperBound },
            labels: self.history.labels
        )
    }
}

extension RunAnalysis {
    /// The time from the loss of the leader to the next acknowledged operation of a class.
    ///
    /// A late response from the old term does not count, and neither does time without a quorum. Nil if
    /// the fault caused no election, the load ended first, or the lab cannot tell.
    package func timeToFirst(_ wanted: OperationClass, after outage: FaultOutage) -> Int64? {
        guard case .changed(_, let term) = outage.leadership, !outage.isElectionCutShort,
            let vacancy = outage.vacancy
        else { return nil }
        let loss = vacancy.time.lowerBound
        let (operations, loadEnd) = (self.history.operations, self.timeline.loadEnd)
        let oldest = operations.countInFront { $0.call < loss - self.setup.clientTimeout }
        var first = Int64.max
        for operation in operations[oldest...] {
            guard operation.call < min(first, loadEnd) else { break }
            let isLater =
                operation.term > 0 && !vacancy.reusesTerm
                ? operation.term >= term : operation.call > loss
            if operation.ret >= loss, isLater, self.history.acknowledges(operation, as: wanted) {
                first = min(first, operation.ret)
            }
        }
        guard first != .max, !self.delayedResponses.contains(first) else { return nil }
        // A client program's responses have no terms, so one long before the new leader may be the old one's.
        guard self.history.hasEtcdAPI || first >= vacancy.time.upperBound - self.electionResolution
        else { return nil }
        return self.majority.length(within: loss..<first)
    }
}
