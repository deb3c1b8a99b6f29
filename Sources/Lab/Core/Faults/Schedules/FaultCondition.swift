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
    /// A member logs a line that contains this text.
    case log(text: String)

    public init(parsing text: String) throws(FaultSyntaxError) {
        let words = text.lowercased().split(separator: " ")
        if words.count == 2, words[0] == "after" {
            self = .after(action: String(words[1]))
        } else if words.first == "log" {
            self = .log(text: try Self.quotedText(in: text))
        } else if let activity = Activity(rawValue: words.joined(separator: "-")) {
            self = .activity(activity)
        } else {
            throw FaultSyntaxError(
                "\"\(text)\" is not a condition: choose \(Activity.allCases.map(\.rawValue).joined(separator: ", ")), after ACTION, or log \"TEXT\""
            )
        }
    }

    /// Everything between the outer quotes of `log "TEXT"`, which has no escapes.
    private static func quotedText(in condition: String) throws(FaultSyntaxError) -> String {
        let quoted = condition.drop { $0 == " " }.dropFirst("log".count).drop { $0 == " " }
        guard quoted.count > 2, quoted.first == "\"", quoted.last == "\"",
            !quoted.contains(where: \.isNewline)
        else {
            throw FaultSyntaxError(
                "log needs one line of text in double quotes, as in log \"became leader\""
            )
        }
        return String(quoted.dropFirst().dropLast())
    }

    public var description: String {
        switch self {
        case .activity(let activity): activity.rawValue
        case .after(let action): "after \(action)"
        case .log(let text): "log \"\(text)\""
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

    /// Whether they conflict, and are not known to hit different members.
    package func mayCollide(with other: Fault) -> Bool {
        guard self.conflicts(with: other) else { return false }
        guard let own = self.exactMembers, let others = other.exactMembers else { return true }
        return own.contains(where: others.contains)
    }

    /// Nil if it has a role as a target, or acts on links or on the whole cluster.
    private var exactMembers: [String]? {
        let names = self.targets.names
        return self.link == nil && !names.isEmpty && names.count == self.targets.count ? names : nil
    }
}
