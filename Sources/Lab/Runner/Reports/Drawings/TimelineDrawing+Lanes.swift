import Faults
import Histories
import LabEvents
import Results
import ResultText
import TerminalText
import Timelines
import Verdicts

extension TimelineDrawing {
    /// Where the run's phases begin.
    mutating func phases() {
        let all = self.report.timeline.phases
        let first = all.lastIndex { !self.shows($0.time) } ?? 0
        let phases = Array(all[first...].prefix(60))
        guard !phases.isEmpty else { return }
        self.canvas.name("phase", y: self.canvas.y + 12)
        for (index, phase) in phases.enumerated() {
            let end = index + 1 < phases.count ? phases[index + 1].time : self.report.duration
            let span = self.span(phase.time..<max(phase.time, end))
            self.canvas.box(
                (span.from, span.from),
                y: self.canvas.y + 3,
                height: 11,
                style: "fault"
            )
            self.canvas.text(
                phase.event.rawValue,
                over: span,
                y: self.canvas.y + 12,
                style: "halo",
                placement: .inside
            )
        }
        self.canvas.y += 20
    }

    mutating func leaders() {
        let top = self.canvas.y
        self.canvas.name("leader", y: top + 15)
        self.canvas.box((0, SVGCanvas.plot), y: top, height: 22, style: "track")
        let leaders = self.shownLeaders
        let resolution = TimeResolution(self.report.evaluation.analysis.electionResolution)
        for leader in leaders.prefix(Self.spanLimit) {
            let span = self.span(leader.time)
            let start = max(leader.time.lowerBound, self.isLive ? 0 : self.start)
            let length = resolution.text(of: leader.time.upperBound - start)
            guard !leader.member.isEmpty else {
                self.canvas.box(
                    span,
                    y: top + 8,
                    height: 6,
                    style: "none",
                    title: "no leader for \(length)"
                )
                continue
            }
            let terms = self.report.timeline.terms
            let inTerm = terms[leader.term].map { " in term \($0)" } ?? ""
            self.canvas.box(
                span,
                y: top,
                height: 22,
                style: "\(self.colour(of: leader.member)) reign",
                title: "\(leader.member) was leader\(inTerm) for \(length)"
            )
            for time in leader.unknown.filter({ self.shows($0.upperBound) }).prefix(Self.spanLimit)
            {
                self.canvas.box(
                    self.span(time),
                    y: top + 23,
                    height: 4,
                    style: "none",
                    title:
                        "\(leader.member) claimed the role, but may not have led for \(resolution.text(of: Int64(time.count)))"
                )
            }
            self.canvas.text(
                terms.label(of: leader),
                short: terms[leader.term]?.description ?? leader.member,
                over: span,
                y: top + 15,
                style: "on",
                placement: .inside
            )
        }
        self.noteOmission(leaders.count, Self.spanLimit, "leadership periods", "history.jsonl")
        self.canvas.y += 30
    }

    /// What each member's process did; its colour is full while it leads.
    mutating func members() {
        let hasRosterChanges = self.hasRosterChanges
        for (name, all) in self.report.timeline.members {
            let spans = all.filter { self.shows($0.time.upperBound) }
            let top = self.canvas.y
            self.canvas.name(name, y: top + 11)
            for span in spans.prefix(Self.spanLimit) { self.member(name, span, top) }
            self.noteOmission(spans.count, Self.spanLimit, "states of \(name)", "history.jsonl")
            for leader in self.shownLeaders.prefix(Self.spanLimit)
            where leader.member == name {
                self.canvas.box(
                    self.span(leader.time),
                    y: top + 5,
                    height: 5,
                    style: self.colour(of: name)
                )
            }
            self.claims(of: name, top: top)
            let interruptions = spans.prefix(Self.spanLimit)
                .filter { $0.state != .running && $0.state != .unobserved }
            for (index, span) in interruptions.enumerated() {
                let next = interruptions[(index + 1)...].first?.time.lowerBound
                self.interruption(span, top, next: next ?? self.report.duration)
            }
            if hasRosterChanges { self.roster(of: name, top: top) }
            self.canvas.y += hasRosterChanges ? 34 : 18
        }
        self.canvas.y += 8
    }

    private mutating func member(_ name: String, _ span: MemberSpan, _ top: Double) {
        guard span.state == .running else { return }
        self.canvas.box(
            self.span(span.time),
            y: top + 5,
            height: 5,
            style: "\(self.colour(of: name)) pale",
            title: "\(name) running"
        )
    }

    /// Draws a time in which a member did not run; its following one begins at `next`.
    private mutating func interruption(_ span: MemberSpan, _ top: Double, next: Int64) {
        let style =
            switch span.state {
            case .down, .unreachable: "none"
            case .paused: "paused"
            case .starting, .running, .unobserved: "starting"
            }
        let length =
            SpanText.rounded(span.time.upperBound - span.time.lowerBound)
            + (span.note.map { ", \($0)" } ?? "")
        self.canvas.box(
            self.span(span.time),
            y: top + 1,
            height: 13,
            style: style,
            title: "\(span.state.rawValue) for \(length)"
        )
        // A short start needs no label, because it follows every time down.
        let room = self.x(next) - self.x(span.time.upperBound)
        let mayOverhang = span.state != .starting && room > SVGCanvas.need(span.state.rawValue) + 5
        let overhangs =
            mayOverhang
            && !SVGCanvas.fits(span.state.rawValue, in: self.span(span.time))
        self.canvas.text(
            "\(span.state.rawValue) \(length)",
            short: span.state.rawValue,
            over: self.span(span.time),
            y: top + 11.5,
            style: overhangs ? "ink halo" : "dark",
            placement: overhangs ? .beside : .inside
        )
    }

    /// What was broken, and when.
    ///
    /// A bracket runs from when it was asked for to when its end was, a bar while it was in force.
    /// Faults that would overlap stand below each other.
    mutating func faults(_ name: String, _ all: [FaultRecord]) {
        let faults = all.prefix(Self.faultLimit)
        guard !faults.isEmpty else { return }
        let top = self.canvas.y
        self.canvas.name(name, y: top + 13)
        var rowEnds: [Double] = []
        for fault in faults {
            let asked = self.span(
                fault
                    .requestedStart..<max(
                        fault.requestedStart,
                        fault.requestedEnd ?? self.report.duration
                    )
            )
            let span = self.span(fault.window(until: self.report.duration))
            let extent = SVGCanvas.extent(span, beside: self.labels(of: fault).short)
            let end = max(extent.to, asked.to)
            let row = rowEnds.firstIndex { $0 + 6 <= min(asked.from, extent.from) } ?? rowEnds.count
            if row == rowEnds.count { rowEnds.append(end) } else { rowEnds[row] = end }
            self.fault(fault, asked: asked, span: span, y: top + Double(row) * 22)
        }
        self.noteOmission(all.count, Self.faultLimit, name, "verdict.json")
        self.canvas.y += Double(rowEnds.count) * 22 + 8
    }

    private mutating func fault(
        _ fault: FaultRecord,
        asked: (from: Double, to: Double),
        span: (from: Double, to: Double),
        y: Double
    ) {
        let clock = self.report.clock
        let (label, short) = self.labels(of: fault)
        let title =
            "\(label); requested \(clock.window(fault.requestedStart, fault.requestedEnd)), "
            + "effective \(self.report.effectiveTime(of: fault))"
        let isDud = fault.outcome == .ineffective || fault.effectiveStart == nil
        self.canvas.box(
            span,
            y: y + 4,
            height: 14,
            style: isDud ? "dud" : fault.isOperation ? "operation" : "fault",
            title: title,
            minWidth: 2
        )
        let from = Figures.coordinate(asked.from)
        let to = Figures.coordinate(max(asked.from + 1, asked.to))
        let low = Figures.coordinate(y + 5)
        let high = Figures.coordinate(y + 1)
        self.canvas.path("M\(from) \(low)V\(high)H\(to)V\(low)", style: "request")
        self.canvas.text(
            label,
            short: short,
            over: span,
            y: y + 15,
            style: "ink",
            placement: .beside
        )
    }

    /// `#1 kill @leader → n2`, and `#1 kill n2` for a narrow bar.
    private func labels(of fault: FaultRecord) -> (long: String, short: String) {
        let problem =
            fault.problem
            ?? (fault.effectiveStart == nil ? "did not take effect" : nil)
        let suffix = problem.map { " (\($0))" } ?? ""
        let target = fault.hit.count == 1 && !fault.isOperation ? " \(fault.hit[0])" : ""
        let number = self.report.number(of: fault)
        let brief = fault.fault.kind.rawValue + target
        return ("#\(number) \(fault.title)\(suffix)", "#\(number) \(brief)\(suffix)")
    }

    /// When links between clients and a member were touched, a lane for each such member.
    mutating func clientLinks() {
        var lanes: [(member: String, faults: [FaultRecord])] = []
        for fault in self.shownFaults.prefix(Self.faultLimit) where fault.effectiveStart != nil {
            for member in fault.membersCutFromClients {
                if let lane = lanes.firstIndex(where: { $0.member == member }) {
                    lanes[lane].faults.append(fault)
                } else {
                    lanes.append((member, [fault]))
                }
            }
        }
        for (member, faults) in lanes.sorted(by: { $0.member < $1.member }) {
            self.canvas.name("clients – \(member)", y: self.canvas.y + 11)
            self.canvas.box(
                (0, SVGCanvas.plot),
                y: self.canvas.y + 7,
                height: 1,
                style: "up pale"
            )
            for fault in faults {
                let span = self.span(fault.window(until: self.report.duration))
                let kind = fault.fault.kind.rawValue
                self.canvas.box(span, y: self.canvas.y + 1, height: 13, style: "none", title: kind)
                self.canvas.text(
                    kind,
                    over: span,
                    y: self.canvas.y + 11.5,
                    style: "dark",
                    placement: .inside
                )
            }
            self.canvas.y += 18
        }
        if !lanes.isEmpty { self.canvas.y += 8 }
    }

    /// Whether writes, linearizable reads and serializable reads succeeded.
    mutating func availability() {
        self.availability("writes", .write)
        if self.report.counts.serializableReads > 0 {
            self.availability("linearizable reads", .read)
            self.availability("serializable reads", .serializableRead)
        } else {
            self.availability("reads", .read)
        }
        self.canvas.y += 4
    }

    private mutating func availability(_ name: String, _ operations: OperationClass) {
        let lane = AvailabilityLane(
            of: operations,
            in: self.report.evaluation.analysis,
            from: self.start
        )
        let top = self.canvas.y + 11
        self.canvas.name(name, y: top + 12)
        for time in lane.served {
            self.canvas.box(self.span(time), y: top + 4, height: 8, style: "up", minWidth: 2)
        }
        var labels: [(time: Range<Int64>, text: String, style: String)] = []
        let resolution = self.report.times[operations].resolution
        for outage in lane.outages.prefix(Self.spanLimit) {
            let isRestore = self.report.timeline.restores.contains(where: outage.time.contains)
            let length = resolution.duration(of: outage.wholeBounds)
            var title = "no \(name) for \(length)"
            if let part = TimeWords.unknownPart(of: OutageTime(of: outage), resolution) {
                title += ", \(part)"
            }
            if outage.withoutQuorum > 0 {
                title +=
                    ", \(resolution.text(of: outage.withoutQuorum)) of it \(isRestore ? "in a restore" : "without a quorum")"
                self.canvas.box(
                    self.span(outage.time),
                    y: top + 4,
                    height: 8,
                    style: "paused",
                    title: title
                )
            }
            for time in outage.counted {
                self.canvas.box(
                    self.span(time),
                    y: top + 1,
                    height: 14,
                    style: "none",
                    title: title
                )
            }
            labels.append((outage.time, length, isRestore ? "halo" : "gapped halo"))
        }
        self.lengths(labels, y: top - 2)
        self.noteOmission(lane.outages.count, Self.spanLimit, "gaps in \(name)", "history.jsonl")
        self.canvas.y += 30
    }

    /// Writes the lengths of gaps above them, the longest first, where there is room.
    private mutating func lengths(
        _ gaps: [(time: Range<Int64>, text: String, style: String)],
        y: Double
    ) {
        var taken: [Range<Double>] = []
        for (time, text, style) in gaps.sorted(by: { $0.time.count > $1.time.count }) {
            let span = self.span(time)
            let (middle, half) = ((span.from + span.to) / 2, SVGCanvas.need(text) / 2)
            let extent = middle - half..<middle + half
            guard !taken.contains(where: { $0.overlaps(extent) }) else { continue }
            taken.append(extent)
            self.canvas.text(text, over: span, y: y, style: style, placement: .centre)
        }
    }

    mutating func noteOmission(_ count: Int, _ limit: Int, _ plural: String, _ file: String) {
        guard count > limit else { return }
        self.notes.append(
            "Only the first \(Figures.count(limit)) of \(Figures.count(count)) \(plural) are shown. "
                + "See \(file)."
        )
    }
}

extension FaultRecord {
    /// The members whose links with clients this fault touches.
    var membersCutFromClients: [String] {
        let links = self.links.filter { $0.source == .clients || $0.target == .clients }
        return links.map { ($0.source == .clients ? $0.target : $0.source).description }.distinct
    }
}
