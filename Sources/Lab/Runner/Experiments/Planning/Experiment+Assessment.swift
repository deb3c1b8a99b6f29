import Clusters
import Platform
import Basics
package import ClusterModel
import Faults
import Verdicts

extension Experiment {
    /// Fits the experiment to a cluster, and resolves its schedule.
    ///
    /// `names` are the history's members, if they are not those of the cluster file.
    package mutating func script(
        on cluster: ResolvedCluster,
        _ use: Capabilities.Use,
        seed: UInt64,
        names: [String]? = nil,
        skipsUnsupported: Bool
    ) throws -> RunScript {
        let omitted =
            self.disturbance == .assessment ? try self.scheduleAssessment(on: cluster, use) : []
        let members = cluster.members.map(\.name)
        var script = RunScript(self, members: names ?? members, faulted: members, seed: seed)
        script.unsupported = omitted
        try self.fit(&script, to: cluster, use, skipsUnsupported: skipsUnsupported)
        return script
    }

    /// Divides the duration among the events of an assessment, and returns those that the cluster cannot do.
    private mutating func scheduleAssessment(
        on cluster: ResolvedCluster,
        _ use: Capabilities.Use
    ) throws -> [UnsupportedEvent] {
        let election = cluster.electionTimeout.nanoseconds
        var omitted: [UnsupportedEvent] = []
        var faults: [Fault] = []
        for text in Self.assessedEvents(on: cluster) {
            let fault = try Fault(parsing: text)
            let votersMin = fault.has(.removesMember) ? 3 : fault.kind == .isolate ? 2 : 1
            if let reason = cluster.voters.count < votersMin
                ? "it needs \(votersMin) voters" : cluster.capabilities(use).obstacle(to: fault)
            {
                omitted.append(UnsupportedEvent(step: text, reason: reason))
            } else {
                faults.append(fault)
            }
        }
        if cluster.zoneNames.isEmpty {
            omitted.append(
                UnsupportedEvent(
                    step: "the loss of a zone",
                    reason: "the cluster file has no zones"
                )
            )
        }
        omitted.append(
            UnsupportedEvent(
                step: "power-loss @leader",
                reason:
                    "it needs intercepted writes, which would slow all other steps; the experiment power has it"
            )
        )
        let second: Int64 = 1_000_000_000
        let share =
            self.duration / Int64(faults.count + faults.count { !$0.isInstant } + 1) / second
            * second
        // A split vote takes up to four election timeouts, and a heal can cause one more election.
        let (length, rest) = (max(share, 5 * election, second), max(share, 3 * election, second))
        var time = rest
        self.steps = faults.map { fault in
            defer { time += fault.isInstant ? rest : length + rest }
            return ScheduledFault(at: time, fault: fault, duration: fault.isInstant ? nil : length)
        }
        (self.duration, self.isSequential) = (time, true)
        self.clientTimeout =
            self.clientTimeout
            ?? max(
                second,
                10 * (cluster.longestRoundTrip + (cluster.syncTime ?? .zero)).nanoseconds
            )
        return omitted
    }

    private static func assessedEvents(on cluster: ResolvedCluster) -> [String] {
        let sync = max(.milliseconds(100), (cluster.syncTime ?? .zero) * 3)
        var events = ["kill", "stop", "pause", "blackhole", "isolate"].map { "\($0) @leader" }
        events += cluster.zoneNames.map { "kill @zone:\($0)" }
        events.append("slow-disk @leader \(SpanText.whole(sync))")
        events += cluster.members.map { "restart \($0.name)" }
        return events + [
            "replace @any", "defrag @all", "backup backup.db",
            "restore backup.db --bump-revision 1000000 --mark-compacted",
        ]
    }
}
