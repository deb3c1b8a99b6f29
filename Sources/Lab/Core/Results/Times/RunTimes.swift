package import Histories

/// The elections, outages and recoveries of a run, from which every form of its report takes them.
///
/// Times are nanoseconds.
package struct RunTimes: Sendable {
    /// The outages of writes, or those of linearizable reads.
    package struct Requests: Sendable {
        /// Ascending.
        package var outages: [OutageTime] = []
        /// The one that a limit sees; empty if there is none, and nil without load.
        package var longest: OutageTime?
        package var resolution = TimeResolution(0)

        package init() {}
    }

    /// In the order of the run's faults.
    package var steps: [StepRow] = []
    /// The times in which the first service may have had no leader, ascending.
    package var elections: [ElectionTime] = []
    /// The same for the further services of a system, in order of their names.
    package var furtherElections: [ElectionTime] = []
    /// Nil if no holder of the user's program was lost.
    package var longestTakeover: Bounds?
    /// The longest time without an action of the user's program; nil if it never acted.
    ///
    /// It has no upper bound if no action followed.
    package var longestInaction: Bounds?
    package var writes = Requests()
    package var reads = Requests()
    package var electionResolution = TimeResolution(0)
    package var recoveryResolution = TimeResolution(0)
    /// Whether the store is known to need a majority.
    package var hasQuorums = true
    /// False for a cluster that the lab only observes.
    package var knowsFaults = true

    package init() {}

    package subscript(kind: OperationClass) -> Requests {
        kind == .write ? self.writes : self.reads
    }

    /// The steps that have a row in the table of outages.
    package var clusterSteps: [StepRow] { self.steps.filter { !$0.isOnProgram } }

    /// The losses of a leader that count in no step's row.
    package var electionsOutsideSteps: [ElectionTime] {
        (self.elections + self.furtherElections).filter { $0.period.step == nil && !$0.isInDoubt }
    }
}
