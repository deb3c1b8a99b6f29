import Documents
import Histories
import TerminalText

/// The picture of a cycle: a column of transactions, with an arrow from each to the next and back to the first.
struct CycleDrawing {
    private static let transactionsMax = 20
    private static let width = 380
    private static let boxLeft = 30
    /// The centre of the names and of the arrows between them.
    private static let axis = 50
    private static let textLeft = 70
    private static let lineLength = 48
    private static let lineHeight = 16
    private static let arrowLength = 40
    /// The height at which the last arrow enters the first box.
    private static let entry = 18
    private static let stroke = "fill:none;stroke:var(--ink);stroke-width:1.5"

    private var body = ""
    private var y = 2

    /// Empty if the witness is no cycle, or too long for a picture.
    static func markup(of violation: Violation, in history: History) -> String {
        guard (1...Self.transactionsMax).contains(violation.cycle.count) else { return "" }
        let text = OperationText(history: history, shownKeys: violation.keys)
        var drawing = CycleDrawing()
        for (index, edge) in violation.cycle.enumerated() {
            let operation = history.operations[violation.witness[index]]
            drawing.box(violation.witnessNames[index], steps: text.valueSteps(operation))
            drawing.arrow(edge.label, isLast: index == violation.cycle.count - 1)
        }
        return """
            <div class="chart fitted"><svg viewBox="0 0 \(Self.width) \(drawing.y + 4)" \
            style="max-width:480px" role="img" aria-label="Cycle of transactions">\(drawing.body)</svg></div>
            <div class="key"><span>Each box is a transaction with its steps in order. An arrow points to a \
            transaction that must come later.</span></div>
            """
    }

    private mutating func box(_ name: String, steps: [String]) {
        let lines = steps.flatMap { TextWrap.lines($0[...], width: Self.lineLength, indent: 0) }
        let height = (lines.count + 1) * Self.lineHeight
        self.body += """
            <rect class="track" x="\(Self.boxLeft)" y="\(self.y)" width="\(Self.width - Self.boxLeft)" \
            height="\(height)" rx="5"/><circle class="knob" cx="\(Self.axis)" cy="\(self.y + 16)" r="12"/>
            """
        self.text(name, x: Self.axis, y: self.y + 20, style: "knobtext")
        for (index, line) in lines.enumerated() {
            self.text(
                line,
                x: Self.textLeft,
                y: self.y + 20 + index * Self.lineHeight,
                style: "ink"
            )
        }
        self.y += height
    }

    private mutating func arrow(_ label: String, isLast: Bool) {
        let end = isLast ? "H8V\(Self.entry)H\(Self.boxLeft)m-8 -5l8 5l-8 5" : "m-5 -8l5 8l5 -8"
        self.body +=
            "<path style=\"\(Self.stroke)\" d=\"M\(Self.axis) \(self.y)v\(Self.arrowLength)\(end)\"/>"
        self.text(
            TextWrap.truncated(label, to: Self.lineLength),
            x: Self.textLeft,
            y: self.y + 24,
            style: "gapped"
        )
        self.y += Self.arrowLength
    }

    private mutating func text(_ text: String, x: Int, y: Int, style: String) {
        self.body += "<text class=\"\(style)\" x=\"\(x)\" y=\"\(y)\">\(Markup.escape(text))</text>"
    }
}
