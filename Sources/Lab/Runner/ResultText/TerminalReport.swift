package import Documents
import Histories
package import Results
import TerminalText

/// The end of a run's output in the terminal.
package struct TerminalReport {
    /// The figures of the run, which precede its checks.
    package struct Tables {
        let sections: [Section]
        /// The lines that explain them.
        let notes: [String]

        package init(sections: [Section] = [], notes: [String] = []) {
            self.sections = sections
            self.notes = notes
        }

        fileprivate var lines: [String] { self.sections.flatMap(\.terminalLines) }
    }

    private static let screenHeight = 24

    private let result: RunResult
    /// The answers of an assessment.
    private let answers: [String]
    /// The facts of the cluster and the next commands, which precede the verdict.
    private let closing: [String]
    /// The last line.
    private let verdict: String

    /// `store` is the sentence that names the store, which ends the verdict.
    package init(_ result: RunResult, answers: [String], closing: [String], store: String?) {
        self.verdict = [result.sentence, store].compactMap(\.self).joined(separator: " ")
        self.result = result
        self.answers = answers
        self.closing = closing
    }

    /// The tables, the checks, the next commands and last the verdict.
    ///
    /// The facts of a violation name its faults, so they take the place of tables that `areOptional`
    /// if both do not fit a screen.
    package func short(_ tables: Tables, areOptional: Bool, observations: [String]) -> String {
        let blocks = [
            self.answers,
            self.result.shortCheckLines + observations.map { "  \($0)" } + self.result.shortRemarks,
            self.closing + [self.verdict],
        ]
        let whole = Self.joined([tables.lines + tables.notes.map { "  \($0)" }] + blocks)
        let height = TextWrap.wrapped(whole).count { $0 == "\n" } + 1
        let canShorten = areOptional && !self.result.explanations.isEmpty
        return height > Self.screenHeight && canShorten ? Self.joined(blocks) : whole
    }

    /// The same with all evidence of a violation.
    package func detailed(_ tables: Tables) -> String {
        let checks = self.result.lines.dropLast() + [self.verdict]
        return Self.joined([tables.lines, self.answers, tables.notes + self.closing, Array(checks)])
    }

    private static func joined(_ blocks: [[String]]) -> String {
        blocks.map { $0.drop(while: \.isEmpty) }.filter { !$0.isEmpty }
            .map { $0.joined(separator: "\n") }.joined(separator: "\n\n")
    }
}
