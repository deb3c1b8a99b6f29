import Faults

/// A limit on a percentile of the election times or write outages of a run, or of a set of runs.
package struct PercentileLimit: Sendable, Hashable, Codable {
    package enum Subject: String, Sendable, Codable, CaseIterable {
        case newLeaderWithin, writeOutage
    }

    /// An election or an outage, in nanoseconds.
    package struct Wait: Sendable {
        var length: Int64
        /// Whether its end was observed; otherwise the length is a lower bound.
        var isOver: Bool
        /// The part of it in which the lab itself was late.
        package var harnessDelay: Int64

        package init(_ length: Int64, isOver: Bool = true, harnessDelay: Int64 = 0) {
            self.length = length
            self.isOver = isOver
            self.harnessDelay = harnessDelay
        }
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

    package var name: String { "\(self.subject.rawValue).p\(self.percent)" }

    /// The result is inconclusive if it depends on harness delays, or on the real lengths of unfinished waits.
    package func result(of waits: [Wait]) -> ExpectationResult {
        var result = ExpectationResult(
            name: self.name,
            expected: "at most \(SpanText.print(self.limit))",
            observed: "no samples",
            status: .inconclusive
        )
        guard !waits.isEmpty else { return result }
        func percentile(_ length: (Wait) -> Int64) -> Int64 {
            waits.map(length).sorted().percentile(self.percent)
        }
        let observed = percentile(\.length)
        let most = percentile { $0.isOver ? $0.length : .max }
        result.observed =
            "\(observed == most ? "" : "at least ")\(Figures.duration(observed)) in \(Figures.quantity(waits.count, "sample"))"
        if most <= self.limit {
            result.status = .holds
        } else if percentile({ $0.length &- $0.harnessDelay }) > self.limit {
            result.status = .violated
        } else if observed > self.limit {
            result.observed += ", with harness delays"
        }
        return result
    }

    func result(of course: RunCourse) -> ExpectationResult {
        let outages = course.outages.filter { course.faults[$0.fault].outcome == .effective }
        return self.result(of: outages.compactMap { course.wait(self.subject, in: $0) })
    }
}

extension RunCourse {
    /// The election or the write outage of a fault; nil if it has none that can be measured.
    package func wait(
        _ subject: PercentileLimit.Subject,
        in outage: FaultOutage
    ) -> PercentileLimit.Wait? {
        func wait(_ length: Int64, _ isOver: Bool, _ time: Range<Int64>) -> PercentileLimit.Wait {
            let share = self.lateness.share(of: self.majority.pieces(of: time))
            return .init(length, isOver: isOver, harnessDelay: share?.length ?? 0)
        }
        if subject == .writeOutage {
            return outage.areOutagesCutShort
                ? nil : outage.writeOutage.map { wait($0.length, $0.isClosed, $0.time) }
        }
        guard !outage.isElectionCutShort, let vacancy = outage.vacancy else { return nil }
        switch outage.leadership {
        case .changed(let length, _, _): return wait(length, true, vacancy)
        case .lost(let length): return wait(length, false, vacancy)
        case .kept, .notHit: return nil
        }
    }
}

extension [Int64] {
    /// The nearest-rank percentile of a sorted array that is not empty.
    package func percentile(_ percent: Int) -> Int64 { self[(self.count * percent + 99) / 100 - 1] }
}
