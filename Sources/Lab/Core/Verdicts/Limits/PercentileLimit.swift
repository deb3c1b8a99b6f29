import Faults
import Histories
import Timelines

/// A limit on a percentile of the election times or write outages of a run, or of a set of runs.
package struct PercentileLimit: Sendable, Hashable, Codable {
    package enum Subject: String, Sendable, Codable, CaseIterable {
        case newLeaderWithin, writeOutage
    }

    package var subject: Subject
    /// From 1 to 99.
    package var percent: Int
    /// In nanoseconds.
    package var limit: Int64

    /// Nil unless the name has the form `newLeaderWithin.p90`.
    package init?(name: String, limit: Int64) {
        let parts = name.split(separator: ".")
        guard parts.count == 2, let subject = Subject(rawValue: String(parts[0])),
            parts[1].first == "p", let percent = Int(parts[1].dropFirst()),
            (1...99).contains(percent)
        else { return nil }
        self.subject = subject
        self.percent = percent
        self.limit = limit
    }

    package var name: CheckName { CheckName(key: "\(self.subject.rawValue).p\(self.percent)") }

    var expected: ExpectationResult.Limit { .time(self.limit) }

    /// The result for the pooled samples of a set.
    package func result(of samples: TimeSamples) -> ExpectationResult {
        var result = self.check(samples, isUnfinished: false)
            .named(self.name, expected: self.expected)
        result.subject = samples.service
        return result
    }

    fileprivate func check(_ samples: TimeSamples, isUnfinished: Bool) -> ExpectationResult {
        samples.result(of: self.subject, under: self.limit) { all, evidence, resolution in
            let bounds = self.bounds(of: all)
            let observed = resolution.text(of: bounds)
            return Figure(
                noun: self.name.description,
                bounds: isUnfinished ? bounds.lowered(because: .unfinishedLoad) : bounds,
                resolution: resolution,
                observed: all.isEmpty ? .nothing : nil,
                evidence: evidence,
                excess: ("\(self.name): expected \(self.expected), observed \(observed).", "")
            )
        }.statingFigure()
    }

    /// The percentiles of the lower and of the upper bounds.
    ///
    /// A time without a leader that is no whole election, such as a short pause of the leader, is no fast
    /// election either. It is a sample only if it raises the percentile, or if there are no elections.
    private func bounds(of samples: [TimeSample]) -> Bounds {
        let hasWhole = samples.contains(where: \.isWhole)
        var least: [(time: Int64, isOptional: Bool)] = []
        var most: [(time: Int64, isOptional: Bool)] = []
        var widest: [Bounds] = []
        var hasDoubtfulSample = false
        for sample in samples {
            let bounds = sample.bounds
            let longest = bounds.most ?? .max
            let isOptional = !sample.isWhole && (hasWhole || sample.isCutShort)
            least.append((bounds.least, isOptional))
            // A sample that may not count at all must not make up for a long one.
            let isCertainEvent =
                self.subject == .newLeaderWithin && sample.isWhole && sample.harnessDelay == 0
            let mayBeNone = bounds.least == 0 && !isCertainEvent
            most.append((longest, isOptional || mayBeNone))
            widest.append(bounds)
            hasDoubtfulSample = hasDoubtfulSample || mayBeNone
            // Each claim in between may have divided it: into very short parts, or into equal ones.
            for parts in stride(from: Int64(2), through: Int64(sample.hiddenElections) + 1, by: 1) {
                least.append((0, isOptional))
                most.append((longest == .max ? .max : longest / parts, true))
            }
        }
        let (lower, upper) = (self.highestPercentile(of: least), self.highestPercentile(of: most))
        // The samples that may lie between the two are those that make them differ.
        let between = widest.filter { $0.least < upper && $0.most ?? .max > lower }
        var reasons = between.maximum.reasons
        if hasDoubtfulSample {
            reasons =
                ["some samples may not count"]
                + reasons.filter { $0 != UnknownReason.resolution.clause }
        }
        return Bounds(least: lower, most: upper == .max ? nil : upper, reasons: reasons)
    }

    /// The highest percentile of the required times and any choice of the optional ones; 0 without any.
    private func highestPercentile(of times: [(time: Int64, isOptional: Bool)]) -> Int64 {
        var count = times.count { !$0.isOptional }
        for (index, sample) in times.sorted(by: { $0.time > $1.time }).enumerated() {
            if sample.isOptional { count += 1 }
            let rank = (count * self.percent + 99) / 100
            if index >= count - rank { return sample.time }
        }
        return 0
    }
}

/// A percentile limit on a single run.
struct PercentileChecker: Checker {
    let limit: PercentileLimit
    /// Nil for write outages.
    let limited: LimitedService?

    var name: CheckName { self.limit.name }
    var service: String? { self.limited?.name }
    var feature: StoreFeature? { self.limited?.feature }
    var expected: ExpectationResult.Limit { self.limit.expected }

    func check(_ analysis: RunAnalysis) -> ExpectationResult {
        let samples = TimeSamples(of: analysis, leader: self.limited?.leader)
        return self.limit.check(samples, isUnfinished: analysis.isUnfinished)
    }
}
