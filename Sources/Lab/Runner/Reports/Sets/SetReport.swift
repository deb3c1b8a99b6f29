import Faults
package import Histories
import TerminalText
import Timelines
package import Verdicts

/// The statistics and the verdict of a set of runs.
package struct SetReport: SetResult {
    /// The distribution of one measure, in nanoseconds.
    package struct Distribution: Sendable, Encodable {
        package let count: Int
        package let median: Int64
        package let p90: Int64
        package let max: Int64
        /// Ascending.
        let samples: [Int64]

        init?(_ times: [Int64]) {
            let sorted = times.sorted()
            guard let last = sorted.last else { return nil }
            self.count = sorted.count
            self.median = (sorted[(sorted.count - 1) / 2] + sorted[sorted.count / 2]) / 2
            self.p90 = sorted.percentile(90)
            self.max = last
            self.samples = sorted
        }
    }

    /// One fault in one variant.
    package struct Row: Sendable, Encodable {
        package let fault: String
        /// How often the fault took effect.
        package let count: Int
        package let measures: [String: Distribution]
        /// The distributions of the lower ends, for the measures that have ranges.
        let lowerEnds: [String: Distribution]?
        /// The distributions that the tables show; there are lower bounds only for measures with ranges.
        let upperBounds: [String: Distribution]
        let lowerBounds: [String: Distribution]?
        let failedRequests: RequestCount
        /// For runs of older versions, the same as `failedRequests`.
        let applicationRequests: RequestCount
    }

    package struct Variant: Sendable, Encodable {
        package let name: String
        let settings: [String]
        let store: String
        let electionBound: ElectionBound?
        package let faults: [Row]
        package let expectations: [ExpectationResult]
    }

    /// A test of one measure of one fault in two variants.
    package struct Comparison: Sendable, Encodable {
        package let fault: String
        package let measure: FaultMeasure
        package let slower: String
        package let faster: String
        /// The difference between the medians of the runs, in nanoseconds.
        package let difference: Int64
        package let pValue: Double
        package var significant = false
    }

    package let set: RunSet
    package private(set) var variants: [Variant] = []
    package private(set) var comparisons: [Comparison] = []
    private(set) var overview = SetOverview([], pairs: [])
    private(set) var mismatches: [FaultMismatch] = []
    /// For each variant and fault, the samples of each run.
    private var samples: [[String: [[FaultSample]]]] = []

    package init(_ set: RunSet) {
        self.set = set
        let set = set.withOneShareOfFailures
        for settings in set.runs.map(\.variant).distinct {
            self.add(settings, set.runs.filter { $0.variant == settings })
        }
        let runs = self.variants.map { variant in set.runs.filter { $0.variant == variant.settings }
        }
        self.mismatches = self.pairs.compactMap { FaultMismatch($0, among: runs) }
        self.overview = SetOverview(
            runs,
            pairs: self.pairs.filter { pair in !self.mismatches.contains { $0.pair == pair } }
        )
        let all = self.pairs.flatMap { self.compare($0.0, $0.1) }
        let threshold = RankTest.threshold(of: all.map(\.pValue)) ?? -1
        self.comparisons = all.map { comparison in
            var comparison = comparison
            comparison.significant =
                comparison.pValue <= threshold && comparison.difference > LeaderTracker.pollInterval
            return comparison
        }
    }

    private mutating func add(_ settings: [String], _ runs: [RunSample]) {
        // The times of an inconclusive run may be those of the lab.
        let measured = runs.filter { $0.verdict != .inconclusive }
        var samples: [String: [[FaultSample]]] = [:]
        for run in measured {
            for (fault, own) in Dictionary(grouping: run.faults, by: \.fault) {
                samples[fault, default: []].append(own)
            }
        }
        let all = measured.flatMap(\.faults)
        let rows = all.map(\.fault).distinct.map { fault in
            let own = samples[fault, default: []].joined()
            let lengths = Self.distributions(
                most: own.map(\.times),
                least: own.map { $0.times.merging($0.lowerEnds ?? [:]) { min($0, max(0, $1)) } }
            )
            let bounds = Self.distributions(most: own.map(\.timesMax), least: own.map(\.timesMin))
            return Row(
                fault: fault,
                count: own.count,
                measures: lengths.most,
                lowerEnds: lengths.least,
                upperBounds: bounds.most,
                lowerBounds: bounds.least,
                failedRequests: own.compactMap(\.failedRequests).sum,
                applicationRequests: own.compactMap { $0.applicationRequests ?? $0.failedRequests }
                    .sum
            )
        }
        let results = self.set.limits.flatMap { limit in
            Self.samples(of: measured, under: limit).map { (limit, $0) }
        }.map { limit, pooled in
            let result = limit.result(of: pooled)
            return measured.isEmpty
                ? result.undecided(
                    "\(limit.name) has no samples, because every run was inconclusive."
                ) : result
        }
        let store = runs.map(\.storeName).filter { !$0.isEmpty }.distinct.joined(separator: "; ")
        let bounds = measured.map(\.electionBound).distinct
        self.samples.append(samples)
        self.variants.append(
            Variant(
                name: settings.isEmpty ? store : settings.joined(separator: " "),
                settings: settings,
                store: store,
                electionBound: bounds.count == 1 ? bounds[0] : nil,
                faults: rows,
                expectations: results
            )
        )
    }

    /// The distributions of both ends of some samples; those of the lower ends only where they differ.
    private static func distributions(
        most: [[String: Int64]],
        least: [[String: Int64]]
    ) -> (most: [String: Distribution], least: [String: Distribution]?) {
        var upper: [String: Distribution] = [:]
        var lower: [String: Distribution] = [:]
        for name in FaultMeasure.allCases.map(\.rawValue) {
            let pairs = zip(least, most).compactMap { least, most in
                most[name].map { (least: least[name] ?? $0, most: $0) }
            }
            upper[name] = Distribution(pairs.map(\.most))
            if pairs.contains(where: { $0.least != $0.most }) {
                lower[name] = Distribution(pairs.map(\.least))
            }
        }
        return (upper, lower.isEmpty ? nil : lower)
    }

    /// The pooled samples of some runs; for elections, those of each service apart.
    private static func samples(of runs: [RunSample], under limit: PercentileLimit) -> [TimeSamples]
    {
        let services = runs.flatMap { $0.serviceSamples ?? [] }
        guard limit.subject == .newLeaderWithin, !services.isEmpty else {
            return [TimeSamples(pooling: runs.map(\.timeSamples))]
        }
        return services.map(\.service).distinct.map { name in
            var pooled = TimeSamples(pooling: services.filter { $0.service == name })
            pooled.service = name
            return pooled
        }
    }

    /// Pairs each variant with those that differ from it in the fewest settings.
    private var pairs: [(Int, Int)] {
        func distance(_ one: Int, _ other: Int) -> Int {
            zip(self.variants[one].settings, self.variants[other].settings).count { $0 != $1 }
        }
        let indices = self.variants.indices
        let nearest = indices.map { one in
            indices.filter { $0 != one }.map { distance(one, $0) }.min() ?? 0
        }
        return indices.flatMap { one in
            indices.filter { $0 > one && distance(one, $0) <= max(nearest[one], nearest[$0]) }.map {
                (one, $0)
            }
        }
    }

    /// The samples of one run are not independent, so each run contributes only its median.
    private func compare(_ one: Int, _ other: Int) -> [Comparison] {
        FaultMeasure.tabulated.flatMap { measure in
            self.variants[one].faults.compactMap { row -> Comparison? in
                func medians(
                    _ variant: Int,
                    _ times: KeyPath<FaultSample, [String: Int64]>
                ) -> Distribution? {
                    let runs = self.samples[variant][row.fault] ?? []
                    return Distribution(
                        runs.compactMap {
                            Distribution($0.compactMap { $0[keyPath: times][measure.rawValue] })?
                                .median
                        }
                    )
                }
                guard let first = medians(one, \.timesMax), let second = medians(other, \.timesMax)
                else {
                    return nil
                }
                let isSlower = first.median > second.median
                // The missing samples of the faster variant may be its slowest.
                let faster = self.samples[isSlower ? other : one][row.fault] ?? []
                guard faster.joined().allSatisfy({ $0.timesMax[measure.rawValue] != nil }) else {
                    return nil
                }
                // Unknown time must not make a variant the slower one.
                let fast = isSlower ? second : first
                guard let slow = medians(isSlower ? one : other, \.timesMin),
                    slow.median >= fast.median
                else { return nil }
                return Comparison(
                    fault: row.fault,
                    measure: measure,
                    slower: self.variants[isSlower ? one : other].name,
                    faster: self.variants[isSlower ? other : one].name,
                    difference: slow.median - fast.median,
                    pValue: RankTest.pValue(slow.samples, fast.samples)
                )
            }
        }
    }

    package var status: RunStatus {
        let limits = self.variants.flatMap(\.expectations).map(\.status)
        let all = self.set.runs.map(\.verdict) + limits + [self.set.searchVerdict ?? .holds]
        return all.reduce(self.set.isComplete ? .holds : .inconclusive) { $0.combined(with: $1) }
    }

    /// The comparison comes first, unless a run or a limit did not hold.
    package var reasons: [String] {
        let answer = Array(self.answers.prefix(1))
        return (self.status == .holds ? answer + [self.outcome] : [self.outcome] + answer)
            + self.rollbacks
    }

    private var outcome: String {
        let runs = self.set.runs
        let total = Figures.quantity(runs.count, "run")
        var sentences = self.variants.flatMap { variant in
            variant.expectations.filter { $0.status != .holds && $0.status == self.status }.map {
                "With \(variant.name), \($0.statement)"
            }
        }.prefix(1).map(\.self)
        if let kind = self.set.sought {
            let count = runs.count { $0.violations.contains(kind) }
            if self.set.isShrink {
                return
                    "Shrinking tried smaller experiments in \(total), of which \(count) still had the violation \(kind)."
            }
            sentences.append("The violation \(kind) returned in \(count) of \(total).")
        }
        if let verdict = self.set.searchVerdict, verdict != .holds {
            sentences.append(
                "A search among the sets was \(verdict.word); see its own report, or use tern merge for shards."
            )
        }
        if self.set.planned > runs.count {
            sentences.append(
                "The set ended before run \(runs.count + 1) of \(Figures.count(self.set.planned)) finished."
            )
        }
        return (sentences + [self.set.tally]).joined(separator: " ")
    }

    /// The limits of the table's figures.
    var notes: [String] {
        guard self.showsTimes else { return self.set.notes }
        let faults = self.set.runs.filter { $0.verdict != .inconclusive }.flatMap(\.faults)
        let counts: KeyValuePairs = [
            "Inconclusive runs, whose times are left out": self.set.runs.count {
                $0.verdict == .inconclusive && !$0.faults.isEmpty
            },
            "Faults on the leader that ended before another was elected (lengthen those that leave a quorum)":
                faults.count(
                    where: \.healedFirst
                ),
            "Elections that count only for percentiles (in no fault's row, or not a fault's longest)":
                self.set.runs.filter { $0.verdict != .inconclusive }.flatMap(
                    \.timeSamples.elections
                ).count { !$0.isInDoubt } - faults.count { $0.wait(.newLeaderWithin) != nil },
            "Elections that never finished, and are left out": faults.count {
                $0.unfinished[FaultMeasure.newLeader.rawValue] != nil
            },
        ]
        let older =
            "Some runs are from an older version, which measured times by other rules. Failed requests are the clients' share in all runs. tern report measures a run again."
        return self.set.notes + (self.set.mixesVersions ? [older] : [])
            + Self.notes(onOverlapsOf: faults)
            + counts.filter { $0.value > 0 }.map { "\($0.key): \(Figures.count($0.value))." }
    }

    private static func notes(onOverlapsOf faults: [FaultSample]) -> [String] {
        func names(with mark: (FaultSample) -> Bool?) -> String? {
            let names = faults.filter { mark($0) == true }.map(\.fault).distinct
            guard !names.isEmpty else { return nil }
            return names.count > 6 ? "\(names.count) faults" : names.joined(separator: ", ")
        }
        let outages = names(with: \.sharesWriteOutage).map {
            "Write outages had more than one possible cause under \($0)."
                + " Their time counts for one fault at most."
        }
        let requests = names(with: \.sharesFailedRequests).map {
            "The failed requests under \($0) can include those of another fault."
        }
        return [outages, requests].compactMap(\.self)
    }
}
