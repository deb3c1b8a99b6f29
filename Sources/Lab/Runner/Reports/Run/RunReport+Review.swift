import Assessments
import Documents
import Histories
import Verdicts

/// The opening of an assessment's report, which is written for a reader who does not know the lab.
extension RunReport {
    /// The differences between the cluster and the real one that it copies.
    package var differences: String { self.history[.differences] ?? "" }

    /// Puts the answers and the advice first, and the verdict's details after the events.
    func opening(_ document: Document, with review: ClusterReview, details: [String]) -> Document {
        var page = document
        page.headline = self.title(of: review)
        let isExplained =
            self.status == .holds || (self.status == .inconclusive && review.busyNote != nil)
        page.paragraphs =
            self.notesOnTimes(review)
            + [isExplained ? "" : self.reason, self.differences].filter { !$0.isEmpty }
        (page.figures, page.settings, page.rerunCommand) = ([], [], "")
        let command = Fact(name: "command", value: document.rerunCommand)
        let verdict = Section(
            "verdict",
            "Verdict",
            .paragraphs([self.sentence] + details),
            .facts(document.figures + [command].filter { !$0.value.isEmpty })
        )
        let configuration = Section("configuration", "Configuration", .facts(document.settings))
        let evidence = ["events", "timeline"]
        var rest = document.sections
        for index in rest.indices
        where review.busyNote != nil && ["events", "findings"].contains(rest[index].id) {
            rest[index].lead =
                "This machine was busy, so these times are unreliable. " + rest[index].lead
        }
        page.sections =
            [self.section(of: review.answers), self.adviceSection(of: review), configuration]
            .compactMap(\.self)
            + rest.filter { evidence.contains($0.id) } + [verdict].compactMap(\.self)
            + rest.filter { !evidence.contains($0.id) }
        return page
    }

    /// The same opening for the terminal, where it comes last; empty for other runs.
    package var reviewLines: [String] {
        guard let review = self.overview.review else { return [] }
        let answers = review.answers.flatMap {
            [$0.title, "  \($0.text)"] + ($0.command.map { ["  To test it: \($0)"] } ?? [])
        }
        let advice = zip(1..., review.advice).flatMap {
            ["\($0). \($1.change)", "   \($1.evidence)"]
        }
        let opening = [self.title(of: review)] + self.notesOnTimes(review)
        guard review.judgesSettings else { return [[""], opening, [""], answers].flatMap(\.self) }
        let changes = advice + self.conclusion(of: review) + review.unknowns
        return [[""], opening, [""], answers, ["", "What to change"], changes.map { "  \($0)" }]
            .flatMap(\.self)
    }

    private func title(of review: ClusterReview) -> String {
        "Assessment of \(self.details.cluster). \(review.summary)"
    }

    private func notesOnTimes(_ review: ClusterReview) -> [String] {
        [review.busyNote, self.evaluation.delayedStart?.sentence].compactMap(\.self)
    }

    /// The sentences below the advice, or in its place.
    private func conclusion(of review: ClusterReview) -> [String] {
        guard !review.advice.isEmpty else {
            guard review.busyNote != nil else {
                return ["The assessment found no setting to change."]
            }
            return ["This machine was busy, so the settings that depend on times were not judged."]
        }
        guard let command = review.advisedCommand else { return [] }
        let isComplete = review.advice.allSatisfy { !$0.edits.isEmpty }
        let changes =
            isComplete ? "all of this advice" : "the advice that a cluster file can express"
        return ["advised.yaml follows \(changes).", "To assess it: \(command)"]
    }

    private func section(of answers: [Answer]) -> Section? {
        let rows = answers.map { answer in
            let anchor = answer.question == .data ? "expectations" : "events"
            let link = answer.isTested ? " <a href=\"#\(anchor)\">Evidence</a>" : ""
            return [
                Cell(answer.title, .head),
                Cell(
                    answer.text,
                    .long,
                    .wide,
                    notes: answer.command.map { ["To test it: \($0)"] } ?? [],
                    markup: Self.markup(of: answer) + link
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

    /// The opening is bold and has the sign of a verdict, and a long answer has a line for each sentence.
    private static func markup(of answer: Answer) -> String {
        let statuses: [Answer.Status: RunStatus] = [
            .yes: .holds, .no: .violated, .undecided: .inconclusive,
        ]
        let rest = answer.sentences.map { HTMLPage.text($0, limit: 2_000) }.joined(
            separator: answer.sentences.count > 2 ? "<br>" : " "
        )
        guard let opening = answer.opening.map({ HTMLPage.text($0, limit: 2_000) }) else {
            return rest
        }
        guard let status = statuses[answer.status] else { return "\(opening) \(rest)" }
        return
            "<div class=\"probe \(status.rawValue)\">\(HTMLPage.sign(status))<b>\(opening)</b></div> \(rest)"
    }

    private func adviceSection(of review: ClusterReview) -> Section? {
        guard review.judgesSettings else { return nil }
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
            .paragraphs(self.conclusion(of: review)),
            .caption(review.unknowns.joined(separator: " "))
        )
    }
}
