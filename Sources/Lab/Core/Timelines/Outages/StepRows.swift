import Faults
import Histories
import LabEvents

/// Puts each outage and election in the row of one step: the last begun that was active or recovering at its start.
///
/// That names no cause, which no history shows.
struct StepRows {
    /// The longest time after an election's start in which a step can begin, and still count as active then.
    private static let lossDoubtMax: Int64 = 1_000_000_000

    /// The steps that had an effect, until it ended.
    let active: ActiveSteps
    /// The steps until their members had also recovered and caught up.
    private let recovering: ActiveSteps

    /// Steps on `instances`, the processes of the user's program, have no row in the table of outages.
    init(_ steps: StepTimes, recoveries: [Recovery?], catchUps: [Int64?], instances: [String]) {
        var active: [ActiveSteps.Step] = []
        var recovering: [ActiveSteps.Step] = []
        for (position, fault) in steps.faults.enumerated()
        where !fault.touches(instances) {
            let start = fault.requestedStart
            let end = max(start, steps.effects[position].upperBound)
            let recovered = recoveries[position]?.time.upperBound ?? end
            // The catch-up after a restart or an operation counts from the member's start, which precedes the end.
            let caughtUp = end + (catchUps[position] ?? 0)
            if !fault.wasIdle {
                active.append(ActiveSteps.Step(position: position, time: start...end))
            }
            recovering.append(
                ActiveSteps.Step(position: position, time: start...max(recovered, caughtUp))
            )
        }
        self.active = ActiveSteps(active)
        self.recovering = ActiveSteps(recovering)
    }

    /// The requests that a step interrupts were sent before it, so an outage's start is known only to the floor.
    func assign(_ answers: inout Acknowledgements) {
        let floor = answers.floor
        func assigned(_ outage: Outage) -> Outage {
            var outage = outage
            let time = outage.time
            outage.fault = self.recovering.last(
                during: time.lowerBound...min(time.upperBound, time.lowerBound + floor)
            )
            outage.otherFaults = self.active.all(during: time).filter { $0 != outage.fault }
            return outage
        }
        answers.outages = answers.outages.map(assigned)
        answers.ordinaryGaps = answers.ordinaryGaps.map(assigned)
    }

    /// Unless an exit, a freeze or a cut dates the loss of a leader, it lies in the unknown time at the start.
    func assign(_ leader: inout LeaderTimeline, _ states: ClusterStates) {
        for (index, election) in leader.vacancies.enumerated() {
            let loss = election.time.lowerBound
            let isDated = !states.state(at: loss).cluster.reachesMajority(election.oldLeader)
            let unknown = election.unknown.first { $0.lowerBound == loss }?.upperBound ?? loss
            let doubt = min(max(unknown - loss, election.error), Self.lossDoubtMax)
            let latest = isDated ? loss : min(election.time.upperBound, loss + doubt)
            leader.vacancies[index].fault = self.recovering.last(during: loss...latest)
        }
    }
}
