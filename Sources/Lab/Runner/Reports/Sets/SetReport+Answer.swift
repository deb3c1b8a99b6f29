import Faults
import Histories
import TerminalText
import Timelines
import Verdicts

/// The words with which a set opens.
extension SetReport {
    /// False for the search for a violation that has nothing to do with times.
    var showsTimes: Bool {
        guard let kind = self.set.sought else { return true }
        return !self.set.isShrink && CheckName(key: kind).limitsAvailability
    }

    /// A sentence for each pair of variants that differ, the largest gain in failover time first,
    /// and for each pair that ran different faults.
    var answers: [String] {
        guard self.variants.count > 1 else { return [] }
        func gain(_ advantage: SetOverview.Advantage) -> Int64 {
            let times = [advantage.worse, advantage.better].map {
                self.overview.measures[$0][.failover]?.median ?? 0
            }
            return advantage.measure == .failover ? times[0] - times[1] : 0
        }
        var seen: Set<Set<Int>> = []
        let sentences =
            self.verdictDifference
            + self.overview.advantages.sorted { gain($0) > gain($1) }
            .filter { seen.insert([$0.better, $0.worse]).inserted }.map {
                self.answer($0.better, $0.worse)
            }
        let mismatches = self.mismatches.map(self.answer)
        guard sentences.isEmpty, mismatches.isEmpty else { return sentences + mismatches }
        return [
            self.faultDifference ?? self.failoverDifference
                ?? "The samples cannot tell which variant is better."
        ]
    }

    /// A sentence if some variants have violations and others always hold, which matters more than any time.
    private var verdictDifference: [String] {
        let verdicts = self.variants.map { variant in
            (
                name: variant.name,
                all: self.set.runs.filter { $0.variant == variant.settings }.map(\.verdict)
            )
        }
        let held = verdicts.filter { Set($0.all) == [.holds] }.map(\.name)
        let violated = verdicts.filter { $0.all.contains(.violated) }.map { name, all in
            "\(name) was violated in \(all.count { $0 == .violated }) of \(Figures.quantity(all.count, "run"))"
        }
        guard !held.isEmpty, !violated.isEmpty else { return [] }
        return [
            "\(violated.joined(separator: "; ")), while every run of \(held.joined(separator: " and ")) held."
        ]
    }

    /// The largest significant difference in a single fault, a failover before other measures.
    private var faultDifference: String? {
        let all = self.comparisons.filter(\.significant)
        let largest = all.max {
            ($0.measure == .newLeader ? 1 : 0, $0.difference) < (
                $1.measure == .newLeader ? 1 : 0, $1.difference
            )
        }
        return largest.map { largest in
            let subject =
                largest.measure == .newLeader ? "to fail over" : "in its \(largest.measure.title)"
            let isMixed = all.contains {
                $0.slower == largest.faster && $0.faster == largest.slower
            }
            return
                "\(largest.slower) is slower than \(largest.faster) \(subject) after \(largest.fault), by \(SpanText.rounded(largest.difference))"
                + (isMixed ? ", but faster in another measure." : ".")
        }
    }

    /// The largest difference in failover time between two variants whose few samples do not overlap.
    private var failoverDifference: String? {
        func times(
            _ all: [[SetOverview.Measure: Distribution]]
        ) -> [(name: String, times: Distribution)] {
            zip(self.variants, all).compactMap { variant, measures in
                measures[.failover].map { (name: variant.name, times: $0) }
            }
        }
        guard
            let fast = times(self.overview.measures).min(by: { $0.times.median < $1.times.median }),
            let slow = times(self.overview.lowerEnds).max(by: { $0.times.median < $1.times.median }
            ),
            slow.times.samples[0] - fast.times.max > LeaderTracker.pollInterval
        else { return nil }
        return
            "In these runs, \(slow.name) was slower than \(fast.name) to fail over, by \(SpanText.rounded(slow.times.median - fast.times.median))."
            + " They are too few to rule out chance; raise --repeat."
    }

    /// What restores cost, for each variant that had one.
    var rollbacks: [String] {
        guard self.set.sought == nil else { return [] }
        return self.variants.compactMap { variant in
            let runs = self.set.runs.filter { $0.variant == variant.settings }
            let writes = runs.compactMap(\.rolledBackWrites)
            guard !writes.isEmpty else { return nil }
            let watchers = runs.compactMap(\.silentWatchers).reduce(0, +)
            let subject = self.variants.count > 1 ? "With \(variant.name), restores" : "Restores"
            return
                "\(subject) rolled back \(Figures.quantity(writes.reduce(0, +), "acknowledged write"))"
                + " in \(Figures.quantity(writes.count, "run"))"
                + (watchers == 0
                    ? "." : ", and did not notify \(Figures.quantity(watchers, "watcher")).")
        }
    }

    private func answer(_ mismatch: FaultMismatch) -> String {
        let names = (self.variants[mismatch.pair.0].name, self.variants[mismatch.pair.1].name)
        let parts = [(names.0, mismatch.surplus.0), (names.1, mismatch.surplus.1)].compactMap {
            name,
            faults in
            faults.first.map {
                "\(name) had \"\($0)\"\(faults.count > 1 ? " and \(faults.count - 1) more" : "")"
            }
        }
        return
            "No winner between \(names.0) and \(names.1), which ran different faults: beyond those in"
            + " common, \(parts.joined(separator: ", and "))."
    }

    /// For each variant with a control plane, its lasting failures and its lost leases.
    var kubernetesResults: [String] {
        self.variants.compactMap { variant in
            let runs = self.set.runs.filter {
                $0.variant == variant.settings && $0.verdict != .inconclusive
                    && $0.configuration?["Kubernetes"] != nil
            }
            var parts = variant.faults.prefix(Self.linesMax).compactMap { row in
                let late = runs.flatMap(\.faults).filter { $0.fault == row.fault }.compactMap(
                    \.failedRequestsAfter5s
                ).sum
                return late.requests > 0
                    ? "\(late.text) of requests failed after the first 5 s of \(row.fault)" : nil
            }
            let removals = runs.compactMap(\.hasRemovedAPIServer)
            if !removals.isEmpty {
                parts.append(
                    "the endpoint took an apiserver out in \(removals.count { $0 }) of \(Figures.quantity(removals.count, "run"))"
                )
            }
            let losses = runs.compactMap(\.hasLostLease)
            if !losses.isEmpty {
                parts.append(
                    "the controller-manager lost its lease in \(losses.count { $0 }) of \(Figures.quantity(losses.count, "run"))"
                )
            }
            return parts.isEmpty || !self.showsTimes
                ? nil : "With \(variant.name), \(parts.joined(separator: "; "))."
        }
    }

    private func answer(_ one: Int, _ other: Int) -> String {
        func list(better: Int, worse: Int) -> String {
            self.overview.advantages.filter { $0.better == better && $0.worse == worse }.map(
                \.measure
            ).map { measure in
                "\(measure.title) (\(self.figure(measure, of: one)) against \(self.figure(measure, of: other)))"
            }.joined(separator: " and ")
        }
        let undecided = self.set.runs.count {
            $0.verdict == .inconclusive && $0.variant == self.variants[one].settings
        }
        let caveat =
            undecided == 0
            ? "" : " This leaves out its \(Figures.quantity(undecided, "inconclusive run"))."
        let drawbacks = list(better: other, worse: one)
        let isViolated = self.set.runs.contains {
            $0.verdict == .violated && $0.variant == self.variants[one].settings
        }
        return
            "\(self.variants[one].name) is better than \(self.variants[other].name) in \(list(better: one, worse: other))"
            + (drawbacks.isEmpty ? "." : ", but worse in \(drawbacks).")
            + (isViolated ? " However, it has a violated run." : caveat)
    }

    private func figure(_ measure: SetOverview.Measure, of variant: Int) -> String {
        guard let values = self.overview.measures[variant][measure] else { return "-" }
        switch measure {
        case .failover:
            let least = self.overview.lowerEnds[variant][measure] ?? values
            return TimeResolution.fine.text(of: Bounds(least: least.median, most: values.median))
        case .latencyP50, .latencyP99: return SpanText.rounded(values.median)
        case .failedRequests: return "\(Figures.fixed(Double(values.median) / 1e4, 1))%"
        case .needlessElections:
            let total = values.samples.reduce(0) { $0 + Int($1 / 1_000_000) }
            return "\(Figures.count(total)) in \(Figures.quantity(values.count, "run"))"
        }
    }

    /// For each variant, its name and a figure for each `SetOverview.Measure`; empty without figures.
    var overviewRows: [[String]] {
        guard self.showsTimes, self.overview.measures.contains(where: { !$0.isEmpty }) else {
            return []
        }
        return self.variants.enumerated().map { index, variant in
            [variant.name] + SetOverview.Measure.allCases.map { self.figure($0, of: index) }
        }
    }

    var overviewCaption: String {
        let faults = self.overview.faults
        let subject = faults.count > 6 ? "\(faults.count) faults" : faults.joined(separator: ", ")
        return
            "A variant's times and shares are the medians of its runs. An election is needless if no fault explains it, or if its fault already had one."
            + (faults.isEmpty ? "" : " Failover is the mean time to a new leader after \(subject).")
    }

    /// The settings that differ and that the variants' names do not show: a name, and a value for each variant.
    var differingSettings: [[String]] {
        let runs = self.variants.compactMap { variant in
            self.set.runs.first { $0.variant == variant.settings && !$0.store.isEmpty }
        }
        guard runs.count == self.variants.count else { return [] }
        func rows(_ settings: [[String: String]], absent: String) -> [[String]] {
            guard settings.count == runs.count else { return [] }
            return Set(settings.flatMap(\.keys)).sorted().map { name in
                [name] + settings.map { $0[name] ?? absent }
            }
        }
        let all =
            [["store"] + runs.map(\.storeName)]
            + rows(runs.compactMap(\.configuration), absent: "none")
            + rows(runs.map(\.flags), absent: "default")
        return all.filter { row in
            Set(row.dropFirst()).count > 1
                && !runs[0].variant.contains { $0.hasPrefix("\(row[0])=") }
        }
    }
}

extension SetOverview.Measure {
    var title: String {
        switch self {
        case .failover: "failover time"
        case .latencyP50: "median latency"
        case .latencyP99: "p99 latency"
        case .failedRequests: "failed requests"
        case .needlessElections: "needless elections"
        }
    }
}
