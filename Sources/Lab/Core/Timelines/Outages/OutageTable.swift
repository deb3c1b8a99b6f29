import Faults
package import Histories
import LabEvents

/// Lists the figures of a run by fault.
final class OutageTable {
    private struct Overlap {
        /// The times whose failed requests belong to another fault.
        var lost: [Range<Int64>] = []
        /// Whether another fault may have failed some of the rest.
        var isShared = false
    }

    private let course: RunCourse
    private let requests: RequestIndex
    /// When the faults took effect, ascending.
    private let starts: [Int64]
    /// The workload's operations that were not acknowledged, in order of their calls.
    private let unacknowledged: [Operation]
    /// The members whose recovery only a write shows, because their reads may be local.
    private let writers: Set<String>
    private let removals: [EndpointRemoval]

    private var history: History { self.course.history }
    private var timeline: RunTimeline { self.course.timeline }
    private var end: Int64 { self.course.duration }

    private static func newTerms(in elections: [Election]) -> Int64? {
        let counts = elections.compactMap(\.newTerms)
        return counts.count == elections.count ? counts.reduce(0, &+) : nil
    }

    init(of course: RunCourse, _ requests: RequestIndex) {
        self.course = course
        self.requests = requests
        self.removals = EndpointRemoval.all(in: course.history)
        self.writers =
            course.history.hasEtcdAPI ? [] : course.history.membersServingTogether(.write)
        self.starts = course.faults.map { $0.window(until: course.duration).lowerBound }.sorted()
        self.unacknowledged = course.history.operations.filter {
            $0.outcome != .ok && !$0.isCanary && !course.history.isInterimRead($0)
        }
    }

    /// One row for each fault, in their order.
    func rows() -> [FaultOutage] {
        let course = self.course
        let elections = Dictionary(grouping: course.vacancies, by: \.fault)
        let writes = self.outagesByFault(in: course.writes)
        let reads = self.outagesByFault(in: course.reads)
        let overlaps = self.overlaps(outages: writes)
        return course.faults.enumerated().map { index, fault in
            var row = self.row(
                of: index,
                elections: elections[index] ?? [],
                outages: writes[index] ?? [],
                others: overlaps[index].lost.merged
            )
            let hasOutage = elections[index] != nil || writes[index] != nil || reads[index] != nil
            row.needsRecovery =
                fault.outcome != .ineffective || hasOutage || self.hasDisrupted(row, by: fault)
            if !row.needsRecovery { row.recovery = nil }
            row.sharesFailures = overlaps[index].isShared
            row.includesOtherFailures = overlaps[index].lost.merged.parts(of: row.disruption)
                .contains {
                    self.requests.failures(calledIn: $0).total.failed > 0
                }
            let window = row.window
            switch row.leadership {
            case .notHit: break
            case .kept(let member):
                row.hasHitLeader = true
                row.sharedElection = course.elections.overlapping(window).first {
                    $0.oldLeader == member
                }
            case .changed, .lost:
                row.hasHitLeader =
                    fault.isLeaderTransfer
                    || elections[index, default: []].contains { fault.hit.contains($0.oldLeader) }
            }
            func longest(_ own: [Outage]?, _ answers: Acknowledgements) -> Outage? {
                let start = fault.isRestore ? window.upperBound : .min
                // No client saw the cluster after a restore that outlasted the load.
                guard start < answers.load.upperBound else { return nil }
                let parts = own?.map {
                    fault.isRestore ? course.part(of: $0, afterRestore: index) : $0
                }
                return parts?.longest ?? answers.noOutage(during: window)
            }
            row.writeOutage = longest(writes[index], course.writes)
            row.readOutage = longest(reads[index], course.reads)
            let overlapping = [course.writes, course.reads].map { $0.outages.overlapping(window) }
            let own = [row.writeOutage, row.readOutage].compactMap(\.self)
            if fault.isRestore {
                let downtimes = overlapping.map { $0.max { $0.gap < $1.gap } }
                (row.writeDowntime, row.readDowntime) = (downtimes[0], downtimes[1])
                // Of two restores in one outage, only the last shows when the service resumes.
                row.areOutagesCutShort = (own + overlapping.joined()).flatMap(\.otherFaults)
                    .contains { $0 > index && course.faults[$0].isRestore }
            } else {
                row.overlappingWriteOutage = self.overlappingOutage(of: index, in: course.writes)
                row.overlappingReadOutage = self.overlappingOutage(of: index, in: course.reads)
                // No history shows how long the cluster would have taken without the restore.
                let outages = own.filter { $0.gap > 0 } + overlapping.compactMap(\.last)
                row.areOutagesCutShort = ([window] + outages.map(\.time))
                    .contains(where: course.majority.touchesRestore)
            }
            return row
        }
    }

    /// A restore also answers for the rest of an outage that began before it.
    private func outagesByFault(in answers: Acknowledgements) -> [Int?: [Outage]] {
        var outages = Dictionary(grouping: answers.outages, by: \.fault)
        for (index, fault) in self.course.faults.enumerated() where fault.isRestore {
            for outage in answers.outages.overlapping(self.window(of: index))
            where outage.fault != index {
                outages[index, default: []].append(outage)
            }
        }
        return outages
    }

    /// The longest outage with another cause that a fault may have prolonged, without the time before the fault.
    private func overlappingOutage(of index: Int, in answers: Acknowledgements) -> Outage? {
        let time = self.course.effects[index]
        return answers.outages.overlapping(time).filter { $0.otherFaults.contains(index) }
            .map { $0.suffix(from: time.lowerBound) }.max { $0.gap < $1.gap }
    }

    /// Whether a request failed during a fault, or one of its members was out of service.
    private func hasDisrupted(_ row: FaultOutage, by fault: FaultRecord) -> Bool {
        let absences = self.course.states.periods(within: row.disruption) {
            fault.hit.contains(where: $0.isImpaired)
        }
        return row.failedRequests.total.failed > 0 || !absences.isEmpty
    }

    /// The overlaps of each fault with the others, in their order.
    ///
    /// Of two faults that overlap, the more severe one gets the failed requests. Equally severe ones share them.
    private func overlaps(outages: [Int?: [Outage]]) -> [Overlap] {
        let faults = self.course.faults
        var overlaps = faults.map { _ in Overlap() }
        var active: [(index: Int, time: Range<Int64>)] = []
        for (index, fault) in faults.enumerated()
        where !fault.touches(self.course.program.instances) {
            // A fault also fails the requests that are open when it begins, and those until the recovery.
            let window = self.window(of: index)
            let back = self.returnOfService(
                after: window,
                recovery: self.recovery(of: fault, before: self.reachEnd(of: window)),
                outages: outages[index] ?? []
            )
            let end = max(fault.requestedStart, back)
            let time =
                (fault.requestedStart - History.canaryInterval)..<(end + History.canaryInterval)
            active.removeAll { $0.time.upperBound <= time.lowerBound }
            for earlier in active {
                let other = faults[earlier.index]
                let isConcurrent = self.window(of: earlier.index).upperBound > fault.requestedStart
                if fault.fault.isMild, !other.fault.isMild {
                    overlaps[index].lost.append(earlier.time)
                } else if isConcurrent, other.fault.isMild == fault.fault.isMild {
                    overlaps[index].isShared = true
                    overlaps[earlier.index].isShared = true
                } else {
                    overlaps[earlier.index].lost.append(time)
                }
            }
            active.append((index, time))
        }
        return overlaps
    }

    /// A row without its outages.
    private func row(
        of index: Int,
        elections: [Election],
        outages: [Outage],
        others: [Range<Int64>]
    ) -> FaultOutage {
        let fault = self.course.faults[index]
        let window = self.window(of: index)
        let reach = self.reachEnd(of: window)
        let worst =
            elections.first { $0.newLeader == nil }
            ?? elections.max {
                ($0.isSameTerm ? 0 : 1, $0.length) < ($1.isSameTerm ? 0 : 1, $1.length)
            }
        let late = window.lowerBound + 5_000_000_000
        let recovery = self.recovery(of: fault, before: reach)
        let back = self.returnOfService(after: window, recovery: recovery, outages: outages)
        let end = self.endOfFailures(in: window.upperBound..<min(back, reach))
        let disruption = min(fault.requestedStart, window.lowerBound)..<end
        return FaultOutage(
            fault: index,
            window: window,
            disruption: disruption,
            leadership: self.leadership(under: fault, during: window, worst),
            vacancy: worst,
            recovery: recovery,
            catchUp: self.course.catchUps.time(after: fault, reach: reach),
            needsCatchUp: self.course.catchUps.isNeeded(after: fault, window: window),
            termsBurnt: Self.newTerms(in: Array(elections)),
            errors: self.errors(within: window.lowerBound..<disruption.upperBound),
            failedRequests: self.requests.failures(calledIn: disruption, less: others),
            lateFailedRequests: late < window.upperBound
                ? self.requests.failures(calledIn: late..<window.upperBound, less: others) : nil
        )
    }

    /// A fault's `window`, except that a failed operation ends when its members run again.
    private func window(of index: Int) -> Range<Int64> {
        let fault = self.course.faults[index]
        return fault.isOperation ? self.course.effects[index] : fault.window(until: self.end)
    }

    /// The end of a fault's recovery and of its own write outages.
    ///
    /// An outage with another cause that outlasts the fault counts too, until the next fault.
    private func returnOfService(
        after window: Range<Int64>,
        recovery: Int64?,
        outages: [Outage]
    ) -> Int64 {
        let healed = window.upperBound
        let ongoing = self.course.writes.outages.overlapping(healed..<healed + 1).first
        let resumed = min(ongoing?.time.upperBound ?? healed, self.reachEnd(of: window))
        return outages.map(\.time.upperBound).reduce(max(healed + (recovery ?? 0), resumed), max)
    }

    /// The moment after the last failed call in a period, or the period's start.
    ///
    /// The rest of a recovery would only dilute the share of failed requests.
    private func endOfFailures(in time: Range<Int64>) -> Int64 {
        let operations = self.course.requests.sent
        let calls = operations[operations.countInFront { $0.call < time.lowerBound }...]
            .prefix { $0.call < time.upperBound }
        return calls.last(where: self.course.requests.hasFailed).map { $0.call + 1 }
            ?? time.lowerBound
    }

    /// Where a fault's consequences stop being its own: at the start of the next fault that begins
    /// after it ended, else at the run's end.
    private func reachEnd(of window: Range<Int64>) -> Int64 {
        let least = max(window.upperBound, window.lowerBound + 1)
        let next = self.starts[self.starts.countInFront { $0 < least }...].first
        return max(window.upperBound, min(next ?? self.end, self.end))
    }

    private func leadership(
        under fault: FaultRecord,
        during window: Range<Int64>,
        _ election: Election?
    ) -> FaultOutage.Leadership {
        if let election {
            guard let member = election.newLeader, let term = election.term else {
                return .lost(after: election.length)
            }
            return election.isSameTerm
                ? .kept(member: member)
                : .changed(after: election.length, member: member, term: term)
        }
        if fault.isRestore || fault.touches(self.course.program.instances) { return .notHit }
        let last = fault.isOperation ? window.upperBound : fault.start
        let leaders = self.timeline.leaders
        return leaders[leaders.countInFront { $0.time.upperBound < fault.requestedStart }...]
            .prefix { $0.time.lowerBound <= last }.map(\.member).first(where: fault.hit.contains)
            .map { .kept(member: $0) } ?? .notHit
    }

    private func recovery(of fault: FaultRecord, before reach: Int64) -> Int64? {
        guard let healed = fault.end, healed < self.course.writes.load.upperBound else {
            return nil
        }
        var recovered = healed
        if let outage = self.course.writes.outages.overlapping(healed..<healed + 1).first {
            guard outage.isClosed, outage.time.upperBound <= reach else { return nil }
            recovered = outage.time.upperBound
        }
        // A learner or a removed member gets no requests.
        let servers =
            self.course.isLoadOnAPI
            ? self.course.setup.apiRoutes : self.timeline.voters(at: healed)
        for member in fault.hit where servers.contains(member) {
            guard let index = self.history.members.firstIndex(of: member) else { continue }
            let end = min(reach, self.timeline.loadEnd)
            let isBehindEndpoint =
                self.course.setup.isBalanced && self.course.setup.apiservers.contains(member)
            let moment =
                isBehindEndpoint
                ? self.returnToEndpoint(of: member, from: healed, end)
                : self.firstAnswer(through: Int16(index), from: healed, end)
            guard let moment else { return nil }
            // Another fault may keep the member from answering.
            let setbacks = self.course.states.periods(within: healed..<moment) {
                $0.isImpaired(member)
            }
            guard setbacks.length <= Leaderships.resolution else { return nil }
            recovered = max(recovered, moment)
        }
        // A fault on a member also takes out the apiservers that depend on it.
        for removal in self.removals where removal.overlaps(healed..<healed + 1) {
            guard let start = removal.start, start >= fault.requestedStart else { continue }
            // Beside another fault, the cause of a removal is unknown.
            let active = self.course.faults.indices.count { self.window(of: $0).contains(start) }
            if active > 1, !fault.hit.contains(removal.apiserver) { return nil }
            let end = min(reach, self.timeline.loadEnd)
            guard let back = self.returnToEndpoint(of: removal.apiserver, from: healed, end) else {
                return nil
            }
            recovered = max(recovered, back)
        }
        return self.course.delayedResponses.contains(recovered) ? nil : recovered - healed
    }

    /// The time at which the endpoint took an apiserver back; no request shows which one served it.
    ///
    /// It is unknown after a second removal, which may or may not be a part of the recovery.
    private func returnToEndpoint(of apiserver: String, from start: Int64, _ end: Int64) -> Int64? {
        let time = start..<max(start, end)
        let removals = self.removals.filter { $0.apiserver == apiserver && $0.overlaps(time) }
        guard removals.count == 1, removals[0].hasPassedCheck, let back = removals[0].end else {
            return nil
        }
        return back <= end ? back : nil
    }

    private func firstAnswer(through member: Int16, from start: Int64, _ end: Int64) -> Int64? {
        let needsWrite = self.writers.contains(self.history.members[Int(member)])
        var answer: Int64?
        let first = self.history.operations.countInFront { $0.call < start }
        for operation in self.history.operations[first...] {
            guard operation.call < (answer ?? end) else { break }
            guard operation.member == member, operation.outcome == .ok else { continue }
            if needsWrite, !self.history.acknowledges(operation, as: .write) { continue }
            answer = min(answer ?? .max, operation.ret)
        }
        return answer
    }

    private func errors(within window: Range<Int64>) -> [FaultOutage.ErrorCount] {
        let first = self.unacknowledged.countInFront {
            $0.call < window.lowerBound - self.course.setup.clientTimeout
        }
        return ErrorTally.count(
            self.unacknowledged[first...].prefix { $0.call <= window.upperBound },
            labels: self.history.labels
        )
    }
}

extension RunCourse {
    /// The time from the loss of the leader to the next acknowledged operation of a class.
    ///
    /// A late response from the old term does not count, and neither does time without a quorum. Nil if
    /// the fault caused no election, the load ended first, or the lab cannot tell.
    package func timeToFirst(_ wanted: OperationClass, after outage: FaultOutage) -> Int64? {
        guard case .changed(_, _, let term) = outage.leadership, !outage.isElectionCutShort,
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
