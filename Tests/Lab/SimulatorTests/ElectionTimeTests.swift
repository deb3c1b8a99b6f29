import Basics
import Faults
import Histories
import Platform
import Simulator
import Testing
import Verdicts

/// The lab's election times, worked out from polled status, beside what the simulator knows.
@Suite struct ElectionTimeTests {
    private static let millisecond: Int64 = 1_000_000
    /// One poll, and a message to the member that is polled.
    private static let tolerance = LeaderTracker.pollInterval + 10 * millisecond
    /// `scripts/accept elections` asks for 500.
    private static let seeds = Environment.get("TERN_ELECTION_SEEDS").flatMap { UInt64($0) } ?? 12

    /// A leader as the simulator saw it.
    private struct Leader {
        var member: String
        var term: Int64
        var time: Range<Int64>
    }

    /// Faults of every kind, one at a time, shorter and longer than an election timeout.
    private static func options(_ seed: UInt64) -> SwarmOptions {
        let drawn = SwarmOptions(drawnFrom: seed)
        var options = SwarmOptions(calm: seed)
        options.voters = seed % 3 == 0 ? 5 : 3
        options.preVote = seed % 4 != 0
        options.electionTicks = seed % 5 == 0 ? 30 : 10
        options.cutHolds = drawn.cutHolds
        options.clients = options.voters
        options.rate = 30
        options.operations = 0
        options.faultPhase = 40_000 * Self.millisecond
        let heavy: [FaultKind] = [.kill, .pause, .isolate]
        options.nemesis = Nemesis(
            choices: FaultKind.simulated.map { .init($0, weight: heavy.contains($0) ? 8 : 1) },
            interval: 1_000 * Self.millisecond...5_000 * Self.millisecond,
            duration: 100 * Self.millisecond...3_500 * Self.millisecond,
            overlap: 1,
            quiet: 0
        )
        return options
    }

    private static func leaders(in history: History) -> [Leader] {
        let events = history.events.filter { $0.name == "leader" }
        var leaders: [Leader] = []
        for (index, event) in events.enumerated() {
            guard let member = event["member"], !member.isEmpty,
                let term = event["term"].flatMap({ Int64($0) }), term > leaders.last?.term ?? 0
            else { continue }
            let end = index + 1 < events.count ? events[index + 1].time : .max
            leaders.append(Leader(member: member, term: term, time: event.time..<end))
        }
        return leaders
    }

    @Test func `election times agree with the simulator's`() throws {
        var elections = 0
        for seed in 1...Self.seeds {
            let run = PolledRun(Self.options(seed), tail: 8_000 * Self.millisecond)
            let leaders = Self.leaders(in: run.truth)
            let course = RunCourse(of: run.polled)
            for election in course.elections where election.term != nil {
                let new = try #require(leaders.first { $0.term == election.term }, "seed \(seed)")
                let delay = election.time.upperBound - new.time.lowerBound
                #expect(
                    new.member == election.newLeader && (0...Self.tolerance).contains(delay),
                    "seed \(seed): \(election)"
                )
                let served = run.truth.operations.filter {
                    $0.call > election.time.lowerBound + Self.tolerance
                        && $0.ret < new.time.lowerBound && run.truth.acknowledges($0, as: .write)
                }
                // A leader that thaws may serve a few requests before it is deposed.
                let service = (served.last?.call ?? 0) - (served.first?.ret ?? 0)
                #expect(
                    service < 100 * Self.millisecond,
                    "seed \(seed): \(election) starts too early"
                )
            }
            for outage in course.outages {
                let fault = course.faults[outage.fault]
                let note: Comment = """
                    seed \(seed), \(fault.title) in \(outage.window): \(outage.leadership), \
                    \(String(describing: outage.vacancy?.time)); really \(leaders)
                    """
                if self.compare(outage, course, with: leaders, note) { elections += 1 }
            }
        }
        print("compared \(elections) elections in \(Self.seeds) seeds")
        #expect(elections >= Self.seeds)
    }

    /// Whether there was an election to compare.
    private func compare(
        _ outage: FaultOutage,
        _ course: RunCourse,
        with leaders: [Leader],
        _ note: Comment
    ) -> Bool {
        let fault = course.faults[outage.fault]
        let start = fault.start
        // Polling cannot order a fault and a change of leader that fall within one poll.
        let changes = leaders.flatMap { [$0.time.lowerBound, $0.time.upperBound] }
        if changes.contains(where: { (start - Self.tolerance..<start).contains($0) }) {
            return false
        }
        guard let old = leaders.last(where: { $0.time.lowerBound < start }),
            start <= old.time.upperBound, fault.hit.contains(old.member)
        else {
            // A fault on other members can depose a leader too.
            let isDeposed = (outage.vacancy?.time).map { vacancy in
                leaders.contains {
                    $0.time.upperBound <= vacancy.upperBound
                        && $0.time.upperBound + Self.tolerance >= vacancy.lowerBound
                }
            }
            #expect(isDeposed ?? (outage.leadership == .notHit), note)
            return false
        }
        let nextFault = course.faults[(outage.fault + 1)...].first?.start ?? .max
        switch outage.leadership {
        case .notHit: Issue.record(note)
        case .kept:
            let hasOtherCause =
                fault.fault.kind != .kill
                && course.elections.contains {
                    $0.oldLeader == old.member
                        && ($0.fault != nil || $0.time.lowerBound > outage.window.upperBound)
                        && $0.time.lowerBound - Self.tolerance <= old.time.upperBound
                        && $0.time.upperBound >= start
                }
            #expect(old.time.upperBound >= nextFault - Self.tolerance || hasOtherCause, note)
        case .lost:
            let visible = leaders.filter { $0.time.lowerBound < course.duration - Self.tolerance }
            #expect(visible.last?.term == old.term, note)
        case .changed(let length, let member, let term):
            guard let new = leaders.first(where: { $0.term == term }),
                let vacancy = outage.vacancy?.time
            else {
                Issue.record(note)
                return false
            }
            #expect(new.member == member && term > old.term, note)
            let missed = leaders.filter { old.term < $0.term && $0.term < term }
            #expect(missed.allSatisfy { $0.time.count <= Self.tolerance }, note)
            #expect((0...Self.tolerance).contains(vacancy.upperBound - new.time.lowerBound), note)
            if !course.majority.gaps.contains(where: vacancy.overlaps) {
                #expect(length == vacancy.count, note)
            }
            // A leader is lost before a fault only if the fault before left it no time to serve.
            let isLostEarlier = course.faults[..<outage.fault].contains { earlier in
                earlier.start == vacancy.lowerBound && earlier.hit.contains(old.member)
                    && start - (earlier.end ?? start) < 1_000 * Self.millisecond
            }
            #expect(vacancy.lowerBound >= start - Self.tolerance || isLostEarlier, note)
            // The end of the fault phase kills members without a fault's record.
            let isKilledAtLoss = course.history.events.contains {
                $0.time == vacancy.lowerBound && $0.time == old.time.upperBound
                    && $0["member"] == old.member && $0["state"] == "killed"
            }
            if !isKilledAtLoss { self.compareLoss(vacancy.lowerBound, of: old, to: fault, note) }
            return true
        }
        return false
    }

    private func compareLoss(_ loss: Int64, of old: Leader, to fault: FaultRecord, _ note: Comment)
    {
        let stepDown = old.time.upperBound
        // A leader may stop serving before it steps down.
        let isObserved = loss - stepDown <= Self.tolerance
        switch fault.fault.kind {
        case .kill, .restart: #expect(loss <= fault.start, note)
        case .pause, .isolate:
            let outlasts = stepDown - (fault.end ?? stepDown) > 100 * Self.millisecond
            #expect(loss <= fault.start || outlasts && isObserved, note)
        default: #expect(loss <= fault.start || isObserved, note)
        }
    }
}
