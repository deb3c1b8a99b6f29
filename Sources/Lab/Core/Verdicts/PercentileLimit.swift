/// A limit on a percentile of the election times or write outages of a run, or of a set of runs.
package struct PercentileLimit: Sendable, Hashable, Codable {
    package enum Subject: String, Sendable, Codable, CaseIterable {
        case newLeaderWithin, writeOutage
    }

    /// An election or an outage, in nanoseconds.
    package struct Wait: Sendable, Codable {
        package var length: Int64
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
    package func result(of samples: TimeSamples) -> ExpectationResult {
        var result = samples.result(named: self.name, self.subject, limit: self.limit)
        let waits = samples[self.subject]
        guard !waits.isEmpty, result.status == .holds else { return result }
        result.status = .inconclusive
        func percentile(_ length: (Wait) -> Int64) -> Int64 {
            waits.map(length).sorted().percentile(self.percent)
        }
        let observed = percentile(\.length)
        let most = percentile { $0.isOver ? $0.length : .max }
        result.observed =
            "\(observed == most ? "" : "at least ")\(Figures.duration(observed))"
        if most <= self.limit {
            result.status = .holds
        } else if percentile({ $0.length &- $0.harnessDelay }) > self.limit {
            result.status = .violated
        } else if observed > self.limit {
            result.observed += ", with harness delays"
        }
        return result
    }

}

extension [Int64] {
    /// The nearest-rank percentile of a sorted array that is not empty.
    package func percentile(_ percent: Int) -> Int64 { self[(self.count * percent + 99) / 100 - 1] }
}
