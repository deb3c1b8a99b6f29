import Faults
import Histories
import TerminalText
import Timelines
import Verdicts

extension SetReport {
    static let caption =
        "(n): only n samples were observed, and the others may be slower."
    /// The most faults of a variant, and the most failed runs, in a summary.
    static let linesMax = 12

    /// The lines of the tables for a terminal; empty if nothing was measured.
    package var table: [String] {
        Array([self.overviewTable, self.faultTable].filter { !$0.isEmpty }.joined(separator: [""]))
    }

    /// The variants that have figures by fault.
    var timedVariants: [Variant] {
        self.variants.filter { self.showsTimes && !$0.shownRows.isEmpty }
    }

    private var overviewTable: [String] {
        let rows = self.overviewRows
        guard !rows.isEmpty else { return [] }
        let words = SetOverview.Measure.allCases.map {
            $0.title.uppercased().split(separator: " ").map(String.init)
        }
        let heads = [[""] + words.map { $0[0] }, ["VARIANT"] + words.map { $0[1] }]
        return TextTable.lines(heads + rows, wrapping: 0, to: TextWrap.standardWidth)
    }

    private var faultTable: [String] {
        let groups = self.timedVariants
        guard !groups.isEmpty else { return [] }
        let head = ["FAULT", "N"] + FaultMeasure.tabulated.map { $0.title.uppercased() }
        let units = ["", ""] + FaultMeasure.tabulated.map { _ in "med/p90/max, s" }
        func laidOut(withFaults: Bool) -> [String] {
            let rows = groups.flatMap(\.shownRows).map {
                [withFaults ? "  \($0.fault)" : "", "\($0.count)"] + $0.cells
            }
            return TextTable.lines([head, units] + rows)
        }
        // If the table is too wide, each fault gets a line of its own above its figures.
        let fits = laidOut(withFaults: true).allSatisfy { $0.count <= TextWrap.standardWidth }
        var rest = laidOut(withFaults: fits)[...]
        var lines = [rest.removeFirst(), rest.removeFirst()]
        for variant in groups {
            lines.append(
                variant.name + (variant.electionBound.map { " (election bound \($0.text))" } ?? "")
            )
            lines += variant.shownRows.flatMap {
                (fits ? [] : ["  \($0.fault)"]) + [rest.removeFirst()]
            }
        }
        return lines
    }

    /// The text below the table: notes, differences, expectations and failed runs.
    package func remarks(in directory: String) -> [String] {
        let captions =
            (self.overviewRows.isEmpty ? [] : [self.overviewCaption])
            + (self.timedVariants.isEmpty ? [] : [Self.caption])
        let settings = self.differingSettings.map {
            "  \($0[0]): \($0.dropFirst().joined(separator: " | "))"
        }
        var blocks = [
            Array(self.answers.dropFirst()) + self.kubernetesResults,
            settings.isEmpty
                ? []
                : ["Settings of \(self.variants.map(\.name).joined(separator: " | ")):"] + settings,
            captions + self.tableNotes,
        ]
        blocks.append(
            self.timedVariants.flatMap { variant in
                let lines = variant.shownRows.filter { $0.applicationRequests.failed > 0 }.map {
                    "  \($0.applicationRequests.text) during \($0.fault)"
                }
                return lines.isEmpty ? [] : ["Failed requests with \(variant.name):"] + lines
            }
        )
        blocks.append(
            self.differences.flatMap { [$0.title] + $0.lines.map { "  \($0)" } }
                + [self.comparisonSummary].compactMap(\.self)
        )
        blocks.append(
            self.variants.filter { !$0.expectations.isEmpty }.flatMap {
                [$0.name] + $0.expectations.map { $0.line() }
            }
        )
        blocks.append(self.set.notableRuns.flatMap { [$0[0]] + $0.dropFirst().map { "  \($0)" } })
        return Array(blocks.filter { !$0.isEmpty }.joined(separator: [""]))
    }

    private var rangeNotes: [String] {
        let name = FaultMeasure.newLeader.rawValue
        return self.timedVariants.flatMap { variant in
            variant.shownRows.compactMap { row -> String? in
                guard let least = row.lowerBounds?[name], let most = row.upperBounds[name] else {
                    return nil
                }
                return
                    "With \(variant.name), the time to a new leader after \(row.fault) lies between \(least.text(.down)) and \(most.text(.up)) s (med/p90/max). Plots show the upper end."
            }
        }
    }

    var tableNotes: [String] {
        let isCut =
            !self.timedVariants.isEmpty
            && self.variants.contains { $0.shownRows.count < $0.faults.count }
        return self.notes + self.rangeNotes
            + (isCut
                ? ["Rare faults and faults without these times are only in \(RunSet.fileName)."]
                : [])
    }

    /// The significant differences of each pair of variants, with a line for each fault.
    var differences: [(title: String, lines: [String])] {
        let found = self.comparisons.filter(\.significant)
        return found.map { [$0.slower, $0.faster] }.distinct.map { pair in
            let own = found.filter { [$0.slower, $0.faster] == pair }
            let lines = own.map(\.fault).distinct.map { fault in
                let parts = own.filter { $0.fault == fault }.map {
                    "\($0.measure.title) +\(SpanText.seconds($0.difference)) s"
                }
                return "\(fault): \(parts.joined(separator: ", "))"
            }
            return ("\(pair[0]) is slower than \(pair[1]):", lines)
        }
    }

    var comparisonSummary: String? {
        guard self.variants.count > 1 else { return nil }
        guard !self.comparisons.isEmpty else {
            return "The variants have no completely measured fault in common."
        }
        let count = self.comparisons.count(where: \.significant)
        let advice =
            count == 0
            ? "Three runs of each variant can never show one, and ten are often needed."
            : "More runs can reveal others."
        return
            "For single faults, the samples support a difference in \(count == 0 ? "none" : "\(count)") of "
            + "\(Figures.quantity(self.comparisons.count, "comparison")). \(advice)"
    }
}

extension SetReport.Variant {
    /// The faults that have a figure in the table; of many, the most frequent.
    var shownRows: [SetReport.Row] {
        let rows = self.faults.filter { row in
            FaultMeasure.tabulated.contains { row.upperBounds[$0.rawValue] != nil }
        }
        guard rows.count > SetReport.linesMax else { return rows }
        return Array(rows.sorted { $0.count > $1.count }.prefix(SetReport.linesMax))
    }
}

extension SetReport.Distribution {
    /// The ends of a range are rounded outwards.
    fileprivate func text(_ rule: FloatingPointRoundingRule) -> String {
        [self.median, self.p90, self.max].map {
            Figures.fixed((Double($0) / 1e7).rounded(rule) / 100, 2)
        }
        .joined(separator: "/")
    }
}

extension SetReport.Row {
    fileprivate var cells: [String] {
        FaultMeasure.tabulated.map { measure in
            guard let times = self.upperBounds[measure.rawValue] else { return "-" }
            let isRange = self.lowerBounds?[measure.rawValue] != nil
            let text = isRange ? "<=" + times.text(.up) : times.text(.toNearestOrAwayFromZero)
            return text + (times.count == self.count ? "" : " (\(times.count))")
        }
    }
}
