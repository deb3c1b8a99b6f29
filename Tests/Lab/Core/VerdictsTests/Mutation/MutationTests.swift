import Basics
import Checkers
import Foundation
import Histories
import Testing
import Verdicts

/// Every mutant of a stored history must be caught, unless `survivors.txt` classifies its kind.
///
/// Each kind is tried once in every history, or N times with `TERN_MUTANTS=N`.
@Suite struct MutationTests {
    /// A heading of `survivors.txt` with one of its patterns.
    private struct Survivor {
        enum Group: String { case legal, possible, blind }

        var group: Group
        var reason: String
        var pattern: NSRegularExpression

        func matches(_ kind: String) -> Bool {
            self.pattern.firstMatch(in: kind, range: NSRange(location: 0, length: kind.utf16.count))
                != nil
        }

        static func all() throws -> [Survivor] {
            let file = SampleHistory.directory.appending(path: "survivors.txt")
            return try String(contentsOf: file, encoding: .utf8).components(separatedBy: "\n\n")
                .dropFirst().flatMap { block -> [Survivor] in
                    let lines = block.split(separator: "\n")
                    let heading = lines[0].components(separatedBy: ": ")
                    let group = try #require(Group(rawValue: heading[0]))
                    return try lines.dropFirst().map {
                        Survivor(
                            group: group,
                            reason: heading[1],
                            pattern: try NSRegularExpression(pattern: "\($0)$")
                        )
                    }
                }
        }
    }

    /// A mutant that was drawn, in a form that another task can check.
    private struct Choice {
        /// The history's name and the mutant's kind.
        var kind: String
        var line: Int
        var edits: [Int: [JSONValue]]
    }

    private static let samples = Result { try SampleHistory.all() }
    private static let rounds = ProcessInfo.processInfo.environment["TERN_MUTANTS"].flatMap {
        Int($0)
    }

    @Test func `the stored histories hold`() throws {
        for sample in try Self.samples.get() {
            let evaluation = try #require(try sample.evaluation())
            #expect(evaluation.status == .holds, "\(sample.name): \(evaluation.outcome)")
        }
    }

    @Test func `the manual lists every blind spot`() throws {
        let file = SampleHistory.root.appending(path: "docs/lab/checkers.md")
        let page = try String(contentsOf: file, encoding: .utf8)
        let missing = try Survivor.all().filter {
            $0.group == .blind && !page.contains("| \($0.reason) |")
        }
        #expect(missing.map(\.reason) == [])
    }

    @Test func `every mutant is caught, legal or a known blind spot`() async throws {
        let (samples, survivors) = (try Self.samples.get(), try Survivor.all())
        let mutator = Mutator(samples)
        var groups: [String: [(sample: Int, mutant: Mutator.Mutant)]] = [:]
        for (index, sample) in samples.enumerated() {
            for mutant in mutator.mutants(of: sample) {
                groups["\(sample.name) \(mutant.kind)", default: []].append((index, mutant))
            }
        }
        #expect(groups.count > 1_000)
        var random = SeededRandom(seed: UInt64(Self.rounds ?? 0))
        try await withThrowingDiscardingTaskGroup { tasks in
            for (kind, var candidates) in groups.sorted(by: { $0.key < $1.key }) {
                for _ in 0..<min(Self.rounds ?? 1, candidates.count) {
                    let (index, mutant) = candidates.remove(at: random.below(candidates.count))
                    let choice = Choice(kind: kind, line: mutant.line, edits: mutant.edits())
                    tasks.addTask { try Self.check(choice, of: samples[index], survivors) }
                }
            }
        }
    }

    private static func check(
        _ mutant: Choice,
        of sample: SampleHistory,
        _ survivors: [Survivor]
    ) throws {
        let kind = mutant.kind
        let group = survivors.first { $0.matches(kind) }?.group
        // Either verdict can be right for these, so only the long run tries them, for crashes.
        if group == .possible || group == .blind, Self.rounds == nil { return }
        let evaluation = try sample.evaluation(replacing: mutant.edits)
        let status = evaluation?.status ?? .violated
        let place = "\(kind), line \(mutant.line + 1)"
        if group == .legal, status == .violated {
            Issue.record(
                "false alarm: \(place): \(evaluation?.outcome.violations.first?.detail ?? "")"
            )
        }
        // Missing messages prove no violation, so it is enough that the run does not hold.
        let isLoss = kind.hasSuffix("message dropped") || kind.hasSuffix("message silenced")
        // A run may close a watch before its last message, which is the blind spot at the end of a watch.
        let events = sample.messages.filter { $0.kind == "watch.events" && $0.line >= mutant.line }
            .map { [$0.value["process"], $0.value["watch"]] }
        if kind.hasPrefix("lease watch.events"), isLoss,
            events.count(where: { $0 == events.first }) == 1
        {
            return
        }
        if group == nil, isLoss ? status == .holds : status != .violated {
            Issue.record("not caught and not classified: \(place): \(status)")
        }
    }
}
