import Documents
import Faults
import Histories
import LabEvents
import TerminalText
import Timelines
import Verdicts

/// The marks for violations, and for members that claim to lead.
extension TimelineDrawing {
    /// A member's own claims, whether or not the lab counts it as the leader.
    mutating func claims(of member: String, top: Double) {
        let own = self.report.evaluation.analysis.claims.all.filter { $0.member == member }
        for claim in own.suffix(Self.spanLimit) {
            let end = max(claim.since, claim.hasEnded ? claim.until : self.report.duration)
            guard self.shows(end) else { continue }
            self.canvas.box(
                self.span(claim.since..<end),
                y: top + 3,
                height: 9,
                style: self.colour(of: member),
                title: "\(member) claimed to lead\(claim.termText)"
            )
        }
    }

    mutating func overlaps() {
        let overlaps = self.report.evaluation.analysis.claims.overlaps.filter {
            self.shows($0.time.upperBound)
        }
        guard !overlaps.isEmpty else { return }
        self.canvas.name("two leaders", y: self.canvas.y + 9)
        for overlap in overlaps.prefix(Self.spanLimit) {
            self.canvas.box(
                self.span(overlap.time),
                y: self.canvas.y,
                height: 10,
                style: "paused",
                title: "\(overlap.first.member) and \(overlap.second.member) both claimed to lead"
            )
        }
        self.canvas.y += 18
    }

    private var violationX: Double? {
        let time = self.explanations.first?.time ?? self.report.exclusivityWitness.last?.act.time
        return time.flatMap { self.shows($0) ? self.x($0) : nil }
    }

    mutating func violations() {
        guard let x = self.violationX else { return }
        self.canvas.text(
            "first violation",
            over: (x, x),
            y: self.canvas.y + 10,
            style: "flag",
            placement: .beside
        )
        self.canvas.y += 16
        let marks = self.explanations.flatMap { explanation in
            explanation.times.map { (time: $0, name: explanation.markName) }
        }
        guard marks.count > 1 else { return }
        self.canvas.name("violations", y: self.canvas.y + 9)
        // One mark for each column of pixels keeps the page small.
        var columns: Set<Int> = []
        for mark in marks where self.shows(mark.time) {
            guard columns.insert(Int(self.x(mark.time))).inserted else { continue }
            self.canvas.box(
                self.span(mark.time..<mark.time),
                y: self.canvas.y,
                height: 10,
                style: "none",
                title: "\(mark.name) at \(self.report.clock.moment(mark.time))"
            )
        }
        self.canvas.y += 18
    }

    func violationMark(_ height: Double) -> String {
        guard let x = self.violationX.map({ Figures.coordinate($0) }) else { return "" }
        return "<path class=\"mark\" d=\"M\(x) 18V\(Figures.coordinate(height))\">"
            + "<title>first violation</title></path>"
    }
}
