import Verdicts

extension HTMLReport {
    /// The most restores with a section of their own.
    private static let restoreLimit = 20

    func restores() -> String {
        let restores = self.report.restores
        let omitted = restores.count - Self.restoreLimit
        let note =
            omitted > 0
            ? "<p class=\"note\">\(Figures.quantity(omitted, "more restore")) omitted. "
                + "See verdict.json.</p>"
            : ""
        return restores.prefix(Self.restoreLimit).enumerated().map(Self.restore).joined() + note
    }

    private static func restore(_ index: Int, _ words: RestoreWords) -> String {
        var content = "<div class=\"panel restore\">\(Self.facts(words.facts))</div>"
        let rows = words.watchers.map { cells in
            "<tr>\(cells.map { "<td>\(Self.text($0))</td>" }.joined())</tr>"
        }
        if !rows.isEmpty {
            let heads = RestoreWords.watcherHeads.map { ($0, "") }
            content += "<p class=\"lead watchers\">\(Markup.escape(RestoreWords.watcherLead))</p>"
            content += Self.table("Watchers that were not notified", heads, rows)
        }
        return Self.section(
            "restore-\(index + 1)",
            words.title,
            lead: "The operations after a restore are checked against the state of the backup. "
                + "The rollback itself is not a violation.",
            content
        )
    }
}
