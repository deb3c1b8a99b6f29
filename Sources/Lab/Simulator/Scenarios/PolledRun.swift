import Verdicts
import Faults
package import Histories
import ReplicaCore

/// A simulated run seen twice: as it was, and as the lab would see it by polling the members' status.
///
/// The pair tests the lab's election times against a source that knows the truth.
package struct PolledRun {
    /// The history with the exact time of every change of leader.
    package let truth: History
    /// The same history with the leaders that polling found.
    package let polled: History

    /// How long a restarted process listens without answering, in nanoseconds, as etcd does.
    private static let startTime: Int64 = 200_000_000

    /// Runs the fault phase of `options`, and `tail` nanoseconds more.
    package init(_ options: SwarmOptions, tail: Int64) {
        var options = options
        options.recordsWorld = true
        let world = World(options)
        var tracker = LeaderTracker(members: world.nodes.map(\.name))
        var lastDown = world.nodes.map { _ in Int64.min }
        var events: [LabEvent] = []
        // The members are polled in turn.
        let step = LeaderTracker.pollInterval / Int64(world.nodes.count)
        for turn in 0..<Int((options.faultPhase + tail) / step) {
            world.run(for: step)
            let node = world.nodes[turn % lastDown.count]
            if node.core == nil { lastDown[node.place] = world.now }
            let isStarting = lastDown[node.place] > world.now - Self.startTime
            let before = (tracker.leader, tracker.term)
            tracker.take(Self.answer(of: node, isStarting: isStarting), from: node.name)
            guard before != (tracker.leader, tracker.term) else { continue }
            events.append(
                LeaderEvent(member: tracker.leader ?? "", term: tracker.term).event(at: world.now)
            )
        }
        var history = world.history
        history.events.removeAll { $0.name == "message" }
        self.truth = history
        history.events.removeAll { $0.name == "leader" }
        history.events = (history.events + events).sorted { $0.time < $1.time }
        self.polled = history
    }

    private static func answer(of node: Node, isStarting: Bool) -> LeaderTracker.Answer {
        guard let core = node.core else { return .down }
        // A leader is named by its followers, whether it answers or not.
        if node.isPaused || isStarting { return .silent }
        return .status(leader: core.leader == 0 ? nil : "n\(core.leader)", term: core.term)
    }
}
