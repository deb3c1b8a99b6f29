import Faults
package import Histories
import TerminalText
package import Timelines

extension ExpectationResult {
    /// The promise that a check tests, with times in nanoseconds.
    package enum Limit: Sendable, Hashable, CustomStringConvertible {
        case yes
        case count(Int)
        case exitStatus(Int)
        case time(Int64)
        case share(FailureLimit)
        case isolation(IsolationLevel)

        /// The value alone, such as `3s`.
        var bound: String {
            switch self {
            case .yes: "yes"
            case .count(let number), .exitStatus(let number): "\(number)"
            case .time(let time): SpanText.print(time)
            case .share(let share): "\(share)"
            case .isolation(let level): level.rawValue
            }
        }

        package var description: String {
            switch self {
            case .time, .share: "at most \(self.bound)"
            case .yes, .count, .exitStatus, .isolation: self.bound
            }
        }
    }

    /// The finding of a check, with times in nanoseconds.
    package enum Observation: Sendable, Hashable, CustomStringConvertible {
        case yes, no, undecided, unknown
        /// The run has no event of the kind that the check times.
        case nothing
        /// It has none either, but one of up to this time may have gone unseen.
        case below(Int64)
        /// The awaited event did not come.
        case never
        case count(Int)
        case countRange(from: Int, to: Int)
        case exitStatus(Int)
        case lostWrites(LostWriteCount)
        case restarts(Int)
        /// Shown with three digits.
        case time(Int64, isLowerBound: Bool = false)
        /// Shown in whole milliseconds.
        case preciseTime(Int64, isLowerBound: Bool = false)
        /// A time that unknown time leaves between two bounds.
        case timeRange(from: Int64, to: Int64)
        case share(RequestCount)
        case elements(stale: Int, unexpected: Int, duplicated: Int)
        /// The strongest level that the transactions met.
        case isolation(IsolationLevel?)
        /// The reason why there is no value.
        case remark(String)

        /// A time, a range, or a lower bound if there is no upper one.
        init(least: Int64, most: Int64?, isPrecise: Bool) {
            if let most, least < most {
                self = .timeRange(from: least, to: most)
            } else if most == nil, least == 0 {
                self = .unknown
            } else if isPrecise {
                self = .preciseTime(least, isLowerBound: most == nil)
            } else {
                self = .time(least, isLowerBound: most == nil)
            }
        }

        /// The description for a sentence, which can say more than the value in JSON.
        package var phrase: String {
            switch self {
            case .lostWrites(let count): "\(count.workload)\(count.suffix)"
            case .isolation(nil): "less than read committed"
            case .isolation(let level?): "only \(level.words)"
            default: self.description
            }
        }

        var isFigure: Bool {
            switch self {
            case .count, .countRange, .lostWrites, .exitStatus, .restarts, .time, .preciseTime,
                .timeRange,
                .share, .elements, .isolation:
                true
            case .yes, .no, .undecided, .unknown, .nothing, .below, .never, .remark: false
            }
        }

        package var description: String {
            switch self {
            case .yes: "yes"
            case .no: "no"
            case .undecided: "undecided"
            case .unknown: "unknown"
            case .nothing, .below: "none"
            case .never: "never"
            case .count(let number), .exitStatus(let number): "\(number)"
            case .countRange(let least, let most): "\(least) to \(most)"
            case .lostWrites(let count): "\(count.workload > 0 ? count.workload : count.canary)"
            case .restarts(let count): Figures.quantity(count, "restart")
            case .time(let time, let isLowerBound):
                (isLowerBound ? "at least " : "") + SpanText.rounded(time)
            case .preciseTime(let time, let isLowerBound):
                (isLowerBound ? "at least " : "") + TimeLimit.rounded(time)
            case .timeRange(let least, let most): SpanText.range(from: least, to: most)
            case .share(let count): count.text + (count.failed > 0 ? " by time" : "")
            case .elements(let stale, let unexpected, 0):
                "\(stale) stale and \(unexpected) unexpected"
            case .elements(let stale, let unexpected, let duplicated):
                "\(stale) stale, \(unexpected) unexpected and \(duplicated) duplicated"
            case .isolation(let level): level?.rawValue ?? "none"
            case .remark(let text): text
            }
        }
    }
}

/// `set.json` has the name, the limit and the observation as text.
extension ExpectationResult: Encodable {
    private enum Key: CodingKey {
        case name, expected, observed, status, sentence, detail, evidence, isApplicable
    }

    package func encode(to encoder: any Encoder) throws {
        var fields = encoder.container(keyedBy: Key.self)
        try fields.encode(self.name.description, forKey: .name)
        try fields.encode(self.expected.description, forKey: .expected)
        try fields.encode(self.observed.description, forKey: .observed)
        try fields.encode(self.status, forKey: .status)
        try fields.encode(self.sentence, forKey: .sentence)
        try fields.encode(self.detail, forKey: .detail)
        try fields.encode(self.evidence, forKey: .evidence)
        try fields.encode(self.isApplicable, forKey: .isApplicable)
    }
}
