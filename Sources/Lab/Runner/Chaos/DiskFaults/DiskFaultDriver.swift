import ClusterModel
import Launchers
import Disks
package import Faults
import LabPlatform
import Platform

/// Makes members' disks slow, full or failing.
package actor DiskFaultDriver: FaultDriver {
    /// How long a store may take to exit after an error.
    private static let exitTime = Duration.milliseconds(500)

    private let condition: MemberDisk.Condition
    private let injector: FaultInjector
    /// Provides the probes and the restart of a member that exits.
    private let processes: ProcessFaultDriver
    private let propose: @Sendable () async -> Void
    private var disks: [String: MemberDisk] = [:]
    /// The members that this fault has restarted; a second exit is the store's own.
    private var restarted: Set<String> = []
    /// The other causes that have kept members from using their disks.
    private var obstacles: [String: String] = [:]

    /// `propose` tries to append an entry to the Raft log, so that an idle member uses its disk.
    package init?(
        _ fault: Fault,
        injector: FaultInjector,
        propose: @escaping @Sendable () async -> Void
    ) {
        switch fault.disk?.effect {
        case .slow(let latency): self.condition = .slow(latency.map { .nanoseconds($0) })
        case .full: self.condition = .full
        case .failedSync: self.condition = .failing
        case .powerLoss, nil: return nil
        }
        self.processes = ProcessFaultDriver(.signal(9), injector: injector)
        self.injector = injector
        self.propose = propose
    }

    package func check(_ fault: Fault, _ action: FaultAction) async throws {
        self.disks = try await self.injector.disks(of: action.members, for: fault)
        try await self.processes.check(fault, action)
    }

    private var stopsMember: Bool { if case .slow(.some) = self.condition { false } else { true } }

    package func apply(_ fault: ActiveFault) async {
        let file = fault.record.fault.disk?.file
        for member in fault.action.members {
            // A member with a slow disk still answers the probes of other faults.
            if self.stopsMember, file == nil {
                await self.injector.noteStruck(member, by: fault.id)
            } else if self.stopsMember {
                Task { await self.noteFirstHit(at: member, fault) }
            }
            self.disks[member]?.set(self.condition, for: fault.id, files: file)
        }
    }

    /// A member is healthy until it uses a file of the fault, so the operation that creates one can start.
    private func noteFirstHit(at member: String, _ fault: ActiveFault) async {
        while self.spared(by: fault).contains(member) {
            guard await self.injector.fault(fault.id)?.isUndone == false else { return }
            try? await Task.sleep(for: .milliseconds(5))
        }
        await self.injector.noteStruck(member, by: fault.id)
    }

    package func recheck(_ fault: ActiveFault) async -> [String] {
        var evidence: [String] = []
        let added = await self.injector.records.filter {
            $0.id > fault.id && $0.fault.has(.addsMember)
        }
        .flatMap(\.resolved)
        // A member that was removed and added again has a new disk.
        for member in fault.action.members where !added.contains(member) {
            guard let disk = await self.injector.units.launcher(of: member)?.disk(of: member)
            else { continue }
            if !disk.hasCondition(for: fault.id) {
                evidence.append("the disk of \(member) works normally")
            }
        }
        return evidence
    }

    package func awaitEnd(of fault: ActiveFault) -> Bool { false }

    package func undo(_ fault: ActiveFault) async {
        for (member, disk) in self.disks where await self.hasOwnFiles(member) {
            let tree = await self.injector.units.launcher(of: member)?.processTree(of: member)
            disk.inspect(tree?.processes.map(\.pid) ?? [], for: fault.id)
        }
        for disk in self.disks.values { disk.set(nil, for: fault.id) }
        await self.restartExited(by: fault)
    }

    package func probe(_ fault: ActiveFault, _ phase: ProbeResult.Phase) async -> [ProbeResult] {
        switch phase {
        case .before: return await self.processes.probe(fault, phase)
        case .during: return await self.probeCalls(fault)
        case .after:
            // A member can exit a moment after its last failed call, so it is restarted while it is probed.
            let restarts = Task {
                while true {
                    await self.restartExited(by: fault)
                    try await Task.sleep(for: .milliseconds(50))
                }
            }
            if self.hasFailedCalls(fault) { try? await Task.sleep(for: Self.exitTime) }
            let results = await fault.action.members.probeEach {
                [await self.probeRecovery(of: $0, fault)]
            }
            restarts.cancel()
            return await results + self.sparedDisks(fault) + self.gaps(of: fault)
        }
    }

    /// False for etcd's layout, in which each write with `O_DSYNC` follows a sync, and no mapping takes data.
    private func hasOwnFiles(_ name: String) async -> Bool {
        guard let cluster = await self.injector.cluster,
            let member = cluster.members.first(where: { $0.name == name })
        else { return false }
        return cluster.ownDirectory(of: member) != nil
    }

    /// Names what a real disk would have done differently to each member.
    private func gaps(of fault: ActiveFault) async -> [ProbeResult] {
        var results: [ProbeResult] = []
        for member in fault.action.members {
            guard let disk = self.disks[member] else { continue }
            var gaps = disk.gaps(of: fault.id)
            if await !self.hasOwnFiles(member) { gaps.remove(.synchronousWrites) }
            var notes: [(detail: String, mark: ProbeResult.Mark)] = gaps.sorted().map {
                ($0.clause(for: member), $0 == .earlyAIOError ? .unusualError : .unaffectedIO)
            }
            if disk.hits(of: fault.id) == 0, !disk.hasFiles {
                notes.append(("has no data in its directories", .noFiles))
            }
            results += notes.map {
                ProbeResult(
                    phase: .after,
                    name: "disk \(member)",
                    passed: true,
                    detail: $0.detail,
                    mark: $0.mark
                )
            }
        }
        return results
    }

    /// Names the members that got no error, since the fault explains no exit of theirs.
    private func sparedDisks(_ fault: ActiveFault) -> [ProbeResult] {
        if case .slow = self.condition { return [] }
        return self.spared(by: fault).map { .spared($0, "had no failed \(self.call)") }
    }

    /// A member that the user has stopped stays down, unless the fault may have made it exit.
    private func probeRecovery(of member: String, _ fault: ActiveFault) async -> ProbeResult {
        guard !self.hasFailedCalls(fault), await self.injector.absence(of: member) == "stopped"
        else { return await self.processes.look(at: member, .after, fault) }
        return ProbeResult(
            phase: .after,
            name: "process \(member)",
            preventedBy: "\(member) is stopped"
        )
    }

    private func hasFailedCalls(_ fault: ActiveFault) -> Bool {
        if case .slow = self.condition { return false }
        return self.disks.values.contains { $0.hits(of: fault.id) > 0 }
    }

    private func restartExited(by fault: ActiveFault) async {
        guard self.hasFailedCalls(fault) else { return }
        for member in fault.action.members where !self.restarted.contains(member) {
            guard await self.injector.absence(of: member) == "failed",
                await !self.processes.isHeldDown(member)
            else { continue }
            self.restarted.insert(member)
            try? await self.injector.units.start(member)
        }
    }

    /// Waits until the fault has affected a call of each member.
    ///
    /// A file that it is limited to may appear only later, so such a fault is judged at its heal.
    private func probeCalls(_ fault: ActiveFault) async -> [ProbeResult] {
        let file = fault.record.fault.disk?.file
        let limit = min(
            fault.duration ?? .seconds(5),
            file == nil ? .seconds(5) : .milliseconds(500)
        )
        // An obstacle that ends meanwhile may leave too little time.
        let earlier = Task { await self.noteObstacles(fault) }
        let proposals = Task {
            while true {
                // A member under load needs none.
                try await Task.sleep(for: .milliseconds(50))
                await self.propose()
            }
        }
        await pollUntil(within: limit, every: .milliseconds(5)) { self.spared(by: fault).isEmpty }
        proposals.cancel()
        if !self.spared(by: fault).isEmpty {
            await earlier.value
            await self.noteObstacles(fault)
        }
        return self.results(fault, excuse: file.map { "no \(self.call) of \($0) has come yet" })
    }

    /// A fault on some files has taken effect if it has hit one of them on any of its members.
    package func review(_ fault: ActiveFault) -> [ProbeResult] {
        let hasHit = self.spared(by: fault) != fault.action.members
        let file = hasHit ? fault.record.fault.disk?.file : nil
        return self.results(fault, excuse: file.map { "there was no \(self.call) of \($0)" })
    }

    private var call: String { self.condition == .full ? "write" : "sync" }

    /// The members none of whose calls the fault has affected.
    private func spared(by fault: ActiveFault) -> [String] {
        fault.action.members.filter { self.disks[$0]?.hits(of: fault.id) ?? 0 == 0 }
    }

    /// A spared member fails its probe, unless there is an obstacle or an excuse.
    private func results(_ fault: ActiveFault, excuse: String?) -> [ProbeResult] {
        let spared = self.spared(by: fault)
        let effect =
            switch self.condition {
            case .slow(let latency): "a sync \(latency == nil ? "hangs" : "was delayed")"
            case .full: "a write failed with ENOSPC"
            case .failing: "a sync failed with EIO"
            }
        return fault.action.members.map { member in
            let (name, isHit) = ("disk \(member)", !spared.contains(member))
            if !isHit, let reason = self.obstacles[member] ?? excuse {
                return ProbeResult(phase: .during, name: name, preventedBy: reason)
            }
            let detail = isHit ? effect : "no \(self.call) was affected"
            return ProbeResult(phase: .during, name: name, passed: isHit, detail: detail)
        }
    }

    private func noteObstacles(_ fault: ActiveFault) async {
        await withDiscardingTaskGroup { group in
            for member in self.spared(by: fault) where self.obstacles[member] == nil {
                group.addTask { await self.noteObstacle(at: member, fault) }
            }
        }
    }

    private func noteObstacle(at member: String, _ fault: ActiveFault) async {
        if let other = await self.injector.hindrance(of: member, besides: fault.id) {
            self.obstacles[member] = "\(other.title) interferes"
        } else if let reason = await self.processes.separation(of: member, besides: fault.id) {
            self.obstacles[member] = "\(member) gets no entries, \(reason)"
        } else if await self.leavesSyncsToOthers(member) {
            self.obstacles[member] = "\(member) never syncs, although other members do"
        }
    }

    /// A replica or a witness may not sync; if no member does, the data may be elsewhere.
    private func leavesSyncsToOthers(_ member: String) async -> Bool {
        let services = await self.injector.cluster?.memberServices ?? [:]
        guard self.condition != .full, let service = services[member],
            self.disks[member]?.hasSyncedSinceReady == false
        else { return false }
        for other in services.keys where services[other] == service {
            let disk = await self.injector.units.launcher(of: other)?.disk(of: other)
            if disk?.hasSyncedSinceReady == true { return true }
        }
        return false
    }
}

extension DiskGap {
    fileprivate func clause(for member: String) -> String {
        switch self {
        case .aio: "the AIO requests of \(member) were not affected"
        case .ioUring: "any file I/O of \(member) through io_uring was not affected"
        case .synchronousWrites: "the writes of \(member) with O_DSYNC or O_SYNC were not affected"
        case .mapping: "the writes of \(member) to a mapped file were not affected"
        case .earlyAIOError:
            "\(member) got ENOSPC from io_submit, and not in the completion of its AIO request"
        case .repeatedSync:
            "\(member) synced a file again after a failed sync, which saved data that Linux may drop"
        }
    }
}
