import Checkers
import Histories
import Simulator
import Timelines
import Verdicts

/// Compares the figures of one run with its truth, in both directions.
struct TruthComparison {
    var differences: [String] = []

    let analysis: RunAnalysis
    let truth: Truth
    let result: SimulationResult
    let hasCanary: Bool
    /// From the lab's first leader to the end, because a real run starts with a leader.
    let window: Range<Int64>
    /// The times that count against a limit; `compareQuorum` checks them.
    let quorum: Periods
    let leaderless: Periods
    /// The times in which the definition allows both a leader and none.
    let doubt: Periods

    init(_ analysis: RunAnalysis, with run: MeasuredRun, hasCanary: Bool) {
        let start = analysis.timeline.leaders.first { !$0.member.isEmpty }?.time.lowerBound ?? 0
        self.analysis = analysis
        self.truth = run.truth
        self.result = run.result
        self.hasCanary = hasCanary
        self.window = start..<analysis.duration
        let hasTerms = analysis.history.subject.hasTerms
        self.quorum = Periods([0..<Int64.max]).without(Periods(analysis.majority.gaps))
        self.leaderless = Periods(run.truth.periods(in: self.window) { $0.leader == nil })
        let silences = hasTerms ? Self.finalSilences(in: run.truth, self.window) : []
        self.doubt = Periods(
            run.truth.periods(in: self.window, where: \.isLeaderInDoubt) + silences
        )
    }

    /// For each leader that a fault hindered at its end, the time since its last acknowledgement.
    private static func finalSilences(in truth: Truth, _ window: Range<Int64>) -> [Range<Int64>] {
        truth.winners.compactMap { leader in
            let end = truth.periods(in: window) { $0.leader == leader }.last?.upperBound
            guard
                let hindered = truth.periods(
                    in: window,
                    where: { $0.leader == leader && !$0.canCommit }
                ).last,
                hindered.upperBound == end
            else { return nil }
            let last = truth.writes.last {
                $0.isAcknowledged && hindered.contains($0.time.upperBound)
            }
            return (last?.time.upperBound ?? hindered.lowerBound)..<hindered.upperBound
        }
    }

    mutating func compare(counting tally: inout Tally) {
        self.compareQuorum(&tally)
        self.compareExits(&tally)
        if self.analysis.history.subject.hasTerms {
            self.compareLeaders(&tally)
            self.compareVacancies(&tally)
        } else {
            self.compareClaims(&tally)
            self.compareBounds(&tally)
            self.compareLimits(&tally)
        }
        self.compareOutages(of: .write, &tally)
        self.compareOutages(of: .read, &tally)
        self.compareRecoveries(&tally)
        self.compareFailedRequests(&tally)
        if case .unknown = self.result.evaluation?.checks.sweep.verdict { tally.undecided += 1 }
    }

    /// The events of processes and faults are exact, so the quorum has no tolerance.
    ///
    /// Only a member's own exit can make a time without a quorum count.
    private mutating func compareQuorum(_ tally: inout Tally) {
        let hasQuorums = self.analysis.history.subject.hasMajorityQuorum
        let real = Periods(self.truth.periods(in: self.window) { hasQuorums && !$0.hasQuorum })
        let found = Periods(self.analysis.majority.gaps).within(self.window)
        let afterExits = self.truth.unplannedExits.compactMap { exit in
            self.truth.periods(in: exit.time..<Int64.max, where: \.hasStoppedMember).first
        }
        tally.quorumGaps += real.all.count
        let missed = real.without(found).without(Periods(afterExits))
        if !found.without(real).all.isEmpty || !missed.all.isEmpty {
            self.differences.append("quorum: none in \(found), but really in \(real)")
        }
    }

    private mutating func compareExits(_ tally: inout Tally) {
        let real = self.truth.unplannedExits.map { "\($0.member) at \($0.time)" }.sorted()
        let found = self.analysis.exits.map { "\($0.process) at \($0.time)" }.sorted()
        tally.exits += real.count
        if found != real { self.differences.append("exits: \(found), but really \(real)") }
    }

    /// Every election names a real winner, and every leader that lasted for the resolution has its election.
    private mutating func compareLeaders(_ tally: inout Tally) {
        let real = self.truth.winners
        var found = Set(self.analysis.timeline.leaders.prefix(1).map(\.term))
        for election in self.analysis.elections {
            guard let term = election.term else { continue }
            tally.elections += 1
            let isReal = real.contains { $0.term == term && $0.member == election.newLeader }
            if !found.insert(term).inserted || !isReal {
                self.differences.append("invented election: term \(term) in \(election.time.text)")
            }
        }
        for leader in real.sorted(by: { $0.term < $1.term }) where !found.contains(leader.term) {
            let time = Periods(self.truth.periods(in: self.window) { $0.leader == leader })
                .without(self.doubt)
            if time.longest > self.analysis.electionResolution {
                self.differences.append("missed election: term \(leader.term), led in \(time)")
            }
        }
    }

    /// Compares each group of vacancies that touch each other, real ones and the lab's.
    ///
    /// A group usually has one of each. A leader or a vacancy below the resolution may be missing from it.
    private mutating func compareVacancies(_ tally: inout Tally) {
        let resolution = self.analysis.electionResolution
        let vacancies = self.analysis.vacancies
        tally.vacancies += vacancies.count
        // Without a quorum, the polls and the truth may differ on whether a leader is still followed.
        let quorum = Periods(self.truth.periods(in: self.window, where: \.hasQuorum))
        let judged = quorum.without(self.doubt)
        tally.leaderless += self.leaderless.within(judged).length
        tally.doubt += self.doubt.within(self.quorum).length
        let all = vacancies.map(\.time) + self.leaderless.all + self.doubt.all
        for group in Periods(all.map { $0.widened(by: resolution / 2) }).all {
            let found = vacancies.filter { group.contains($0.time.lowerBound) }
            let (times, real) = (Periods(found.map(\.time)), self.leaderless.within(group))
            let counted = Periods(found.flatMap(\.counted)).within(judged)
            let note = "\(times), really \(real), of which \(real.within(judged)) count"
            let error = counted.length - real.within(judged).length
            let possible = Periods(real.all + self.doubt.within(group).all)
            let count = Int64(max(found.count, possible.all.count))
            if found.count == 1, count == 1 { tally.vacancyErrors.append(error) }
            if possible.all.isEmpty {
                self.differences.append("invented vacancy: \(note)")
            } else if real.within(judged).without(counted).longest > resolution {
                self.differences.append("missed vacancy: \(note)")
            } else if counted.without(real).without(Periods(found.flatMap(\.unknown))).longest
                > resolution
            {
                self.differences.append("vacancy with a leader: \(note)")
            } else if abs(error) > count * resolution {
                self.differences.append("vacancy is off by \(error.milliseconds): \(note)")
            } else if error > count * (found.map(\.error).max() ?? 0) {
                self.differences.append("vacancy exceeds its stated error: \(note)")
            }
        }
    }
}
