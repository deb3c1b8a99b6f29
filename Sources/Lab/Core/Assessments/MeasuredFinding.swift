import Histories
import Faults
import LabEvents
import TerminalText
import Timelines
import Verdicts

/// A statement that follows from the measurements or counts of a run, and is no violation.
package struct MeasuredFinding: Sendable, Hashable {
    package enum Kind: String, Sendable {
        case lostWrites, noSync, memberQuorum, zoneQuorum, zoneTolerance, alarm, containerKill
        case lostLease, expiredLease, keptLease, componentExit, noController, apiFailures
        case externalPause, electionsWithoutFault, repeatedElections, outagesWithoutFault,
            longestOutage, roundTrip, serviceLeader
    }

    package let kind: Kind
    package let sentence: String

    /// Whether it only points at figures that the table of faults has.
    package var repeatsTable: Bool { [.longestOutage, .repeatedElections].contains(self.kind) }

    private init(_ kind: Kind, _ sentence: String) {
        self.kind = kind
        self.sentence = sentence
    }

    static func all(of evaluation: RunEvaluation, _ overview: RunOverview) -> [Self] {
        let analysis = evaluation.analysis
        var all: [Self] = []
        if let count = evaluation.missingWrites, count.total > 0 {
            all.append(
                Self(
                    .lostWrites,
                    "The final reads miss \(count.words)."
                )
            )
        }
        if analysis.setup.skipsSyncs {
            all.append(
                Self(
                    .noSync,
                    "With unsafe-no-fsync, the members do not sync the writes that they acknowledge."
                )
            )
        }
        if !overview.steps.isEmpty, let sentence = analysis.lackOfTolerance {
            all.append(Self(.memberQuorum, sentence))
        }
        all += Self.externalPauses(analysis) + Self.containerKills(analysis) + Self.zones(analysis)
        all += Self.alarms(overview.samples, analysis.clock)
        all += overview.components.flatMap { Self.component($0, analysis) }
        if let gap = overview.controllerGaps.max(by: { $0.time.count < $1.time.count }) {
            all.append(
                Self(
                    .noController,
                    "No controller-manager was active for \(gap.text), from \(analysis.clock.moment(gap.time.lowerBound))."
                )
            )
        }
        all += Self.apiFailures(analysis) + Self.serviceLeaders(analysis)
        // The faults of a cluster that the lab only observes are unknown.
        if analysis.availability == nil {
            all += Self.elections(analysis) + Self.outages(evaluation)
        }
        return all + overview.roundTrips.compactMap(Self.deviation)
    }

    private static func externalPauses(_ analysis: RunAnalysis) -> [Self] {
        let pauses = analysis.history.events(of: MemberStateEvent.self).filter {
            $0.event.state == .paused && $0.event.isExternal
        }
        return Dictionary(grouping: pauses, by: \.event.member).sorted { $0.key < $1.key }.map {
            member,
            own in
            let count = own.count > 1 ? "\(Figures.count(own.count)) times, first " : ""
            return Self(
                .externalPause,
                "A signal from outside the lab froze \(member) \(count)at \(analysis.clock.moment(own[0].time))."
            )
        }
    }

    /// The changes of the leader in further services, which the tables of the first one do not show.
    private static func serviceLeaders(_ analysis: RunAnalysis) -> [Self] {
        let voters = Set(analysis.timeline.voters.flatMap(\.members))
        let claims = analysis.claims.all.filter {
            !$0.service.isEmpty && !voters.contains($0.member)
        }
        return Dictionary(grouping: claims, by: \.service).sorted { $0.key < $1.key }.compactMap {
            service,
            own in
            let changes = zip(own, own.dropFirst()).filter { $0.member != $1.member }.map {
                "\($1.member) at \(analysis.clock.moment($1.since))"
            }
            guard !changes.isEmpty else { return nil }
            let more = changes.count > 5 ? ", and others" : ""
            return Self(
                .serviceLeader,
                "In \(service), \(own[0].member) led first, and the role was then claimed by \(changes.prefix(5).joined(separator: ", "))\(more)."
            )
        }
    }

    private static func containerKills(_ analysis: RunAnalysis) -> [Self] {
        let kills = analysis.history.events(of: ContainerEvent.self).compactMap { time, event in
            event.cause.map { (time: time, phrase: "\(event.member) was killed \($0)") }
        }
        return Dictionary(grouping: kills, by: \.phrase).sorted { $0.key < $1.key }.map {
            phrase,
            own in
            let count = own.count > 1 ? "\(Figures.count(own.count)) times, first " : ""
            return Self(
                .containerKill,
                "\(phrase) \(count)at \(analysis.clock.moment(own[0].time))."
            )
        }
    }

    private static func zones(_ analysis: RunAnalysis) -> [Self] {
        guard analysis.timeline.hasQuorums else { return [] }
        let (voters, zones, critical) = (
            analysis.initialVoters, analysis.zoneVoters, analysis.criticalZones
        )
        if critical.isEmpty, let most = zones.map(\.voters).max(), most > 0,
            zones.map(\.voters).reduce(0, +) == voters.count
        {
            return [
                Self(
                    .zoneTolerance,
                    "Losing any one zone leaves a quorum: none has more than \(most) of \(voters.count) voters."
                )
            ]
        }
        return critical.map {
            Self(
                .zoneQuorum,
                "Losing zone \($0.name) loses the quorum: it has \($0.voters) of \(Figures.quantity(voters.count, "voter"))."
            )
        }
    }

    private static func alarms(
        _ samples: [(time: Int64, event: SampleEvent)],
        _ clock: LoadClock
    ) -> [Self] {
        Set(samples.flatMap(\.event.alarms)).sorted().map { alarm in
            let own = samples.filter { $0.event.alarms.contains(alarm) }
            let members = Set(own.map(\.event.member)).sorted().joined(separator: ", ")
            return Self(
                .alarm,
                "\(members) reported the alarm \(alarm) in periodic samples, first at \(clock.moment(own[0].time))"
                    + " and last at \(clock.moment(own[own.count - 1].time))."
            )
        }
    }

    private static func component(_ component: ComponentTimeline, _ analysis: RunAnalysis) -> [Self]
    {
        let clock = analysis.clock
        func times(_ change: ComponentEvent.Change) -> String? {
            let count = component.count(change)
            return component.changes.first { $0.change == change }.map {
                (count > 1 ? "\(Figures.count(count)) times, first " : "")
                    + "at \(clock.moment($0.time))"
            }
        }
        let name = component.name
        if component.holdsLease == true, !component.mayHaveExpired,
            component.changes.allSatisfy({ $0.change == .acquiredLease })
        {
            return [Self(.keptLease, "\(name) kept its lease.")]
        }
        let expiry = component.expiries.max { $0.count < $1.count }.map {
            Self(
                .expiredLease,
                "The lease of \(name) expired while it was frozen for \(SpanText.rounded(Int64($0.count)))."
                    + (analysis.setup.managerCount == 1
                        ? " A second instance would have taken over." : "")
            )
        }
        return [
            expiry,
            times(.lostLease).map { Self(.lostLease, "\(name) lost its lease and exited \($0).") },
            times(.exited).map { Self(.componentExit, "\(name) exited by itself \($0).") },
        ].compactMap(\.self)
    }

    /// For each apiserver, the worst of the faults that spared it and left a quorum.
    private static func apiFailures(_ analysis: RunAnalysis) -> [Self] {
        analysis.setup.apiservers.compactMap { name in
            let counts = analysis.outages.filter {
                !analysis.faults[$0.fault].touches([name])
                    && !analysis.majority.gaps.contains(where: $0.window.overlaps)
            }.compactMap { row in
                row.lateFailedRequests?.members[name].map { (fault: row.fault, count: $0) }
            }
            guard let worst = counts.max(by: { $0.count.share < $1.count.share }),
                worst.count.failed > 0
            else { return nil }
            let isBusy = analysis.lateness.isOverloaded(
                during: analysis.outages[worst.fault].window
            )
            return Self(
                .apiFailures,
                "\(name) still failed \(worst.count.text) of its requests after the first 5 s of \(analysis.faults[worst.fault].rowTitle)."
                    + (isBusy ? " This machine was busy, which may have added to that." : "")
            )
        }
    }

    private static func elections(_ analysis: RunAnalysis) -> [Self] {
        let counts = Dictionary(grouping: analysis.elections.filter(\.isClosed), by: \.fault)
            .mapValues(\.count)
        var all: [Self] = []
        if let count = counts[nil] {
            all.append(
                Self(
                    .electionsWithoutFault,
                    "The cluster held \(Figures.quantity(count, "election")) while no step on the cluster was active or recovering."
                )
            )
        }
        // A rolling operation may meet several leaders.
        let repeated = analysis.faults.indices.filter {
            !analysis.faults[$0].fault.isInstant && counts[$0, default: 0] > 1
        }
        if let first = repeated.first {
            let more =
                repeated.count > 1
                ? ", and more than one followed \(Figures.quantity(repeated.count - 1, "other fault"))"
                : ""
            all.append(
                Self(
                    .repeatedElections,
                    "\(counts[first, default: 0]) elections followed \(analysis.faults[first].rowTitle)\(more)."
                )
            )
        }
        return all
    }

    private static func outages(_ evaluation: RunEvaluation) -> [Self] {
        let (analysis, resolution) = (evaluation.analysis, evaluation.writeResolution)
        var all: [Self] = []
        let unexplained = analysis.writes.outages.filter { $0.fault == nil }
        if let longest = unexplained.widest {
            let late = unexplained.count {
                10 * analysis.harnessDelay(in: $0.time) > $0.counted.length
            }
            let doubt =
                late == 0
                ? ""
                : " This machine was busy: the lab itself was late during \(unexplained.count == 1 ? "it" : "\(late) of them")."
            let text =
                "Clients saw \(Figures.quantity(unexplained.count, "write outage")) that began while no step on the cluster was active or recovering."
                + " \(unexplained.count == 1 ? "It" : "The longest") lasted \(resolution.duration(of: longest.wholeBounds))."
            let sentences = text + analysis.otherSteps(during: longest) + doubt
            all.append(Self(.outagesWithoutFault, sentences))
        }
        let outages = analysis.writes.outages
        if analysis.faults.count > 1, let longest = outages.longest, !longest.counted.isEmpty,
            let fault = longest.fault
        {
            let scope = outages.contains { $0.withoutQuorum > 0 } ? " with an intact quorum" : ""
            let length = resolution.duration(of: longest.bounds)
            let text =
                "The longest write outage\(scope), \(length), followed \(analysis.faults[fault].rowTitle)."
            all.append(Self(.longestOutage, text + analysis.otherSteps(during: longest)))
        }
        return all
    }

    /// Nil if the measurement is within a fifth or 2 ms of the setting.
    private static func deviation(_ trip: RoundTripEvent) -> Self? {
        guard
            abs(Double(trip.measured) - Double(trip.configured))
                > max(2e6, Double(trip.configured) / 5)
        else { return nil }
        return Self(
            .roundTrip,
            "A round trip between zones \(trip.zones.joined(separator: " and ")) took"
                + " \(SpanText.rounded(trip.measured)) instead of the configured \(SpanText.rounded(trip.configured))."
        )
    }
}
