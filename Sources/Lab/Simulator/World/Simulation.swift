import Checkers
import EtcdAPI
package import Histories
import MVCC
import Raft
import ReplicaCore
package import Verdicts

package struct SimulationResult {
    package var options: SwarmOptions
    /// The first broken property, nil when all held.
    package var violation: SimulationViolation?
    /// The hash of everything that happened.
    package var digest: UInt64
    /// How long it took, in nanoseconds of simulated time.
    package var time: Int64
    package var events: UInt64
    /// What the clients saw.
    package var history: History
    /// What that amounts to; nil when the run ended before.
    package var evaluation: RunEvaluation?
    package var expectations: Expectations
    package var coverage: Coverage
    /// How often a minority was lost just after a leader had sent a change of the voters.
    package var lossesDuringChanges: Int
    /// The names of the required requests that met an allowed refusal, sorted.
    package var refusedRequests: [String]
    /// What happened last, in words.
    package var trace: [String]

    /// Whether nothing was broken, and it could not be told whether the history is linearizable, or
    /// whether a watch or a lease kept all its promises.
    package var isUndecided: Bool {
        self.violation == nil && self.evaluation?.outcome.undecided.isEmpty == false
    }
}

package enum Simulation {
    /// Runs a simulation from its beginning to its end.
    ///
    /// - Parameters:
    ///   - options: What it is given.
    ///   - traceLines: How many lines of what happened last are wanted when a property is broken.
    /// - Returns: What came of it.
    package static func run(_ options: SwarmOptions, traceLines: Int = 40) -> SimulationResult {
        let world = World(options)
        world.run()
        return SimulationResult(of: world, traceLines: traceLines)
    }
}

extension SimulationResult {
    /// What came of a world that ran to its end.
    init(of world: World, traceLines: Int) {
        self.init(
            options: world.options,
            violation: world.violation,
            digest: world.digest.value,
            time: world.now,
            events: world.eventCount,
            history: world.history,
            evaluation: world.evaluation,
            expectations: world.expectations,
            coverage: world.coverage,
            lossesDuringChanges: world.lossesDuringChanges,
            refusedRequests: world.refusedRequests.map(\.name).sorted(),
            trace: world.violation == nil ? [] : world.trace.lines(traceLines) + world.portrait
        )
    }
}

extension World {
    /// What every member is now, a line each.
    var portrait: [String] {
        self.nodes.map { node in
            let state = node.isPaused ? "paused" : node.state.text
            guard let core = node.core else { return "\(node.name) is \(state)" }
            let members = core.configuration.confState
            let leader = core.leader == 0 ? "none" : "n\(core.leader)"
            var line = "\(node.name) is \(state): \(Self.role(of: core).rawValue)"
            line += " in term \(core.term), leader \(leader), applied index \(core.appliedIndex),"
            line += " durable index \(core.stableIndex), voters \(members.voters)"
            let others = [
                ("learners", members.learners), ("outgoing voters", members.votersOutgoing),
                ("next learners", members.learnersNext),
            ]
            for (name, ids) in others where !ids.isEmpty { line += ", \(name) \(ids)" }
            return line
        }
    }
}
