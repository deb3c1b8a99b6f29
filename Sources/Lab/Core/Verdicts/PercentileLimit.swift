import Faults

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

    package var name: String { "\(self.subject.rawValue).p\(self.percent)" }

    /// Checks times in nanoseconds.
    ///
    /// `unfinished` are the lower bounds of waits whose end was not observed. The result is inconclusive
    /// if it depends on their real lengths.
    package func result(of times: [Int64], unfinished: [Int64]) -> ExpectationResult {
        var result = ExpectationResult(
            name: self.name,
            expected: "at most \(SpanText.print(self.limit))",
            observed: "no samples",
            status: .inconclusive
        )
        let count = times.count + unfinished.count
        guard count > 0 else { return result }
        let least = (times + unfinished).sorted().percentile(self.percent)
        let most = (times.sorted() + unfinished.map { _ in Int64.max }).percentile(self.percent)
        result.observed =
            "\(least == most ? "" : "at least ")\(Figures.duration(least)) in \(Figures.quantity(count, "sample"))"
        if least > self.limit { result.status = .violated }
        if most <= self.limit { result.status = .holds }
        return result
    }

    func result(of course: RunCourse) -> ExpectationResult {
        var (times, unfinished) = ([Int64](), [Int64]())
        for outage in course.outages where course.faults[outage.fault].outcome == .effective {
            switch self.subject {
            case .newLeaderWithin where !outage.isElectionCutShort:
                if case .changed(let time, _, _) = outage.leadership { times.append(time) }
                if case .lost(let time) = outage.leadership { unfinished.append(time) }
            case .writeOutage where !outage.areOutagesCutShort:
                guard let gap = outage.writeOutage else { continue }
                if gap.isClosed { times.append(gap.length) } else { unfinished.append(gap.length) }
            default: continue
            }
        }
        return self.result(of: times, unfinished: unfinished)
    }
}

extension [Int64] {
    /// The nearest-rank percentile of a sorted array that is not empty.
    package func percentile(_ percent: Int) -> Int64 { self[(self.count * percent + 99) / 100 - 1] }
}
