import Clusters
import Launchers
import Chaos
import ClusterModel
import Faults

extension ClusterAdmin {
    private struct FailedStart: Error {
        let detail: String
    }

    /// Throws `FaultNotReady` unless the member has such a file and all others are intact.
    func prepareToCorrupt(_ file: CorruptedFile, of name: String) async throws {
        let cluster = await self.roster.cluster
        if file == .snapshot, let member = cluster[name],
            try MemberStorage(of: member, in: cluster).newestSnapshot() == nil
        {
            throw FaultNotReady(
                "\(name) has no snapshot file yet; write more, or lower the flag snapshot-count"
            )
        }
        try await self.requireIntactDisks(besides: name)
    }

    /// Throws `FaultNotReady` if another member runs on a damaged disk.
    ///
    /// A damaged leader would send its backend to a replaced member, so even two of five are too many.
    /// A run has no operator, and replaces the other member itself.
    func requireIntactDisks(besides name: String) async throws {
        for member in await self.roster.cluster.members where member.name != name {
            guard let damage = await self.procedures.diskDamage(of: member) else { continue }
            // An operator can see whether a member has caught up on an empty or an old disk.
            guard self.isOwnedByRun || damage == .corrupted else { continue }
            let remedy = try await self.replacement(of: member.name)
            if self.isOwnedByRun { try await self.injectReplacement(of: member.name) }
            throw FaultNotReady("\(member.name) still has damaged files; run tern \(remedy) first")
        }
    }

    func diskDamage(of member: ResolvedMember) async -> DiskDamage? {
        MemberStorage(of: member, in: await self.roster.cluster).isDamaged ? .corrupted : nil
    }

    func prepare(
        _ corruption: Corruption,
        of member: ResolvedMember,
        seed: UInt64
    ) async throws -> FileDamage? {
        let storage = MemberStorage(of: member, in: await self.roster.cluster)
        guard let damage = try storage.damage(to: corruption.file, seed: seed) else { return nil }
        try damage.checkAccess()
        try storage.markDamaged()
        return damage
    }

    /// Kills a member and damages a file.
    ///
    /// A failure is a result, because the member must still be started.
    func damage(
        _ corruption: Corruption,
        of member: ResolvedMember,
        seed: UInt64
    ) async -> ProbeResult {
        await self.injector.claim(member.name, for: self.faultID)
        do {
            try await self.destroy(member.name)
            guard let damage = try await self.procedures.prepare(corruption, of: member, seed: seed)
            else {
                return .result(
                    member.name,
                    "has no data to damage in any matching file",
                    passed: false
                )
            }
            await self.injector.noteDiskChange(by: self.faultID)
            try damage.apply()
            return .result(member.name, damage.detail, passed: try damage.isPresent())
        } catch {
            return .result(member.name, "was not damaged: \(error)", passed: false)
        }
    }

    /// Starts a member after the damage, and replaces it unless it catches up.
    func startAfterDamage(_ member: ResolvedMember, formerID: UInt64?) async throws -> [ProbeResult]
    {
        guard try await self.listedID(of: member) == formerID else {
            return [try await self.replace(member, formerID: formerID)]
        }
        let storage = MemberStorage(of: member, in: await self.roster.cluster)
        guard storage.isDamaged else {
            _ = try await self.startAndCatchUp(member)
            return []
        }
        let events = self.host.events()
        do {
            try await self.startOnce(member)
        } catch let failure as FailedStart {
            try await self.destroy(member.name)
            let replaced = try await self.replace(member, formerID: formerID)
            return [.result(member.name, failure.detail), replaced]
        }
        if await self.roster.cluster.pendingOperation?.fault.has(.damagesFiles) == false {
            try storage.markIntact()
            return [.result(member.name, "started on the copy and caught up")]
        }
        Task { await self.replaceAfterCrash(member, events) }
        var result = ProbeResult.result(member.name, "started on the damaged file and caught up")
        result.mark = .keepsDamage
        return [result]
    }

    private func startOnce(_ member: ResolvedMember) async throws {
        try await self.injector.start(member.name)
        let pid = try await self.host.snapshot(of: member.name).pid
        let limit = await self.roster.cluster.extraTime + .seconds(30)
        let deadline = ContinuousClock.now + limit
        _ = try await self.startAndCatchUp(member) {
            let process = try await self.host.snapshot(of: member.name)
            guard pid != nil, process.pid == pid else {
                let words = try await self.reasonForExit(of: member.name)
                throw FailedStart(detail: "exited with \(process.lastExit ?? "an error"): \(words)")
            }
            guard ContinuousClock.now < deadline else {
                throw FailedStart(detail: "did not catch up within \(limit.components.seconds) s")
            }
        }
    }

    func reasonForExit(of name: String) async throws -> String {
        try await self.roster.cluster.quotable(
            ExitReason.spoken(logAt: self.host.logPath(of: name))
        )
    }

    /// The step that rids a member of damaged files.
    func replacement(of name: String) async throws -> Fault {
        let replace = try Fault(words: ["replace", name])
        let obstacle = await self.roster.cluster.capabilities(.byHand).obstacle(to: replace)
        return obstacle == nil ? replace : try Fault(words: ["empty-disk", name])
    }

    func injectReplacement(of name: String) async throws {
        _ = try await self.injector.inject(self.replacement(of: name), seed: 0, origin: .repair)
    }
}
