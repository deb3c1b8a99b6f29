import Faults
import Checkers
import Basics
import Histories
import LabEvents
import TerminalText
import Timelines
import Verdicts

/// The operations and log lines that a page has for the time that its reader chooses, for `moment.js`.
struct MomentData {
    /// The room for operations in the page.
    private static let operationBytesMax = 2_000_000
    /// The number of operations by whose size that of all is estimated.
    private static let sampleCount = 200
    /// The most operations that are kept because a violation names them.
    private static let evidenceMax = 200
    private static let eventsMax = 1_000
    /// The most characters of a request or a response.
    private static let textMax = 160

    /// The place in the page, which the script fills and shows.
    static let panel = """
        <div class="panel" id="moment" role="region" aria-labelledby="moment-h" hidden>
        <div class="head"><h3 id="moment-h" tabindex="-1"></h3><button type="button" id="moment-close">Close</button></div>
        <div class="panes">
        <div><h4>Operations, by the time of the request</h4>\
        <div class="pane mono" id="moment-operations" tabindex="0" role="region" aria-label="Operations"></div>\
        <p class="note"></p></div>
        <div><h4>Logs, by the time at which a line reached the lab</h4>\
        <div class="pane mono" id="moment-logs" tabindex="0" role="region" aria-label="Logs"></div>\
        <p class="note"></p></div>
        </div></div>
        """

    private let report: RunReport
    private let witness: WitnessNames?
    /// The operations of the witness, and those that the opening of the report tells of.
    private let evidence: Set<OperationID>

    init(of report: RunReport) {
        self.report = report
        self.witness = report.outcome.violations.first.map { WitnessNames($0, in: report.history) }
        let named =
            (self.witness?.operations ?? []) + report.evaluation.opening.flatMap(\.operations)
        self.evidence = Set(
            named.filter(report.history.operations.indices.contains).prefix(Self.evidenceMax)
        )
    }

    var json: String {
        let log = self.report.details.logExcerpt
        let events = MergedLog.events(of: self.report.history).prefix(Self.eventsMax)
        let hasNoLogs = log.entries.isEmpty && log.notes.isEmpty
        return JSONText.object([
            ("origin", .integer(self.report.clock.origin)),
            ("operationCount", .integer(self.report.history.operations.count)),
            ("operations", .array(self.rows(of: self.keptOperations))),
            ("lines", .array(MergedLog(events + log.entries).entries.map(Self.line))),
            ("logNotes", .strings(hasNoLogs ? ["The run has no log lines."] : log.notes)),
        ]).compact()
    }

    /// The operations that the page keeps, in order.
    private var keptOperations: [OperationID] {
        let operations = self.report.history.operations
        let total = self.operationsMax
        guard operations.count > total else { return Array(operations.indices) }
        var kept = self.evidence
        let times = ExcerptTimes(of: self.report.evaluation)
        for (time, count) in times.shares(of: total - kept.count) {
            let middle = operations.countInFront { $0.call < time }
            kept.formUnion(((middle - count)..<(middle + count)).clamped(to: operations.indices))
        }
        return kept.sorted()
    }

    /// The number of this run's operations that fit the room.
    private var operationsMax: Int {
        let count = self.report.history.operations.count
        guard count > Self.sampleCount else { return count }
        let sample = (0..<Self.sampleCount).map { $0 * count / Self.sampleCount }
        let bytes = JSONText.array(self.rows(of: sample)).compact().utf8.count
        return Self.operationBytesMax * Self.sampleCount / bytes
    }

    /// Each is its time, ID, outcome, route and text, and whether it is evidence of a violation.
    private func rows(of operations: [OperationID]) -> [JSONText] {
        let history = self.report.history
        let words = OperationText(history: history)
        let sources = history.sourceNames(of: operations)
        let answers = history.sources(of: operations)
        return operations.map { id in
            let operation = history.operations[id]
            let end = operation.ret == .max ? operation.completion : operation.ret
            let hasEnded = !operation.isOpen && end >= operation.call
            let latency = hasEnded ? " (\(SpanText.rounded(end - operation.call)))" : ""
            let name = self.witness?.name(of: id).map { "\($0): " } ?? ""
            let note = answers[id]?.note.map { "; \($0)" } ?? ""
            let text = [words.request(operation), words.answer(operation) + note].map(Self.cut)
            return .array([
                .integer(operation.call), .integer(id), .string("\(operation.outcome)"),
                .string(Self.cut("\(words.sender(operation)) → \(sources[id] ?? "")")),
                .string(name + text.joined(separator: " → ") + latency),
                .boolean(self.evidence.contains(id)),
            ])
        }
    }

    /// Its time, its member or null for the lab, its text, and whether lines before it are left out.
    private static func line(_ entry: MergedLog.Entry) -> JSONText {
        .array([
            .optional(entry.time), entry.member.map(JSONText.string) ?? .null,
            .string(entry.text.escapedLogLine), .boolean(entry.followsGap),
        ])
    }

    private static func cut(_ text: String) -> String {
        let start = text.unicodeScalars.prefix(Self.textMax)
        return start.endIndex == text.endIndex ? text : "\(String(start))…"
    }
}
