import Checkers
import Histories

/// Finds the outages of a run in its requests and elections, without regard to its faults.
///
/// Most gaps between two acknowledgements are ordinary pauses. A gap is an outage if requests failed or
/// waited in it, unless a working member merely got no request, or if an election accounts for it.
struct OutageSearch: Sendable {
    /// The longest idle time that an outage includes before, between or after waits, in nanoseconds.
    static let idleMax: Int64 = 500_000_000
    /// The multiple of the mean pause that chance does not explain.
    private static let pauseFactor = 15.0
    /// The number of waits in a row at apiservers that one failed member behind them does not explain.
    private static let apiWaitsMin = 8

    /// A request that failed or was slow.
    private struct Wait {
        var time: Range<Int64>
        var member: Int16
        var hasFailed: Bool
        /// Whether it could have ended the gap, unlike a read or a failed compare between writes.
        var isDirect: Bool
        /// False if the history has no time for its end.
        var hasEnd: Bool
        var wasServed: Bool

        var isIncidental: Bool { self.wasServed && !self.isDirect }
    }

    private struct Gap {
        var time: Range<Int64>
        /// The members that acknowledged at its start and at its end; nil at the ends of the load.
        var members: (before: Int16?, after: Int16?)
    }

    private let history: History
    private let requests: LoadRequests
    private let elections: [Election]
    private let majority: MajorityTime
    private let waitMin: Int64
    private let isThroughAPI: Bool

    init(
        _ history: History,
        _ requests: LoadRequests,
        elections: [Election],
        majority: MajorityTime
    ) {
        self.history = history
        self.requests = requests
        self.elections = elections
        self.majority = majority
        let apiservers = RecordedSetup(of: history).apiservers.compactMap {
            history.members.firstIndex(of: $0)
        }
        self.isThroughAPI = requests.operations.contains { apiservers.contains(Int($0.member)) }
        // A wait that exceeds a limit is never ordinary.
        let expected = Expectations.recorded(in: history)?.expectations ?? Expectations()
        let limits = expected.percentiles.filter { $0.subject == .writeOutage }.map(\.limit)
        self.waitMin = max(
            1,
            limits.reduce(min(LoadRequests.waitMin, expected.writeOutage ?? .max), min)
        )
    }

    func acknowledgements(of wanted: OperationClass) -> Acknowledgements {
        let operations = self.requests.operations
        guard let first = operations.first(where: { self.history.operationClass($0) == wanted })
        else { return Acknowledgements(moments: [], load: 0..<0, outages: []) }
        let answers = operations.lazy.filter { self.history.acknowledges($0, as: wanted) }
            .map { (time: $0.ret, member: $0.member) }.sorted { $0.time < $1.time }
        let load = first.call..<max(first.call + 1, self.requests.end)
        let gaps = (0...answers.count).lazy.map { index in
            let (before, after) = (answers[..<index].last, answers[index...].first)
            let start = before?.time ?? operations.first?.call ?? first.call
            return Gap(
                time: start..<max(start, after?.time ?? load.upperBound),
                members: (before?.member, after?.member)
            )
        }
        var outages = self.outages(in: gaps, of: wanted)
        for (index, outage) in outages.enumerated() {
            // A serializable read needs no quorum.
            outages[index].counted =
                wanted == .serializableRead ? [outage.time] : self.majority.pieces(of: outage.time)
        }
        return Acknowledgements(moments: answers.map(\.time), load: load, outages: outages)
    }

    private func outages(in gaps: some Sequence<Gap>, of wanted: OperationClass) -> [Outage] {
        var coming = self.waits(for: wanted)[...]
        var open: [Wait] = []
        var found: [(outage: Outage, isCertain: Bool)] = []
        var pauses = (count: 0.0, length: 0.0)
        for gap in gaps where !gap.time.isEmpty {
            open.removeAll { !$0.hasEnd || $0.time.upperBound <= gap.time.lowerBound }
            while let next = coming.first, next.time.lowerBound < gap.time.upperBound {
                open.append(coming.removeFirst())
            }
            var waits = open.filter {
                $0.hasFailed || $0.time.clamped(to: gap.time).count >= self.waitMin
            }
            // A client whose other request was served could have sent a wanted one, so such waits do not add up.
            let longest = waits.filter(\.isIncidental).map { $0.time.clamped(to: gap.time) }.max {
                $0.count < $1.count
            }
            waits.removeAll {
                $0.isIncidental && longest?.contains($0.time.clamped(to: gap.time).middle) != true
            }
            let isElection = wanted != .serializableRead && self.isElection(gap.time)
            var times = self.periods(of: waits, in: gap.time)
            if isElection, times.isEmpty, gap.time.count <= Self.idleMax { times = [gap.time] }
            if times.isEmpty {
                pauses = (pauses.count + 1, pauses.length + Double(gap.time.count))
                continue
            }
            let affectsBoth = [gap.members.before, gap.members.after].allSatisfy { member in
                member == nil || waits.contains { $0.member == member }
            }
            // An apiserver spreads its requests over the members, so it serves some while others wait.
            let isGeneral =
                affectsBoth
                && (!self.isThroughAPI
                    || waits.count { $0.isDirect && gap.time.contains($0.time.lowerBound) }
                        >= Self.apiWaitsMin)
            for time in times {
                let isClosed = gap.members.after != nil || time.upperBound < gap.time.upperBound
                found.append((Outage(time: time, isClosed: isClosed), isElection || isGeneral))
            }
        }
        let pauseMax = Self.pauseFactor * pauses.length / max(1, pauses.count)
        return found.filter { $0.isCertain || Double($0.outage.gap) > pauseMax }.map(\.outage)
    }

    /// The requests that kept clients from a class of operation, in order of their calls.
    ///
    /// A client that waits for any response sends nothing else, and a write often needs a read or a lease first.
    private func waits(for wanted: OperationClass) -> [Wait] {
        let operations = self.requests.operations
        return operations.enumerated().compactMap { index, operation in
            var time = operation.wait(timeout: self.requests.timeout)
            guard operation.outcome != .ok || time.count >= self.waitMin,
                operation.outcome == .fail && self.requests.hasFailed(operation)
                    || !self.history.mayBlock(operation)
            else { return nil }
            let isOwn = self.history.operationClass(operation) == wanted
            guard isOwn || wanted != .serializableRead else { return nil }
            // A write that was refused at once has kept no client from reading.
            guard
                isOwn || wanted == .write || operation.outcome == .ok
                    || self.requests.hasTimedOut(operation)
            else { return nil }
            // At a low rate, nothing shows a recovery between two timeouts in a row.
            if let next = operations[(index + 1)...].first,
                [operation, next].allSatisfy(self.requests.hasTimedOut)
            {
                time = time.lowerBound..<max(time.upperBound, next.call)
            }
            return Wait(
                time: time,
                member: operation.member,
                hasFailed: (isOwn || wanted == .write) && self.requests.hasFailed(operation),
                isDirect: operation.outcome == .ok
                    ? self.history.acknowledges(operation, as: wanted) : isOwn,
                hasEnd: operation.ret != .max,
                wasServed: !self.requests.hasFailed(operation)
            )
        }
    }

    /// The parts of a gap in which clients waited; usually the whole gap, or nothing.
    ///
    /// Nothing but an acknowledgement separates two failures of the wanted class.
    private func periods(of waits: [Wait], in gap: Range<Int64>) -> [Range<Int64>] {
        // Requests that were only slow account for no more than twice the longest wait.
        if waits.allSatisfy(\.wasServed) {
            guard
                let longest = waits.map({ $0.time.clamped(to: gap) }).max(by: {
                    $0.count < $1.count
                })
            else { return [] }
            return [
                gap.count - longest.count <= min(longest.count, Int(Self.idleMax)) ? gap : longest
            ]
        }
        let lastFailure = waits.last { $0.hasFailed && $0.isDirect }?.time.lowerBound ?? .min
        var periods: [Range<Int64>] = []
        for wait in waits {
            let end = max(
                wait.time.upperBound,
                wait.hasFailed && wait.isDirect ? lastFailure : .min
            )
            var time = (wait.time.lowerBound..<end).clamped(to: gap)
            if let last = periods.last, time.lowerBound - last.upperBound <= Self.idleMax {
                time = periods.removeLast().lowerBound..<max(last.upperBound, time.upperBound)
            }
            periods.append(time)
        }
        return periods.compactMap { time in
            let start = time.lowerBound - gap.lowerBound <= Self.idleMax ? gap : time
            let end = gap.upperBound - time.upperBound <= Self.idleMax ? gap : time
            return end.upperBound - time.lowerBound >= self.waitMin
                ? start.lowerBound..<end.upperBound : nil
        }
    }

    /// Whether most of an election falls into a gap, and fills at least a quarter of it.
    private func isElection(_ gap: Range<Int64>) -> Bool {
        self.elections.overlapping(gap).contains {
            let shared = $0.time.clamped(to: gap).count
            return shared > $0.time.count / 2 && shared >= gap.count / 4
        }
    }
}

extension Range<Int64> {
    fileprivate var middle: Int64 { self.lowerBound + Int64(self.count / 2) }
}
