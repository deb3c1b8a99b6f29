import Checkers
import Faults
import Histories

struct OutageTable {
    private let history: History
    private let timeline: RunTimeline
    private let leaderships: Leaderships
    private let catchUps: CatchUps
    private let faults: [FaultRecord]
    /// When the faults took effect, ascending.
    private let starts: [Int64]
    /// The operations that were not acknowledged, in order of their calls.
    private let unacknowledged: [Operation]
    private let end: Int64
    private let majority: MajorityTime
    private let writes: Acknowledgements
    private let reads: Acknowledgements
    /// Operations a second when no fault is active; nil when there was no such time.
    private let usualRate: Double?

    init(
        history: History,
        timeline: RunTimeline,
        faults: [FaultRecord],
        majority: MajorityTime,
        writes: Acknowledgements,
        reads: Acknowledgements,
        end: Int64
    ) {
        self.majority = majority
        self.history = history
        self.timeline = timeline
        self.leaderships = Leaderships(
            history: history,
            timeline: timeline,
            faults: faults,
            end: end
        )
        self.faults = faults
        self.catchUps = CatchUps(history: history, timeline: timeline, faults: faults)
        self.starts = faults.map { $0.window(until: end).lowerBound }.sorted()
        self.unacknowledged = faults.isEmpty ? [] : history.operations.filter { $0.outcome != .ok }
        self.end = end
        self.writes = writes
        self.reads = reads
        self.usualRate = Self.usualRate(faults, writes, reads, end)
    }

    /// One row for each fault, in their order.
    func rows() -> [FaultOutage] {
        guard !self.faults.isEmpty else { return [] }
        var rows = self.faults.indices.map(self.row(of:))
        // A heal can cost as much as the fault: a member that comes back with a higher term deposes
        // the leader. What happens until everything is as usual belongs to the fault.
        let felt = rows.map { row in
            let end =
                row.recovery.map { row.window.upperBound + $0 } ?? self.reachEnd(of: row.window)
            return row.window.lowerBound..<max(row.window.lowerBound + 1, end)
        }
        // The outages of a restore are those after its completion.
        let windows = zip(self.faults, rows.map(\.window)).map { fault, window in
            fault.isRestore ? window.upperBound..<window.upperBound : window
        }
        let blame = Blame(windows: windows, felt: felt)
        let (writes, reads) = (
            blame.longest(of: self.writes.silences), blame.longest(of: self.reads.silences)
        )
        for index in rows.indices {
            if self.writes.wereAwaited(around: felt[index]) {
                rows[index].writeOutage = writes[index]
            }
            if self.reads.wereAwaited(around: felt[index]) { rows[index].readOutage = reads[index] }
        }
        for index in rows.indices where !self.faults[index].isRestore {
            self.markCutShort(&rows[index])
        }
        return rows
    }

    /// Marks the figures that lack a restore's downtime.
    ///
    /// No history shows how long the cluster would have taken without the restore.
    private func markCutShort(_ row: inout FaultOutage) {
        row.isElectionCutShort = row.vacancy.map(self.majority.touchesRestore) ?? false
        row.areOutagesCutShort = [row.window, row.writeOutage?.time, row.readOutage?.time]
            .compactMap(\.self).contains(where: self.majority.touchesRestore)
    }

    /// A row without its outages, which depend on the other faults too.
    private func row(of index: Int) -> FaultOutage {
        let fault = self.faults[index]
        let window = fault.window(until: self.end)
        let reach = window.lowerBound..<self.reachEnd(of: window)
        let (leadership, vacancy) = self.leadership(of: fault, window: window)
        return FaultOutage(
            fault: index,
            window: window,
            leadership: leadership,
            vacancy: vacancy,
            writeDowntime: fault.isRestore ? self.writes.longestGap(during: window) : nil,
            readDowntime: fault.isRestore ? self.reads.longestGap(during: window) : nil,
            recovery: self.recovery(of: fault, window: window, reach: reach),
            catchUp: self.catchUps.time(after: fault, reach: reach.upperBound),
            needsCatchUp: self.catchUps.isNeeded(after: fault, window: window),
            termsBurnt: self.termsBurnt(within: reach),
            errors: self.errors(within: window)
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
        of fault: FaultRecord,
        window: Range<Int64>
    ) -> (FaultOutage.Leadership, vacancy: Range<Int64>?) {
        if fault.isRestore { return (.notHit, nil) }
        let hit = self.leaderships.indices(hitBy: fault)
        guard let first = hit.first else { return (.notHit, nil) }
        // A loss from the request for the next fault on is that fault's.
        let next = self.leaderships.nextRequest(from: max(window.upperBound, window.lowerBound + 1))
        // An operation returns when its result is true, so a later loss is not due to it.
        let limit = fault.isOperation ? window.upperBound + LeaderTracker.pollInterval : .max
        let losses = hit.compactMap { index -> (index: Int, time: Range<Int64>, length: Int64)? in
            let leader = self.leaderships.all[index]
            guard let vacancy = leader.vacancy, vacancy.lowerBound < min(next ?? .max, limit),
                leader.transfer ?? fault.id == fault.id
            else { return nil }
            return (index, vacancy, self.majority.length(within: vacancy))
        }
        // The last loss has no successor if any has none.
        if let last = losses.last, last.index == self.leaderships.all.count - 1 {
            return (.lost(after: last.length), last.time)
        }
        guard let worst = losses.max(by: { $0.length < $1.length }) else {
            return (.kept(member: self.leaderships.all[first].member), nil)
        }
        let successor = self.leaderships.all[worst.index + 1]
        let term = successor.term.number
        return (.changed(after: worst.length, member: successor.member, term: term), worst.time)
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
        let voters = self.timeline.voters(at: healed)
        for member in fault.hit where voters.contains(member) {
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
        let loadEnd = max(self.writes.load.upperBound, self.reads.load.upperBound)
        var moment = start
        while moment < end {
            let stop = min(moment + second, loadEnd)
            // Less than 200 ms of load says nothing about a rate.
            guard stop - moment >= 200_000_000 else { return nil }
            let span = moment..<stop
            let seen = self.writes.count(in: span) + self.reads.count(in: span)
            if Double(seen) * 1e9 >= rate / 2 * Double(stop - moment) { return moment }
            moment += step
            guard seen == 0 else { continue }
            // It stays so until an answer comes into the second that is looked at.
            guard let next = [self.writes, self.reads].compactMap({ $0.next(from: stop) }).min()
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
        let first = self.unacknowledged.countInFront { $0.call < window.lowerBound - 1_000_000_000 }
        return ErrorTally.count(
            self.unacknowledged[first...].prefix { $0.call <= window.upperBound },
            labels: self.history.labels
        )
    }

    /// The median, over the seconds that no fault touches (nor the second after one), of the
    /// operations acknowledged in them.
    private static func usualRate(
        _ faults: [FaultRecord],
        _ writes: Acknowledgements,
        _ reads: Acknowledgements,
        _ end: Int64
    ) -> Double? {
        let second: Int64 = 1_000_000_000
        let loads = [writes.load, reads.load].filter { !$0.isEmpty }
        guard var moment = loads.map(\.lowerBound).min(),
            let loadEnd = loads.map(\.upperBound).max()
        else { return nil }
        // What was usual for more than a day is usual.
        let stop = min(loadEnd, moment + 100_000 * second)
        let windows = faults.map { $0.window(until: end) }.sorted { $0.lowerBound < $1.lowerBound }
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
            if quiet <= moment { rates.append(writes.count(in: span) + reads.count(in: span)) }
            moment += second
        }
        guard !rates.isEmpty else { return nil }
        rates.sort()
        return Double(rates[rates.count / 2])
    }
}
