import Checkers
import Experiments
import Faults
import Foundation
import Histories
import LabEvents
import Reports
import Runs
import Simulations
import Simulator
import TestSupport
import Testing
import Timelines
import Verdicts

@Suite struct SimulationReportTests {
    private static func options(_ change: (inout SwarmOptions) -> Void) -> SwarmOptions {
        var options = SwarmOptions(calm: 1)
        options.faultPhase = 8_000_000_000
        options.operations = 200
        options.recordsWorld = true
        change(&options)
        return options
    }

    private func report(_ change: (inout SwarmOptions) -> Void) throws -> RunReport {
        let temporary = try TemporaryDirectory()
        let directory = RunDirectory(existing: temporary.path)
        let result = Simulation.run(Self.options(change))
        let report = try result.write(to: directory, arguments: ["--voters", "3"])
        // Whoever opens the directory later is told the same.
        let again = try RunFiles(path: temporary.path).report()
        #expect(again.sentence == report.sentence)
        return report
    }

    @Test func `a simulated run is told like any other`() throws {
        let report = try self.report { options in
            options.loss = 0.05
            options.nemesis = .init(
                choices: [.init(.isolate, weight: 1), .init(.kill, weight: 1)],
                interval: 1_500_000_000...1_600_000_000,
                duration: 1_000_000_000...1_100_000_000,
                quiet: 0
            )
        }
        #expect(report.status == .holds)
        #expect(!report.faults.isEmpty)
        #expect(report.faults.allSatisfy { $0.effectiveEnd != nil && !$0.resolved.isEmpty })
        #expect(report.timeline.leaders.contains { !$0.member.isEmpty && $0.term > 0 })
        #expect(report.timeline.members.map(\.name) == ["n1", "n2", "n3"])
        let page = report.text(as: .html)
        #expect(page.contains("tern sim --seed 1 --voters 3"))
        #expect(page.contains("Messages between members"))
        #expect(page.contains("; arrived after "))
        #expect(page.contains("messages between members, around the "))
        #expect(report.history.events.contains { $0.name == "message" && $0["lost"] != nil })
    }

    private static func breakReads(_ options: inout SwarmOptions) {
        options.sabotage = .staleReads
        options.nemesis = .init(
            choices: [.init(.isolate, weight: 1)],
            interval: 500_000_000...600_000_000,
            duration: 800_000_000...900_000_000,
            quiet: 0
        )
    }

    @Test func `what is said of a broken property begins with one short plain sentence`() throws {
        let result = Simulation.run(Self.options(Self.breakReads))
        #expect(result.status == .violated)
        let text = SimulationText.report(result)
        let finding = try #require(result.evaluation?.outcome.violations.first)
        let (sentence, detail) = ("Violated: \(finding.sentence)", "  \(finding.detail)")
        #expect(sentence.split(separator: " ").count <= 26)
        // Both wrap at 80 columns, and each starts a line of its own.
        let patterns = [sentence, detail].map { line in
            let indent = String(line.prefix { $0 == " " })
            let words = line.split(separator: " ").map {
                NSRegularExpression.escapedPattern(for: String($0))
            }
            return indent + words.joined(separator: "(?: |\n\(indent)  )") + "\n"
        }
        let start = try #require(
            text.range(of: "^" + patterns.joined(), options: .regularExpression),
            "\(text)"
        )
        #expect(text[start].split(separator: "\n").allSatisfy { $0.count <= 80 })
    }

    @Test func `a run that does not tell ends as its directory is judged`() throws {
        var result = Simulation.run(Self.options { _ in })
        #expect(result.status == .holds)
        result.history.events.append(Undecided(.environment, "It rained.").event(at: result.time))
        result.evaluation = RunEvaluation(of: result.history, against: result.expectations)
        #expect(result.status == .inconclusive)
        #expect(SimulationText.report(result).hasSuffix("\n  It rained."))
        let directory = try TemporaryDirectory()
        let report = try result.write(to: RunDirectory(existing: directory.path))
        #expect(report.status == result.status)
    }

    @Test func `a broken property is the first violation`() throws {
        let report = try self.report(Self.breakReads)
        #expect(report.status == .violated)
        #expect(report.outcome.violations.first?.name == "stale-read")
        #expect(report.outcome.violations.first?.witness.isEmpty == false)
        #expect(report.text(as: .html).contains("before the first violation."))
    }
}
