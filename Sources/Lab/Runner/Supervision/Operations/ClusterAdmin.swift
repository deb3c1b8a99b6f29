import Clusters
import Launchers
import Chaos
import ClusterModel
import EtcdAPI
package import EtcdClient
import Faults

/// Performs cluster operations as an operator would: step by step, waiting for each to take effect.
///
/// An operation that changes members is recorded as pending before its first step. Every step can be
/// repeated, so `complete` serves both a new operation and one that a killed supervisor left behind.
package struct ClusterAdmin: Sendable {
    /// How long a step may take in a run, where faults delay it.
    package static let runLimit = Duration.seconds(60)
    /// How long a member may go without progress while it catches up.
    static let transferLimit = Duration.seconds(120)
    /// Deleting a key that does not exist takes a Raft entry, but no revision.
    static let filler = DeleteRangeRequest(key: Array("\0tern/log-filler".utf8))

    let roster: Roster
    let injector: FaultInjector
    let isOwnedByRun: Bool
    /// The operation's number among the faults; 0 for a resumed operation.
    var faultID = 0
    /// Whether the operation goes ahead while other members are down or cut off.
    var overlapsFaults = false

    /// Whether the operation overlaps a fault now, so that refusals and exits are to be expected.
    var isUnderFault: Bool {
        get async { await self.injector.hasTimedFault && self.overlapsFaults }
    }

    /// How long a step may take.
    var limit: Duration {
        (self.isOwnedByRun ? Self.runLimit : .seconds(30)) + self.clients.access.cluster.extraTime
    }
    /// The size of the largest backend.
    var databaseBytes: Int {
        Int(self.roster.observer.observations.map(\.databaseBytes).max() ?? 0)
    }
    /// The timeout of a single request that copies the backend, at 1 MB a second.
    var copyLimit: Duration { Self.transferLimit + .seconds(self.databaseBytes / 1_000_000) }
    var host: any Host { self.roster.host }
    var clients: MemberClients { self.roster.clients }

    /// Performs the remaining steps of a pending operation, and returns the results that were observed.
    ///
    /// After a failure the roster still describes the cluster, so that another operation can repair it.
    func complete(_ pending: PendingOperation) async throws -> [ProbeResult] {
        await self.roster.setOperating(true)
        do {
            var results = try await self.steps(of: pending)
            if pending.fault.has(.startsEpoch) {
                try await BackupTimer.startNewSeries(of: self.roster.cluster)
            }
            results += await self.convergeHosts()
            await self.roster.show(nil)
            try await self.roster.update { $0.pendingOperation = nil }
            await self.roster.setOperating(false)
            return results
        } catch {
            // Until all directories are replaced, only the rest of a restore gives a consistent cluster.
            if await !self.hasStagedDirectories(for: pending) {
                try? await self.roster.update { $0.pendingOperation = nil }
            }
            await self.roster.setOperating(false)
            throw error
        }
    }

    private func steps(of pending: PendingOperation) async throws -> [ProbeResult] {
        switch pending.fault.operation {
        case .restore(_, let bump): try await self.restore(pending, bump: bump)
        case .upgrade, .downgrade, .rollingRestart: try await self.roll(pending)
        default: try await self.perform(pending, on: pending.members)
        }
    }

    /// Performs an operation on some of its members, and takes each off its record.
    func perform(_ pending: PendingOperation, on names: [String]) async throws -> [ProbeResult] {
        var results: [ProbeResult] = []
        for name in names {
            // A removal may have been complete except for its record.
            guard let member = await self.roster.cluster[name] else { continue }
            switch pending.fault.operation {
            case .add: results.append(try await self.procedures.add(member))
            case .promote: results.append(try await self.promote(member))
            case .remove: results.append(try await self.procedures.remove(member))
            case .replace:
                results.append(
                    try await self.procedures.replace(member, formerID: pending.formerID)
                )
            case .forceNewCluster:
                results.append(
                    member.isUnlisted == true || member.isLearner == true
                        ? try await self.rejoin(member)
                        : try await self.forceNewCluster(from: member, pending)
                )
            case .corrupt, .oldDisk, .emptyDisk:
                results += try await self.procedures.startAfterDamage(
                    member,
                    formerID: pending.formerID
                )
            case .upgrade, .downgrade:
                results.append(try await self.procedures.upgrade(member, pending))
            case .rollingRestart: results.append(try await self.restart(member))
            case .moveLeader, .compact, .defrag, .backup, .restore, .rotateCertificates,
                .updateMember, .named, nil:
                throw ControlError("\(pending.fault) cannot be resumed")
            }
            try await self.roster.update { $0.pendingOperation?.members.removeAll { $0 == name } }
            await self.injector.release(name, from: self.faultID)
        }
        return results
    }

    /// Repeats a step until it returns a value.
    ///
    /// Only errors of requests and `FaultNotReady` are retried. It is not specialised, which shortens the build.
    ///
    /// - Parameters:
    ///   - goal: The step as an infinitive for the error message, such as `add n4`.
    ///   - limit: How long it may take, if not the usual time.
    ///   - receiver: A member whose growing files restart the time limit.
    ///   - step: Returns nil while its condition is not met.
    /// - Returns: The step's value.
    /// - Throws: `ControlError` with the last obstacle when the time is over.
    @_semantics("optimize.sil.specialize.generic.never")
    func retry<Value>(
        _ goal: String,
        within limit: Duration? = nil,
        receiver: ResolvedMember? = nil,
        _ step: () async throws -> Value?
    ) async throws -> Value {
        let limit = limit ?? self.limit
        var deadline = ContinuousClock.now + limit
        var transfer = receiver.map { TransferProgress(to: $0, admin: self) }
        var obstacle = "timed out"
        repeat {
            guard await !self.roster.isEnded else {
                throw ControlError("cannot \(goal): the cluster was stopped")
            }
            let wasUnderFault = await self.isUnderFault
            do {
                if let value = try await step() { return value }
                obstacle = "timed out"
            } catch let error as EtcdClientError {
                let isFinal = error.etcdError.map(Self.finalErrors.contains) ?? false
                guard !isFinal else {
                    throw ControlError("cannot \(goal): \(error.message)", exitCode: 64)
                }
                try await self.explainReconfigurationCheck(error, goal: goal)
                obstacle = error.message
            } catch let error as FaultNotReady {
                obstacle = error.description
            }
            try await Task.sleep(for: .milliseconds(50))
            if await transfer?.hasAdvanced() == true || wasUnderFault { deadline = .now + limit }
        } while ContinuousClock.now < deadline
        throw ControlError("cannot \(goal) within \(limit.components.seconds) s: \(obstacle)")
    }

    /// Refusals that waiting does not change.
    private static let finalErrors: [EtcdError] = [
        .tooManyLearners, .memberBadURLs, .futureRev, .authFailed,
    ]

    /// The leader and a client of it, after a linearizable read has confirmed that its state is current.
    func leader() async throws -> (member: ResolvedMember, client: EtcdClient) {
        let claim = self.roster.observer.observations.filter(\.claimsToLead).max {
            $0.term < $1.term
        }
        guard let claim, let member = await self.roster.cluster[claim.member] else {
            if !self.isOwnedByRun, await !self.mayHaveQuorum() { throw await self.lackOfQuorum() }
            throw FaultNotReady(await self.cannotSee() ?? "the cluster has no leader")
        }
        let client = self.clients.client(of: member)
        try await Self.read(through: client)
        return (member, client)
    }

    /// Tries once through each voter to append an entry that changes no key.
    func proposeFiller() async {
        await withDiscardingTaskGroup { group in
            for member in await self.roster.cluster.voters {
                let client = self.clients.client(of: member)
                group.addTask { _ = try? await client.deleteRange(Self.filler) }
            }
        }
    }

    /// Reads linearizably, or at a past revision, and returns the store's revision.
    @discardableResult
    package static func read(through client: EtcdClient, revision: Int64 = 0) async throws -> Int64
    {
        var request = RangeRequest()
        request.key = Array("tern/ready".utf8)
        request.revision = revision
        return try await client.range(request, timeout: .seconds(2)).header?.revision ?? 0
    }

    /// Starts a member and waits until it has applied everything that was committed at that time.
    ///
    /// A joining member exits if the peer that it asks is behind or cut off, so it gets several starts.
    /// `prepare` runs before each look at the running member.
    func startAndCatchUp(
        _ member: ResolvedMember,
        prepare: () async throws -> Void = {}
    ) async throws -> StatusResponse {
        await self.roster.show("waiting for \(member.name) to catch up")
        var starts = 0
        var target: UInt64?
        let restarts = try? await self.host.snapshot(of: member.name).restarts
        return try await self.retry(
            "get \(member.name) to catch up",
            within: Self.transferLimit + self.clients.access.cluster.extraTime,
            receiver: member
        ) {
            try await self.startIfDown(member.name, starts: &starts)
            if let restarts { try await self.checkExits(of: member.name, since: restarts) }
            try await prepare()
            if target == nil {
                target = try await self.clients.status(of: self.leader().member).raftIndex
            }
            let status = try await self.clients.status(of: member)
            guard let target, status.leader != 0, status.raftAppliedIndex >= target else {
                return nil
            }
            if member.isLearner != true {
                try await Self.read(through: self.clients.client(of: member))
            }
            // So that a `tern status` right after the operation agrees.
            let seen = self.roster.observer.observation(of: member.name)
            return seen?.isReachable == true && seen?.appliedIndex ?? 0 >= target ? status : nil
        }
    }

    /// Throws if a restart policy keeps starting a member that only exits; in a run, a fault may be the cause.
    private func checkExits(of name: String, since restarts: Int) async throws {
        guard !self.isOwnedByRun, await !self.isUnderFault,
            try await self.host.snapshot(of: name).restarts - restarts >= ClusterReadiness.exitsMax
        else { return }
        throw try await self.startFailure(of: name)
    }

    /// Starts a member that has no process, and throws when it has used up its starts.
    func startIfDown(_ name: String, starts: inout Int) async throws {
        guard try await self.host.absence(of: name) != nil else { return }
        if await self.isUnderFault { starts = min(starts, 1) }
        starts += 1
        guard starts <= 5 else { throw try await self.startFailure(of: name) }
        if starts > 1 { try await Task.sleep(for: .seconds(1)) }
        try await self.injector.start(name)
    }

    private func startFailure(of name: String) async throws -> ControlError {
        let path = try await self.host.logPath(of: name)
        let exit = try await self.host.snapshot(of: name).lastExit ?? "an error"
        return ControlError(
            "\(name) exits with \(exit): \(await self.roster.cluster.quotable(ExitReason.of(logAt: path))); its log is \(path)"
        )
    }
}

extension ProbeResult {
    /// An observed result of an operation.
    static func result(_ name: String, _ detail: String, passed: Bool = true) -> ProbeResult {
        ProbeResult(phase: .during, name: name, passed: passed, detail: detail)
    }

    /// The result for a member on which an operation had nothing to do.
    static func skipped(_ name: String, _ detail: String) -> ProbeResult {
        ProbeResult(phase: .during, name: name, passed: true, detail: detail, mark: .skipped)
    }
}
