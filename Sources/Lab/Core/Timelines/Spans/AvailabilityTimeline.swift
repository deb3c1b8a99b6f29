package import Histories

/// A period divided into spans, by whether the system served in them.
///
/// A run has one for writes, one for reads and one for the leader. Every time that a limit applies to is
/// the `bounds` of a part of a timeline.
package struct AvailabilityTimeline: Sendable, Hashable {
    package enum State: Sendable {
        case served
        case notServed
        /// Not served, while the steps left no majority or a restore was in progress.
        case excluded
        /// Not seen to be served, but it may not count for the span's reasons.
        case unknown
    }

    package struct Span: Sendable, Hashable {
        package var time: Range<Int64>
        package var state: State
        /// Why the span is unknown; for an excluded span, why it would be unknown if it counted.
        package var reasons: [UnknownReason] = []

        var mayHaveServed: Bool {
            self.state == .unknown && self.reasons.contains(where: \.mayHaveServed)
        }
    }

    /// Ascending, and without gaps.
    package private(set) var spans: [Span] = []

    init() {}

    /// Divides a period; the times without service and the excluded times must be ascending.
    init(
        _ whole: Range<Int64>,
        notServed: [Range<Int64>],
        excluded: [Range<Int64>],
        unknown: [UnknownTime]
    ) {
        let layers = Self.layers(of: unknown, notServed: notServed)
        var end = whole.lowerBound
        for gap in notServed.parts(of: whole) where !gap.isEmpty {
            if end < gap.lowerBound {
                self.spans.append(Span(time: end..<gap.lowerBound, state: .served))
            }
            end = gap.upperBound
            let marked = excluded.parts(of: gap) + layers.flatMap { $0.times.parts(of: gap) }
            let cuts = Set(([gap] + marked).flatMap { [$0.lowerBound, $0.upperBound] }).sorted()
            for (start, stop) in zip(cuts, cuts.dropFirst()) {
                let reasons = layers.filter { $0.times.contains(time: start) }.map(\.reason)
                let counted: State = reasons.isEmpty ? .notServed : .unknown
                let state = excluded.contains(time: start) ? .excluded : counted
                self.spans.append(Span(time: start..<stop, state: state, reasons: reasons))
            }
        }
        if end < whole.upperBound {
            self.spans.append(Span(time: end..<whole.upperBound, state: .served))
        }
    }

    /// The merged times of each reason.
    private static func layers(
        of unknown: [UnknownTime],
        notServed: [Range<Int64>]
    ) -> [(reason: UnknownReason, times: [Range<Int64>])] {
        var layers: [(reason: UnknownReason, times: [Range<Int64>])] = []
        for item in unknown {
            var time = item.time
            let touched = notServed[..<notServed.countInFront { $0.lowerBound < time.upperBound }]
            if item.lastsUntilServed, let last = touched.last, last.upperBound > time.upperBound {
                time = time.lowerBound..<last.upperBound
            }
            if let index = layers.firstIndex(where: { $0.reason == item.reason }) {
                layers[index].times.append(time)
            } else {
                layers.append((item.reason, [time]))
            }
        }
        return layers.map { ($0.reason, $0.times.merged) }
    }

    package func part(during time: Range<Int64>) -> AvailabilityTimeline {
        var part = AvailabilityTimeline()
        guard !time.isEmpty else { return part }
        let first = self.spans.countInFront { $0.time.upperBound <= time.lowerBound }
        part.spans = self.spans[first...].prefix { $0.time.lowerBound < time.upperBound }.map {
            Span(time: $0.time.clamped(to: time), state: $0.state, reasons: $0.reasons)
        }
        return part
    }

    /// Adds unknown time after its end.
    mutating func append(_ unknown: UnknownTime) {
        guard !unknown.time.isEmpty else { return }
        self.spans.append(Span(time: unknown.time, state: .unknown, reasons: [unknown.reason]))
    }

    /// The same timeline as clients saw it, for whom all time counts.
    package var withoutExclusions: AvailabilityTimeline {
        var timeline = self
        for (index, span) in self.spans.enumerated() where span.state == .excluded {
            timeline.spans[index].state = span.reasons.isEmpty ? .notServed : .unknown
        }
        return timeline
    }

    /// The times of the spans that meet a condition, merged.
    package func times(where condition: (Span) -> Bool) -> [Range<Int64>] {
        self.spans.filter(condition).map(\.time).merged
    }

    /// The longest time without service.
    ///
    /// The upper bound takes all unknown time as not served. The lower one leaves it out, and ends wherever
    /// the system may have served. Excluded time neither counts nor divides.
    package var bounds: Bounds {
        var longest = (certain: Int64(0), possible: Int64(0))
        var current = longest
        for span in self.spans {
            let length = Int64(span.time.count)
            switch span.state {
            case .served: current = (0, 0)
            case .notServed: current = (current.certain + length, current.possible + length)
            case .unknown:
                current = (span.mayHaveServed ? 0 : current.certain, current.possible + length)
            case .excluded: break
            }
            longest.certain = max(longest.certain, current.certain)
            longest.possible = max(longest.possible, current.possible)
        }
        return Bounds(least: longest.certain, most: longest.possible, reasons: self.reasons)
    }

    /// The clauses of the unknown spans, in order of their total lengths.
    ///
    /// The resolution is named only if it is the greatest, and others only with a tenth of the greatest length.
    private var reasons: [String] {
        var lengths: [String: Int] = [:]
        for span in self.spans where span.state == .unknown {
            for reason in span.reasons { lengths[reason.clause, default: 0] += span.time.count }
        }
        let greatest = lengths.values.max() ?? 0
        let notable = lengths.filter { clause, length in
            clause == UnknownReason.resolution.clause ? length == greatest : length >= greatest / 10
        }
        return notable.sorted { ($1.value, $0.key) < ($0.value, $1.key) }.map(\.key)
    }
}
