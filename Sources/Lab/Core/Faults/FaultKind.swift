import Basics

/// A verb of the command line and of experiment files, with its syntax, its help and its random generator.
///
/// Each kind is a static constant in the folder of its class.
public struct FaultKind: Sendable {
    typealias Reading = @Sendable (inout FaultWords) throws(FaultSyntaxError) -> Fault
    typealias Generate = @Sendable (inout FaultGenerator) -> Fault?

    /// The registry of classes.
    ///
    /// Help texts and schemas list their kinds in this order.
    private static let classes: [any FaultClass.Type] = [
        ProcessFault.self, LinkFault.self, OperationFault.self, DiskFault.self, ClockFault.self,
        SlowCPU.self, FullQuota.self, ExpiredCertificate.self, ThreadDelay.self,
    ]

    /// The verb.
    public let rawValue: String
    public let summary: String
    /// The rest of its help; empty if the summary is enough.
    public let details: String
    /// Parses the words after the verb.
    ///
    /// A word that it leaves over is an error.
    let read: Reading
    /// Generates a fault for a nemesis; nil if the members do not allow it.
    let draw: Generate
    package let operands: FaultOperands
    /// At most two flags and two options with a value.
    package let options: [FaultOption]
    package let traits: Set<FaultTrait>
    package let buttons: [FaultButton]
    /// The predicate for the members that it has hit, such as `paused`; nil if its command says it best.
    package let result: String?
    private let exampleArguments: String

    init(
        _ verb: String,
        operands: FaultOperands,
        options: [FaultOption] = [],
        traits: Set<FaultTrait> = [],
        buttons: [FaultButton],
        result: String? = nil,
        example: String,
        summary: String,
        details: String = "",
        read: @escaping Reading,
        draw: @escaping Generate
    ) {
        let flags = options.count { $0.value == nil }
        precondition(
            flags <= 2 && options.count - flags <= 2,
            "\(verb) needs more slots in FaultArguments"
        )
        self.rawValue = verb
        self.operands = operands
        self.options = options
        self.traits = traits
        self.buttons = buttons
        self.result = result
        self.exampleArguments = example
        self.summary = summary
        self.details = details
        self.read = read
        self.draw = draw
    }

    public var usage: String {
        self.verb(with: ([self.operands.text] + self.options.map(\.usage)).joined(separator: " "))
    }

    /// The fault of its example, aimed at any member instead of the leader.
    package var sample: Fault? {
        let words = self.example.split(separator: " ").prefix { $0 != "--for" }
        return try? Fault(words: words.map { $0 == "@leader" ? "@any" : String($0) })
    }

    /// The words of an example command.
    public var example: String { self.verb(with: self.exampleArguments) }

    private func verb(with arguments: String) -> String {
        arguments.isEmpty ? self.rawValue : "\(self.rawValue) \(arguments)"
    }

    /// The nearest verb if the text is a misspelling of it, and otherwise all verbs.
    static func hint(for text: String) -> String {
        if ["heal", "start", "unpause"].contains(text) {
            return "; a fault ends after the time in its key \"for\""
        }
        if text == "partition" { return "; did you mean \"isolate\" or \"split\"?" }
        let verbs = self.allCases.map(\.rawValue)
        let guess = Suggestion.clause(for: text, in: verbs)
        return guess.isEmpty ? ": choose one of \(verbs.joined(separator: ", "))" : guess
    }
}

extension FaultKind: CaseIterable {
    public static let allCases = Self.classes.flatMap { $0.kinds }

    /// The cluster operations.
    public static var operations: [FaultKind] { OperationFault.kinds }
}

/// A kind is compared and encoded by its verb.
extension FaultKind: RawRepresentable, Hashable, Codable, CustomStringConvertible {
    public init?(rawValue: String) {
        guard let kind = Self.allCases.first(where: { $0.rawValue == rawValue }) else { return nil }
        self = kind
    }

    public var description: String { self.rawValue }
}
