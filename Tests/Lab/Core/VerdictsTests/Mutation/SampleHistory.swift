import Foundation
import Histories
import Testing
import Verdicts

/// A stored history of a real run that holds.
struct SampleHistory: Sendable {
    /// A line with a response, a watch message or the members' hashes.
    struct Message: Sendable {
        var line: Int
        /// The record type and the kind of request, such as `ok.lease.grant` or `watch.progress`.
        var kind: String
        var value: JSONValue
    }

    static let root = (0..<6).reduce(URL(filePath: #filePath)) { url, _ in
        url.deletingLastPathComponent()
    }
    static let directory = Self.root.appending(path: "Tests/Lab/Samples")

    let name: String
    private(set) var messages: [Message] = []
    private let lines: [[UInt8]]
    /// The reader's state before each line, so that a mutant is parsed only from its first change.
    private var readers = [HistoryReader()]

    static func all() throws -> [SampleHistory] {
        try FileManager.default.contentsOfDirectory(atPath: Self.directory.path).sorted()
            .filter { $0.hasSuffix(".jsonl") }.map(SampleHistory.init)
    }

    private init(file: String) throws {
        self.name = String(file.prefix { $0 != "." })
        self.lines = try String(contentsOf: Self.directory.appending(path: file), encoding: .utf8)
            .components(separatedBy: "\n").dropLast().map { Array("\($0)\n".utf8) }
        var requests: [JSONValue?: String] = [:]
        var reader = HistoryReader()
        for (line, bytes) in self.lines.enumerated() {
            try reader.feed(bytes)
            self.readers.append(reader)
            let value = try JSONDecoder().decode(JSONValue.self, from: Data(bytes))
            let type = value["type"]?.string ?? ""
            if type == "invoke" { requests[value["id"]] = Self.kind(ofRequest: value) }
            let detail: String? =
                switch type {
                case "ok", "fail": requests[value["id"]]
                case "watch":
                    ["created", "progress", "cancelled", "broken"].first { value[$0] != nil }
                        ?? "events"
                default: value["event"] == .text("agreement") ? "agreement" : nil
                }
            guard let detail else { continue }
            self.messages.append(Message(line: line, kind: "\(type).\(detail)", value: value))
        }
    }

    private static func kind(ofRequest request: JSONValue) -> String {
        for service in ["lease", "lock"] {
            if let action = request[service]?["op"]?.string { return "\(service).\(action)" }
        }
        if let kind = ["compact", "access"].first(where: { request[$0] != nil }) { return kind }
        guard request["if"] == nil, case .list(let steps)? = request["ops"], steps.count == 1 else {
            return "txn"
        }
        return steps[0]["op"]?.string ?? "txn"
    }

    /// The evaluation after replacing some lines; nil if the reader rejects the result.
    func evaluation(replacing edits: [Int: [JSONValue]] = [:]) throws -> RunEvaluation? {
        let first = edits.keys.min() ?? self.lines.count
        let encoder = JSONEncoder()
        encoder.outputFormatting = .sortedKeys
        var bytes: [UInt8] = []
        for line in first..<self.lines.count {
            if edits[line] == nil { bytes += self.lines[line] }
            for value in edits[line] ?? [] { bytes += Array(try encoder.encode(value)) + [10] }
        }
        var reader = self.readers[first]
        guard (try? reader.feed(bytes)) != nil, let history = try? reader.finish() else {
            return nil
        }
        let recorded = try #require(Expectations.recorded(in: history))
        return RunEvaluation(of: history, against: recorded.expectations, effort: .brief)
    }
}
