package import Experiments
import Histories
import TerminalText
import Workloads
import Faults

extension Experiment {
    /// The load that stays around faults when idle time is removed, in nanoseconds.
    private static let margin: Int64 = 1_000_000_000

    /// The most faults with which a failure is still easy to read.
    private static let fewFaults = 6

    /// `3 faults, 6 clients, 20s`.
    package var size: String {
        let clients = self.hasWorkload ? "\(Figures.quantity(self.clients, "client")), " : ""
        return "\(Figures.quantity(self.steps.count, "fault")), \(clients)\(self.durationText)"
    }

    /// The same as numbers, of which the first matters most.
    var sizeRank: [Int64] { [Int64(self.steps.count), Int64(self.clients), self.duration] }

    /// The smallest form of a resolved experiment that still fails.
    ///
    /// Every proposal is tried once before any is tried again, up to `attempts` times. While many faults
    /// are left, it only removes faults, with two more attempts, since other changes make a failure rarer.
    /// `failing` takes proposals from its argument until it can return one that fails; otherwise it returns nil.
    package func shrunk(
        attempts: Int,
        failing: (_ next: () -> Experiment?) async throws -> Experiment?
    ) async throws -> Experiment {
        let cuts: [ShrinkSearch<Experiment>.Step] = [{ $0.cuts.map(\.withoutIdleTime) }]
        let steps: [ShrinkSearch<Experiment>.Step] = [
            cuts[0], { $0.shorter }, { $0.withFewerClients },
            { $0.withShorterFaults }, { $0.withFewerFaults },
        ]
        var search = ShrinkSearch(smallest: self)
        var tries: [Experiment: Int] = [:]
        let rounds = (1...attempts + 2).map { ($0, true) } + (1...attempts).map { ($0, false) }
        for (round, onlyCuts) in rounds {
            if onlyCuts, search.smallest.steps.count <= Self.fewFaults { continue }
            try await search.shrink(by: onlyCuts ? cuts : steps) { proposals in
                var taken: [Experiment] = []
                let found = try await failing {
                    guard
                        let next = proposals.first(where: {
                            tries[$0, default: 0] < round && !taken.contains($0)
                        })
                    else { return nil }
                    tries[next, default: 0] += 1
                    taken.append(next)
                    return next
                }
                // A proposal that ran beside the one that failed may have been cancelled.
                for proposal in taken.drop(while: { $0 != found }) { tries[proposal]? -= 1 }
                return found
            }
        }
        return search.smallest
    }

    private func changed(_ change: (inout Experiment) -> Void) -> Experiment {
        var copy = self
        change(&copy)
        return copy
    }

    /// Without some steps, and without those that need a member which they add.
    private func cut(_ remove: (inout [ScheduledFault]) -> Void) -> Experiment {
        var steps = self.steps
        remove(&steps)
        return self.changed {
            $0.steps = FaultSchedule(steps).withoutMissingMembers(of: self.steps).steps
        }
    }

    /// With fewer faults, the largest cut first.
    private var cuts: [Experiment] {
        (self.withLastFaults + self.withoutOneKind + self.withFewerFaults).enumerated()
            .sorted { ($0.element.steps.count, $0.offset) < ($1.element.steps.count, $1.offset) }
            .map(\.element)
    }

    /// Without all faults of one kind, since those that matter may be far apart in a dense run.
    private var withoutOneKind: [Experiment] {
        self.steps.map(\.fault.kind).distinct.map { kind in
            self.cut { $0.removeAll { $0.fault.kind == kind } }
        }
    }

    /// With only the last few of many faults, since a run ends soon after its violation.
    private var withLastFaults: [Experiment] {
        [3, Self.fewFaults].filter { 2 * $0 < self.steps.count }.map { count in
            self.cut { $0.removeFirst($0.count - count) }
        }
    }

    /// Without all faults, each half, each quarter and so on, down to 64 parts.
    private var withFewerFaults: [Experiment] {
        let count = self.steps.count
        return sequence(first: max(1, count)) { $0 > 1 ? ($0 + 1) / 2 : nil }.prefix(7).flatMap {
            size in
            stride(from: 0, to: count, by: size).map { start in
                self.cut { $0.removeSubrange(start..<min(count, start + size)) }
            }
        }
    }

    private var withoutIdleTime: Experiment {
        var (busyUntil, removed) = (Int64(0), Int64(0))
        var steps = self.steps
        for (index, step) in self.steps.enumerated() {
            removed += max(0, step.at - busyUntil - Self.margin)
            busyUntil = max(busyUntil, min(self.duration, step.end ?? step.at + Self.margin))
            steps[index].at -= removed
        }
        return self.changed {
            $0.steps = steps
            $0.duration = min(self.duration, busyUntil + 2 * Self.margin) - removed
        }
    }

    /// Without idle time, or with half the time after or before the faults.
    private var shorter: [Experiment] {
        func half(_ time: Int64) -> Int64 { max(0, time) / 2 / Self.margin * Self.margin }
        let lead = half(self.steps.first?.at ?? 0)
        let earlier = self.changed { experiment in
            var steps = experiment.steps
            for index in steps.indices { steps[index].at -= lead }
            experiment.steps = steps
            experiment.duration -= lead
        }
        let cut = self.changed {
            $0.duration -= half(self.duration - FaultSchedule(self.steps).end)
        }
        return [self.withoutIdleTime, cut, earlier].filter { $0.duration < self.duration }
    }

    private var withFewerClients: [Experiment] {
        [1, self.clients / 2].filter { $0 >= self.workload.kinds.count && $0 < self.clients }.map {
            count in
            self.changed { $0.clients = count }
        }
    }

    private var withShorterFaults: [Experiment] {
        self.steps.prefix(64).enumerated().compactMap { index, step in
            guard let duration = step.duration, duration >= 2 * Self.margin else { return nil }
            return self.changed {
                $0.steps[index].duration = duration / 2_000_000 * 1_000_000
                $0.steps[index].outlastsLease = nil
            }
        }
    }
}
