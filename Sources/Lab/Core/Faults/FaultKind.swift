import Basics

/// What a fault does, without whom it hits: its verb on the command line and in experiment files.
///
/// The order matters to schedules that are drawn: a new kind comes last.
public enum FaultKind: String, CaseIterable, Hashable, Sendable, Codable {
    case kill, stop, pause, restart
    case cut, isolate, split, bridge, ring, blackhole, slow, throttle, reset
    case add, promote, remove, replace, upgrade
    case moveLeader = "move-leader"
    case compact, defrag, backup, restore

    /// The cluster operations.
    public static let operations: [FaultKind] = [
        .add, .promote, .remove, .replace, .upgrade, .moveLeader, .compact, .defrag, .backup,
        .restore,
    ]

    /// The kinds that are failures rather than cluster operations.
    public static let failures = allCases.filter { !operations.contains($0) }

    var definition: FaultDefinition {
        switch self {
        case .kill: .kill
        case .stop: .stop
        case .pause: .pause
        case .restart: .restart
        case .cut: .cut
        case .isolate: .isolate
        case .split: .split
        case .bridge: .bridge
        case .ring: .ring
        case .blackhole: .blackhole
        case .slow: .slow
        case .throttle: .throttle
        case .reset: .reset
        case .add: .add
        case .promote: .promote
        case .remove: .remove
        case .replace: .replace
        case .upgrade: .upgrade
        case .moveLeader: .moveLeader
        case .compact: .compact
        case .defrag: .defrag
        case .backup: .backup
        case .restore: .restore
        }
    }

    public var usage: String {
        ([self.rawValue] + [self.definition.arguments].filter { !$0.isEmpty })
            .joined(separator: " ")
    }

    /// The words of a command that does it.
    public var example: String {
        [self.rawValue, self.definition.example].filter { !$0.isEmpty }.joined(separator: " ")
    }

    public var summary: String { self.definition.summary }

    /// What else to know before it is used; empty where the summary says it all.
    public var details: String { self.definition.details }

    /// The nearest verb when the text is a slip of it, and all of them otherwise.
    static func hint(for text: String) -> String {
        let verbs = self.allCases.map(\.rawValue)
        let guess = Suggestion.clause(for: text, in: verbs)
        return guess.isEmpty ? ": choose one of \(verbs.joined(separator: ", "))" : guess
    }
}

/// All there is to know about one kind of fault: how it is written, what it means, how it is drawn.
struct FaultDefinition: Sendable {
    typealias Reading = @Sendable (inout FaultWords) throws(FaultSyntaxError) -> Fault
    typealias Drawing = @Sendable (inout FaultDrawing) -> Fault?

    /// How its arguments are written.
    let arguments: String
    /// What follows its verb in the example of its help.
    let example: String
    let summary: String
    let details: String
    /// Makes the fault of the words after its verb; what is left over is one word too many.
    let read: Reading
    /// Makes the fault that a nemesis has drawn; nil when so few members do not allow it.
    let draw: Drawing

    init(
        arguments: String,
        example: String,
        summary: String,
        details: String = "",
        read: @escaping Reading,
        draw: @escaping Drawing
    ) {
        self.arguments = arguments
        self.example = example
        self.summary = summary
        self.details = details
        self.read = read
        self.draw = draw
    }
}
