import Basics
import Faults
import Histories
import LabEvents
import Testing
import Timelines
import Verdicts

/// What holds for the timelines and limits of any history.
@Suite struct TimelinePropertyTests {
    private static let seeds = UInt64(1)...25
    private static let second: Int64 = 1_000_000_000

    /// Every kind of limit, each at this time or at a like share or count.
    private static func limits(at milliseconds: Int) -> String {
        let times = [
            "writeOutage", "writeOutage.p50", "newLeaderWithin", "newLeaderWithin.p50",
            "recoveryWithin",
        ]
        return times.map { "\($0)=\(milliseconds)ms " }.joined()
            + "failedRequests=\(milliseconds / 200)% elections=\(milliseconds / 1_000)"
    }

    private func judge(
        _ run: TimedRun,
        _ limits: String,
        unknown: [UnknownTime] = []
    ) throws -> RunEvaluation {
        var history = run.history
        history.header.append(.init("expected", limits))
        let limits = try #require(Expectations.recorded(in: history)).expectations
        return RunEvaluation(of: history, against: limits, unknown: unknown, effort: .brief)
    }

    private func figures(of analysis: RunAnalysis) -> [Bounds] {
        (analysis.writes.outages + analysis.reads.outages).map(\.bounds)
            + analysis.leader.vacancies.map(\.bounds) + analysis.recoveries.map(\.bounds)
    }

    @Test(arguments: seeds)
    func `changing an expectation changes no figure`(seed: UInt64) throws {
        let run = try TimedRun.random(seed: seed)
        let plain = run.analysis
        let evaluations = try [50, 600, 2_000, 9_000].map {
            try self.judge(run, Self.limits(at: $0))
        }
        for evaluation in evaluations {
            let analysis = evaluation.analysis
            #expect(analysis.writes.timeline == plain.writes.timeline)
            #expect(analysis.leader.timeline == plain.leader.timeline)
            #expect(
                analysis.writes.outages == plain.writes.outages && analysis.outages == plain.outages
            )
            #expect(analysis.writes.resolution == plain.writes.resolution)
            for (result, first) in zip(evaluation.results, evaluations[0].results) {
                // Only the rounding of a time depends on its limit.
                if case .time(let bounds, _) = result.observed,
                    case .time(let other, _) = first.observed
                {
                    #expect(bounds == other, "\(result.name)")
                } else {
                    #expect(result.observed == first.observed, "\(result.name)")
                }
            }
        }
    }

    @Test(arguments: seeds)
    func `a higher limit never has a worse result`(seed: UInt64) throws {
        let run = try TimedRun.random(seed: seed)
        let order: [RunStatus] = [.violated, .inconclusive, .holds]
        let ranks = try [50, 300, 600, 1_200, 2_000, 9_000].map { limit in
            try self.judge(run, Self.limits(at: limit)).results.compactMap {
                order.firstIndex(of: $0.status)
            }
        }
        for (lower, higher) in zip(ranks, ranks.dropFirst()) {
            #expect(zip(lower, higher).allSatisfy { $0 <= $1 }, "\(lower), \(higher)")
        }
    }

    @Test(arguments: seeds)
    func `marking a span unknown only widens bounds`(seed: UInt64) throws {
        let run = try TimedRun.random(seed: seed)
        var random = SeededRandom(seed: seed)
        let marks = (0...random.below(4)).map { _ in
            let start = Int64(random.below(20_000)) * TimedRun.millisecond
            let length = Int64(random.below(4_000)) * TimedRun.millisecond
            return UnknownTime(
                start..<start + length,
                UnknownReason("of a test", mayHaveServed: random.below(2) == 0)
            )
        }
        let before = self.figures(of: run.analysis)
        let after = self.figures(of: RunAnalysis(of: run.history, unknown: marks))
        #expect(before.count == after.count)
        for (narrow, wide) in zip(before, after) {
            #expect(wide.least <= narrow.least && wide.most ?? .max >= narrow.most ?? .max)
        }
        for limit in [300, 1_200, 4_000] {
            let known = try self.judge(run, Self.limits(at: limit)).results
            let marked = try self.judge(run, Self.limits(at: limit), unknown: marks).results
            for (old, new) in zip(known, marked) {
                #expect(new.status == old.status || new.status == .inconclusive, "\(old.name)")
            }
        }
    }

    @Test(arguments: seeds)
    func `a timeline has no holes, and its unknown spans have reasons`(
        seed: UInt64
    ) throws {
        let analysis = try TimedRun.random(seed: seed).analysis
        for spans in [analysis.writes.timeline.spans, analysis.leader.timeline.spans] {
            #expect(
                zip(spans, spans.dropFirst()).allSatisfy {
                    $0.time.upperBound == $1.time.lowerBound
                }
            )
            #expect(spans.allSatisfy { $0.state != .unknown || !$0.reasons.isEmpty })
        }
        #expect(self.figures(of: analysis).allSatisfy { $0.least <= $0.most ?? .max })
    }

    @Test func `the random runs meet and violate every limit`() throws {
        var seen: [CheckName: Set<RunStatus>] = [:]
        for seed in Self.seeds {
            for limit in [300, 1_200] {
                let results = try self.judge(TimedRun.random(seed: seed), Self.limits(at: limit))
                    .results
                for result in results where result.isApplicable {
                    seen[result.name, default: []].insert(result.status)
                }
            }
        }
        #expect(
            seen.count == 7 && seen.values.allSatisfy { $0.isSuperset(of: [.holds, .violated]) },
            "\(seen)"
        )
    }

    @Test func `a new reason reaches every limit`() throws {
        var run = TimedRun { time, _ in
            (4_000..<9_000).contains(time) ? .timeout : .write(term: time < 4_000 ? 2 : 3)
        }
        try run.fault("kill n1", ["n1"], 4_000..<5_000)
        run.leads("n2", 3, at: 9_000)
        for (member, since, until) in [("n2", 10, 14), ("n3", 11, 13)] as [(String, Int64, Int64)] {
            var claim = LeaderClaim(
                member: member,
                service: "",
                term: nil,
                since: since * Self.second,
                until: until * Self.second
            )
            claim.hasEnded = true
            run.history.events.append(claim.event(at: claim.until))
        }
        let limits = Self.limits(at: 900) + " leaderOverlap=900ms"
        let known = try self.judge(run, limits).results
        #expect(known.count == 8 && known.allSatisfy { $0.status == .violated })
        let storm = UnknownTime(
            3 * Self.second..<15 * Self.second,
            UnknownReason("of a solar storm")
        )
        for result in try self.judge(run, limits, unknown: [storm]).results {
            #expect(
                result.status == .inconclusive
                    && result.sentence.contains("of a solar storm"),
                "\(result)"
            )
        }
    }
}
