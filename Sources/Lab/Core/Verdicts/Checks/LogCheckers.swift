package import Histories
package import LabEvents
import Timelines

/// Whether no member logged one of some texts.
struct ForbiddenLogChecker: Checker {
    let name = CheckName.forbiddenLogs
    let texts: [LogText]

    func check(_ analysis: RunAnalysis) -> ExpectationResult {
        let matches = analysis.history.events(of: LogMatchEvent.self)
        if let (time, match) = matches.first(where: { self.texts.contains($0.event.text) }) {
            let log = "logs/\(match.member).log"
            return .violated(
                "\(match.member) logged \(match.text.phrase) at \(analysis.clock.moment(time)).",
                witness: match.line.map { "In \(log): \($0.escapingControls)" }
                    ?? "The line is in \(log)."
            )
        }
        guard let search = analysis.history.events(of: LogSearchEvent.self).first?.event else {
            return .undecided("The history has no search of the members' logs.")
        }
        if let skip = analysis.history.firstSkip(among: self.texts) {
            return .undecided(skip.sentence)
        }
        guard search.incomplete.isEmpty else {
            let names = search.incomplete.joined(separator: ", ")
            return .undecided(
                "The lab could not read all lines of \(names), which may have had a forbidden text."
            )
        }
        return .met([Evidence(search.lines, "line", ifNone: "The members logged no line.")])
    }
}

/// Whether each of some texts was logged between the start of the load and the end of the run.
///
/// A missing one shows only that the run did not reach its subject.
struct RequiredLogChecker: Checker {
    let name = CheckName.requiredLogs
    let texts: [LogText]

    func check(_ analysis: RunAnalysis) -> ExpectationResult {
        let missing = analysis.history.unlogged(among: self.texts)
        guard !missing.isEmpty else { return .met([Evidence(self.texts.count, "text")]) }
        if let skip = analysis.history.firstSkip(among: missing) {
            return .undecided(skip.sentence)
        }
        let list = missing.map(\.phrase).joined(separator: " or ")
        let matches = analysis.history.events(of: LogMatchEvent.self)
        let wasLoggedOutside = matches.contains { missing.contains($0.event.text) }
        let time = wasLoggedOutside ? " after the load began and before the run ended" : ""
        return .undecided(
            "No member was seen to log \(list)\(time), so the run may not have tested what it should."
        )
    }
}

extension History {
    /// The texts that no member was seen to log from the start of the load to the last phase or operation.
    ///
    /// Later lines may come from the lab's shutdown of the members.
    package func unlogged(among texts: [LogText]) -> [LogText] {
        let phases = self.events(of: RunPhase.self)
        guard let load = phases.first(where: { $0.event == .load }) else { return texts }
        let end = self.operations.reduce(phases.last?.time ?? load.time) {
            max($0, $1.isOpen ? $1.call : $1.completion)
        }
        let matches = self.events(of: LogMatchEvent.self).filter {
            $0.time >= load.time && $0.time <= end
        }
        let seen = Set(matches.map(\.event.text))
        return texts.filter { !seen.contains($0) }
    }

    fileprivate func firstSkip(among texts: [LogText]) -> LogSkipEvent? {
        self.events(of: LogSkipEvent.self).first { texts.contains($0.event.pattern) }?.event
    }
}

extension LogSkipEvent {
    fileprivate var sentence: String {
        let problem =
            "The lab could not match \(self.pattern.quoted) with all lines of \(self.member)"
        return switch self.cause {
        case .cost:
            "\(problem), because that took too much time or memory. Simplify the pattern: avoid a leading .* and nested repetitions."
        case .longLine:
            "\(problem), because one is longer than 1 MiB. Use a plain text in place of the pattern."
        }
    }
}
