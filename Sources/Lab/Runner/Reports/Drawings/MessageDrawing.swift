import Documents
import Faults
import TerminalText
import Timelines

/// The space-time picture of messages: a lane for each member, time to the right, a line from where
/// and when each message was sent to where and when it arrived.
struct MessageDrawing {
    private let report: RunReport
    private let scene: MessageScene
    private var shapes = ""
    private var labels = ""
    /// Up to where each space between lanes is written on.
    private var written: [Int: Double] = [:]

    private static let top = 34.0
    private static let distance = 74.0

    /// The sorts that have a colour, with what they stand for.
    static let legend = [
        ("vote", "elections"), ("entry", "entries and proposals"), ("beat", "heartbeats and reads"),
        ("whole", "snapshots"),
    ]

    static func draw(_ report: RunReport, _ scene: MessageScene) -> String {
        var drawing = MessageDrawing(report: report, scene: scene)
        drawing.lanes()
        for passage in scene.passages { drawing.message(passage) }
        let height = Self.top + Double(max(0, scene.members.count - 1)) * Self.distance + 26
        let width = Figures.coordinate(SVGCanvas.width)
        return """
            <svg viewBox="0 0 \(width) \(Figures.coordinate(height))" role="img" \
            aria-labelledby="messages-title messages-desc">
            <title id="messages-title">Messages between members</title>
            <desc id="messages-desc">\(Figures.quantity(scene.passages.count, "message")) \
            \(Markup.escape(scene.reason))\
            </desc>\(drawing.axis(height))\(drawing.shapes)\(drawing.labels)</svg>
            """
    }

    private init(report: RunReport, scene: MessageScene) {
        self.report = report
        self.scene = scene
    }

    private func x(_ time: Int64) -> Double {
        let span = Double(self.scene.time.upperBound - self.scene.time.lowerBound)
        let share = Double(time - self.scene.time.lowerBound) / span
        return SVGCanvas.left + min(1, max(0, share)) * SVGCanvas.plot
    }

    private func y(_ member: Int) -> Double { Self.top + Double(member) * Self.distance }

    private func axis(_ height: Double) -> String {
        let ticks = Ticks.all(
            in: self.scene.time,
            count: SVGCanvas.plot / 110,
            clock: self.report.clock
        )
        return ticks.map { tick in
            let x = self.x(tick.time)
            let isLast = x > SVGCanvas.width - 36
            let anchor = x < SVGCanvas.left + 30 ? "start" : isLast ? "end" : "middle"
            let place = Figures.coordinate(x)
            return "<path class=\"base\" d=\"M\(place) 18V\(Figures.coordinate(height))\"/>"
                + "<text x=\"\(place)\" y=\"11\" text-anchor=\"\(anchor)\">"
                + "\(tick.text)</text>"
        }.joined()
    }

    /// Each member's lane: what its process did, and thick where it led.
    private mutating func lanes() {
        for (place, member) in self.report.timeline.members.enumerated() {
            let y = self.y(place)
            self.labels += "<text class=\"lane\" x=\"0\" y=\"\(Figures.coordinate(y + 4))\">"
            self.labels += "\(Markup.escape(member.name))</text>"
            for span in member.spans where span.time.overlaps(self.scene.time) {
                let style =
                    switch span.state {
                    case .running, .unobserved: "up"
                    case .starting: "starting"
                    case .paused: "paused"
                    case .down, .unreachable: "none"
                    }
                self.bar(span.time, y, 4, style, "\(member.name): \(span.state.rawValue)")
            }
            for leader in self.report.timeline.leaders
            where leader.member == member.name && leader.time.overlaps(self.scene.time) {
                let title = "\(member.name) is leader in term \(leader.term)"
                self.bar(leader.time, y, 10, "m\(place % SVGCanvas.memberColours)", title)
            }
        }
    }

    private mutating func bar(
        _ time: Range<Int64>,
        _ y: Double,
        _ height: Double,
        _ style: String,
        _ title: String
    ) {
        let (from, to) = (self.x(time.lowerBound), self.x(time.upperBound))
        self.shapes += "<rect class=\"\(style)\" x=\"\(Figures.coordinate(from))\""
        self.shapes += " y=\"\(Figures.coordinate(y - height / 2))\""
        self.shapes += " width=\"\(Figures.coordinate(max(1, to - from)))\""
        self.shapes += " height=\"\(Figures.coordinate(height))\">"
        self.shapes += "<title>\(Markup.escape(title))</title></rect>"
    }

    private mutating func message(_ passage: MessageScene.Passage) {
        let (fromX, toX) = (self.x(passage.sent), self.x(passage.ended))
        let (fromY, fullY) = (self.y(passage.from), self.y(passage.to))
        // What is lost ends on the way.
        let toY = passage.isLost ? fromY + (fullY - fromY) * 0.6 : fullY
        let sort = Self.sort(passage.kind)
        let end = passage.isLost ? "lost" : "arrived"
        let names = self.scene.members
        var title = "\(names[passage.from]) → \(names[passage.to]): \(passage.kind)"
        if !passage.detail.isEmpty { title += ", \(passage.detail)" }
        title += "; \(end) after \(SpanText.rounded(passage.ended - passage.sent))"
        let line = [fromX, fromY, toX, toY].map { Figures.coordinate($0) }
        self.shapes += "<g class=\"sent \(sort)\(passage.isLost ? " lost" : "")\">"
        self.shapes += "<title>\(Markup.escape(title))</title>"
        self.shapes += "<path d=\"M\(line[0]) \(line[1])L\(line[2]) \(line[3])\"/>"
        if passage.isLost {
            let corner = [toX - 3, toY - 3].map { Figures.coordinate($0) }
            self.shapes += "<path d=\"M\(corner[0]) \(corner[1])l6 6m0 -6l-6 6\"/>"
        } else {
            self.shapes += "<circle cx=\"\(line[2])\" cy=\"\(line[3])\" r=\"2.4\"/>"
        }
        self.shapes += "</g>"
        if sort == "vote" || sort == "whole" { self.name(passage, (fromX + toX) / 2) }
    }

    /// Writes what a rare message says, where there is room between the lanes.
    private mutating func name(_ passage: MessageScene.Passage, _ x: Double) {
        let space = min(passage.from, passage.to) * 2 + (passage.from < passage.to ? 0 : 1)
        let end = x + SVGCanvas.need(passage.kind)
        guard x > self.written[space] ?? 0, end < SVGCanvas.width else { return }
        self.written[space] = end
        let down = passage.from < passage.to ? 0.34 : 0.72
        let y = self.y(min(passage.from, passage.to)) + Self.distance * down
        self.labels += "<text class=\"ink halo\" x=\"\(Figures.coordinate(x + 5))\""
        self.labels += " y=\"\(Figures.coordinate(y))\">\(Markup.escape(passage.kind))</text>"
    }

    /// The style of a message's sort.
    private static func sort(_ kind: String) -> String {
        switch kind {
        case "vote request", "vote response", "pre-vote request", "pre-vote response",
            "leader transfer", "TimeoutNow":
            "vote"
        case "append", "append response", "proposal": "entry"
        case "snapshot": "whole"
        default: "beat"
        }
    }
}
