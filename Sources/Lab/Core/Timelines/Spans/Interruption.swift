package import Histories

/// Something that lasts for a period of a run.
package protocol Period {
    var time: Range<Int64> { get }
}

/// An outage, a time without a leader or a recovery: a part of a timeline that is not served.
package protocol Interruption: Period {
    /// Its spans. They begin before `time` if it may have begun unseen.
    var timeline: AvailabilityTimeline { get }
    /// Whether the lab saw its end.
    var isClosed: Bool { get }
    /// Whether it is known not to have lasted longer, had the load and the faults gone on.
    var isOver: Bool { get }
    /// Why it has no upper bound; nil if it is over.
    var whyOpen: UnknownReason? { get }
    /// The position in `RunAnalysis.faults` of the step in whose row it counts; nil if there is none.
    var fault: Int? { get }
}

extension Interruption {
    package var whyOpen: UnknownReason? { self.isOver ? nil : .endNotSeen }

    /// The figure that limits apply to, in nanoseconds.
    package var bounds: Bounds {
        let bounds = self.timeline.bounds
        return self.whyOpen.map(bounds.opened) ?? bounds
    }

    /// The same with the excluded time, as clients saw it.
    package var wholeBounds: Bounds {
        let bounds = self.timeline.withoutExclusions.bounds
        return (self.whyOpen ?? (self.isClosed ? nil : .endNotSeen)).map(bounds.opened) ?? bounds
    }

    /// The parts of `time` that are not excluded, ascending.
    package var counted: [Range<Int64>] {
        self.timeline.times { $0.state != .excluded }.parts(of: self.time)
    }

    /// The length of the excluded parts of `time`, in nanoseconds.
    package var withoutQuorum: Int64 { Int64(self.time.count) - self.counted.length }

    /// The parts of `time` in which the system may have served, ascending.
    package var unknown: [Range<Int64>] {
        self.timeline.times { $0.reasons.contains(where: \.mayHaveServed) }.parts(of: self.time)
    }

    /// False if the final heal ended it, or if it had not ended although time still counted.
    func endsByItself(finalHeal: Int64?) -> Bool {
        let counted = self.counted
        if let finalHeal, counted.contains(time: finalHeal) { return false }
        return self.isClosed || counted.last?.upperBound != self.time.upperBound
    }

    /// The length of the parts of `time` that have one of these reasons.
    package func length(because reasons: UnknownReason...) -> Int64 {
        self.timeline.times { $0.reasons.contains(where: reasons.contains) }.parts(of: self.time)
            .length
    }
}

extension Sequence where Element: Interruption {
    /// The one with the most time that may count against a limit, as far as it was seen.
    package var longest: Element? { self.greatest { $0.timeline.bounds } }

    /// The one with the most time, including what is excluded.
    package var widest: Element? { self.greatest { $0.timeline.withoutExclusions.bounds } }

    private func greatest(by bounds: (Element) -> Bounds) -> Element? {
        self.map { (event: $0, key: (bounds($0).most ?? .max, $0.time.count)) }
            .max { $0.key < $1.key }?.event
    }
}

extension Array where Element: Period {
    /// The elements of an ascending list that overlap a period.
    package func overlapping(_ time: Range<Int64>) -> ArraySlice<Element> {
        self[self.countInFront { $0.time.upperBound <= time.lowerBound }...]
            .prefix { $0.time.lowerBound < time.upperBound }
    }
}
