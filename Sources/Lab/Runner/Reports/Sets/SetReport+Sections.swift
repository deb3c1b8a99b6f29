package import Documents
import Faults
import Histories
import Results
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

    package var testSuites: [(String, [(String, JUnitDocument.Result)])] {
        let suites = self.variants.map { variant in
            let runs = self.set.runs.enumerated().filter { $1.variant == variant.settings }.map {
                (
                    "run \($1.number ?? $0 + 1)",
                    JUnitDocument.Result($1.verdict, "\($1.sentence)\nReproduce: \($1.reproduce)")
                )
            }
            let limits = variant.expectations.map {
                (
                    "\(RunResult.Check($0).title) \($0.expected)",
                    JUnitDocument.Result(.init($0), failure: $0.statement)
                )
            }
            return (variant.name, runs + limits)
        }
        let isCutShort = !self.set.isComplete && self.status != .violated
        return suites + (isCutShort ? [("set", [("complete", .error(self.reason))])] : [])
    }
}
