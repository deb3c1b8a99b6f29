import Assessments
import Documents
import Faults
import Histories
import LabEvents
import Results
import ResultText
import TerminalText
import Timelines
import Verdicts

/// The table of faults: one row for each fault and operation, with all its figures.
struct EventTable {
    private let report: RunReport
    private let words: TimeWords
    /// These are read once, because a long run has thousands of rows.
    private let containerKills: [(time: Int64, event: ContainerEvent)]
    private let panics: [(time: Int64, event: MemberCrash)]
    private let operations: [Operation]

    init(report: RunReport) {
        let history = report.history
        self.report = report
        self.words = report.timeWords
        self.containerKills = history.events(of: ContainerEvent.self).filter {
            $0.event.cause != nil
        }
        self.panics = history.events(of: MemberCrash.self).filter(\.event.isPanic)
        self.operations = history.operationsAsSent
    }

    var section: Section? {
        let overview = self.report.overview
        let hasTakeovers = self.report.clusterOutages.count < self.report.outages.count
        let legend = self.clusterLegend + (hasTakeovers ? [Self.takeoverLegend] : [])
        let longest = self.longestOutage
        let hasClusterFaults = !self.report.clusterOutages.isEmpty
        let rows = self.report.outages.map { row -> [Cell] in
            let takeover = self.report.takeoverText(of: self.fault(row))
            var cells = [Cell("\(self.report.number(of: self.fault(row)))", .num), self.name(row)]
            if hasClusterFaults {
                let figures = self.figures(row, longestOutage: longest)
                cells += takeover == nil ? figures : figures.map { _ in Cell("-") }
            }
            if hasTakeovers { cells.append(Cell(takeover ?? "-")) }
            return cells + [self.notes(row)]
        }
        var table = Table(
            heads: ["#", self.words.subject] + legend.map(\.name) + ["Notes"],
            rows: rows
        )
        table.legend = legend
        let notRun = overview.notRun.map { event in
            let title = overview.steps.first { $0.fault == event.step }?.title
            return [
                Cell(title ?? event.step, notes: title == nil ? [] : [event.step]),
                Cell("not run: \(event.reason)"),
            ]
        }
        var section = Section(
            "events",
            self.report.faults.isEmpty ? "Faults" : self.words.title,
            .table(table),
            .table(Table(heads: ["Fault or operation", "Reason"], rows: notRun)),
            .caption(self.caption)
        )
        section?.aliases = hasTakeovers ? ["outages", "takeovers"] : ["outages"]
        return section
    }

    private static let takeoverLegend = (name: "Takeover", meaning: RunReport.takeoverMeaning)

    /// The columns of `figures`; empty if all faults hit the user's program.
    private var clusterLegend: [(name: String, meaning: String)] {
        guard !self.report.clusterOutages.isEmpty else { return [] }
        let uncounted = self.report.timeline.hasQuorums ? ", less any time without a quorum" : ""
        let answerer =
            self.report.history.hasEtcdAPI
            ? "every affected member" : "the client of every affected member"
        let requests =
            self.report.evaluation.analysis.setup.isBalanced
            ? "through the endpoint" : self.report.applicationText
        return [
            ("New leader", "The time from the loss of the leader to the next one\(uncounted)."),
            (
                "Write outage",
                "The longest time in which clients waited and no write was acknowledged."
            ),
            ("Read outage", "The same for linearizable reads."),
            (
                "Recovery",
                "The time from the end of the fault until writes were acknowledged and \(answerer) had answered."
            ),
            (
                "Failed requests",
                "The share that failed or timed out until the service was back (\(requests))."
            ),
        ]
    }

    private var caption: String {
        guard !self.report.clusterOutages.isEmpty else { return self.report.timesNote ?? "" }
        let hasRestore = self.report.faults.contains(where: \.isRestore)
        let sentences = [
            self.report.timesNote,
            "Each outage and election counts in the row of the last step begun that was active or recovering at its start, which need not be its cause.",
            "A row shows its longest, and the part of another row's outage that overlaps it.",
            hasRestore ? "Only a restore's row includes the time before it." : nil,
            self.report.timeline.hasQuorums
                ? "Time in which the steps leave no quorum counts against no limit." : nil,
            self.slowLeaderNote,
        ]
        return (sentences.compactMap(\.self) + self.report.outageNotes).joined(separator: " ")
    }

    /// Nil unless a leader outlasted the start of its slow disk.
    private var slowLeaderNote: String? {
        let resolution = self.report.times.electionResolution.nanoseconds
        let hasLateLoss = self.report.outages.contains { row in
            let step = self.report.overview.step(of: self.report.faults[row.fault])
            guard step?.syncTime != nil, let vacancy = row.vacancy else { return false }
            return vacancy.time.lowerBound > row.window.lowerBound + resolution
        }
        guard hasLateLoss else { return nil }
        return
            "The time to a new leader counts from the moment at which a slow leader stops leading."
    }

    private func fault(_ row: FaultOutage) -> FaultRecord { self.report.faults[row.fault] }

    /// An assessment's step has a plain title, with the lab's command below it.
    private func name(_ row: FaultOutage) -> Cell {
        let fault = self.fault(row)
        let step = self.report.overview.step(of: fault)
        let stores =
            fault.fault.has(.changesVersion) ? self.report.timeline.stores(during: row.window) : []
        let command =
            fault.withProblem(fault.shortTitle)
            + (stores.isEmpty ? "" : " (\(stores.joined(separator: " to ")))")
        let title = step?.title ?? command
        return Cell(
            title,
            .head,
            notes: (step == nil ? [] : [command]) + [self.report.effectiveTime(of: fault)],
            markup: HTMLPage.link(title, choosing: row.window)
        )
    }

    private func figures(_ row: FaultOutage, longestOutage: Int) -> [Cell] {
        let step = self.words.times.steps[row.fault]
        let others = self.words.otherElections(of: step).map { "in \($0.service): \($0.text)" }
        return [Cell(self.words.newLeader(step), notes: others)]
            + TimeWords.kinds.map { self.outage(of: $0, step, longest: longestOutage) }
            + [Cell(self.words.recovery(step), .nw), self.failures(row)]
    }

    /// The scale of the bars, in nanoseconds.
    private var longestOutage: Int {
        let outages = self.words.times.clusterSteps.flatMap { step in
            TimeWords.kinds.compactMap { step[$0].downtime ?? step[$0].shown }
        }
        return max(1, outages.widest?.period.time.count ?? 1)
    }

    /// A length, in the page with a bar that compares it with the longest of the table.
    private func outage(of kind: OperationClass, _ step: StepRow, longest: Int) -> Cell {
        let outages = step[kind]
        let lines = self.words.gap(in: kind, of: step)
        guard let time = (outages.downtime ?? outages.shown)?.period.time, !time.isEmpty,
            !step.areOutagesCutShort
        else { return Cell(lines[0], .nw, .soft) }
        // Only a benchmark notices less than a tenth of a second.
        let share = Figures.fixed(Double(time.count) / Double(longest) * 100, 1)
        let meter =
            time.count < 100_000_000
            ? "" : "<span class=\"meter\" style=\"width:\(share)%\"></span>"
        let ownNotes = outages.downtime == nil ? self.notes(on: time, among: outages, step) : []
        return Cell(
            lines[0],
            .nw,
            notes: ownNotes + lines.dropFirst(),
            markup: HTMLPage.text(lines[0]) + meter
        )
    }

    private func notes(
        on time: Range<Int64>,
        among outages: StepRow.Outages,
        _ step: StepRow
    ) -> [String] {
        let fault = self.report.faults[step.position]
        // An outage begins with the last acknowledgement, which may just precede the heal.
        let onset = time.lowerBound + min(Int64(time.count) / 2, 250_000_000)
        let isLate =
            !fault.fault.isInstant && time.lowerBound > fault.start
            && onset >= fault.requestedEnd ?? .max
        let isLongest = outages.count > 1 && outages.longer == nil
        return [isLate ? "after the heal" : nil, isLongest ? "longest of \(outages.count)" : nil]
            .compactMap(\.self)
    }

    private func failures(_ row: FaultOutage) -> Cell {
        let failures = row.failedRequests.application
        guard failures.failed > 0 else { return Cell(failures.text, .nw, .soft) }
        let workload = row.failedRequests.total
        let isOnlyCanary =
            workload.requests > 0 && workload.failed == 0 && row.errors.isEmpty
            && self.operations.contains(where: \.isCanary)
        let notes = [
            isOnlyCanary ? "only the canary's" : nil,
            row.sharesFailures ? TimeWords.withAnotherFault : nil,
        ]
        return Cell(failures.text, .nw, notes: notes.compactMap(\.self))
    }

    /// What was unusual, and on demand the other figures.
    private func notes(_ row: FaultOutage) -> Cell {
        let event = self.report.overview.events[row.fault]
        let details = EventDetails(row, in: self.report)
        guard self.report.takeoverText(of: self.fault(row)) == nil else {
            var cell = Cell("", .mid)
            cell.details = details.request
            return cell
        }
        var notes = [self.slowdown(during: row.window)].compactMap(\.self)
        // The answer has one figure for a restore, and the row repeats it.
        if self.report.overview.step(of: self.fault(row))?.topic == .restore,
            let time = self.report.evaluation.restores.first?.timeToResume
        {
            notes.append("the first write after \(SpanText.rounded(time))")
        }
        if let lost = event.lostWrites, lost > 0 {
            notes.append("\(Figures.quantity(lost, "write")) rolled back")
        }
        let kills = self.kills(row)
        var cell = Cell((notes + kills + self.panics(row)).distinct.joined(separator: "; "), .mid)
        cell.details = details.request + details.figures(hasKills: !kills.isEmpty)
        return cell
    }

    /// The kills by a container's limits, from the start of an event to that of the next.
    private func kills(_ row: FaultOutage) -> [String] {
        let next = self.report.faults.dropFirst(row.fault + 1).first?.requestedStart ?? .max
        let time = row.window.lowerBound..<max(row.window.upperBound, next)
        return self.containerKills.filter { time.contains($0.time) }
            .compactMap { _, event in event.cause.map { "\(event.member) was killed \($0)" } }
    }

    private func panics(_ row: FaultOutage) -> [String] {
        let excuse = self.report.status == .holds ? ", which this event can cause" : ""
        return self.panics.filter { row.window.contains($0.time) }
            .map { "\($0.event.member) panicked\(excuse)" }
    }

    /// The median latency of the writes in a period, if it is at least 50 ms and five times the run's median.
    private func slowdown(during time: Range<Int64>) -> String? {
        let history = self.report.history
        let times = self.operations[
            self.operations.countInFront { $0.call < time.lowerBound }...
        ]
        .prefix { $0.call < time.upperBound }.filter { history.acknowledges($0, as: .write) }.map {
            $0.ret - $0.call
        }.sorted()
        guard times.count >= 10, case let median = times.percentile(50), median >= 50_000_000,
            median / 5 >= self.report.latency.median
        else { return nil }
        return "writes took \(SpanText.rounded(median))"
    }
}
