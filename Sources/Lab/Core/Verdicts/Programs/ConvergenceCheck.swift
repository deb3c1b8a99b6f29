package import Faults
package import Histories
import LabEvents
import Timelines

/// Checks that a program follows the lab's changes to its keys, and registers its keys again.
///
/// Only time without a fault counts, and only while the lab's own reads of the key succeed.
package struct ConvergenceCheck: Checker {
    private struct Exit {
        let instance: String
        let time: Int64
        /// The statements of the instance at that time.
        let subjects: [ProgramKeyState.Subject]
    }

    package static let usualLimit: Int64 = 15_000_000_000

    let name = CheckName.convergesWithin
    /// The longest time without a fault until a statement became true; nil if none was false.
    package let longest: Int64?
    /// The first lag above the limit, and its part without a fault.
    private let excess: (lag: ProgramKeyState.Lag, calm: Range<Int64>)?
    /// An unreadable line that keeps the check from deciding.
    private let doubtfulLine: ProgramEvent?
    private let limit: Int64
    private let evidence: [Evidence]
    /// Whether the program has named any key.
    private let hasKeys: Bool
    /// In order of time for each subject.
    private let lags: [ProgramKeyState.Lag]
    /// The exits of instances that were not started again.
    private let exits: [Exit]

    /// A lag that is still open lasts until `now`.
    package init(_ history: History, faults: [FaultRecord], limit: Int64?, now: Int64 = .min) {
        var state = ProgramKeyState()
        var exits: [Exit] = []
        var kinds: Set<ProgramEvent.Kind> = []
        var unreadable: ProgramEvent?
        let events = history.events.filter {
            [ProgramEvent.eventName, KeyEvent.eventName].contains($0.name)
        }
        for event in events.sorted(by: { $0.time < $1.time }) {
            if let line = ProgramEvent(event) {
                if line.kind == .started { exits.removeAll { $0.instance == line.instance } }
                if line.kind == .exited {
                    let subjects = state.statements.keys.filter { $0.instance == line.instance }
                    exits.append(Exit(instance: line.instance, time: line.time, subjects: subjects))
                }
                state.take(line)
                kinds.insert(line.kind)
                if unreadable == nil, line.names([.value, .registered]) { unreadable = line }
            } else if let key = KeyEvent(event) {
                state.take(key, at: event.time)
            }
        }
        let windows = faults.map { $0.requestedStart..<max($0.requestedStart + 1, $0.end ?? .max) }
            .merged
        let open = state.open.values.filter { $0.time.lowerBound < now }.map { lag in
            var lag = lag
            lag.time = lag.time.lowerBound..<now
            return lag
        }
        self.exits = exits
        self.lags = state.closed + open
        let pieces = self.lags.flatMap { lag in
            windows.gaps(in: lag.time).map { (lag: lag, calm: $0) }
        }
        let limit = limit ?? Self.usualLimit
        self.limit = limit
        let excesses = pieces.filter { $0.calm.count > limit }
        self.excess = excesses.filter { $0.lag.doubtfulLine == nil }.min {
            ($0.calm.lowerBound, $0.lag.subject.instance, $0.lag.subject.key) < (
                $1.calm.lowerBound, $1.lag.subject.instance, $1.lag.subject.key
            )
        }
        self.longest = pieces.filter(\.lag.hasConverged).map { Int64($0.calm.count) }.max()
        let absences = state.closed.filter(\.subject.isRegistration)
        self.evidence = [
            Evidence(
                state.followed.count,
                "followed change",
                ifNone: kinds.contains(.value)
                    ? "No instance was seen to follow a change of its key." : nil
            ),
            Evidence(
                absences.count(where: \.hasConverged),
                "renewed registration",
                ifNone: absences.isEmpty ? nil : "No instance was seen to register its key again."
            ),
        ]
        self.hasKeys = !kinds.isDisjoint(with: [.value, .registered])
        // The line may also have named a key that the lab has therefore not followed.
        self.doubtfulLine =
            unreadable
            ?? excesses.compactMap(\.lag.doubtfulLine).min {
                ($0.time, $0.instance) < ($1.time, $1.instance)
            }
    }

    package var isViolated: Bool { self.excess != nil }

    var expected: ExpectationResult.Limit { .time(self.limit) }

    func check(_ analysis: RunAnalysis) -> ExpectationResult {
        if self.excess == nil, let line = self.doubtfulLine {
            return .undecided(line.complaint, evidence: self.evidence)
        }
        guard self.hasKeys else {
            return .notApplicable("no instance printed \"tern: value\" or \"tern: registered\"")
        }
        guard let (lag, calm) = self.excess else {
            if let doubt = self.earlyExit(in: analysis) {
                return .undecided(doubt, evidence: self.evidence)
            }
            guard self.evidence.contains(where: { $0.count > 0 || $0.ifNone != nil }) else {
                return .notApplicable("no registered key was ever missing")
            }
            return .met(self.evidence, observed: self.observed(Bounds(exactly: self.longest ?? 0)))
        }
        let (subject, clock) = (lag.subject, analysis.clock)
        let state =
            subject.isRegistration
            ? "The key was missing from \(clock.moment(lag.time.lowerBound))."
            : "The key \(lag.stored.isEmpty ? "had changed" : "had the value \"\(lag.stored)\"") from \(clock.moment(lag.time.lowerBound)), but \(subject.instance) still reported \(lag.reported.isEmpty ? "none" : "\"\(lag.reported.prefix(80))\"")."
        let cause = self.origin(of: lag, in: analysis)
        let length = Int64(calm.count)
        return .violated(
            subject.isRegistration
                ? "\(subject.instance) did not register \"\(subject.key)\" again within \(SpanText.print(self.limit))."
                : "\(subject.instance) missed a change of \"\(subject.key)\" for over \(SpanText.print(self.limit)).",
            witness:
                "\(state) There was no fault from \(clock.moment(calm.lowerBound)) to \(clock.moment(calm.upperBound)).\(cause)",
            observed: self.observed(Bounds(least: length, most: lag.hasConverged ? length : nil)),
            evidence: self.evidence
        )
    }

    private func observed(_ time: Bounds) -> ExpectationResult.Observation {
        .time(time, TimeResolution.fine.limited(by: [self.limit]))
    }

    /// A sentence about an instance that exited before it could show its recovery from the last fault.
    private func earlyExit(in analysis: RunAnalysis) -> String? {
        guard let heal = analysis.faults.map({ $0.end ?? analysis.duration }).max() else {
            return nil
        }
        let loadEnd = analysis.history.events(of: LoadEndEvent.self).last?.time ?? .max
        let recoveries = self.lags.filter(\.hasConverged).filter {
            // A value from before the heal may have been on its way already.
            heal < ($0.subject.isRegistration ? $0.time.upperBound : $0.time.lowerBound)
        }
        let recovered = Set(recoveries.map(\.subject))
        let exit = self.exits.filter { $0.time - heal < self.limit }.first { exit in
            let isBehind = self.lags.contains { lag in
                exit.subjects.contains(lag.subject) && !recovered.contains(lag.subject)
                    && !lag.hasConverged && lag.time.upperBound == exit.time
            }
            let lacksEvidence = !exit.subjects.isEmpty && recovered.isDisjoint(with: exit.subjects)
            return isBehind || (exit.time < loadEnd && lacksEvidence)
        }
        return exit.map {
            "\($0.instance) exited at \(analysis.clock.moment($0.time)), before it was seen to recover from the last fault."
        }
    }

    /// A sentence, after a space, about the fault at which an instance fell behind; empty if there is none.
    private func origin(of lag: ProgramKeyState.Lag, in analysis: RunAnalysis) -> String {
        let instance = lag.subject.instance
        let start =
            analysis.program.events.last {
                $0.instance == instance && $0.kind == .started && $0.time <= lag.time.lowerBound
            }?.time ?? .min
        // A failed read or a restore ends one lag and begins the next, although the instance stays behind.
        let earlier = self.lags.filter {
            $0.subject == lag.subject && (start..<lag.time.lowerBound).contains($0.time.lowerBound)
        }
        let since = (earlier.reversed().prefix { !$0.hasConverged }.last ?? lag).time.lowerBound
        let behind = " \(instance) fell behind at \(analysis.clock.moment(since))"
        // The missed change may be the last one before a fault, or the first one after it.
        let margin: Int64 = 500_000_000
        let begun = analysis.faults.filter { $0.requestedStart <= since + margin }
        let active = begun.filter { since - margin <= $0.window(until: .max).upperBound }
        if !active.isEmpty {
            return "\(behind), at the time of \(active.map(\.title).joined(separator: " and "))."
        }
        if lag.subject.isRegistration {
            return " The lab revokes the lease of each registered key once."
        }
        return begun.last.map { "\(behind), after \($0.title)." } ?? ""
    }
}
