import Assessments
import Faults
import Histories
import LabEvents
import TerminalText
import Timelines

extension TimelineDrawing {
    private typealias Point = (time: Int64, value: Int64)

    /// A plot for each sampled resource, with a line for each member.
    mutating func resources() {
        self.resource("memory", \.memory, text: Figures.decimalBytes)
        self.resource("CPU", \.cpu) { "\(Figures.fixed(Double($0) / 1e3, 2)) cores" }
        self.resource("database", \.database, text: Figures.decimalBytes)
        self.resource("WAL sync", \.sync, text: SpanText.rounded)
    }

    /// A lane for each alarm, marked from a sample that has it to the member's next one that does.
    mutating func alarms() {
        let samples = self.report.overview.samples.filter { self.shows($0.time) }
        for alarm in samples.flatMap(\.event.alarms).distinct.prefix(4) {
            var periods: [ClosedRange<Int64>] = []
            var open: [String: Int] = [:]
            for (time, sample) in samples {
                if !sample.alarms.contains(alarm) {
                    open[sample.member] = nil
                } else if let index = open[sample.member] {
                    periods[index] = periods[index].lowerBound...time
                } else {
                    open[sample.member] = periods.count
                    periods.append(time...time)
                }
            }
            self.canvas.name("alarm \(alarm)", y: self.canvas.y + 11)
            for period in periods.prefix(Self.spanLimit) {
                self.canvas.box(
                    self.span(Range(period)),
                    y: self.canvas.y + 1,
                    height: 13,
                    style: "none",
                    minWidth: 2
                )
            }
            self.canvas.y += 22
        }
    }

    private mutating func resource(
        _ name: String,
        _ value: (SampleEvent) -> Int64?,
        text: (Int64) -> String
    ) {
        var series: [String: [Point]] = [:]
        for (time, sample) in self.report.overview.samples where self.shows(time) {
            if let value = value(sample) {
                series[sample.member, default: []].append((time, max(0, value)))
            }
        }
        guard let most = series.values.joined().map(\.value).max() else { return }
        let (top, height) = (self.canvas.y + 14, 44.0)
        self.canvas.name(name, y: top + height / 2 + 4)
        self.canvas.value(text(most), y: top + 8)
        self.canvas.value("0", y: top + height)
        self.canvas.path(
            "M0 \(Figures.coordinate(top + height))H\(Figures.coordinate(SVGCanvas.plot))",
            style: "base"
        )
        for (member, _) in self.report.timeline.members {
            let path = self.line(series[member] ?? []) {
                top + height * (1 - Double($0) / Double(max(1, most)))
            }
            self.canvas.path(path, style: "line sampled \(self.colour(of: member))")
        }
        self.canvas.y = top + height + 4
    }

    /// A line through the highest sample of each pixel, with a break where samples are missing.
    private func line(_ points: [Point], y: (Int64) -> Double) -> String {
        let pauses = zip(points.dropFirst(), points).map { $0.time - $1.time }.sorted()
        let pauseMax =
            2.5
            * max(
                Double(pauses[(pauses.count / 2)...].first ?? 0),
                Double(self.length) / SVGCanvas.plot
            )
        let peaks = Dictionary(grouping: points) { self.x($0.time).rounded() }.values
            .compactMap { $0.max { $0.value < $1.value } }.sorted { $0.time < $1.time }
        return peaks.enumerated().map { index, point in
            let place =
                "\(Figures.coordinate(self.x(point.time))) \(Figures.coordinate(y(point.value)))"
            return index > 0 && Double(point.time - peaks[index - 1].time) <= pauseMax
                ? "L\(place)" : "M\(place)h0"
        }.joined()
    }
}
