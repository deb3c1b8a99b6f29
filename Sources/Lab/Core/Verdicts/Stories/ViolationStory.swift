import Checkers
package import Faults
package import Histories
import LabEvents
import TerminalText
import Timelines

/// The facts around a violation: what happened, when, on which member, and what coincided with it.
///
/// It claims no cause.
package struct ViolationStory: Sendable {
    /// One line of it: a step, a claim to lead, or an operation.
    package struct Moment: Sendable, Hashable {
        package let time: Int64
        package var text: String
    }

    private static let witnessMax = 5

    /// The everyday name, such as "stale read".
    package let name: String
    /// The position of its violation in `RunEvaluation.outcome`.
    package let violation: Int
    /// When it first showed.
    package private(set) var time: Int64
    /// The member that answered wrongly, acknowledged the lost write, or crashed; nil if that is unknown.
    package private(set) var member: String?
    /// The claims to lead at the time of that answer, acknowledgement or crash.
    package private(set) var claims: [LeaderClaim] = []
    /// The times of all known occurrences, and the name of one.
    package private(set) var times: [Int64]
    package private(set) var markName: String
    /// The operations that it tells of.
    package private(set) var operations: [OperationID]
    /// Its name, and the number and the sources of its occurrences; without a full stop at its end.
    package private(set) var title: String
    /// In order of time.
    package private(set) var moments: [Moment] = []
    /// Sentences that follow the moments.
    package private(set) var notes: [String] = []
    /// Whether the moments say what is wrong, so that the violation's own detail adds only IDs and values.
    package private(set) var isComplete = false
    /// The time whose log lines are the most likely to show the cause.
    package private(set) var focus: Int64
    /// All of it as a paragraph, with every member that claimed to lead.
    package private(set) var text = ""

    /// Nil if the violation has no time.
    init?(of index: Int, in evaluation: RunEvaluation) {
        let violation = evaluation.outcome.violations[index]
        let history = evaluation.analysis.history
        let words = StoryWords(analysis: evaluation.analysis)
        let answers = violation.witness.filter {
            history.operations.indices.contains($0) && history.operations[$0].outcome == .ok
        }
        let answer =
            violation.missed == nil
            ? answers.max { history.operations[$0].ret < history.operations[$1].ret } : answers.last
        let message = violation.messages.last.flatMap { history.watchBatches.dropFirst($0).first }
        guard
            let time = violation.time ?? message?.time ?? answer.map({ history.operations[$0].ret })
        else { return nil }
        self.name = violation.everydayName ?? violation.kind.everydayName ?? violation.name
        self.markName = self.name
        self.title = self.name.prefix(1).uppercased() + self.name.dropFirst()
        self.focus = time
        self.operations = violation.witness
        self.violation = index
        self.time = time
        self.times = Set([time] + violation.occurrences.map { history.operations[$0].ret })
            .subtracting([.max]).sorted()
        self.member = violation.member
        if violation.kind == .lostWrite, answers.count == 2, evaluation.checks.finalElements != nil
        {
            self.tellLoss(
                of: answers[0],
                missingFrom: answers[1],
                key: violation.keys.first,
                in: evaluation,
                words
            )
        } else if let answer, let missed = violation.missed {
            self.tellStaleRead(
                answer,
                missing: missed,
                all: history.staleReads(like: answer) ?? violation.occurrences,
                keys: violation.keys,
                words
            )
        } else {
            self.tellOther(violation, answer: message == nil ? answer : nil, words)
        }
        self.moments = self.moments.enumerated().sorted { ($0.1.time, $0.0) < ($1.1.time, $1.0) }
            .map(\.1)
        let sentences = self.moments.map {
            "At \(words.moment($0.time)), \($0.text.replacing("  ", with: " "))."
        }
        let leaders = [words.leaders(self.claims)].compactMap(\.self)
        self.text = (["\(self.title)."] + sentences + self.notes + leaders).joined(separator: " ")
    }

    private mutating func tellOther(
        _ violation: Violation,
        answer: OperationID?,
        _ words: StoryWords
    ) {
        self.claims = words.analysis.claims.claims(at: self.time)
        if violation.kind == .twoLeaders, let since = violation.since {
            let rivals = words.analysis.claims.all.filter {
                $0.since == since || $0.member == violation.member && self.claims.contains($0)
            }
            let steps = StorySteps(during: min(since, self.time)...self.time, in: words.analysis)
            self.moments = steps.moments() + rivals.map(words.moment)
            self.isComplete = rivals.count > 1
            return
        }
        if let answer { self.member = words.history.servers(of: [answer])[0] }
        var moments = self.witness(of: violation, words)
        if answer == nil {
            let crashed = violation.kind == .memberCrash ? violation.member : nil
            moments.append(
                Moment(time: self.time, text: crashed.map { "\($0) crashed" } ?? self.name)
            )
        }
        self.moments = self.tellSteps(around: violation, in: words.analysis) + moments
    }

    /// The steps between the first and the last part of a violation's evidence.
    ///
    /// One of them may become the focus.
    private mutating func tellSteps(
        around violation: Violation,
        in analysis: RunAnalysis
    ) -> [Moment] {
        let history = analysis.history
        let calls = violation.witness.filter(history.operations.indices.contains).map {
            history.operations[$0].call
        }
        let messages = violation.messages.compactMap { history.watchBatches.dropFirst($0).first }
        let times = calls + messages.map(\.time) + [violation.since].compactMap(\.self)
        let period = times.reduce(self.time, min)...times.reduce(self.time, max)
        let steps = StorySteps(during: period, in: analysis)
        let starts = steps.starts
        let loadEnd = analysis.timeline.start(of: .final) ?? .max
        // The evidence may lie far apart, as a write and the final request that misses it do.
        let before = times.filter { $0 <= starts.last ?? loadEnd }.max()
        // A final request shows a defect long after its cause, and so may the user's checker.
        if !calls.isEmpty, let before {
            let next = starts.first { $0 >= before }
            if self.time > loadEnd {
                self.focus = next ?? before
            } else if violation.feature == .claim {
                self.focus = next ?? self.time
            }
        }
        return steps.moments(from: before)
    }

    /// The operations that the violation's detail names, or else the first and the last ones.
    private func witness(of violation: Violation, _ words: StoryWords) -> [Moment] {
        let ids = violation.witness.filter { words.history.operations.indices.contains($0) }
        guard violation.witnessNames.isEmpty else {
            return zip(violation.witnessNames, ids).map { name, id in
                var moment = words.operation(id, keys: violation.keys)
                moment.text = "\(name): \(moment.text)"
                return moment
            }
        }
        let shown = ids.prefix(1) + ids.dropFirst().suffix(Self.witnessMax - 1)
        return shown.map { words.operation($0, keys: violation.keys) }
    }

    private mutating func tellStaleRead(
        _ read: OperationID,
        missing newer: OperationID,
        all: [OperationID],
        keys: [Symbol],
        _ words: StoryWords
    ) {
        let (history, operations) = (words.history, words.history.operations)
        // A revision covers all keys, so the newer data may be of a key that was not read.
        let lack = history.subject.hasRevisions ? "at an older revision" : "without it"
        let request = history.requestWords(of: read, keys: keys)
        let period = min(operations[newer].call, self.time)...self.time
        self.member = history.servers(of: [read])[0]
        self.claims = words.analysis.claims.claims(at: self.time)
        self.isComplete = true
        let steps = StorySteps(during: period, in: words.analysis)
        self.moments =
            steps.moments(from: period.lowerBound) + words.newLeaders(during: period) + [
                words.operation(newer, keys: keys),
                words.answer(read, "answered \(lack)  \(request)"),
            ]
        guard all.count > 1 else { return }
        self.times = all.map { operations[$0].ret }.sorted()
        self.title += ". The first of \(Figures.count(all.count)), \(words.tally(all))"
    }

    private mutating func tellLoss(
        of write: OperationID,
        missingFrom read: OperationID,
        key: Symbol?,
        in evaluation: RunEvaluation,
        _ words: StoryWords
    ) {
        let (history, operations) = (words.history, words.history.operations)
        let all = evaluation.checks.lostWrites ?? []
        let hasFreshReads = evaluation.results.contains {
            $0.name == evaluation.orderCheck && [.yes, .isolation(.strict)].contains($0.expected)
        }
        let (evidence, miss) = history.bounds(ofLoss: write, missingFrom: read, key: key) {
            read,
            evidence in
            let source = words.source(of: read)
            let leaders = words.analysis.claims.claims(at: operations[read].call).map(\.member)
            return hasFreshReads || leaders.contains(source) || source == words.source(of: evidence)
        }
        self.operations = [write, evidence, miss]
        self.time = operations[miss].ret
        self.member = history.servers(of: [write])[0]
        self.times = all.map { operations[$0].ret }.sorted()
        self.markName = "acknowledgement of a lost write"
        self.focus = operations[write].ret
        self.claims = words.analysis.claims.claims(at: self.focus)
        self.isComplete = true
        let period = min(operations[write].call, self.time)...self.time
        let steps = StorySteps(during: period, in: words.analysis)
        // A write that was still there when a step began may have been lost in that step.
        if let start = steps.starts.first(where: { $0 > operations[evidence].ret }) {
            self.focus = start
        }
        self.moments =
            steps.moments(from: operations[evidence].call) + words.newLeaders(during: period)
        self.moments.append(words.operation(write, keys: key.map { [$0] } ?? []))
        if evidence != write {
            self.moments.append(words.answer(evidence, "last answered with it"))
        }
        self.moments.append(words.answer(miss, "answered without it"))
        self.notes = words.discardedData(of: self.member, during: period.lowerBound..<self.time)
        let own = all.filter { operations[$0].isCanary == operations[write].isCanary }
        if own.count > 1, let last = own.map({ operations[$0].ret }).max() {
            self.title +=
                ". The first of \(Figures.count(own.count)) (the last at \(words.moment(last))), \(words.tally(own))"
        }
        if hasFreshReads { self.addEarlierMiss(of: all, words) }
    }

    /// The write that was lost first need not be the first that a read has missed.
    private mutating func addEarlierMiss(of lost: [OperationID], _ words: StoryWords) {
        guard let read = words.history.firstRead(missingAnyOf: lost),
            words.history.operations[read].ret < self.time
        else { return }
        self.time = words.history.operations[read].ret
        self.operations.append(read)
        self.moments.append(words.answer(read, "answered without one of the other lost writes"))
    }
}

extension RunEvaluation {
    /// The stories of a run's violations, the earliest first.
    package var explanations: [ViolationStory] {
        guard self.analysis.history.imported == nil else { return [] }
        // A member in a crash loop has a violation for each exit.
        let violations = self.outcome.violations
        let kinds = Dictionary(grouping: violations.indices) { violations[$0].name }
        let earliest = kinds.values.flatMap {
            $0.sorted { (violations[$0].time ?? 0) < (violations[$1].time ?? 0) }.prefix(20)
        }
        return earliest.sorted().compactMap {
            ViolationStory(of: $0, in: self)
        }.sorted { $0.time < $1.time }
    }

    /// Those that a report opens with: the earliest, and that of the verdict's sentence.
    package var opening: [ViolationStory] {
        self.explanations.enumerated().filter { $0 == 0 || $1.violation == 0 }.map(\.element)
    }
}

extension Violation.Kind {
    fileprivate var everydayName: String? {
        switch self {
        case .other: nil
        case .memberCrash: "crash"
        case .twoLeaders: "two leaders of one term"
        case .duplicateExecution: "duplicate"
        case .failedTookEffect: "failed write that took effect"
        case .neverWritten: "value that was never written"
        case _ where self.subject == .watches: "wrong watch message"
        default: self.rawValue.split(separator: "-").joined(separator: " ")
        }
    }
}
