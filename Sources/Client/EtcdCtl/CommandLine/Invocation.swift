import Basics
import StoreBasics

/// A command line that was read: the command, its operands, and what its options are set to.
struct Invocation: Sendable {
    let program: Program
    /// From the root of the table to the command.
    var path: [Command]
    var operands: [[UInt8]] = []
    /// How many operands stood before `--`; nil without one.
    var separator: Int?
    /// By the options' first names; each was found to be of its option's kind.
    var values: [String: [[UInt8]]] = [:]

    var command: Command { self.path[self.path.count - 1] }
    /// The command's name with those of its groups: `lease grant`.
    var name: String { self.path.dropFirst().map(\.name).joined(separator: " ") }
    var api: API { self.path[0].name == API.v2.rawValue ? .v2 : .v3 }
    /// The options that may be given, the command's own first.
    var options: [Option] { self.path.reversed().flatMap(\.options) + [.help] }

    func isGiven(_ option: Option) -> Bool { self.values[option.name] != nil }

    /// `source` is what the user knows the value by.
    mutating func set(_ option: Option, to value: [UInt8], by source: String) throws(Failure) {
        if let wanted = option.refusal(of: value.text) {
            throw Failure(
                "invalid argument \(GoValue.quoted(value)) for \(source): expected \(wanted)"
            )
        }
        self.values[option.name, default: []].append(value)
    }

    func bytes(_ option: Option) -> [UInt8] {
        self.values[option.name]?.last ?? Array(option.standard.utf8)
    }

    func text(_ option: Option) -> String { self.bytes(option).text }
    func isOn(_ option: Option) -> Bool { GoValue.boolean(self.text(option)) ?? false }

    func integer(_ option: Option) -> Int64 {
        GoValue.integer(self.text(option), as: Int64.self) ?? 0
    }

    /// At most a year, which no clock's arithmetic overflows with.
    func duration(_ option: Option) -> Duration {
        let span = Duration.nanoseconds(GoValue.nanoseconds(self.text(option)) ?? 0)
        return min(max(span, .zero), .year)
    }

    func list(_ option: Option) -> [String] {
        (self.values[option.name]?.map(\.text) ?? [option.standard]).flatMap(Self.fields)
    }

    /// Splits a list at commas, and drops empty fields and quotes around a field.
    static func fields(of list: String) -> [String] {
        let fields = list.split(separator: ",").map { String($0).trimmed }
        return fields.map { field in
            let isQuoted = field.hasPrefix("\"") && field.hasSuffix("\"")
            return isQuoted ? String(field.dropFirst().dropLast()).trimmed : field
        }.filter { !$0.isEmpty }
    }

    /// The operands as texts, if they are so many; `complaint` is etcdctl's sentence when they are not.
    @discardableResult
    func expect(_ count: ClosedRange<Int>, _ complaint: String) throws(Failure) -> [String] {
        guard count.contains(self.operands.count) else { throw .usage(complaint) }
        return self.operands.map(\.text)
    }

    /// The only operand.
    func one(_ complaint: String) throws(Failure) -> String { try self.expect(1...1, complaint)[0] }
}

extension [UInt8] {
    /// With U+FFFD where they are not UTF-8.
    var text: String { String(decoding: self, as: UTF8.self) }
}

extension Duration {
    static let year = Duration.seconds(365 * 86_400)
}
