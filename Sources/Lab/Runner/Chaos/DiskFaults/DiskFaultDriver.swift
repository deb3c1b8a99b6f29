import Clusters
import Disks
package import Faults
import LabPlatform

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
        for member in fault.action.members {
            // A member with a slow disk still answers the probes of other faults.
            if self.stopsMember { await self.injector.noteStruck(member, by: fault.id) }
            self.disks[member]?.set(
                self.condition,
                for: fault.id,
                files: fault.record.fault.disk?.file
            )
        }
    }

    package func recheck(_ fault: ActiveFault) async -> [String] {
        var evidence: [String] = []
        let added = await self.injector.records.filter { $0.id > fault.id && $0.fault.kind == .add }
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
            return results
        }
    }

    /// A member that the user has stopped stays down, unless the fault may have made it exit.
    private func probeRecovery(of member: String, _ fault: ActiveFault) async -> ProbeResult {
        guard !self.hasFailedCalls(fault), await self.injector.absence(of: member) == "stopped"
        else { return await self.processes.look(at: member, .after, fault) }
        let detail = ProbeResult.notAsked + "\(member) is stopped"
        return ProbeResult(phase: .after, name: "process \(member)", passed: true, detail: detail)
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
    private func probeCalls(_ fault: ActiveFault) async -> [ProbeResult] {
        let limit = min(fault.duration ?? .seconds(5), .seconds(5))
        // An obstacle that ends meanwhile may leave too little time.
        let earlier = Dictionary(
            uniqueKeysWithValues: fault.action.members.map { member in
                (member, Task { await self.obstacle(at: member, fault) })
            }
        )
        let proposals = Task {
            while true {
                // A member under load needs none.
                try await Task.sleep(for: .milliseconds(50))
                await self.propose()
            }
        }
        await pollUntil(within: limit, every: .milliseconds(5)) {
            self.disks.values.allSatisfy { $0.hits(of: fault.id) > 0 }
        }
        proposals.cancel()
        return await fault.action.members.probeEach {
            [await self.result(at: $0, fault, earlier[$0])]
        }
    }

    private func result(
        at member: String,
        _ fault: ActiveFault,
        _ earlier: Task<String?, Never>?
    ) async -> ProbeResult {
        func result(_ passed: Bool, _ detail: String) -> ProbeResult {
            ProbeResult(phase: .during, name: "disk \(member)", passed: passed, detail: detail)
        }
        let call = self.condition == .full ? "write" : "sync"
        guard self.disks[member]?.hits(of: fault.id) ?? 0 == 0 else {
            switch self.condition {
            case .slow(let latency):
                return result(true, "a sync \(latency == nil ? "hangs" : "was delayed")")
            case .full: return result(true, "a write failed with ENOSPC")
            case .failing: return result(true, "a sync failed with EIO")
            }
        }
        var obstacle = await earlier?.value
        if obstacle == nil { obstacle = await self.obstacle(at: member, fault) }
        return obstacle.map { result(true, ProbeResult.notAsked + $0) }
            ?? result(false, "no \(call) was affected")
    }

    /// The other cause that keeps a member from using its disk; nil if there is none.
    private func obstacle(at member: String, _ fault: ActiveFault) async -> String? {
        if let other = await self.injector.hindrance(of: member, besides: fault.id) {
            return "\(other.title) interferes"
        }
        return await self.processes.separation(of: member, besides: fault.id)
            .map { "\(member) gets no entries, \($0)" }
    }
}
