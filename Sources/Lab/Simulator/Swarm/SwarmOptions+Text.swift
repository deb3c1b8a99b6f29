import Faults
import Workloads

extension SwarmOptions {
    /// The options as names and values, for people.
    package var fields: [(name: String, value: String)] {
        var fields: [(name: String, value: String)] = [
            ("seed", "\(self.seed)"),
            ("voters", "\(self.voters)"),
            (
                "ticks",
                "\(self.ticksPerSecond)/s, election \(self.electionTicks),"
                    + " heartbeat \(self.heartbeatTicks)"
            ),
            ("pre-vote", "\(self.preVote)"),
            (
                "snapshots",
                "every \(self.snapshotCount) entries, \(self.snapshotCatchUp) catch-up entries,"
                    + " \(self.snapshotsKept) retained"
            ),
            ("WAL segments", "\(self.segmentBytes) bytes"),
            (
                "backend commits",
                "interval \(Self.ticks(self.commitTicks)), latency \(Self.span(self.commitTime))"
            ),
            (
                "lease checkpoints",
                self.leaseCheckpointTicks == 0
                    ? "off" : "interval \(Self.ticks(self.leaseCheckpointTicks))"
            ),
            (
                "workload",
                "\(self.workload.kind.rawValue), \(self.workload.keys) keys,"
                    + " values of \(self.workload.valueSize) bytes"
            ),
            (
                "clients",
                "\(self.clients) at \(self.rate)/s, timeout \(Self.span(self.clientTimeout))"
            ),
            (
                "watches",
                "\(self.workload.watchers) per client, buffer of \(self.watchWindow) messages,"
                    + " read delay \(Self.span(self.readTime)),"
                    + " progress interval \(Self.ticks(self.watchProgressTicks)),"
                    + " fragments of \(self.watchFragmentBytes) bytes"
            ),
            (
                "network",
                "latency \(Self.span(self.latency)), jitter \(Self.span(self.jitter)), loss"
                    + " \(self.loss), duplication \(self.repetition), reordering \(self.reordering),"
                    + " buffering on cut links \(self.cutHolds)"
            ),
            ("event loop delay", "up to \(Self.span(self.turnDelay))"),
            ("sync latency", "\(Self.span(self.syncTime))"),
            ("downtime", "up to \(Self.span(self.downTime))"),
        ]
        if self.workload.kind == .users {
            fields.append(("authentication", self.usesTokens ? "tokens" : "certificates"))
        }
        if self.groupsWrites { fields.append(("group commit", "true")) }
        if self.redirects { fields.append(("redirects", "true")) }
        if self.isRestored { fields.append(("restored", "true")) }
        if let limit = self.backlogBytesMax { fields.append(("backlog limit", "\(limit) bytes")) }
        if self.bandwidth > 0 {
            let text =
                "\(self.bandwidth) bytes/s, snapshots padded by \(self.snapshotPadding) bytes"
            fields.append((SwarmPart.slowLink.name, text))
        }
        if self.distance > 0 {
            let text = (self.variesDistance ? "up to " : "") + Self.span(self.distance)
            fields.append((SwarmPart.distance.name, text))
        }
        let unscheduledFaults = Self.list(
            UnscheduledFaultKind.allCases.map(\.name),
            self.unscheduledFaults
        )
        fields.append(("unscheduled faults", unscheduledFaults))
        fields.append((SwarmPart.triggeredFaults.name, "\(self.triggeredFault)"))
        fields.append(("data corruption", self.damagesLearners ? "learners only" : "any member"))
        fields.append((SwarmPart.partitionOnRemoval.name, "\(self.removalPartition)"))
        if self.tearsReconfigurations {
            fields.append((SwarmPart.tornReconfiguration.name, "true"))
        }
        if self.losesMinority { fields.append((SwarmPart.lostMinority.name, "true")) }
        fields.append((SwarmPart.killNewLeader.name, "\(self.killNewLeader)"))
        fields.append((SwarmPart.isolateLeader.name, "\(self.isolateLeader)"))
        fields.append(("upgrades", "\(self.upgrades)"))
        fields.append(("append messages", "up to \(self.appendBytesMax) bytes of entries"))
        fields.append(("learner promotion", "\(self.promotion)"))
        let adminOperations = Self.list(
            AdminOperationKind.allCases.map(\.name),
            self.adminOperations
        )
        fields.append(("admin operations", adminOperations))
        fields.append(("scheduled faults", self.nemesisText))
        return fields
    }

    private var nemesisText: String {
        guard let nemesis = self.nemesis else { return "none" }
        let choices = nemesis.choices.map { "\($0.kind.rawValue) \($0.weight)" }
        return choices.joined(separator: ", ")
            + "; interval \(Self.span(nemesis.interval.lowerBound)), duration"
            + " \(Self.span(nemesis.duration.lowerBound)), overlap \(nemesis.overlap)"
    }

    private static func list(_ names: [String], _ means: [Int64]) -> String {
        let parts = zip(names, means).filter { $0.1 > 0 }.map { "\($0.0) \(Self.span($0.1))" }
        return parts.isEmpty ? "none" : parts.joined(separator: ", ")
    }

    private static func ticks(_ count: UInt64) -> String {
        count == 1 ? "1 tick" : "\(count) ticks"
    }

    private static func span(_ nanoseconds: Int64) -> String { SpanText.print(nanoseconds) }
}
