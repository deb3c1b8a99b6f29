import Documents
import Histories
import LabEvents
import TerminalText
import Verdicts

/// The report of `tern explore`.
struct SearchReport: SetResult {
    let set: RunSet
    /// Those without a known issue come first.
    private let findings: [SearchFinding]
    private let unconfirmedHangs: [SearchFinding]

    init(set: RunSet, findings: [SearchFinding]) {
        self.set = set
        let confirmed = findings.filter { $0.isUnconfirmed != true }
        self.findings = confirmed.filter { $0.issue == nil } + confirmed.filter { $0.issue != nil }
        self.unconfirmedHangs = findings.filter { $0.isUnconfirmed == true }
    }

    /// A search tolerates one inconclusive run in ten, and a hang is a finding without a violation.
    var status: RunStatus {
        let runs = self.set.runs.filter { $0.isDamagedByDesign != true }
        if runs.contains(where: { $0.verdict == .violated })
            || self.findings.contains(where: { !$0.isHang })
        {
            return .violated
        }
        let isDecided =
            self.set.isComplete && runs.count { $0.verdict == .inconclusive } * 10 <= runs.count
        return isDecided && self.findings.isEmpty && self.unconfirmedHangs.isEmpty
            && self.unloggedTexts.isEmpty
            && !self.lacksSecondHolder && self.uncomparedMembers.isEmpty
            ? .holds : .inconclusive
    }

    /// The required texts that no run has logged.
    private var unloggedTexts: [String] {
        let lists = self.set.runs.compactMap(\.unloggedTexts)
        return lists.first?.filter { text in lists.allSatisfy { $0.contains(text) } } ?? []
    }

    private var lacksSecondHolder: Bool {
        Set(self.set.runs.compactMap(\.hasSecondHolder)) == [false]
    }

    /// The members whose digests no run has compared with another member's.
    private var uncomparedMembers: [String] {
        self.set.runs.compactMap(\.comparedMembers)
            .reduce(into: [String: Bool]()) { all, run in all.merge(run) { $0 || $1 } }
            .filter { !$0.value }.keys.sorted()
    }

    var reasons: [String] {
        let known = self.findings.count { $0.issue != nil }
        let labels = known > 0 ? ", \(known) labelled as a known issue" : ""
        let found =
            self.findings.isEmpty
            ? "The search has no finding."
            : "The search has \(Figures.quantity(self.findings.count, "distinct finding"))\(labels)."
        let damaged = self.set.runs.count { $0.isDamagedByDesign == true }
        let ignored =
            "\(Figures.quantity(damaged, "run")) failed only after the lab had corrupted etcd's files, which is no finding."
        let hasOnlyAuditFindings =
            self.findings.contains { !$0.isHang }
            && !self.set.runs.contains { $0.verdict == .violated }
        let tally =
            self.set.tally
            + (hasOnlyAuditFindings
                ? " A failed check of the audit, or a crash at a start or under a fault, is a finding that changes no run's verdict."
                : "")
        return [found] + self.gaps + [tally] + (damaged == 0 ? [] : [ignored])
    }

    /// The parts of the search that the verdict does not cover.
    private var gaps: [String] {
        func sentence(_ shards: [Int]?, _ state: String) -> String? {
            guard let shards, !shards.isEmpty else { return nil }
            let rest = shards.count > 20 ? " and \(shards.count - 20) more" : ""
            let list = shards.prefix(20).map(String.init).joined(separator: ", ") + rest
            return shards.count == 1 ? "Shard \(list) is \(state)." : "Shards \(list) are \(state)."
        }
        var sentences = [
            sentence(self.set.missingShards, "missing"),
            sentence(self.set.unfinishedShards, "unfinished"),
        ]
        if let shard = self.set.search?.shard, shard != .whole {
            sentences.append("This is shard \(shard) only.")
        }
        sentences += self.unconfirmedHangs.map {
            "\(Figures.quantity($0.seeds.count, "run")) hung on an overloaded machine, which no replay has confirmed; see \($0.directory)."
        }
        sentences += self.unloggedTexts.map { "No run logged \"\($0.escapingControls)\"." }
        if self.lacksSecondHolder {
            sentences.append("No run had a second holder, so exclusivity was not tested.")
        }
        if !self.uncomparedMembers.isEmpty {
            sentences.append(
                "No run compared a digest of \(self.uncomparedMembers.joined(separator: " or ")) with another member's."
                    + " Let all members report at shared positions."
            )
        }
        if self.set.planned > self.set.runs.count { sentences.append("It is unfinished.") }
        return sentences.compactMap(\.self)
    }

    /// Its counts of the faults that took effect and of the skipped steps say more than examples of these.
    var usualCaveats: Set<Caveat.Kind> {
        [.omittedSteps, .idleSteps, .shortenedSteps, .uncheckedFailover, .uncomparedMembers]
    }

    var table: [String] { [] }
    var paragraphs: [String] {
        [self.faultSummary, self.skipSummary, self.untestedKinds, self.privacyNote].compactMap(
            \.self
        )
            + self.set.notes
    }

    private var privacyNote: String? {
        guard self.set.hasClusterFile == true, !self.findings.isEmpty else { return nil }
        return
            "Findings refer to your cluster file, and contain its flags; check them before you share them."
    }

    private var skipSummary: String? {
        guard let counts = self.set.skipCounts, !counts.isEmpty else { return nil }
        let reasons = counts.sorted { ($1.value, $0.key) < ($0.value, $1.key) }.map {
            "\(Figures.count($0.value)) \(SkipReason(rawValue: $0.key)?.phrase ?? "had another reason")"
        }
        return "Skipped steps: \(reasons.joined(separator: "; "))."
    }

    /// The most frequent kind comes first.
    private var faultSummary: String? {
        guard let counts = self.set.faultCounts else { return nil }
        guard !counts.isEmpty else { return "No fault is known to have taken effect." }
        let sorted = counts.sorted { ($1.value, $0.key) < ($0.value, $1.key) }
        let kinds = sorted.map { "\($0.key) \(Figures.count($0.value))" }
        return "Faults that took effect: \(kinds.joined(separator: ", "))."
    }

    private var untestedKinds: String? {
        guard let counts = self.set.faultCounts, let kinds = self.set.faultKinds else { return nil }
        let untested = kinds.filter { counts[$0] == nil }.sorted()
        let titles = ["Not tested", "Excluded", "Drawn only on request"]
        let groups = Dictionary(grouping: untested) { kind in
            if self.set.excludedKinds?.contains(kind) == true { return titles[1] }
            return self.set.unrequestedKinds?.contains(kind) == true ? titles[2] : titles[0]
        }
        let sentences = titles.compactMap { title in
            groups[title].map { "\(title): \($0.joined(separator: ", "))." }
        }
        return sentences.isEmpty ? nil : sentences.joined(separator: " ")
    }

    func remarks(in directory: String) -> [String] {
        let explained = Set(self.findings.flatMap(\.seeds))
        let undecided = self.set.runs.filter {
            $0.verdict == .inconclusive && $0.isDamagedByDesign != true
                && $0.seed.map(explained.contains) != true
        }.prefix(5).map {
            ($0.directory.map { "\(directory)/\($0): " } ?? "") + $0.sentence
        }
        return self.findings.flatMap {
            let replay = "tern replay \(directory)/\($0.directory)"
            return [
                $0.title, "  \($0.sentence)", "  \($0.counts)",
                "  \(self.set.environment ?? "")\(replay)", "",
            ]
        } + self.paragraphs + undecided
    }

    var sections: [Section?] {
        let rows = self.findings.map {
            [
                Cell($0.title, linkingTo: "\($0.directory)/report.html"), Cell($0.sentence),
                Cell($0.counts), Cell($0.directory),
            ]
        }
        return [
            Section(
                "findings",
                "Findings",
                .table(Table(heads: ["Symptom", "First occurrence", "Runs", "Folder"], rows: rows))
            )
        ]
    }

    var overallCase: JUnitDocument.TestCase {
        let lines = self.findings.map {
            "\($0.title): \($0.sentence) \($0.counts) See \($0.directory)."
        }
        return (
            "search",
            .init(self.status, lines.isEmpty ? self.reason : lines.joined(separator: "\n"))
        )
    }

    var testSuites: [(String, [JUnitDocument.TestCase])] { [] }
}
