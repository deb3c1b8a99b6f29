import Checkers
import Documents
import Faults
import Histories
import LabEvents
import Results
import TerminalText
import Timelines
import Verdicts

extension RunReport {
    func timelineSection(isLive: Bool = false) -> Section? {
        let drawing = TimelineDrawing.draw(self, isLive: isLive)
        let notes = drawing.notes.map { "<p class=\"note\">\(Markup.escape($0))</p>" }.joined()
        let choice = isLive ? "" : "Click for the operations and logs of a time. "
        let content = """
            <div class="panel"><div class="tools" role="toolbar" aria-label="Zoom">
            <button type="button" data-act="in" aria-label="Zoom in">+</button>
            <button type="button" data-act="out" aria-label="Zoom out">−</button>
            <button type="button" data-act="left" aria-label="Earlier">←</button>
            <button type="button" data-act="right" aria-label="Later">→</button>
            <button type="button" data-act="reset">Whole run</button>
            <button type="button" data-act="resources" aria-pressed="false" hidden>Resources</button>
            <span id="span" aria-live="polite"></span>
            <span class="hint right">\(choice)Drag to zoom, double-click for the whole run.</span></div>
            \(HTMLPage.chart("Timeline chart", id: "timeline-chart", drawing.svg + "<div id=\"tip\"></div>"))
            \(self.legend)\(notes)</div>
            """
        return Section(
            "timeline",
            "Timeline",
            .markup(content),
            .markup(isLive ? "" : MomentData.panel)
        )
    }

    private var legend: String {
        let operations = """
            <span><i class="outlined" style="--c:var(--ok-wash)"></i>cluster operation; a dashed line \
            marks a restore</span>
            """
        let hasOperations = self.faults.contains(where: \.isOperation)
        return "<div class=\"key\">\(self.colours)\(hasOperations ? operations : "")</div>"
            + "<p class=\"note\">Outages of writes and reads are marked, and ordinary pauses between requests are not.</p>"
    }

    private var colours: String {
        let states =
            self.timeline.hasQuorums ? "paused, starting, or no quorum" : "paused or starting"
        return """
            <span><i style="--c:var(--ok)"></i>acknowledged</span>
            <span><i class="rimmed" style="--c:var(--fail)"></i>failed, down or unavailable</span>
            <span><i style="--c:var(--info)"></i>unknown outcome, \(states)</span>
            <span><i style="--c:var(--bar)"></i>fault in effect; the bracket marks the requested \
            interval</span>
            <span><i class="thin" style="--c:var(--ok-line)"></i>acknowledged op/s</span>
            <span><i class="thin" style="--c:var(--info-line)"></i>failed or unknown op/s</span>
            """
    }

    var messagesSection: Section? {
        guard let scene = MessageScene(self) else { return nil }
        let key = MessageDrawing.legend.map { style, meaning in
            "<span><i style=\"--c:var(--\(style))\"></i>\(meaning)</span>"
        }.joined()
        let content = """
            <div class="panel">\(HTMLPage.chart("Message chart", MessageDrawing.draw(self, scene)))
            <div class="key">\(key)<span>Each line is a message, from sending to arrival. \
            A cross marks a lost message. A thick lane marks the leader.</span></div></div>
            """
        let count = Figures.quantity(scene.passages.count, "message")
        let lead = "\(count) between members, \(scene.reason)."
        return Section("messages", "Messages", lead: lead, .markup(content))
    }

    /// The sentence of the violation is the headline of a report, so only the board shows it here.
    func violationSection(isLive: Bool = false) -> Section? {
        guard let first = self.outcome.violations.first else { return nil }
        let scene = WitnessScene(first, in: self.history)
        let names = WitnessNames(first, in: self.history)
        let stories = isLive ? self.result.opening : []
        let details =
            stories.map { HTMLPage.markup(of: $0, linksTimes: false) }
            + first.detailLines.map {
                "<p class=\"soft\">\(HTMLPage.text(names.substituted(in: $0), limit: 2_000))</p>"
            }
        let story = """
            <div class="panel"><div class="story"><p>\(HTMLPage.text(isLive ? first.sentence : first.everydayName ?? first.name))</p>\
            \(details.joined())\(scene.map(self.explanation) ?? "")</div>\
            \(CycleDrawing.markup(of: first, in: self.history))\(scene.map(self.picture) ?? "")</div>
            """
        let actions = first.kind == .exclusive ? self.exclusivityWitness : []
        let witness = scene.map { self.table(ofWitness: $0, linksTimes: !isLive) }
        return Section(
            "violation",
            "Witness",
            .markup(story),
            .table(witness ?? Table([], texts: [])),
            .table(self.table(of: actions.reversed().map(\.claim) + actions.map(\.act))),
            .table(self.otherViolations(linksTimes: !isLive))
        )
    }

    private func otherViolations(linksTimes: Bool) -> Table {
        let hasLinks = linksTimes && self.outcome.violations.count > 1
        let stories = hasLinks ? self.evaluation.explanations : []
        let rows = self.outcome.violations.enumerated().dropFirst().map { index, violation in
            let time = stories.first { $0.violation == index }?.time
            let link = time.map { HTMLPage.link(violation.name, choosing: $0) }
            return [Cell(violation.name, markup: link), Cell(violation.explanation)]
        }
        return Table(heads: ["Other violation", "Evidence"], rows: rows)
    }

    /// The witness in two layouts, of which the style sheet shows the one that fits the screen.
    private func picture(_ scene: WitnessScene) -> String {
        let omitted =
            scene.omitted > 0
            ? "<p class=\"note\">\(Figures.quantity(scene.omitted, "more operation")) on the same "
                + "keys in these intervals omitted. See history.jsonl.</p>"
            : ""
        let revisions =
            " “@12” is a value's mod revision, “∅” is a missing key, and “rev 15” is the revision in the response header."
        let charts = WitnessDrawing.Layout.allCases.map { layout in
            "<div class=\"chart witness \(layout.rawValue)\">"
                + "\(WitnessDrawing.draw(self, scene, layout))</div>"
        }
        return """
            \(charts.joined(separator: "\n"))
            <div class="key"><span>Each bar is an operation, from call to return. Outlined bars with a \
            letter are the witness. Pale bars are other operations on the same keys. An unknown \
            outcome is drawn 20 ms long. Keys and values are in quotes.\(self.evaluation.model.hasRevisions ? revisions : "")</span></div>\
            \(omitted)
            """
    }

    /// What the witness proves, told from its intervals and revisions.
    private func explanation(_ scene: WitnessScene) -> String {
        let history = self.history
        // A detail with names for its operations is complete, and may not rest on real time.
        guard scene.witness.count == 2, scene.finding.witnessNames.isEmpty else { return "" }
        let one = history.operations[scene.witness[0]]
        let other = history.operations[scene.witness[1]]
        guard one.outcome == .ok, other.outcome == .ok else { return "" }
        let isForward = one.ret < other.call
        let isBackward = other.ret < one.call
        guard isForward || isBackward else { return "" }
        let (early, late) = isForward ? (one, other) : (other, one)
        let (first, second) = isForward ? ("A", "B") : ("B", "A")
        let distance = SpanText.rounded(late.call - early.ret)
        var text = "\(first) returned \(distance) before \(second) was called"
        text += ", so \(first) must be ordered before \(second)."
        if early.isEvidence, late.isEvidence, late.revision < early.revision {
            text += " \(first) returned revision \(early.revision), but \(second) returned "
            text += "revision \(late.revision), which is "
            text += "\(Figures.quantity(Int(early.revision - late.revision), "revision")) older."
        }
        return "<p>\(HTMLPage.text(text))</p>"
    }

    private func table(ofWitness scene: WitnessScene, linksTimes: Bool) -> Table {
        let text = OperationText(history: self.history, shownKeys: scene.finding.keys)
        let rows = scene.witness.enumerated().map { position, id -> [Cell] in
            let operation = self.history.operations[id]
            let source = self.history.source(of: id)
            let end = operation.ret == .max ? "never" : self.clock.preciseMoment(operation.ret)
            let call = self.clock.preciseMoment(operation.call)
            let link = linksTimes ? HTMLPage.link(call, choosing: operation.call) : nil
            return [
                Cell(scene.names.name(at: position), .head, .letter), Cell("\(id)", .num),
                Cell(
                    text.route(operation),
                    .nw,
                    notes: source?.member.map { ["served by \($0)"] } ?? []
                ),
                Cell(call, .nw, notes: ["returned \(end)"], markup: link),
                Cell(text.request(operation), .mid),
                Cell(text.answer(operation), .mid, notes: source?.note.map { [$0] } ?? []),
                Cell("\(operation.term)", .num),
            ]
        }
        let heads = ["Witness", "Operation", "Route", "Called", "Request", "Response", "Term"]
        let omitted = self.history.hasEtcdAPI ? 0 : 1
        return Table(heads: heads.dropLast(omitted), rows: rows.map { $0.dropLast(omitted) })
    }
}
