import Basics
import Histories

/// Two planted histories of registers side by side, written with random keys, escapes and extra fields.
struct DisguisedHistory {
    enum Format: CaseIterable {
        case edn, json, log, earlyLog, porcupine
    }

    private struct Record {
        let register: Int
        let process: Int
        let request: PlantedHistory.Request
        let type: String

        var step: PlantedHistory.Step { self.request.steps[0] }
    }

    private static let characters = Array("\"\\/[]{}:;,# \t\n\u{1B}\u{A0}é🐦n".unicodeScalars)
    private static let extraValues = [
        "1", "null", #""}\"""#, #"{"value": [1, {"key": 2}]}"#, #"["type", "ok"]"#,
    ]

    private var random: SeededRandom
    private var records: [Record] = []
    /// Every value and key starts with it, so a reader that stops in it takes them all as equal.
    private let prefix: [Unicode.Scalar]

    /// The defect is in the first register.
    init(defect: PlantedHistory.Defect?, seed: UInt64) {
        var random = SeededRandom(seed: seed)
        self.prefix = (0..<6).map { _ in Self.characters[random.below(Self.characters.count)] }
        var queues = [defect, nil].enumerated().map { register, defect in
            let planted = PlantedHistory(
                .register,
                defect: defect,
                seed: seed + 4 * UInt64(register)
            )
            return planted.records.map {
                Record(
                    register: register,
                    process: 2 * $0.process + register,
                    request: $0.request,
                    type: $0.type
                )
            }[...]
        }
        while queues.contains(where: { !$0.isEmpty }) {
            if let record = queues[random.below(2)].popFirst() { self.records.append(record) }
        }
        self.random = random
    }

    /// Nil if the format cannot express the history.
    mutating func read(as format: Format) throws -> History? {
        let hasKeyField = format == .porcupine || self.random.chance(0.5)
        var records = self.records
        if format == .earlyLog {
            records.removeAll { $0.register != 0 || $0.request.outcome == .fail }
        }
        let lines = records.map { self.line($0, as: format, hasKeyField: hasKeyField) }
        let bytes = Array(lines.joined().utf8)
        if format == .porcupine {
            let hasSwaps = records.contains { $0.step.expected != nil }
            return hasSwaps ? nil : try PorcupineReader.read(bytes)
        }
        var history = try JepsenReader.read(bytes)
        history.start(from: "nil")
        return history
    }

    private mutating func line(_ record: Record, as format: Format, hasKeyField: Bool) -> String {
        let key = self.string(record.register)
        let value = self.value(of: record, nothing: format == .json ? "null" : "nil")
        let function = Self.function(of: record.step, as: format)
        let words = "\(record.process)\t:\(record.type)\t:\(function)"
        if format == .log { return "\(words)\t[\(key) \(value)]\n" }
        if format == .earlyLog { return "INFO  jepsen.util - \(words)\t\(value)\n" }
        let name = { (text: String) in format == .json ? "\"\(text)\"" : ":\(text)" }
        var fields = [
            ("process", "\(record.process)"), ("type", name(record.type)), ("f", name(function)),
        ]
        fields +=
            hasKeyField ? [("key", key), ("value", value)] : [("value", "[\(key), \(value)]")]
        for extra in ["wall-time", "node", "values", "k"] {
            guard self.random.chance(0.5) else { continue }
            fields.append((extra, Self.extraValues[self.random.below(Self.extraValues.count)]))
        }
        let separator = format == .json ? ":" : " "
        let texts = fields.shuffled(using: &self.random).map { name($0) + separator + $1 }
        return "{\(texts.joined(separator: ", "))}\n"
    }

    private static func function(of step: PlantedHistory.Step, as format: Format) -> String {
        if step.expected != nil { return "cas" }
        if format == .porcupine { return step.value == nil ? "get" : "put" }
        return step.value == nil ? "read" : "write"
    }

    private mutating func value(of record: Record, nothing: String) -> String {
        let result = record.type == "ok" ? record.step.result.first : nil
        guard let value = record.step.value ?? result else { return nothing }
        guard let expected = record.step.expected else { return self.string(value) }
        return "[\(self.string(expected)) \(self.string(value))]"
    }

    /// One of the many spellings of the string that stands for a number.
    private mutating func string(_ number: Int) -> String {
        let characters = self.prefix.map { self.spelling(of: $0) }
        return "\"\(characters.joined())\(number)\""
    }

    private mutating func spelling(of scalar: Unicode.Scalar) -> String {
        if self.random.chance(0.3) {
            return scalar.utf16.map { "\\u" + ("000" + String($0, radix: 16)).suffix(4) }.joined()
        }
        return ["\"": #"\""#, "\\": #"\\"#, "\n": #"\n"#][scalar] ?? String(scalar)
    }
}
