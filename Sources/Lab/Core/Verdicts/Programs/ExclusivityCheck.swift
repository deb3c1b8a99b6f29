package import Histories
package import Faults
package import LabEvents
import Timelines

/// Checks that no holder of a resource acts after a later holder has acted.
///
/// Sequence numbers order actions exactly, and fencing tokens order claims. Without numbers, an event
/// lies in an interval that ends with the arrival of its line, and only disjoint intervals are ordered.
package struct ExclusivityCheck: Checker, Sendable {
    package struct Action: Sendable, Hashable {
        package var claim: ProgramEvent
        package var act: ProgramEvent
    }

    /// The time after a heal in which delayed lines may still arrive, in nanoseconds.
    private static let healGrace: Int64 = 2_000_000_000
    /// The time within which lines that were delayed together arrive, in nanoseconds.
    private static let burst: Int64 = 500_000_000

    /// The action of the later holder, and then that of the earlier one; empty without a violation.
    package private(set) var witness: [Action] = []
    private var doubts: [String] = []
    private let faults: [FaultRecord]
    private let clock: LoadClock
    private var counts = (claims: 0, actions: 0)
    /// Each instance's lines that are unreadable, or that may be joined to other output.
    private var doubtfulLines: [String: [ProgramEvent]] = [:]
    /// Whether the program need not print lines, because the lab has watched its election.
    private let isOptional: Bool
    /// Whether two instances have acted on one resource.
    package private(set) var hasSecondHolder = false

    package init(
        _ events: [ProgramEvent],
        faults: [FaultRecord],
        clock: LoadClock,
        isOptional: Bool = false
    ) {
        self.clock = clock
        self.faults = faults
        self.isOptional = isOptional
        var previous: [String: ProgramEvent] = [:]
        for event in events {
            let last = previous.updateValue(event, forKey: event.instance)
            if event.kind == .malformed {
                if self.doubts.isEmpty, event.names([.claim, .act, .release]) {
                    self.doubts.append(event.complaint)
                }
                self.doubtfulLines[event.instance, default: []].append(event)
            } else if event.kind == .emptyLine, let last, [.claim, .act].contains(last.kind) {
                self.doubtfulLines[event.instance, default: []].append(last)
            }
        }
        let instances = Set(events.map(\.instance))
        let delays = faults.map { Delay(fault: $0, instances: $0.hit.filter(instances.contains)) }
        let lines = events.filter { $0.kind == .claim || $0.kind == .act }
        for (name, lines) in Dictionary(grouping: lines, by: \.text).sorted(by: { $0.key < $1.key })
        {
            self.check(name, lines, delays)
        }
    }

    /// Whether a second holder is all that it lacks to hold.
    package var lacksOnlySecondHolder: Bool {
        self.counts.actions > 0 && !self.hasSecondHolder && self.doubts.isEmpty
            && self.witness.isEmpty
    }

    package var violation: Violation? {
        guard let later = self.witness.first, let earlier = self.witness.last else { return nil }
        return Violation(
            .exclusive,
            sentence:
                "\(earlier.act.instance) acted on \"\(earlier.act.text)\" after the later holder"
                + " \(later.act.instance) had acted.",
            detail: self.account(earlier, later)
        )
    }

    /// The claims and the earlier holder's last fault in order of time, and then both actions.
    private func account(_ earlier: Action, _ later: Action) -> String {
        var steps = [earlier.claim, later.claim].map { claim in
            let token = claim.number.map { " (token \($0))" } ?? ""
            return (
                time: claim.time,
                text: "\(claim.instance) claimed it at \(self.clock.moment(claim.time))\(token)."
            )
        }
        let holder = earlier.act.instance
        let fault = self.faults.last {
            $0.outcome != .ineffective && $0.touches([holder]) && $0.start <= earlier.act.time
                && $0.end ?? .max >= earlier.claim.time
        }
        if let fault {
            let state =
                fault.fault.has(.freezes)
                ? "paused" : "under the fault \(fault.fault.kind.rawValue)"
            let end = fault.requestedEnd.map { " to \(self.clock.moment($0))" } ?? ""
            steps.append(
                (
                    fault.start,
                    "\(holder) was \(state) from \(self.clock.moment(fault.start))\(end)."
                )
            )
        }
        let acts = [later.act, earlier.act].map { act in
            "\(act.instance) acted at \(self.clock.moment(act.time))"
                + (act.number.map { " (sequence number \($0))" } ?? "")
        }
        return steps.sorted { $0.time < $1.time }.map { "\($0.text) " }.joined()
            + "\(acts[0]), and then \(acts[1])."
    }

    var name: CheckName { .exclusive }

    package var result: ExpectationResult {
        self.outcome.named(self.name, expected: self.expected)
    }

    func check(_: RunAnalysis) -> ExpectationResult { self.outcome }

    private var outcome: ExpectationResult {
        let evidence = [
            Evidence(self.counts.actions, "action"), Evidence(self.counts.claims, "claim"),
        ]
        if let finding = self.violation {
            return .violated(finding, evidence: evidence)
        }
        if let doubt = self.doubts.first { return .undecided(doubt, evidence: evidence) }
        if self.isOptional, self.counts == (0, 0) {
            return .notApplicable("the program printed and flushed no \"tern: act\" line")
        }
        guard self.counts.actions > 0 else {
            let remedy =
                self.isOptional
                ? ""
                : " Print and flush that line, or check only the takeovers with --election KEY."
            return .undecided(
                "No instance printed \"tern: act NAME\", so exclusivity could not be checked.\(remedy)",
                evidence: evidence
            )
        }
        guard self.hasSecondHolder else {
            return .undecided(
                "No second instance acted on a resource, so exclusivity was not tested. Run several instances, and let a fault on @holder outlast its lease.",
                evidence: evidence
            )
        }
        return .met(evidence)
    }

    private mutating func check(_ name: String, _ lines: [ProgramEvent], _ delays: [Delay]) {
        let acts = lines.filter { $0.kind == .act }
        self.counts.actions += acts.count
        self.counts.claims += lines.count - acts.count
        if acts.contains(where: { $0.instance != acts[0].instance }) { self.hasSecondHolder = true }
        var lines = lines
        if acts.contains(where: { $0.number == nil }), acts.contains(where: { $0.number != nil }) {
            self.doubts.append("Only some actions on \"\(name)\" have a sequence number.")
            lines.removeAll { $0.kind == .act && $0.number == nil }
        }
        if Set(lines.filter { $0.kind == .claim }.map { $0.number == nil }).count > 1 {
            self.doubts.append("Only some claims of \"\(name)\" have a token.")
        }
        let placed = Self.place(lines, delays)
        if placed.count < lines.count(where: { $0.kind == .act }) {
            self.doubts.append("An instance acted on \"\(name)\" without printing a claim first.")
        }
        if let witness = Self.violation(among: placed) {
            if let line = witness.compactMap(self.doubtfulLine).first {
                self.doubts.append(line.complaint)
            } else if witness[1].act.time < self.witness.last?.act.time ?? .max {
                self.witness = witness
            }
        } else if let late = Self.violation(among: Self.place(lines, []))?.last?.act {
            let unnumbered = lines.filter { $0.number == nil }.map(\.kind)
            let missing = [
                unnumbered.contains(.claim) ? "a TOKEN to each claim line" : nil,
                unnumbered.contains(.act) ? "a SEQUENCE to each act line" : nil,
            ].compactMap(\.self).joined(separator: " and ")
            self.doubts.append(
                "\(late.instance) reported an action on \"\(name)\" at \(self.clock.moment(late.time)), after"
                    + " another holder, but a fault may have delayed a line. Add \(missing) to decide it."
            )
        }
    }

    /// A line from the claim to the action that the lab may have misread, and that would then change their order.
    private func doubtfulLine(of action: Action) -> ProgramEvent? {
        self.doubtfulLines[action.act.instance]?.first {
            action.claim.time <= $0.time && $0.time <= action.act.time
        }
    }

    /// A fault, which may delay the lines of its instances; a fault on the cluster may delay any line.
    private struct Delay {
        var fault: FaultRecord
        var instances: [String]
    }

    /// An action with the possible positions of itself and of its claim.
    private struct Placed {
        var action: Action
        /// Identifies the claim.
        var tenure: Int
        var claim: ClosedRange<Int64>
        var act: ClosedRange<Int64>
    }

    /// The actions that have a claim, ordered by their latest possible positions.
    private static func place(_ lines: [ProgramEvent], _ delays: [Delay]) -> [Placed] {
        let hasTokens = lines.allSatisfy { $0.kind != .claim || $0.number != nil }
        var claims: [String: (index: Int, position: ClosedRange<Int64>)] = [:]
        var arrivals: [String: [Int64]] = [:]
        var placed: [Placed] = []
        for (index, line) in lines.enumerated() {
            let number = line.kind == .act || hasTokens ? line.number : nil
            let previous = arrivals[line.instance].flatMap { times in
                times[..<times.countInFront { $0 < line.time - Self.burst }].last
            }
            let position =
                number.map { $0...$0 }
                ?? Self.interval(of: line, after: previous, delays)
            arrivals[line.instance, default: []].append(line.time)
            let claim = claims[line.instance]
            if line.kind == .claim {
                if number == nil || claim?.position != position {
                    claims[line.instance] = (index, position)
                }
            } else if let claim {
                let action = Action(claim: lines[claim.index], act: line)
                placed.append(
                    Placed(
                        action: action,
                        tenure: claim.index,
                        claim: claim.position,
                        act: position
                    )
                )
            }
        }
        return placed.sorted { $0.act.upperBound < $1.act.upperBound }
    }

    /// The times at which the event of a line may have happened.
    private static func interval(
        of line: ProgramEvent,
        after previous: Int64?,
        _ delays: [Delay]
    ) -> ClosedRange<Int64> {
        var earliest = line.time
        // The latest first, because one fault may take over from another.
        for delay in delays.reversed()
        where (delay.instances.isEmpty || delay.instances.contains(line.instance))
            && earliest - Self.healGrace <= delay.fault.end ?? .max
        {
            earliest = min(earliest, delay.fault.requestedStart)
        }
        return (min(line.time, max(earliest, previous ?? .min)) - Tenure.resolution)...line.time
    }

    /// Finds an action that follows one under a later claim, or one that interrupted its own tenure.
    private static func violation(among actions: [Placed]) -> [Action]? {
        // For each prefix: its first action under the latest claim, and its last action before the tenure changed.
        var prefixes: [(newest: Int, beforeChange: Int?)] = []
        var firstActs: [Int: Int64] = [:]
        for (index, own) in actions.enumerated() {
            let first = firstActs[own.tenure] ?? own.act.upperBound
            firstActs[own.tenure] = first
            let last = actions.countInFront { $0.act.upperBound < own.act.lowerBound } - 1
            if last >= 0 {
                let newest = actions[prefixes[last].newest]
                if newest.claim.lowerBound > own.claim.upperBound {
                    return [newest.action, own.action]
                }
                let other = actions[last].tenure == own.tenure ? prefixes[last].beforeChange : last
                if let other, first < actions[other].act.lowerBound {
                    return [actions[other].action, own.action]
                }
            }
            var prefix = prefixes.last ?? (newest: 0, beforeChange: nil)
            if own.claim.lowerBound > actions[prefix.newest].claim.lowerBound {
                prefix.newest = index
            }
            if index > 0, actions[index - 1].tenure != own.tenure {
                prefix.beforeChange = index - 1
            }
            prefixes.append(prefix)
        }
        return nil
    }
}

extension RunAnalysis {
    package var exclusivity: ExclusivityCheck {
        ExclusivityCheck(
            self.program.events,
            faults: self.faults,
            clock: self.clock,
            isOptional: self.history.election != nil
        )
    }
}
