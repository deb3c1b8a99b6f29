import Basics
import StoreBasics

/// A flag of a command.
struct Option: Sendable {
    enum Kind: Sendable, Equatable {
        /// Stands alone, or with `=false`.
        case boolean
        case integer
        case duration
        /// With the word that the help has for its value.
        case text(String)
        /// Several texts: with commas between, or by giving it again.
        case list(String)
    }

    let name: String
    let kind: Kind
    let summary: String
    /// Its value when it is not given.
    let standard: String
    /// Its other names; those of one letter take one dash.
    let others: [String]
    /// What a shell offers for its value.
    let choices: [String]

    init(
        _ name: String,
        _ kind: Kind = .boolean,
        _ summary: String,
        standard: String = "",
        others: [String] = [],
        choices: [String] = []
    ) {
        (self.name, self.kind, self.summary) = (name, kind, summary)
        (self.standard, self.others, self.choices) = (standard, others, choices)
    }

    var names: [String] { [self.name] + self.others }
    var spellings: [String] { self.names.map { $0.count == 1 ? "-\($0)" : "--\($0)" } }

    /// What a value has to be, if this one is not.
    func refusal(of value: String) -> String? {
        switch self.kind {
        case .boolean: GoValue.boolean(value) == nil ? "true or false" : nil
        case .integer: GoValue.integer(value, as: Int64.self) == nil ? "a whole number" : nil
        case .duration: GoValue.nanoseconds(value) == nil ? Self.duration(insteadOf: value) : nil
        case .text, .list: nil
        }
    }

    private static func duration(insteadOf value: String) -> String {
        guard value.hasSuffix("d"), let days = UInt16(value.dropLast()) else {
            return "a duration with a unit, such as 5s"
        }
        return "a duration in hours or smaller units, such as \(24 * Int(days))h"
    }

    static let version = Option("version", .boolean, "Print the version.", others: ["v"])
    static let help = Option("help", .boolean, "Show this help.", others: ["h"])
}
