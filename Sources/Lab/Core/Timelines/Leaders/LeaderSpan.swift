import Histories
import LabEvents

/// A stretch of time with one leader, or with none.
package struct LeaderSpan: Sendable, Hashable {
    /// When, in nanoseconds since the run's start.
    package var time: Range<Int64>
    /// The leader; "" when none was seen.
    package var member: String
    /// The term; 0 when unknown.
    package var term: Int64
    /// The number of restores before it.
    ///
    /// Terms are comparable only within one epoch.
    package var epoch = 0
    /// The parts in which the member claimed the role, but may not have led; ascending.
    package var unknown: [Range<Int64>] = []
}

extension LeaderSpan {
    /// The spans that `leader` events describe, without gaps from the first event to `end`.
    ///
    /// Members report a leader for a while after it is gone. A leadership therefore ends with its
    /// process, and a report about a term that is over counts as no leader.
    ///
    /// - Parameters:
    ///   - events: The events of a history, in order.
    ///   - deaths: For each member, the times at which its process ended, ascending.
    ///   - restores: The times of the restores, ascending.
    ///   - end: The end of the run.
    ///   - hasServed: Whether a reported leader has served a request.
    /// - Returns: The spans, ascending.
    static func all(
        in events: [(time: Int64, event: LeaderEvent)],
        deaths: [String: [Int64]],
        restores: [Int64],
        end: Int64,
        hasServed: (LeaderSpan) -> Bool
    ) -> [LeaderSpan] {
        let reported = Self.reported(in: events, end: end)
        var spans: [LeaderSpan] = []
        for (epoch, (start, stop)) in zip([.min] + restores, restores + [.max]).enumerated() {
            var own = reported.filter { $0.time.overlaps(start..<stop) }
            if epoch > 0 { Self.clearOldReports(in: &own, restoredAt: start, after: spans) }
            for index in own.indices { own[index].time = own[index].time.clamped(to: start..<stop) }
            spans += Self.resolved(own, deaths: deaths, hasServed: hasServed).map {
                LeaderSpan(time: $0.time, member: $0.member, term: $0.term, epoch: epoch)
            }
        }
        return spans
    }

    /// Clears the reports at the start of an epoch that still describe the previous one.
    private static func clearOldReports(
        in reports: inout [LeaderSpan],
        restoredAt time: Int64,
        after earlier: [LeaderSpan]
    ) {
        let old = earlier.last { !$0.member.isEmpty }
        for index in reports.indices {
            let report = reports[index]
            let next = reports[(index + 1)...].first { !$0.member.isEmpty }
            // The lab reports the old term until a majority agrees on a lower one.
            let isOld =
                report.member == old?.member && report.term == old?.term
                && next?.term ?? .max < report.term
            guard report.member.isEmpty || report.time.lowerBound <= time || isOld else { return }
            (reports[index].member, reports[index].term) = ("", 0)
        }
    }

    /// The leaders of one epoch.
    private static func resolved(
        _ reports: [LeaderSpan],
        deaths: [String: [Int64]],
        hasServed: (LeaderSpan) -> Bool
    ) -> [LeaderSpan] {
        var spans: [LeaderSpan] = []
        func add(_ member: String, _ term: Int64, from start: Int64, to stop: Int64) {
            guard start < stop else { return }
            if let last = spans.last, last.member == member, last.term == term {
                spans[spans.count - 1].time = last.time.lowerBound..<stop
            } else {
                spans.append(LeaderSpan(time: start..<stop, member: member, term: term))
            }
        }
        // The newest term with a leader, and the end of that leader's process.
        var newest = (member: "", term: Int64.min, start: Int64.min, death: Int64.max)
        for (index, span) in reports.enumerated() {
            let (start, stop) = (span.time.lowerBound, span.time.upperBound)
            // Members that have lost their votes in a power loss can use a term again. The evidence is a
            // served request, or another member that leads the same term after its own restart.
            func isReused() -> Bool {
                guard newest.death <= start else { return false }
                if hasServed(span) { return true }
                guard span.member != newest.member, span.term == newest.term else { return false }
                func dies(after first: Int64, upTo last: Int64) -> Bool {
                    deaths[span.member, default: []].count(in: (first + 1)..<(last + 1)) > 0
                }
                // etcd names a winner at once, but its term only when it has applied an entry of that term.
                let next = reports[(index + 1)...].first {
                    !$0.member.isEmpty && ($0.member != span.member || $0.term != span.term)
                }
                if let next, next.member == span.member, next.term > span.term,
                    !dies(after: start, upTo: next.time.lowerBound)
                {
                    return false
                }
                return dies(after: newest.start, upTo: start)
            }
            if !span.member.isEmpty, span.term > newest.term || span.term == 0 || isReused() {
                let times = deaths[span.member] ?? []
                let death = times[times.countInFront { $0 <= start }...].first
                newest = (span.member, span.term, start, death ?? .max)
            }
            let isNewest = span.member == newest.member && span.term == newest.term
            let lost = isNewest ? min(max(start, newest.death), stop) : start
            add(span.member, span.term, from: start, to: lost)
            add("", max(span.term, newest.term), from: lost, to: stop)
        }
        return spans
    }

    /// One span for each event, as it was reported.
    private static func reported(
        in events: [(time: Int64, event: LeaderEvent)],
        end: Int64
    ) -> [LeaderSpan] {
        var spans: [LeaderSpan] = []
        // Older versions could record two changes in the wrong order.
        for (time, event) in events.filter({ $0.time <= end }).sorted(by: { $0.time < $1.time }) {
            if let last = spans.last { spans[spans.count - 1].time = last.time.lowerBound..<time }
            spans.append(LeaderSpan(time: time..<end, member: event.member, term: event.term))
        }
        return spans
    }
}

extension History {
    /// Whether a reported leader served a write or a linearizable read that was called during the report.
    func showsService(by report: LeaderSpan) -> Bool {
        let first = self.operations.countInFront { $0.call < report.time.lowerBound }
        // An apiserver's response has no term, so a late one may be the next leader's.
        let certainUntil = report.time.upperBound - 1_000_000_000
        return self.operations[first...].prefix { $0.call < report.time.upperBound }.contains {
            ($0.term == report.term || $0.term == 0 && $0.ret < certainUntil)
                && (self.acknowledges($0, as: .write) || self.acknowledges($0, as: .read))
        }
    }
}

extension LeaderSpan {
    /// The given leaders, with a span without a leader in each gap until `end`.
    static func fillingGaps(_ leaders: [LeaderSpan], until end: Int64) -> [LeaderSpan] {
        zip(leaders, leaders.dropFirst().map(\.time.lowerBound) + [end]).flatMap { leader, next in
            var vacant = leader
            vacant.member = ""
            vacant.unknown = []
            vacant.time = leader.time.upperBound..<max(leader.time.upperBound, next)
            return [leader, vacant].filter { !$0.time.isEmpty }
        }
    }
}
