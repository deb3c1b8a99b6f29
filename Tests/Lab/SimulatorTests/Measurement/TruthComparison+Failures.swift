import Histories
import LabEvents
import Simulator
import Timelines

/// Compares the counts of failed requests with the clients' own, and bounds the shares by `TrueService`.
extension TruthComparison {
    /// The time between the requests of a workload's client that does not have to wait.
    private var clientInterval: Int64 {
        1_000_000_000 * Int64(self.result.options.clients) / Int64(self.result.options.rate)
    }

    /// The longest time between two requests of a workload's client.
    private var clientPauseMax: Int64 { self.clientInterval + self.result.options.clientTimeout }

    mutating func compareFailedRequests(_ tally: inout Tally) {
        let end = self.analysis.timeline.start(of: .final) ?? .max
        let sent = self.truth.requests.filter { $0.time.lowerBound < end }
        let calls = sent.map(\.time.lowerBound)
        let load = (calls.min() ?? 0)..<((calls.max() ?? 0) + 1)
        var figures = [(time: load, found: self.analysis.failedRequests)]
        figures += self.analysis.outages.map { ($0.disruption, $0.failedRequests) }
        let workload = Dictionary(grouping: sent.filter { !$0.isCanary }, by: \.member)
        let followsCanary = self.hasCanary && self.analysis.history.subject.hasRevisions
        let members = followsCanary ? Set(sent.map(\.member)).sorted() : workload.keys.sorted()
        let lag = followsCanary ? History.canaryInterval : self.clientPauseMax
        let services = members.map { TrueService(of: $0, in: self, lag: lag) }
        for (time, found) in figures where !time.isEmpty {
            for member in Set(workload.keys).union(found.members.keys).sorted() {
                guard let count = found.members[member] else {
                    self.differences.append("missed the requests of \(member) in \(time.text)")
                    continue
                }
                let requests = workload[member] ?? []
                self.compareCount(count, of: member, with: requests, in: time, &tally)
                self.compareShare(count, of: member, with: requests, in: time, &tally)
            }
            self.compareApplication(found.application, with: services, in: time, &tally)
        }
        let covered = self.analysis.failedRequests.application.time ?? 0
        if abs(covered - load.length) > lag {
            self.differences.append("the application has \(covered.milliseconds) of \(load.text)")
        }
    }

    private mutating func compareCount(
        _ found: RequestCount,
        of member: String,
        with requests: [Truth.Request],
        in time: Range<Int64>,
        _ tally: inout Tally
    ) {
        let sent = requests.filter { time.contains($0.time.lowerBound) }
        let failed = sent.count { $0.result == .failed }
        tally.requestCounts += 1
        if found.requests != sent.count || found.failed != failed {
            self.differences.append(
                "failed requests of \(member) in \(time.text): \(found.failed) of \(found.requests),"
                    + " really \(failed) of \(sent.count)"
            )
        }
    }

    /// A member's share is that of the time in which it failed its clients, however few requests they sent.
    private mutating func compareShare(
        _ found: RequestCount,
        of member: String,
        with requests: [Truth.Request],
        in time: Range<Int64>,
        _ tally: inout Tally
    ) {
        let calls = requests.map(\.time.lowerBound).sorted()
        guard let first = calls.first(where: time.contains), let last = calls.last else { return }
        let next = calls.first { $0 >= time.upperBound }
        // No later call ends the time for which the last request of the load stands.
        let shortest = first..<(next ?? last + 1)
        let longest = first..<(next ?? last + self.clientPauseMax)
        // A client notices a failure with its next request, but a return only after its timeout.
        let onset = TrueService(of: member, in: self, lag: self.clientInterval + self.serviceTime)
        let served = TrueService(of: member, in: self, lag: self.clientPauseMax).served
        let least = Periods(onset.refused.all + onset.timedOut.all).within(shortest).length
        let most = Periods([longest]).without(served).length
        let real =
            (Double(least) / Double(longest.length))...(Double(most) / Double(shortest.length))
        tally.memberShares += 1
        self.compare(share: found.share, of: "\(member) in \(time.text)", with: real, &tally)
    }

    private mutating func compareApplication(
        _ found: RequestCount,
        with services: [TrueService],
        in time: Range<Int64>,
        _ tally: inout Tally
    ) {
        guard found.requests > 0, let covered = found.time, covered > 0 else { return }
        let skipsRefusals = self.analysis.history.subject.hasEtcdRetries
        let failed = services.failedTime(in: time, skipsRefusals: skipsRefusals)
        // The first request comes after the start of the load, and the last one reaches beyond its end.
        let least = max(0, failed.lowerBound - max(0, time.length - covered))
        let most = failed.upperBound + max(0, covered - time.length)
        let real = (Double(least) / Double(covered))...(Double(most) / Double(covered))
        tally.applicationShares += 1
        self.compare(share: found.share, of: "the application in \(time.text)", with: real, &tally)
    }

    private mutating func compare(
        share: Double,
        of name: String,
        with real: ClosedRange<Double>,
        _ tally: inout Tally
    ) {
        let rounding = 1e-6
        if real.lowerBound > 0 { tally.positiveShares += 1 }
        if share < real.lowerBound - rounding || share > min(1, real.upperBound) + rounding {
            self.differences.append("failed share of \(name): \(share), really \(real)")
        }
    }
}
