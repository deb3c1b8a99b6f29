import Faults
import Verdicts

extension HTMLReport {
    func coverage() -> String {
        guard !self.report.faults.isEmpty else { return "" }
        let coverage = FaultCoverage(of: self.report.judgement.course)
        let rows = coverage.rows.map { row in
            let cells = coverage.roles.map { role in
                let hits =
                    row.hits[role].map { Figures.count($0) } ?? "<span class=\"soft\">never</span>"
                return "<td class=\"num\">\(hits)</td>"
            }
            return "<tr><th scope=\"row\">\(Self.text(row.name))</th>\(cells.joined())</tr>"
        }
        let heads = [("Fault", "")] + coverage.roles.map { ("On a \($0.rawValue)", "num") }
        let unused = coverage.unused.map(\.rawValue).joined(separator: ", ")
        return Self.section(
            "coverage",
            "Coverage",
            lead:
                "The faults that took effect, by the role of their members at the time of the request."
                + " The operations compact, backup and add have no row.",
            (rows.isEmpty ? "" : Self.table("Coverage", heads, rows))
                + (unused.isEmpty
                    ? "" : "<p class=\"note unused\">Not tested in this run: \(unused).</p>")
        )
    }
}
