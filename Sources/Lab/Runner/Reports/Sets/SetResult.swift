package import Documents
import Foundation
package import Histories
import TerminalText
package import Verdicts

/// The report of a set of runs, or of a search.
package protocol SetResult: Sendable {
    var set: RunSet { get }
    var status: RunStatus { get }
    /// The sentences of the verdict, without its word.
    var reasons: [String] { get }
    /// The kinds of caveat that only the files state, because they are normal for it.
    var usualCaveats: Set<Caveat.Kind> { get }
    /// The lines of the tables for a terminal; empty if nothing was measured.
    var table: [String] { get }
    /// The text below these tables; `directory` is the set's path, as a shell word.
    func remarks(in directory: String) -> [String]
    /// The paragraphs of the page and of the summary that follow the verdict, and their sections.
    var paragraphs: [String] { get }
    var sections: [Section?] { get }
    /// The JUnit case for the whole, and the further suites.
    var overallCase: JUnitDocument.TestCase { get }
    var testSuites: [(String, [JUnitDocument.TestCase])] { get }
}

extension RunSet {
    package var report: any SetResult {
        self.findings.map { SearchReport(set: self, findings: $0) } ?? SetReport(self)
    }

    /// The names of the stores that ran.
    var stores: [String] { self.runs.map(\.storeName).filter { !$0.isEmpty }.distinct }

    /// The number of runs with each verdict, as a sentence.
    var tally: String {
        let others = [RunStatus.violated, .inconclusive].map { status in
            let count = self.runs.count { $0.verdict == status }
            return count == 0
                ? "" : ", \(Figures.count(count)) \(count == 1 ? "was" : "were") \(status.rawValue)"
        }
        return
            "\(Figures.count(self.runs.count { $0.verdict == .holds })) of \(Figures.quantity(self.runs.count, "run")) held\(others.joined())."
    }

    /// Its own caveats, and an example of each kind that its runs have.
    var caveatSentences: [String] { self.caveatSentences(omitting: []) }

    fileprivate func caveatSentences(omitting kinds: Set<Caveat.Kind>) -> [String] {
        let all = self.runs.flatMap { $0.caveats ?? [] }.filter { !kinds.contains($0.kind) }
        let examples = all.map(\.kind).distinct.map { kind in
            let sentences = all.filter { $0.kind == kind }.map(\.sentence)
            let example = Set(sentences).count > 1 ? ", for example" : ""
            return "In \(Figures.quantity(sentences.count, "run"))\(example): \(sentences[0])"
        }
        return examples + (self.caveats ?? []).filter { !kinds.contains($0.kind) }.map(\.sentence)
    }

    package var isComplete: Bool {
        let lackingShards = (self.missingShards ?? []) + (self.unfinishedShards ?? [])
        return self.runs.count >= max(1, self.planned) && lackingShards.isEmpty
    }

    /// The verdict and the remarks of the first runs that did not hold or have remarks.
    var notableRuns: [[String]] {
        self.runsByVerdict.filter { $0.run.verdict != .holds || $0.run.remarks?.isEmpty == false }
            .prefix(SetReport.linesMax).map {
                ["run \($0.number): \($0.run.sentence)"] + ($0.run.remarks ?? [])
            }
    }

    /// The runs with their numbers, the violated ones first.
    var runsByVerdict: [(number: Int, run: RunSample)] {
        [RunStatus.violated, .inconclusive, .holds].flatMap { status in
            self.runs.enumerated().filter { $1.verdict == status }.map {
                (number: $1.number ?? $0 + 1, run: $1)
            }
        }
    }
}

extension SetResult {
    package var usualCaveats: Set<Caveat.Kind> { [] }

    var reason: String {
        (self.reasons + self.set.caveatSentences(omitting: self.usualCaveats)).joined(
            separator: " "
        )
    }

    package var sentence: String { "\(self.status.word): \(self.reason)" }

    /// The verdict for a terminal, whose tables name the stores if there are several.
    package var sentenceWithStore: String {
        let stores = self.set.stores
        guard stores.count == 1, !self.set.runs.contains(where: { $0.isSystem == true }) else {
            return self.sentence
        }
        return "\(self.sentence) The store was \(stores[0])."
    }

    package func text(as form: ReportForm) throws -> String {
        switch form {
        case .html: return HTMLPage.text(of: self.document(isPage: true))
        case .markdown: return Markdown.text(of: self.document(isPage: false))
        case .junit:
            var document = JUnitDocument(
                experiment: self.set.experiment,
                overall: [self.overallCase],
                caveats: self.set.caveatSentences
            )
            (document.store, document.suites) = (
                self.set.stores.joined(separator: "; "), self.testSuites
            )
            return document.text
        case .json:
            let encoder = JSONEncoder()
            encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
            return String(decoding: try encoder.encode(SetFile(result: self)), as: UTF8.self) + "\n"
        }
    }

    private func document(isPage: Bool) -> Document {
        func list(_ names: [String]) -> String {
            names.filter { !$0.isEmpty }.distinct.joined(separator: "; ")
        }
        let runs = self.set.runsByVerdict.map { number, run -> [Cell] in
            let summary =
                [String(run.sentence.trimmingPrefix("\(run.verdict.word): "))] + (run.remarks ?? [])
            return [
                run.directory.map { Cell("run\u{A0}\(number)", linkingTo: "\($0)/report.html") }
                    ?? Cell("run \(number)", .nw),
                Cell(run.verdict),
                Cell(run.variant.isEmpty ? run.storeName : run.variant.joined(separator: " ")),
                Cell(summary.joined(separator: " ")),
            ]
        }
        let table = Table(
            heads: ["Run", "Verdict", "Variant", "Summary"],
            rows: runs
        )
        let notable = self.set.notableRuns.map { $0.joined(separator: " ") }
        // The findings of a search come before what limits it.
        let caveats = self.set.caveatSentences + self.paragraphs
        let hasFindings = self.set.findings?.isEmpty == false
        return Document(
            status: self.status,
            name: "set of runs · \(self.set.experiment)",
            headline: self.reasons[0],
            paragraphs: self.reasons.dropFirst() + (hasFindings ? [] : caveats),
            settings: [
                Fact(name: "store", value: list(self.set.stores)),
                Fact(name: "cluster", value: list(self.set.runs.map(\.cluster))),
            ],
            rerunCommand: self.set.reproduce,
            sections: (self.sections + [
                Section("caveats", "Notes and coverage", .list(hasFindings ? caveats : [])),
                Section("runs", "Runs", isPage ? .table(table) : .list(notable)),
            ]).compactMap(\.self),
            footer: "Generated by Tern. \(RunSet.fileName) has every sample."
        )
    }
}

/// `set.json`: the set's own fields, and the results that follow from them.
private struct SetFile: Encodable {
    enum Key: CodingKey {
        case verdict, exitCode, sentence, variants, comparisons, advantages, returned
    }

    let result: any SetResult

    func encode(to encoder: any Encoder) throws {
        let set = self.result.set
        let statistics = self.result as? SetReport ?? SetReport(set)
        try set.encode(to: encoder)
        var container = encoder.container(keyedBy: Key.self)
        try container.encode(self.result.status, forKey: .verdict)
        try container.encode(self.result.status.exitCode, forKey: .exitCode)
        try container.encode(self.result.sentence, forKey: .sentence)
        try container.encode(statistics.variants, forKey: .variants)
        try container.encode(statistics.comparisons, forKey: .comparisons)
        try container.encode(statistics.overview.advantages, forKey: .advantages)
        let returned = set.sought.map { kind in set.runs.count { $0.violations.contains(kind) } }
        try container.encodeIfPresent(returned, forKey: .returned)
    }
}
