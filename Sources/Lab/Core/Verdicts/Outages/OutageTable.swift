import Checkers
import Faults
import Histories

/// Lists the figures of a run by fault.
struct OutageTable {
    private let course: RunCourse
    private let leaderships: Leaderships
    private let requests: RequestIndex
    private let catchUps: CatchUps
    /// When the faults took effect, ascending.
    private let starts: [Int64]
    /// The operations that were not acknowledged, in order of their calls.
    private let unacknowledged: [Operation]
    /// The times of the responses to writes and linearizable reads, ascending.
    private let responses: [Int64]
    /// Operations a second when no fault is active; nil when there was no such time.
    private var usualRate: Double?

    private var history: History { self.course.history }
    private var timeline: RunTimeline { self.course.timeline }
    private var end: Int64 { self.course.duration }

    init(of course: RunCourse, _ leaderships: Leaderships, _ requests: RequestIndex) {
        let (history, loadEnd) = (course.history, course.timeline.loadEnd)
        self.course = course
        self.leaderships = leaderships
        self.requests = requests
        self.catchUps = CatchUps(history: history, timeline: course.timeline, faults: course.faults)
        self.starts = course.faults.map { $0.window(until: course.duration).lowerBound }.sorted()
        self.unacknowledged = history.operations.filter { $0.outcome != .ok }
        self.responses = history.operations.lazy.filter {
            let kind = history.operationClass($0)
            return $0.call < loadEnd && (kind == .write || kind == .read)
                && ($0.outcome == .ok || history.isDenied($0))
        }.map(\.ret).sorted()
        self.usualRate = self.medianRate()
    }

    /// One row for each fault, in their order.
    func rows() -> [FaultOutage] {
        let course = self.course
        let elections = Dictionary(grouping: course.elections, by: \.fault)
        let writes = Dictionary(grouping: course.writes.outages, by: \.fault)
        let reads = Dictionary(grouping: course.reads.outages, by: \.fault)
        return course.faults.enumerated().map { index, fault in
            var row = self.row(of: index, elections: elections[index] ?? [])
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
                return own?.map { $0.suffix(from: start) }.longest
                    ?? answers.noOutage(during: window)
            }
            row.writeOutage = longest(writes[index], course.writes)
            row.readOutage = longest(reads[index], course.reads)
            let overlapping = [course.writes, course.reads].map { $0.outages.overlapping(window) }
            if fault.isRestore {
                let downtimes = overlapping.map { $0.max { $0.gap < $1.gap } }
                (row.writeDowntime, row.readDowntime) = (downtimes[0], downtimes[1])
            } else {
                // No history shows how long the cluster would have taken without the restore.
                row.areOutagesCutShort = ([window] + overlapping.compactMap(\.last?.time))
                    .contains(where: course.majority.touchesRestore)
            }
            return row
        }
    }

    /// A row without its outages.
    private func row(of index: Int, elections: [Election]) -> FaultOutage {
        let fault = self.course.faults[index]
        let window = fault.window(until: self.end)
        let reach = window.lowerBound..<self.reachEnd(of: window)
        let worst =
            elections.first { $0.newLeader == nil } ?? elections.max { $0.length < $1.length }
        let late = window.lowerBound + 5_000_000_000
        return FaultOutage(
            fault: index,
            window: window,
            leadership: self.leadership(under: fault, worst),
            vacancy: worst?.time,
            isElectionCutShort: worst?.isCutShort ?? false,
            recovery: self.recovery(of: fault, window: window, reach: reach),
            catchUp: self.catchUps.time(after: fault, reach: reach.upperBound),
            needsCatchUp: self.catchUps.isNeeded(after: fault, window: window),
            termsBurnt: self.termsBurnt(within: reach),
            errors: self.errors(within: window),
            failedRequests: self.requests.failures(
                calledIn: min(fault.requestedStart, window.lowerBound)..<window.upperBound
            ),
            lateFailedRequests: late < window.upperBound
                ? self.requests.failures(calledIn: late..<window.upperBound) : nil
        )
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
        _ election: Election?
    ) -> FaultOutage.Leadership {
        if let election {
            guard let member = election.newLeader, let term = election.term else {
                return .lost(after: election.length)
            }
            return .changed(after: election.length, member: member, term: term)
        }
        if fault.isRestore || fault.touches(self.course.program.instances) { return .notHit }
        return self.leaderships.leader(hitBy: fault).map { .kept(member: $0) } ?? .notHit
    }

    private func termsBurnt(within reach: Range<Int64>) -> Int64 {
        guard let before = self.timeline.lastLeader(upTo: reach.lowerBound) else { return 0 }
        let highest = self.timeline.leaders(from: reach.lowerBound)
            .prefix { $0.time.lowerBound < reach.upperBound && $0.epoch == before.epoch }
            .map(\.term)
            .max()
        return max(0, (highest ?? before.term) - before.term)
    }

    private func recovery(
        of fault: FaultRecord,
        window: Range<Int64>,
        reach: Range<Int64>
    ) -> Int64? {
        guard let healed = fault.effectiveEnd ?? fault.requestedEnd else { return nil }
        var recovered = healed
        if let rate = self.usualRate {
            guard let moment = self.firstUsualMoment(from: healed, until: reach.upperBound, rate)
            else { return nil }
            recovered = moment
        }
        // A learner or a removed member gets no requests.
        let servers =
            self.course.isLoadOnAPI
            ? self.course.setup.apiservers : self.timeline.voters(at: healed)
        // A fault on a service has no member whose first answer would show the recovery.
        if !fault.hit.contains(where: servers.contains),
            let outage = self.course.writes.outages.first(where: {
                $0.time.contains(healed) || !$0.isClosed && $0.time.lowerBound <= healed
            })
        {
            guard outage.isClosed else { return nil }
            recovered = max(recovered, outage.time.upperBound)
        }
        for member in fault.hit where servers.contains(member) {
            guard let index = self.history.members.firstIndex(of: member) else { continue }
            guard
                let moment = self.firstAnswer(through: Int16(index), from: healed, reach.upperBound)
            else { return nil }
            recovered = max(recovered, moment)
        }
        return recovered - healed
    }

    /// The first moment from which a whole second passes with at least half the usual operations.
    ///
    /// Looked for in steps of 10 ms, which is finer than anything the table prints.
    private func firstUsualMoment(from start: Int64, until end: Int64, _ rate: Double) -> Int64? {
        let second: Int64 = 1_000_000_000
        let step: Int64 = 10_000_000
        let loadEnd = max(self.course.writes.load.upperBound, self.course.reads.load.upperBound)
        var moment = start
        while moment < end {
            let stop = min(moment + second, loadEnd)
            // Less than 200 ms of load says nothing about a rate.
            guard stop - moment >= 200_000_000 else { return nil }
            let span = moment..<stop
            let seen = self.responses.count(in: span)
            if Double(seen) * 1e9 >= rate / 2 * Double(stop - moment) { return moment }
            moment += step
            guard seen == 0 else { continue }
            // It stays so until an answer comes into the second that is looked at.
            guard
                let next = self.responses[self.responses.countInFront(where: { $0 < stop })...]
                    .first
            else { return nil }
            moment += (next - stop) / step * step
        }
        return nil
    }

    private func firstAnswer(through member: Int16, from start: Int64, _ end: Int64) -> Int64? {
        var answer: Int64?
        let first = self.history.operations.countInFront { $0.call < start }
        for operation in self.history.operations[first...] {
            guard operation.call < (answer ?? end) else { break }
            guard operation.member == member, operation.outcome == .ok else { continue }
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

    /// The median, over the seconds that no fault touches (nor the second after one), of the
    /// operations acknowledged in them.
    private func medianRate() -> Double? {
        let second: Int64 = 1_000_000_000
        let loads = [self.course.writes.load, self.course.reads.load].filter { !$0.isEmpty }
        guard var moment = loads.map(\.lowerBound).min(),
            let loadEnd = loads.map(\.upperBound).max()
        else { return nil }
        // What was usual for more than a day is usual.
        let stop = min(loadEnd, moment + 100_000 * second)
        let windows = self.course.faults.map { $0.window(until: self.end) }.sorted {
            $0.lowerBound < $1.lowerBound
        }
        // How many of them began before the second that is looked at ends, and until when they matter.
        var begun = 0
        var quiet = moment
        var rates: [Int] = []
        while moment + second <= stop {
            let span = moment..<moment + second
            while begun < windows.count, windows[begun].lowerBound < span.upperBound {
                quiet = max(quiet, windows[begun].upperBound + second)
                begun += 1
            }
            if quiet <= moment { rates.append(self.responses.count(in: span)) }
            moment += second
        }
        guard !rates.isEmpty else { return nil }
        rates.sort()
        return Double(rates[rates.count / 2])
    }
}
