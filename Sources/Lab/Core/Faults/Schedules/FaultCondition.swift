/// The event that a step of a schedule waits for after its start time.
public enum FaultCondition: Hashable, Sendable, Codable, CustomStringConvertible {
    public enum Activity: String, CaseIterable, Sendable, Codable {
        case sendingSnapshot = "sending-snapshot"
        case receivingSnapshot = "receiving-snapshot"
        case compacting, defragmenting, campaigning
    }

    /// A member begins an activity.
    case activity(Activity)
    /// A member has answered a request of this action of the workload.
    case after(action: String)

    public init(parsing text: String) throws(FaultSyntaxError) {
        let words = text.lowercased().split(separator: " ")
        if words.count == 2, words[0] == "after" {
            self = .after(action: String(words[1]))
        } else if let activity = Activity(rawValue: words.joined(separator: "-")) {
            self = .activity(activity)
        } else {
            throw FaultSyntaxError(
                "\"\(text)\" is not a condition: choose \(Activity.allCases.map(\.rawValue).joined(separator: ", ")), or after ACTION"
            )
        }
    }

    public var description: String {
        switch self {
        case .activity(let activity): activity.rawValue
        case .after(let action): "after \(action)"
        }
    }
}

extension Fault {
    /// The same fault with a member's name in place of `@trigger`.
    package func triggered(by member: String) -> Fault {
        self.aimed(at: self.targets.map { $0 == .trigger ? .member(member) : $0 })
    }

    /// Whether two faults must not be active together.
    package func conflicts(with other: Fault) -> Bool {
        self.rules.conflicts(with: other.rules) || other.rules.conflicts(with: self.rules)
    }
}
