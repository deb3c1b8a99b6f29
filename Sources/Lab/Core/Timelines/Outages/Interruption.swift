import Faults
import Histories
import LabEvents
import TerminalText

/// A time without a leader, or an outage.
package protocol Interruption {
    var time: Range<Int64> { get }
    /// The parts of `time` with a quorum and without a restore, ascending.
    var counted: [Range<Int64>] { get }
    /// Whether the lab saw its end.
    var isClosed: Bool { get }
    /// The parts of `time` in which the lab cannot tell whether it lasted, ascending.
    var unknown: [Range<Int64>] { get }
    /// The resolution of its length, in nanoseconds.
    var error: Int64 { get }
    /// The time by which the resolution and the unknown parts can make it exceed the truth.
    var uncertainty: Int64 { get }
    /// Its least length if unknown time makes `length` the upper end of a range; otherwise nil.
    var lowerEnd: Int64? { get }
    /// The position of its fault in `RunCourse.faults`; nil if no fault explains it.
    var fault: Int? { get }
}

extension Interruption {
    /// The length that limits apply to, in nanoseconds.
    package var length: Int64 { self.counted.length }
    package var unknownLength: Int64 { self.unknown.length }
}

extension Array where Element: Interruption {
    /// The elements of an ascending list that overlap a period.
    package func overlapping(_ time: Range<Int64>) -> ArraySlice<Element> {
        self[self.countInFront { $0.time.upperBound <= time.lowerBound }...]
            .prefix { $0.time.lowerBound < time.upperBound }
    }
}

/// What the lab can and cannot tell about the length of an interruption.
extension RunCourse {
    package static let unknownQuorum = "The lab cannot tell whether the cluster had a quorum."

    /// Whether an overloaded machine is the only known cause.
    ///
    /// Delays below the resolution of an outage cannot explain one of seconds.
    package func isOverload(_ event: some Interruption) -> Bool {
        event is Outage && event.fault == nil && self.vacancies.overlapping(event.time).isEmpty
            && self.lateness.isOverloaded(during: event.time, byAtLeast: History.canaryInterval)
    }

    /// The part of an outage after the restore at a position, with the causes of that part.
    func part(of outage: Outage, afterRestore position: Int) -> Outage {
        var part = outage.suffix(from: self.effects[position].upperBound)
        let time = part.time
        part.otherFaults = ([outage.fault].compactMap(\.self) + outage.otherFaults).filter {
            $0 != position && self.effects[$0].overlaps(time)
        }
        part.fault = position
        return part
    }

    /// A text about an outage, followed by sentences that name the other faults during it, if any.
    package func namingOtherFaults(during outage: Outage?, after text: String) -> String {
        guard let outage else { return text }
        var sentences = [text]
        let restore = outage.otherFaults.last {
            self.faults[$0].isRestore
                && 2 * self.part(of: outage, afterRestore: $0).length > outage.length
        }
        if let restore {
            sentences.append(
                "Most of its time with a quorum came after \(self.faults[restore].title)."
            )
        }
        let others = outage.otherFaults.filter { $0 != restore }.map { self.faults[$0] }
        if let likeliest = others.last(where: { !$0.fault.isMild }) ?? others.last {
            let rest = Figures.quantity(others.count - 1, "other fault")
            let more = others.count > 1 ? ", or by \(rest)" : ""
            sentences.append("The outage may have been prolonged by \(likeliest.title)\(more).")
        }
        return sentences.joined(separator: " ")
    }

    /// Through endpoints, the time without a quorum is unknown and cannot be subtracted.
    package var quorumDoubt: String? { self.availability == nil ? nil : Self.unknownQuorum }

    package func harnessDoubt(during time: Range<Int64> = Int64.min..<Int64.max) -> String? {
        if self.longDelay != nil { return "The lab itself was delayed." }
        if self.hasLabFailure { return "A part of the lab failed." }
        if self.faults.contains(where: {
            $0.earlyEnd != nil && $0.window(until: self.duration).overlaps(time)
        }) {
            return "A fault ended at an unknown time."
        }
        let hasLostHost = self.timeline.members.contains {
            $0.spans.contains { $0.state == .unreachable && $0.time.upperBound >= time.lowerBound }
        }
        // Through endpoints, an unreachable member is a finding. The loss of a host is noticed late.
        return hasLostHost && self.availability == nil ? "The lab lost a host." : nil
    }

    /// The part of a period in which there was a quorum and the lab itself was late, in nanoseconds.
    package func harnessDelay(in time: Range<Int64>) -> Int64 {
        self.majority.pieces(of: time).map(self.timeWaitingForLab).reduce(0, +)
    }

    /// The part of a period in which the lab was late or put off a member's start, in nanoseconds.
    package func timeWaitingForLab(in time: Range<Int64>) -> Int64 {
        let late = self.lateness.share(of: self.startDelays.gaps(in: time))?.length ?? 0
        return late + self.startDelays.parts(of: time).length
    }
}
