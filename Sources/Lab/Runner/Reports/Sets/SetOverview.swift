import Faults
import Histories
import Timelines

/// Compares the variants of a set as wholes; each conclusive run gives one sample of each measure.
struct SetOverview: Sendable {
    /// Less is better in each.
    enum Measure: String, CaseIterable, Sendable, Encodable {
        case failover, latencyP50, latencyP99, failedRequests, needlessElections
    }

    /// A significant difference between the medians of two variants.
    struct Advantage: Sendable, Encodable {
        let measure: Measure
        /// Positions among the variants.
        let better: Int
        let worse: Int
        let pValue: Double
    }

    /// The faults with a timed election in every run; only these make failover times comparable.
    let faults: [String]
    /// For each variant: times in nanoseconds, and shares and counts in millionths.
    let measures: [[Measure: SetReport.Distribution]]
    /// The same, from the lower end of each time that is a range.
    let lowerEnds: [[Measure: SetReport.Distribution]]
    private(set) var advantages: [Advantage] = []

    /// Takes the runs of each variant, and the pairs of variants to compare.
    init(_ variants: [[RunSample]], pairs: [(Int, Int)]) {
        let variants = variants.map { $0.filter { $0.verdict != .inconclusive } }
        let name = FaultMeasure.newLeader.rawValue
        // A soak test drops the faults of its old runs.
        let runs = variants.joined().filter { !$0.faults.isEmpty }
        let faults = (runs.first?.faults ?? []).map(\.fault).distinct.filter { fault in
            runs.allSatisfy { run in
                let own = run.faults.filter { $0.fault == fault }
                return !own.isEmpty && own.allSatisfy { $0.timesMax[name] != nil }
            }
        }
        func distributions(
            _ runs: [RunSample],
            _ times: KeyPath<FaultSample, [String: Int64]>
        ) -> [Measure: SetReport.Distribution] {
            Measure.allCases.reduce(into: [Measure: SetReport.Distribution]()) { all, measure in
                // Only a run with failures has an unknown share, so the others alone would look too good.
                if measure == .failedRequests,
                    runs.compactMap(\.requestCount).contains(where: \.isUnknown)
                {
                    return
                }
                let values = runs.compactMap { measure.value(of: $0, faults: faults, times: times) }
                all[measure] = SetReport.Distribution(
                    values.filter { (0..<1e18).contains($0) }.map { Int64($0) }
                )
            }
        }
        let measures = variants.map { distributions($0, \.timesMax) }
        self.faults = faults
        self.measures = measures
        self.lowerEnds = variants.map { distributions($0, \.timesMin) }
        var pValues: [Double] = []
        for (one, other) in pairs {
            for measure in Measure.allCases {
                guard let first = measures[one][measure], let second = measures[other][measure]
                else { continue }
                let (better, worse) = first.median < second.median ? (one, other) : (other, one)
                // Unknown time must not make a variant the worse one.
                guard let low = measures[better][measure],
                    let high = self.lowerEnds[worse][measure], high.median >= low.median
                else { continue }
                let pValue = RankTest.pValue(low.samples, high.samples)
                pValues.append(pValue)
                let isStuck =
                    measure == .failover
                    && variants[better].flatMap(\.faults).contains { $0.unfinished[name] != nil }
                if !isStuck, high.median - low.median > measure.resolution(at: low.median) {
                    self.advantages.append(
                        Advantage(measure: measure, better: better, worse: worse, pValue: pValue)
                    )
                }
            }
        }
        let threshold = RankTest.threshold(of: pValues) ?? -1
        self.advantages.removeAll { $0.pValue > threshold }
    }
}

extension RunSample {
    fileprivate var requestCount: RequestCount? { self.applicationRequests ?? self.failedRequests }
}

extension SetOverview.Measure {
    fileprivate func value(
        of run: RunSample,
        faults: [String],
        times: KeyPath<FaultSample, [String: Int64]>
    ) -> Double? {
        func mean(_ values: [Double]) -> Double? {
            values.isEmpty ? nil : values.reduce(0, +) / Double(values.count)
        }
        func failover(_ fault: String) -> Double? {
            mean(
                run.faults.filter { $0.fault == fault }.compactMap {
                    $0[keyPath: times][FaultMeasure.newLeader.rawValue]
                }.map { Double($0) }
            )
        }
        return switch self {
        case .failover: mean(faults.compactMap(failover))
        case .latencyP50: run.latency?["p50"].map { Double($0) }
        case .latencyP99: run.latency?["p99"].map { Double($0) }
        case .failedRequests:
            run.requestCount.flatMap { $0.requests > 0 ? $0.share * 1e6 : nil }
        case .needlessElections: run.needlessElections.map { Double($0) * 1e6 }
        }
    }

    /// The largest difference from a value that is not worth reporting.
    fileprivate func resolution(at value: Int64) -> Int64 {
        switch self {
        case .failover: LeaderTracker.pollInterval
        case .latencyP50, .latencyP99: value / 10
        case .failedRequests: 1_000
        case .needlessElections: 0
        }
    }
}
