import Basics
import DataDirectories
import StoreBasics

/// One command-line flag: its name, what it takes, its default, and what becomes of it here.
///
/// The names are etcd's, so that its users, its units and its configuration files are at home. The
/// environment variable of a flag is `ETCD_` and its name in capitals with underscores.
struct Flag: Sendable {
    /// What a flag's value may be, in the terms of Go's flag package.
    enum Kind: Sendable {
        case text
        /// True or false; the only kind that may stand without a value.
        case boolean
        /// A whole number of 64 bits.
        case signed
        /// A whole number of 64 bits that is not negative.
        case unsigned
        case unsigned32
        /// A number in a range, or "auto".
        case numberOrAuto(ClosedRange<Int>)
        /// A span such as "1m30s".
        case duration
        /// URLs separated by commas; empty leaves the default, as in etcd.
        case urls
        /// Words separated by commas.
        case list
        /// One of the given words; some were words only before etcd 3.6.
        case choice([String], before36: [String] = [])
        /// Features of etcd 3.6 to switch.
        case features
    }

    /// What becomes of a flag that was set.
    enum Standing: Sendable {
        case honoured
        /// It is accepted and has no effect so far; setting it is told in the log.
        case notYet
        /// It is accepted and has nothing here to act on; setting it is told in the log.
        case meaningless
        /// Starting without it would give less than was asked for, so it stops the start.
        case refused
    }

    let name: String
    let kind: Kind
    let initial: String
    let standing: Standing
    let help: String

    init(
        _ name: String,
        _ kind: Kind,
        _ initial: String,
        _ help: String,
        _ standing: Standing = .honoured
    ) {
        self.name = name
        self.kind = kind
        self.initial = initial
        self.standing = standing
        self.help = help
    }

    /// The name of the environment variable that gives the flag's value.
    var variable: String { Self.variable(of: self.name) }

    static func variable(of name: String) -> String {
        "ETCD_" + name.uppercased().replacing("-", with: "_")
    }

    /// Whether the flag may stand without a value.
    var isBoolean: Bool {
        if case .boolean = self.kind { true } else { false }
    }

    /// An invalid value in quotes and its fault, both without passwords; nil for a valid value.
    func refusal(of value: String) -> (value: String, reason: String)? {
        guard self.fault(of: value) != nil else { return nil }
        // A flag whose value was left out takes the next flag for it.
        let masked = Redaction.arguments(["--\(self.name)", value])[1]
        return (GoValue.quoted(masked), self.fault(of: masked) ?? "the masked part is invalid")
    }

    /// Why a value will not do, in the words of Go's flag package; nil when it will.
    private func fault(of value: String) -> String? {
        switch self.kind {
        case .text, .list: nil
        case .boolean: GoValue.boolean(value) == nil ? "parse error" : nil
        case .signed: GoValue.integerRefusal(value, as: Int64.self)
        case .unsigned: GoValue.integerRefusal(value, as: UInt64.self)
        case .unsigned32: GoValue.integerRefusal(value, as: UInt32.self)
        case .numberOrAuto(let range):
            value == "auto" || Int(value).map(range.contains) == true
                ? nil : "valid values: auto, \(range.lowerBound) to \(range.upperBound)"
        case .duration: GoValue.nanoseconds(value) == nil ? "parse error" : nil
        case .urls: value.isEmpty ? nil : MemberURL.list(value).refusal
        case .choice(let words, let old):
            words.contains(value) || old.contains(value)
                ? nil : "valid values: \(words.joined(separator: ", "))"
        case .features: FeatureGates.refusal(of: value)
        }
    }
}

/// The flags of one part of the help text.
struct FlagSection: Sendable {
    let title: String
    let flags: [Flag]
}
