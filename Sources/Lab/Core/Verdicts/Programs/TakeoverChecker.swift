import Faults
import Histories
import LabEvents
package import Timelines

/// Checks that the user's program had a working holder after each fault.
///
/// A missing one is no violation, because a longer wait might have been enough.
struct TakeoverChecker: Checker {
    let name = CheckName.takeovers
    /// The user's limit in nanoseconds, which may allow more time than the lab would wait.
    let limit: Int64?

    func check(_ analysis: RunAnalysis) -> ExpectationResult {
        let (program, holders) = (analysis.program, analysis.program.holders)
        if let doubt = self.unknownHolder(in: analysis) { return .undecided(doubt) }
        let patience = max(holders.patience, self.limit ?? 0)
        let failure = program.takeovers.first { $0.bounds.most ?? .max > patience }
        if let takeover = failure?.takeover {
            if takeover.resource == nil,
                holders.election?.wasUnwatched(during: takeover.time) == true
            {
                return .undecided(
                    "The lab could not watch the election after \(takeover.fault.title), because the store did not answer it."
                )
            }
            let time =
                takeover.waited < 1_000_000_000
                ? "" : " in the \(SpanText.rounded(takeover.waited))"
            return self.noRecovery(
                "No instance took over\(time) after \(takeover.fault.title).",
                analysis.obstacle(to: takeover)
            )
        }
        if holders.lacksFinalHolder {
            return self.noRecovery(
                "Your program had no working holder after the last fault.",
                analysis.obstacle(inElectionAt: analysis.duration)
            )
        }
        if holders.lacksFinalAction {
            return self.noRecovery("Your program did not act after the last fault.", nil)
        }
        let missed = analysis.faults.first {
            $0.fault.targets == [.holder] && $0.fault.disablesInstances
        }
        if let missed, !holders.takeovers.contains(where: { $0.fault.fault.targets == [.holder] }) {
            return .undecided(
                "No takeover was tested, because \(missed.title) came when that instance was not the holder. Let it hold its lock for longer."
            )
        }
        return .met(program.holderEvidence)
    }

    private func noRecovery(_ sentence: String, _ cause: String?) -> ExpectationResult {
        .undecided(
            Undecided(.noRecovery, [sentence, cause].compactMap(\.self).joined(separator: " "))
        )
    }

    /// A sentence if the election never had a known holder, or had an unknown one at a fault on an instance.
    private func unknownHolder(in analysis: RunAnalysis) -> String? {
        guard let election = analysis.program.holders.election else { return nil }
        let isUnknownAtFault = analysis.faults.contains { fault in
            let event = election.state(at: fault.requestedStart)?.event
            return fault.touches(analysis.program.instances) && event?.state == .held
                && event?.instance == nil
        }
        let clause = election.doubt ?? (isUnknownAtFault ? election.unknownHolder : nil)
        return clause.map { "The election could not be checked, because \($0)." }
    }
}

extension ObservedElection {
    /// A clause that says why no holder is known; nil if one is.
    package var doubt: String? {
        guard self.hasKey else { return "no key appeared at \"\(self.key)\" or below it" }
        return self.states.allSatisfy { $0.event.instance == nil } ? self.unknownHolder : nil
    }

    /// Whether the watch was lost for most of a period; the last state is the end of the watch.
    fileprivate func wasUnwatched(during time: Range<Int64>) -> Bool {
        let lost = self.states.dropLast().filter { $0.event.state == .unknown }.map(\.time)
        return lost.parts(of: time).length * 2 > time.count
    }

    fileprivate var unknownHolder: String {
        "the lab cannot tell which instance holds \"\(self.key)\"; put $TERN_INSTANCE into the key's value,"
            + " or let the program use only $ETCDCTL_ENDPOINTS, without TLS"
    }
}

extension ProgramTimeline {
    /// What the checks of takeovers have examined.
    var holderEvidence: [Evidence] {
        let elected = self.holders.election?.tenures.map(\.instance) ?? []
        let acting = self.events.lazy.filter { $0.kind == .act }.map(\.instance)
        return [
            Evidence(self.handovers, "takeover"), Evidence(Set(elected + acting).count, "holder"),
        ]
    }

    /// The number of faults after which another instance took over.
    var handovers: Int {
        let changes = self.holders.takeovers.filter {
            $0.successor != nil && $0.successor != $0.holder
        }
        return Set(changes.map(\.fault.id)).count
    }
}

extension RunAnalysis {
    /// A sentence on what the lab saw during a takeover that was too long; nil if it saw nothing.
    func obstacle(to takeover: Takeover) -> String? {
        let end = takeover.time.upperBound
        let exits = self.program.lastEnds.filter { $0.kind == .exited && $0.time < end }
        if exits.count == self.program.instances.count {
            return
                "All instances had exited; if they rely on a restart, give the program the key restart."
        }
        if let resource = takeover.resource {
            return "No other instance acted on \"\(resource)\" in that time."
        }
        if let elected = takeover.elected, end - elected.time.lowerBound > takeover.time.count / 2 {
            return
                "\(elected.instance) was elected at \(self.clock.moment(elected.time.lowerBound)), but did not act in time."
        }
        let counted = takeover.idle.gaps(in: takeover.time)
        let longest = self.program.holders.election?.states.overlapping(takeover.time)
            .max { counted.parts(of: $0.time).length < counted.parts(of: $1.time).length }
        return longest.flatMap { self.obstacle(inElectionAt: $0.time.lowerBound) }
    }

    /// A sentence on the state of the watched election.
    fileprivate func obstacle(inElectionAt time: Int64) -> String? {
        guard let election = self.program.holders.election,
            let event = election.state(at: time)?.event
        else { return nil }
        guard event.state == .held else {
            return
                "\"\(election.key)\" had no key from \(self.clock.moment(event.time)), and no instance campaigned again."
        }
        let owner = "The key of \(event.instance ?? "an unknown instance") at \"\(election.key)\""
        return event.lease == nil
            ? "\(owner) has no lease, so it outlives its holder." : "\(owner) had not expired."
    }
}
