import Assessments
import Documents
import Faults
import Histories
import LabEvents
import TerminalText
import Timelines
import Verdicts

/// The table with which a report opens: one row for each fault and operation.
struct EventTable {
    /// The most events above the timeline.
    private static let rowsMax = 50

    private let report: RunReport
    /// These are read once, because a long run has thousands of rows.
    private let containerKills: [(time: Int64, event: ContainerEvent)]
    private let panics: [(time: Int64, event: MemberCrash)]
    private let operations: [Operation]

    init(report: RunReport) {
        let history = report.history
        self.report = report
        self.containerKills = history.events(of: ContainerEvent.self).filter {
            $0.event.cause != nil
        }
        self.panics = history.events(of: MemberCrash.self).filter(\.event.isPanic)
        self.operations = history.operationsAsSent
    }

    private var caption: String {
        let source =
            self.report.judgement.course.setup.isBalanced
            ? "through the endpoint" : self.report.applicationText
        return
            "Full redundancy is the time from the heal, or from the start of a restart or an operation, until the"
            + " affected voters have caught up."
            + " Failed requests are those \(source)."
    }

    /// Nil unless a leader outlasted the start of its slow disk.
    private var slowLeaderNote: String? {
        let resolution = self.report.judgement.course.electionResolution
        let hasLateLoss = self.report.outages.contains { row in
            let step = self.report.assessment.step(of: self.report.faults[row.fault])
            guard step?.syncTime != nil, let vacancy = row.vacancy else { return false }
            return vacancy.time.lowerBound > row.window.lowerBound + resolution
        }
        guard hasLateLoss else { return nil }
        return
            "The time to a new leader counts from the moment at which a slow leader stops leading."
    }

    var section: Section? {
        let assessment = self.report.assessment
        // The lab sees neither the catch-up of a system nor the event that lost a write.
        let hasEtcdAPI = self.report.history.hasEtcdAPI
        let columns = hasEtcdAPI ? 5 : 3
        let rows = self.report.outages.map { row in
            [self.name(row)] + self.cells(row).prefix(columns - 1).map { Cell($0) }
        }
        let notRun = assessment.notRun.map { event in
            let title = assessment.steps.first { $0.fault == event.step }?.title
            return [
                Cell(title ?? event.step, notes: title == nil ? [] : [event.step]),
                Cell("not run: \(event.reason)"),
            ]
        }
        let heads = ["Event", "Clients saw", "New leader", "Full redundancy", "Writes lost"]
        let uncounted = "The time to a new leader leaves out time without a quorum."
        let notes = [
            self.report.timesNote, hasEtcdAPI ? self.caption : nil,
            self.report.timeline.hasQuorums ? uncounted : nil, self.slowLeaderNote,
        ]
        let caption = notes.compactMap(\.self).joined(separator: " ")
        return Section(
            "events",
            "Events",
            .table(
                Table(heads: Array(heads.prefix(columns)), rows: rows, pageRowsMax: Self.rowsMax)
            ),
            .table(Table(heads: ["Event", "Reason"], rows: notRun)),
            .caption(caption)
        )
    }

    /// An assessment's step has a plain title, with the lab's command below it.
    private func name(_ row: FaultOutage) -> Cell {
        let fault = self.report.faults[row.fault]
        let command = fault.shortTitle + (OutageWords.problem(fault).map { " (\($0))" } ?? "")
        guard let step = self.report.assessment.step(of: fault) else {
            let stores =
                fault.fault.has(.changesVersion)
                ? self.report.timeline.stores(during: row.window) : []
            let change = stores.isEmpty ? "" : " (\(stores.joined(separator: " to ")))"
            return Cell(command + change, zoomingTo: row)
        }
        var cell = Cell(step.title, zoomingTo: row)
        cell.notes = [command]
        return cell
    }

    private func cells(_ row: FaultOutage) -> [String] {
        let event = self.report.assessment.events[row.fault]
        if let takeover = event.takeover { return [takeover.text, "-", "-", "-"] }
        let lost =
            event.lostWrites.map { Figures.count($0) + ($0 > 0 ? " rolled back" : "") } ?? "unknown"
        // The answer has one figure for a restore, and the row repeats it.
        if self.report.assessment.step(of: self.report.faults[row.fault])?.topic == .restore,
            let time = self.report.judgement.restores.first?.timeToResume
        {
            return [
                "the first write after \(SpanText.rounded(time))", self.newLeader(row), "-", lost,
            ]
        }
        return [
            self.effect(row) + self.exits(row), self.newLeader(row),
            event.redundancy == .kept && !self.kills(row).isEmpty
                ? "lost by the kill" : event.redundancy.text, lost,
        ]
    }

    /// The kills by a container's limits, from the start of an event to that of the next.
    private func kills(_ row: FaultOutage) -> [String] {
        let next = self.report.faults.dropFirst(row.fault + 1).first?.requestedStart ?? .max
        let time = row.window.lowerBound..<max(row.window.upperBound, next)
        return self.containerKills.filter { time.contains($0.time) }
            .compactMap { _, event in event.cause.map { "; \(event.member) was killed \($0)" } }
    }

    /// The kills, and the panics while the event lasted.
    private func exits(_ row: FaultOutage) -> String {
        let isExpected = self.report.status == .holds
        let panics = self.panics.filter { row.window.contains($0.time) }
            .map {
                "; \($0.event.member) panicked\(isExpected ? ", which this event can cause" : "")"
            }
        return (self.kills(row) + panics).distinct.joined()
    }

    private func newLeader(_ row: FaultOutage) -> String {
        guard case .changed(let time, _, _) = row.leadership, time > 0, !row.isElectionCutShort
        else {
            return OutageWords(report: self.report).newLeader(row)
        }
        return row.vacancy?.lengthText ?? SpanText.rounded(time)
    }

    private func notes(on outage: Outage, of kind: OperationClass, _ row: FaultOutage) -> [String] {
        let fault = self.report.faults[row.fault]
        let count = self.report.judgement.course.acknowledgements(of: kind).outages.count {
            $0.fault == row.fault
        }
        // An outage begins with the last acknowledgement, which may just precede the heal.
        let onset = outage.time.lowerBound + min(outage.gap / 2, 250_000_000)
        let isLate =
            !fault.fault.isInstant && outage.time.lowerBound > fault.start
            && onset >= fault.requestedEnd ?? .max
        let isLongest = OutageWords(report: self.report).longerOutage(of: kind, in: row) == nil
        let part =
            2 * outage.withoutQuorum < outage.gap
            ? " for \(SpanText.rounded(outage.withoutQuorum))" : ""
        return [
            outage.withoutQuorum > 0 ? "quorum lost\(part)" : nil, isLate ? "after the heal" : nil,
            count > 1 && isLongest ? "longest of \(count)" : nil,
            OutageWords.unknownPart(of: outage),
        ].compactMap(\.self)
    }

    /// The median latency of the writes in a period, if it is at least 50 ms and five times the run's median.
    private func slowdown(during time: Range<Int64>) -> String {
        let history = self.report.history
        let times = self.operations[
            self.operations.countInFront { $0.call < time.lowerBound }...
        ]
        .prefix { $0.call < time.upperBound }.filter { history.acknowledges($0, as: .write) }.map {
            $0.ret - $0.call
        }.sorted()
        guard times.count >= 10, case let median = times.percentile(50), median >= 50_000_000,
            median / 5 >= self.report.latency.median
        else { return "" }
        return "; writes took \(SpanText.rounded(median))"
    }

    private func effect(_ row: FaultOutage) -> String {
        let failures = row.failedRequests.application
        let cause = row.sharesFailures ? ", \(OutageWords.withAnotherFault)" : ""
        let workload = row.failedRequests.total
        let isOnlyCanary =
            failures.failed > 0 && workload.requests > 0 && workload.failed == 0
            && row.errors.isEmpty && self.operations.contains(where: \.isCanary)
        let source = isOnlyCanary ? " (only the canary's)" : ""
        let share =
            (failures.failed > 0 ? "; \(failures.text) of requests failed\(source)\(cause)" : "")
            + self.slowdown(during: row.window)
        if row.areOutagesCutShort { return "a restore overlaps it" + share }
        for (name, kind) in [("writes", OperationClass.write), ("reads", .read)] {
            let (figure, downtime) = row.figures(of: kind)
            guard let outage = downtime ?? figure, outage.gap > 0 else { continue }
            let ownNotes = downtime == nil ? self.notes(on: outage, of: kind, row) : []
            let notes = ownNotes + OutageWords(report: self.report).overlapNotes(of: kind, in: row)
            let cause = notes.isEmpty ? "" : " (\(notes.joined(separator: ", ")))"
            return
                "no \(name) for \(outage.isClosed ? "" : "over ")\(SpanText.rounded(outage.gap))\(cause)\(share)"
        }
        if !self.report.judgement.course.writes.outages.overlapping(row.window).isEmpty {
            return "an outage that counts in another row" + share
        }
        return (row.writeOutage ?? row.readOutage == nil ? "not measured" : "no outage") + share
    }
}

extension RunReport {
    /// The limit of the report's times; nil for a history that no run on real processes recorded.
    package var timesNote: String? {
        self.timesOrigin.map {
            [$0, self.resolutionNote].compactMap(\.self).joined(separator: " ")
        }
    }

    package var timesOrigin: String? {
        guard self.timeline.start(of: .setup) != nil else { return nil }
        return self.history.isOfExistingCluster || self.details.links == "hosts"
            ? "The times are those of this cluster's machines under this load."
            : "The times are those of this machine, and will differ in production."
    }

    /// Nil for a run without writes.
    private var resolutionNote: String? {
        let course = self.judgement.course
        guard let writes = course.writes.resolution else { return nil }
        let parts = [
            "\(SpanText.rounded(course.electionResolution)) for elections",
            course.reads.resolution.map { "\(SpanText.rounded($0)) for read outages" },
        ]
        return "Their resolution is \(parts.compactMap(\.self).joined(separator: ", "))"
            + " and \(SpanText.rounded(writes)) for write outages."
    }
}

extension Redundancy {
    var text: String {
        switch self {
        case .kept: "kept"
        case .restored(let time): SpanText.rounded(time)
        case .reduced: "fewer voters"
        case .notObserved: "not observed"
        }
    }
}

extension Takeover {
    var text: String {
        switch self {
        case .notNeeded: "no holder was hit"
        case .shared: "overlaps another fault"
        case .missing: "no other instance took over"
        case .by(let instance, let time): "\(instance) took over after \(SpanText.rounded(time))"
        }
    }
}
