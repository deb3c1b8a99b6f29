package import Documents
import Faults
import Histories
import Results
import TerminalText
import Timelines
import Verdicts

extension SetReport {
    package var paragraphs: [String] { self.answers.dropFirst() + self.kubernetesResults }

    package var sections: [Section?] {
        let heads = ["Variant"] + SetOverview.Measure.allCases.map(\.title.capitalizedFirst)
        let settings = Table(
            ["Setting"],
            names: self.variants.map(\.name),
            texts: self.differingSettings
        )
        let results = self.variants.flatMap { variant in
            variant.expectations.map {
                [Cell(resultOf: .init($0))]
                    + [
                        variant.name, RunResult.Check($0).title, "\($0.expected)", "\($0.observed)",
                        $0.status == .inconclusive ? $0.statement : $0.evidence,
                    ]
                    .map {
                        Cell($0)
                    }
            }
        }
        let resultHeads = ["Result", "Variant", "Expectation", "Expected", "Observed", "Evidence"]
        let differences = self.differences.flatMap { title, lines in lines.map { "\(title) \($0)" }
        }
        let method = "The test is Mann-Whitney's, at a false discovery rate of 5%."
        return [
            Section(
                "variants",
                "Variants",
                .table(Table(heads, texts: self.overviewRows)),
                .caption(self.overviewCaption)
            ),
            Section("settings", "Settings that differ", .table(settings)),
            Section(
                "expectations",
                "Expectations",
                .table(Table(heads: resultHeads, rows: results))
            ),
            self.timesSection, Section("notes", "Notes", .list(self.tableNotes)),
            Section(
                "differences",
                "Differences",
                lead: method,
                .list(differences + [self.comparisonSummary].compactMap(\.self))
            ),
            self.plotsSection,
        ]
    }

    private var timedFaults: [String] {
        self.timedVariants.flatMap(\.shownRows).map(\.fault).distinct
    }

    private var timesSection: Section? {
        func cell(_ measure: FaultMeasure, of row: Row) -> Cell {
            guard let times = row.upperBounds[measure.rawValue] else { return Cell("-") }
            let least = row.lowerBounds?[measure.rawValue]
            func text(_ figure: KeyPath<Distribution, Int64>) -> String {
                let most = times[keyPath: figure]
                let bounds = Bounds(least: least?[keyPath: figure] ?? most, most: most)
                return TimeResolution.fine.text(of: bounds)
            }
            return Cell(
                text(\.median) + (times.count == row.count ? "" : " (\(times.count))"),
                notes: ["p90 " + text(\.p90), "max " + text(\.max)]
            )
        }
        let rows = self.timedFaults.flatMap { fault in
            self.variants.compactMap { variant -> [Cell]? in
                guard let row = variant.faults.first(where: { $0.fault == fault }) else {
                    return nil
                }
                let first = [
                    Cell(fault, .head), Cell(variant.name), Cell("\(row.count)"),
                    Cell(variant.electionBound?.text ?? "-", .nw),
                ]
                return first + FaultMeasure.tabulated.map { cell($0, of: row) } + [
                    Cell(row.applicationRequests.text)
                ]
            }
        }
        let heads =
            ["Fault", "Variant", "Samples", "Bound"]
            + FaultMeasure.tabulated.map(\.title.capitalizedFirst) + ["Failed requests"]
        let caption =
            "The first figure is the median. \(Self.caption) Catch-up counts from the heal, and the other times from the loss of the leader."
            + " The bound is the time in which the heartbeat and election settings let an election start."
            + " A graceful stop is faster, and a split vote slower."
        return Section(
            "times",
            "Times",
            .table(Table(heads: heads, rows: rows)),
            .caption(caption)
        )
    }

    private var plotsSection: Section? {
        let plots = FaultMeasure.tabulated.compactMap { measure in
            StripPlot(
                measure,
                faults: Array(self.timedFaults.prefix(Self.linesMax)),
                variants: self.variants
            ).map {
                "<div class=\"panel\"><h3>\(measure.title.capitalizedFirst)</h3>\($0.svg)</div>"
            }
        }
        let lead =
            "A dot is a sample, a line the median, and a grey band the election bound."
            + " All plots have the same scale. A row shows at most \(StripPlot.dotsMax) evenly ranked samples."
        return Section(
            "distributions",
            "Distributions",
            lead: lead,
            .markup(plots.isEmpty ? "" : "<div class=\"cards\">\(plots.joined())</div>")
        )
    }

    package var overallCase: JUnitDocument.TestCase {
        if let verdict = self.set.searchVerdict, verdict != .holds {
            return ("complete", .init(verdict, self.reason))
        }
        let isCutShort = !self.set.isComplete && self.status != .violated
        return ("complete", isCutShort ? .error(self.reason) : .passed)
    }

    package var testSuites: [(String, [JUnitDocument.TestCase])] {
        self.variants.map { variant in
            let limits = variant.expectations.map {
                (
                    "\(RunResult.Check($0).title) \($0.expected)",
                    JUnitDocument.Result(.init($0), failure: $0.statement)
                )
            }
            let name = variant.settings.isEmpty ? "set" : variant.settings.joined(separator: " ")
            return (name, [("runs", self.resultOfRuns(in: variant))] + limits)
        }
    }

    /// One case for all runs, because their number can vary, and each has another seed every time.
    private func resultOfRuns(in variant: Variant) -> JUnitDocument.Result {
        let runs = self.set.runsByVerdict.filter { $0.run.variant == variant.settings }
        let others = runs.filter { $0.run.verdict != .holds }
        let tally = "\(runs.count - others.count) of \(Figures.quantity(runs.count, "run")) held."
        guard let worst = others.first?.run.verdict else { return .met(evidence: tally) }
        let lines = others.prefix(Self.linesMax).map {
            "run \($0.number): \($0.run.sentence)\nReproduce: \($0.run.reproduce)"
        }
        return .init(worst, ([tally] + lines).joined(separator: "\n"))
    }
}
