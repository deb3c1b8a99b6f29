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
        case time(Bounds, TimeResolution)
        case share(RequestCount)
        case elements(stale: Int, unexpected: Int, duplicated: Int)
        /// The strongest level that the transactions met.
        case isolation(IsolationLevel?)
        /// The reason why there is no value.
        case remark(String)

        init(_ time: Bounds, _ resolution: TimeResolution) {
            self = time.isUnknown ? .unknown : .time(time, resolution)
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
            case .count, .countRange, .lostWrites, .exitStatus, .restarts, .time, .share,
                .elements, .isolation:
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
            case .time(let bounds, let resolution): resolution.text(of: bounds)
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
        case name, service, expected, observed, status, sentence, detail, evidence, isApplicable
    }

    package func encode(to encoder: any Encoder) throws {
        var fields = encoder.container(keyedBy: Key.self)
        try fields.encode(self.name.description, forKey: .name)
        try fields.encodeIfPresent(self.subject, forKey: .service)
        try fields.encode(self.expected.description, forKey: .expected)
        try fields.encode(self.observed.description, forKey: .observed)
        try fields.encode(self.status, forKey: .status)
        try fields.encode(self.sentence, forKey: .sentence)
        try fields.encode(self.detail, forKey: .detail)
        try fields.encode(self.evidence, forKey: .evidence)
        try fields.encode(self.isApplicable, forKey: .isApplicable)
    }
}
