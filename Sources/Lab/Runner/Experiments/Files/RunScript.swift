import Basics
package import Faults
package import LabEvents

/// Everything about a run that follows from its experiment, its members and its seed.
///
/// It involves no I/O.
package struct RunScript: Hashable, Sendable {
    /// The faults, each with its own seed.
    package var schedule: FaultSchedule
    /// The faults that were taken out of the schedule.
    package var unsupported: [UnsupportedEvent] = []
    /// The steps of an assessment, including those that were taken out; empty for other experiments.
    package var assessed: [AssessedStep] = []
    package let workloadSeed: UInt64
    /// The initial members, and then those that the schedule adds.
    package var members: [String]

    /// Each use of the seed has a stream of its own, so that a change to one shifts no other.
    ///
    /// `faulted` are the members that faults may choose, if these are not all.
    package init(
        _ experiment: Experiment,
        members: [String],
        faulted: [String]? = nil,
        service: PlannedService? = nil,
        seed: UInt64
    ) {
        var random = SeededRandom(seed: seed)
        let schedule = experiment.schedule(members: faulted ?? members, seed: random.next())
        self.workloadSeed = random.next()
        self.schedule = schedule.resolved(
            members: faulted ?? members,
            service: service,
            random: &random
        )
        self.members = self.schedule.roster(from: members).names
    }

}
