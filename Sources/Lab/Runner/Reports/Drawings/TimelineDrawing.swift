import Checkers
import Documents
import Faults
import Histories
import LabEvents
import TerminalText
import Timelines
import Verdicts

/// The timeline: one axis, and below it who led, what each process did, what was broken, whether
/// writes and reads were answered, how fast, and how many.
struct TimelineDrawing {
    let report: RunReport
    /// The time at the left edge; the right edge is the end of the run.
    let start: Int64
    /// Whether it is the board's, which has no files to refer to.
    let isLive: Bool
    /// The faults that reach into the picture.
    let shownFaults: [FaultRecord]
    let explanations: [ViolationStory]
    var canvas = SVGCanvas()
    var notes: [String] = []

    /// The most spans drawn in one lane; a run that changes leader more often shows its first ones.
    static let spanLimit = 1_500
    static let faultLimit = 300
    /// The time that the board's picture covers; in a longer one, short faults and outages would blur.
    static let liveSpan: Int64 = 180_000_000_000

    init(_ report: RunReport, isLive: Bool) {
        let load = report.clock.origin < report.duration ? max(0, report.clock.origin) : 0
        let start = isLive ? max(0, report.duration - Self.liveSpan) : load
        self.report = report
        self.start = start
        self.isLive = isLive
        self.explanations = report.evaluation.explanations
        self.shownFaults = report.faults.filter {
            start == 0 || $0.window(until: report.duration).upperBound > start
        }
    }

    /// The picture, and what was left out of it.
    static func draw(_ report: RunReport, isLive: Bool) -> (svg: String, notes: [String]) {
        var drawing = TimelineDrawing(report, isLive: isLive)
        if isLive, drawing.start > 0 {
            drawing.notes.append("The timeline keeps the last \(SpanText.print(Self.liveSpan)).")
        }
        if report.history.errorKinds.contains(.aborted) {
            drawing.notes.append(
                "The plots leave out the transactions that were aborted in a conflict."
            )
        }
        drawing.violations()
        drawing.phases()
        drawing.leaders()
        drawing.overlaps()
        drawing.members()
        drawing.alarms()
        drawing.components()
        drawing.instances()
        drawing.faults("faults", drawing.shownFaults.filter { !$0.isOperation })
        drawing.faults("operations", drawing.shownFaults.filter(\.isOperation))
        drawing.clientLinks()
        drawing.availability()
        drawing.latencies()
        drawing.rates()
        let fold = drawing.canvas.y + 6
        drawing.resources()
        return (drawing.assembled(fold: fold), drawing.notes)
    }

    var length: Int64 { self.report.duration - self.start }

    /// Whether something that ends at this time reaches into the picture.
    func shows(_ end: Int64) -> Bool { self.start == 0 || end > self.start }

    var shownLeaders: [LeaderSpan] {
        self.report.timeline.leaders.filter { self.shows($0.time.upperBound) }
    }

    /// The history without the canary's operations, the conflicts, and those before the picture.
    var shownHistory: History {
        var history = self.report.history.withoutCanary
        history.operations.removeAll { self.report.history.errorKind(of: $0) == .aborted }
        guard self.start > 0 else { return history }
        history.operations.removeAll { !self.shows($0.ret == .max ? $0.call : $0.ret) }
        return history
    }

    func x(_ time: Int64) -> Double {
        Double(time - self.start) / Double(self.length) * SVGCanvas.plot
    }

    func span(_ time: Range<Int64>) -> (from: Double, to: Double) {
        (
            self.x(max(self.start, time.lowerBound)),
            self.x(min(self.report.duration, time.upperBound))
        )
    }

    /// The style of a member's colour.
    func colour(of member: String) -> String {
        let names = self.report.timeline.members.map(\.name)
        let index = names.firstIndex(of: member) ?? 0
        return "m\(index % SVGCanvas.memberColours)"
    }

    /// The script hides the lanes below `fold` until the reader asks for them.
    private func assembled(fold: Double) -> String {
        let height = self.canvas.y + 6
        let plot = Figures.coordinate(SVGCanvas.plot)
        let left = Figures.coordinate(SVGCanvas.left)
        let tall = Figures.coordinate(height)
        let size = "x=\"\(left)\" y=\"0\" width=\"\(plot)\" height=\"\(tall)\""
        return """
            <svg viewBox="0 0 \(Figures.coordinate(SVGCanvas.width)) \(tall)" role="img" \
            data-fold="\(Figures.coordinate(fold))" aria-labelledby="timeline-title timeline-desc">
            <title id="timeline-title">Timeline of the run</title>
            <desc id="timeline-desc">\(Markup.escape(self.description))</desc>
            \(self.canvas.frame)
            <svg class="zoom" \(size) viewBox="0 0 \(plot) \(tall)" preserveAspectRatio="none">\
            \(self.shades(height))<g class="gridlines">\(self.gridlines(height))</g>\
            \(self.restoreMarks(height))\(self.violationMark(height))\(self.canvas.shapes)</svg>
            <svg class="labels" \(size)><g class="ticks">\(self.tickLabels())</g>\
            \(self.canvas.texts)</svg>
            <rect class="brush" x="0" y="18" width="0" height="\(Figures.coordinate(height - 18))"/>
            <line class="cross" x1="0" x2="0" y1="18" y2="\(tall)"/>
            </svg>
            """
    }

    private var description: String {
        let leaders = self.report.timeline.leaders.filter { !$0.member.isEmpty }.count
        return "\(SpanText.rounded(self.report.duration - self.report.clock.origin)) with "
            + "\(Figures.quantity(leaders, "leadership period")) and "
            + "\(Figures.quantity(self.report.faults.count, "fault")). "
            + "The table of faults gives the figures."
    }

    /// Every lane is tinted while a fault is in force.
    private func shades(_ height: Double) -> String {
        self.shownFaults.prefix(Self.faultLimit).filter {
            $0.effectiveStart != nil && !$0.isOperation
        }.map { fault in
            let span = self.span(fault.window(until: self.report.duration))
            let width = Figures.coordinate(max(1, span.to - span.from))
            return "<rect class=\"shade\" x=\"\(Figures.coordinate(span.from))\" y=\"18\""
                + " width=\"\(width)\" height=\"\(Figures.coordinate(height - 18))\"/>"
        }.joined()
    }

    private var ticks: [(time: Int64, text: String)] {
        Ticks.all(in: self.start..<self.report.duration, count: 10, clock: self.report.clock)
    }

    private func gridlines(_ height: Double) -> String {
        self.ticks.map {
            "<path class=\"grid\" d=\"M\(Figures.coordinate(self.x($0.time))) 18"
                + "V\(Figures.coordinate(height))\"/>"
        }.joined()
    }

    private func tickLabels() -> String {
        self.ticks.map { tick in
            let x = self.x(tick.time)
            let anchor = x < 20 ? "start" : x > SVGCanvas.plot - 24 ? "end" : "middle"
            return "<text x=\"\(Figures.coordinate(x))\" y=\"11\" text-anchor=\"\(anchor)\">"
                + "\(tick.text)</text>"
        }.joined()
    }
}
