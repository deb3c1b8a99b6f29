import Checkers
import Histories
import Reports
import Results
import ResultText
package import Simulator
import TerminalText
import Verdicts

package enum SimulationText {
    /// What came of a run, with everything that a broken property needs to be looked into.
    ///
    /// - Parameters:
    ///   - result: The run.
    ///   - arguments: What its command line said besides the seed.
    /// - Returns: A summary, with the reasons if the run is undecided. A violation comes first.
    package static func report(_ result: SimulationResult, arguments: [String] = []) -> String {
        guard let violation = result.violation else {
            let doubts = result.evaluation?.outcome.undecided.map(\.sentence) ?? []
            return self.text(self.summary(result) + doubts.map { "  \($0)" })
        }
        let finding = result.evaluation?.outcome.violations.first
        var lines = ["Violated: \(finding?.sentence ?? violation.property.breach)"]
        let detail = finding?.detail ?? violation.sentence
        if !detail.isEmpty { lines.append("  \(detail)") }
        if let evaluation = result.evaluation, let finding {
            let words = VerdictText(history: result.history, checks: evaluation.checks)
            lines += words.witnesses(finding.witness) + evaluation.result.furtherViolations
        }
        var broken = violation.property.rawValue
        if let kind = finding?.name, kind != broken { broken += " (\(kind))" }
        lines.append("  property: \(broken) at \(SimulatedTime.text(violation.time))")
        lines.append("")
        lines += self.summary(result)
        lines.append("")
        lines.append("options:")
        lines += result.options.fields.map { "  \($0.name): \($0.value)" }
        if !result.trace.isEmpty {
            lines.append("")
            lines.append("last events and member states:")
            lines += result.trace.map { "  \($0)" }
        }
        lines.append("")
        // The command is not wrapped, so that it can be copied.
        return self.text(lines) + "\nreplay: " + self.command(result.options.seed, arguments)
    }

    /// The command that replays a seed.
    package static func command(_ seed: UInt64, _ arguments: [String]) -> String {
        (["tern", "sim", "--seed", "\(seed)"] + arguments).joined(separator: " ")
    }

    package static func options(_ options: SwarmOptions) -> String {
        self.text(options.fields.map { "\($0.name): \($0.value)" })
    }

    /// The verdict and the digest, then the size of the run.
    private static func summary(_ result: SimulationResult) -> [String] {
        let operations = result.history.operations
        let ok = operations.count { $0.outcome == .ok }
        let info = operations.count { $0.outcome == .info }
        let held = result.isUndecided ? "undecided" : "holds"
        let verdict = result.violation.map { "violated \($0.property.rawValue)" } ?? held
        return [
            "seed \(result.options.seed): \(verdict); digest \(self.hexadecimal(result.digest))",
            "  \(SimulatedTime.text(result.time)) simulated, \(result.events) events,"
                + " \(operations.count) operations (\(ok) ok, \(info) unknown)",
        ]
    }

    private static func text(_ lines: [String]) -> String {
        TextWrap.wrapped(lines.joined(separator: "\n"))
    }

    /// Sixteen digits.
    package static func hexadecimal(_ digest: UInt64) -> String {
        let digits = String(digest, radix: 16)
        return String(repeating: "0", count: 16 - digits.count) + digits
    }
}

extension SimulationBatch.Summary {
    /// The counts so far, in one line.
    ///
    /// `scripts/simulate` matches its beginning.
    package var progress: String {
        "\(self.seeds) seeds, \(self.operations) operations, \(self.undecided) undecided,"
            + " \(self.failures.count) failed"
    }

    /// The counts, and the speed in a second line.
    package var text: String {
        "\(self.progress)\n\(self.simulated / 1_000_000_000) simulated seconds,"
            + " \(Int(self.rate.rounded())) per second of CPU time"
    }
}
