import Documents
import TerminalText

/// The samples of one measure as dots, with a row for each fault and variant.
///
/// Horizontal positions are percentages, so the plot fits any width without scaling its text.
struct StripPlot {
    static let dotsMax = 50

    private let measure: FaultMeasure
    /// The end of the axis, in nanoseconds.
    private let end: Double
    private var shapes = ""
    private var y = 16

    /// Nil if there are no samples.
    init?(_ measure: FaultMeasure, faults: [String], variants: [SetReport.Variant]) {
        let groups = faults.map { fault in
            variants.map { $0.faults.first { $0.fault == fault }?.upperBounds[measure.rawValue] }
        }
        guard groups.joined().contains(where: { $0 != nil }) else { return nil }
        // The plots of all measures share one scale.
        let longest = variants.flatMap(\.faults).filter { faults.contains($0.fault) }.flatMap {
            row in
            FaultMeasure.tabulated.compactMap { row.upperBounds[$0.rawValue]?.max }
        }
        let bounds = variants.map { measure == .newLeader ? $0.electionBound : nil }
        self.measure = measure
        self.end = Double(
            (longest + variants.compactMap(\.electionBound?.to)).reduce(100_000_000, max)
        )
        for (fault, rows) in zip(faults, groups) where rows.contains(where: { $0 != nil }) {
            self.shapes +=
                "<text class=\"fault-name\" x=\"0\" y=\"\(self.y + 16)\">\(HTMLPage.text(fault, limit: 60))</text>"
            self.y += 22
            for (index, times) in rows.enumerated() {
                guard let times else { continue }
                if variants.count > 1 {
                    self.shapes +=
                        "<text x=\"\(self.x(0))\" y=\"\(self.y + 11)\">\(HTMLPage.text(variants[index].name, limit: 80))</text>"
                    self.y += 14
                }
                self.row(index, times, bounds[index])
            }
        }
    }

    var svg: String {
        let step = Ticks.step(over: self.end, count: 6)
        let axis = stride(from: 0, through: self.end, by: step).map { time in
            let x = self.x(time)
            return "<line class=\"grid\" x1=\"\(x)\" x2=\"\(x)\" y1=\"16\" y2=\"\(self.y)\"/>"
                + "<text x=\"\(x)\" y=\"11\" text-anchor=\"middle\">\(Figures.fixed(time / 1e9, step < 1e8 ? 2 : 1)) s</text>"
        }
        return "<svg class=\"strip\" width=\"100%\" height=\"\(self.y + 4)\" role=\"img\""
            + " aria-label=\"Distribution of the times: \(self.measure.title)\">\(axis.joined())\(self.shapes)</svg>"
    }

    private func x(_ time: Double, margin: Double = 7) -> String {
        "\(Figures.fixed(margin + 87 * time / self.end, 2))%"
    }

    private mutating func row(
        _ variant: Int,
        _ times: SetReport.Distribution,
        _ bound: ElectionBound?
    ) {
        if let bound {
            let width = self.x(Double(bound.to) - Double(bound.from), margin: 0)
            self.shapes +=
                "<rect class=\"fault pale\" x=\"\(self.x(Double(bound.from)))\" y=\"\(self.y + 1)\""
            self.shapes += " width=\"\(width)\" height=\"14\"/>"
        }
        self.shapes += "<g class=\"m\(variant % SVGCanvas.memberColours)\">"
        let count = min(times.count, Self.dotsMax)
        for dot in 0..<count {
            let time = times.samples[dot * (times.count - 1) / max(1, count - 1)]
            self.shapes +=
                "<circle cx=\"\(self.x(Double(time)))\" cy=\"\(self.y + 5 + dot % 3 * 3)\" r=\"3\"/>"
        }
        let median = self.x(Double(times.median))
        self.shapes +=
            "</g><line class=\"median\" x1=\"\(median)\" x2=\"\(median)\" y1=\"\(self.y + 1)\" y2=\"\(self.y + 15)\"/>"
        self.y += 16
    }
}
