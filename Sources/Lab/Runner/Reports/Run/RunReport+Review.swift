import Documents
import Histories
import Verdicts

/// The opening of an assessment's report, which is written for a reader who does not know the lab.
extension RunReport {
    /// The differences between the cluster and the real one that it copies.
    package var differences: String { self.history[.differences] ?? "" }

    /// Puts the answers and the advice first, and the verdict's details after the events.
    func opening(_ document: Document, with review: ClusterReview) -> Document {
        var page = document
        page.headline = self.title(of: review)
        page.paragraphs = [self.status == .holds ? "" : self.reason, self.differences].filter {
            !$0.isEmpty
        }
        (page.figures, page.settings, page.rerunCommand) = ([], [], "")
        let command = Fact(name: "command", value: document.rerunCommand)
        let verdict = Section(
            "verdict",
            "Verdict",
            .paragraphs(
                [self.sentence]
                    + document.paragraphs.filter {
                        $0 != self.differences && !self.sentence.hasSuffix($0)
                    }
            ),
            .facts(document.figures + [command].filter { !$0.value.isEmpty })
        )
        let configuration = Section("configuration", "Configuration", .facts(document.settings))
        let (evidence, rest) = (["events", "timeline"], document.sections)
        page.sections =
            [self.section(of: review.answers), self.adviceSection(of: review), configuration]
            .compactMap(\.self)
            + rest.filter { evidence.contains($0.id) } + [verdict].compactMap(\.self)
            + rest.filter { !evidence.contains($0.id) }
        return page
    }

    /// The same opening for the terminal, where it comes last; empty for other runs.
    package var reviewLines: [String] {
        guard let review = self.assessment.review else { return [] }
        let answers = review.answers.flatMap {
            [$0.question.text, "  \($0.text)"] + ($0.command.map { ["  To test it: \($0)"] } ?? [])
        }
        let advice = zip(1..., review.advice).flatMap {
            ["\($0). \($1.change)", "   \($1.evidence)"]
        }
        return ["", self.title(of: review), ""] + answers + ["", "What to change"]
            + ((advice.isEmpty ? [self.lackOfAdvice] : advice) + review.unknowns).map { "  \($0)" }
    }

    private func title(of review: ClusterReview) -> String {
        "Assessment of \(self.details.cluster). \(review.summary)"
    }

    private var lackOfAdvice: String {
        self.status == .holds ? "Nothing." : "No setting is known to be the cause; see the verdict."
    }

    private func section(of answers: [Answer]) -> Section? {
        let rows = answers.map { answer in
            let anchor = answer.question == .data ? "expectations" : "events"
            let link = answer.isTested ? " <a href=\"#\(anchor)\">Evidence</a>" : ""
            return [
                Cell(answer.question.text, .head),
                Cell(
                    answer.text,
                    .long,
                    .wide,
                    notes: answer.command.map { ["To test it: \($0)"] } ?? [],
                    markup: HTMLPage.text(answer.text, limit: 2_000) + link
                ),
            ]
        }
        return Section(
            "answers",
            "Answers",
            .table(Table(heads: ["Question", "Answer"], rows: rows)),
            .caption(
                "These results are those of a copy of the cluster on a test machine. Times will differ in production."
            )
        )
    }

    private func adviceSection(of review: ClusterReview) -> Section? {
        let rows = review.advice.map {
            [
                Cell($0.change, .head),
                Cell($0.evidence, .long, .wide, notes: ["Source: \($0.source)"]),
            ]
        }
        return Section(
            "advice",
            "What to change",
            .table(Table(heads: ["Change", "Reason"], rows: rows)),
            .list(rows.isEmpty ? [self.lackOfAdvice] : []),
            .caption(review.unknowns.joined(separator: " "))
        )
    }
}
