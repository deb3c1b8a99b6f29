import Basics
import Chaos
import ClusterModel
import Clusters
import Disks
import Faults
import Histories
import LabPlatform
import Launchers
import Platform

extension ServiceAdmin {
    /// The time for which a member goes on after the copy of its disk.
    private static let copyAge = Duration.seconds(3)

    private func files(of member: ResolvedMember) -> ServiceFiles {
        ServiceFiles(dataDirectory: member.dataDirectory)
    }

    func diskDamage(of member: ResolvedMember) -> DiskDamage? { self.files(of: member).diskDamage }

    func prepare(
        _ corruption: Corruption,
        of member: ResolvedMember,
        seed: UInt64
    ) async throws -> FileDamage? {
        let files = self.files(of: member)
        guard let damage = try files.damage(corruption, seed: seed) else { return nil }
        try damage.checkAccess()
        try await files.copyAside()
        return damage
    }

    /// Kills a member and takes its files away.
    ///
    /// A failure is a result, because the member must still be started.
    func emptyDisk(of member: ResolvedMember) async -> ProbeResult {
        await self.claim(member)
        do {
            try await self.admin.destroy(member.name)
            let count = try self.files(of: member).paths().count
            guard count > 0 else {
                return .result(member.name, "has no files in its data directory", passed: false)
            }
            try await self.moveFilesAside(of: member)
            return .result(
                member.name,
                count == 1 ? "lost its only file" : "lost all \(count) files"
            )
        } catch {
            let hasMoved = self.files(of: member).hasIntactCopy
            let state = hasMoved ? "may have lost its files" : "has kept its files"
            return .result(member.name, "\(state): \(error)", passed: false)
        }
    }

    private func moveFilesAside(of member: ResolvedMember) async throws {
        let files = self.files(of: member)
        let result = Result { try files.moveAside() }
        // An error can also follow the move.
        if files.hasIntactCopy { await self.admin.injector.noteDiskChange(by: self.admin.faultID) }
        try result.get()
    }

    func copyDisk(of member: ResolvedMember) async throws -> ProbeResult {
        try await self.admin.stageCopy(of: member)
        try await Task.sleep(for: Self.copyAge)
        return .result(
            member.name,
            "had its disk copied, and the lab then waited for \(SpanText.whole(Self.copyAge))"
        )
    }

    func revertDisk(of member: ResolvedMember) async throws {
        try await self.admin.destroy(member.name)
        let files = self.files(of: member)
        let copy = ServiceFiles(dataDirectory: ResolvedCluster.staged(member.dataDirectory))
        guard try files.differs(from: copy) else {
            throw ControlError("none of its files has changed since the copy")
        }
        try await self.moveFilesAside(of: member)
        await self.admin.injector.noteRevert(by: self.admin.faultID)
        try LocalFiles().move(copy.root, to: files.root)
    }

    /// A member that refuses gets its files back, which needs neither commands nor a leader.
    func startAfterDamage(_ member: ResolvedMember, formerID: UInt64?) async throws -> [ProbeResult]
    {
        let files = self.files(of: member)
        let earlier = files.diskDamage
        let events = self.admin.host.events()
        let operation = await self.admin.roster.cluster.pendingOperation?.fault
        let corrupted = operation?.kind == .corrupt ? try files.corruptedFile() : nil
        let statuses = files.statuses
        var result: ProbeResult
        if !files.hasIntactCopy {
            result = .result(member.name, "has its own files and \(try await self.recover(member))")
        } else if let refusal = try await self.refusalToStart(member) {
            result = try await self.undoDamage(of: member, to: corrupted, startedOn: statuses)
            result.detail = "\(refusal); \(result.detail)"
        } else {
            switch operation?.operation {
            case .emptyDisk: try files.mark(.empty)
            // The copy of a corrupted disk is corrupted too.
            case .oldDisk where earlier != .corrupted: try files.mark(.old)
            default: try files.mark(.corrupted)
            }
            if earlier == nil { Task { await self.admin.replaceAfterCrash(member, events) } }
            try files.removeIntactCopy()
            result = try await self.awaitRepair(of: member)
        }
        if files.diskDamage != nil { result.mark = .keepsDamage }
        return [result]
    }

    /// Keeps what the member wrote before its refusal if it can, since that may have been acknowledged.
    ///
    /// All earlier files go back if it has changed the damaged file, has deleted or shortened another,
    /// or refuses again with the intact file.
    private func undoDamage(
        of member: ResolvedMember,
        to corrupted: String?,
        startedOn statuses: [String: FileStatus]
    ) async throws -> ProbeResult {
        let files = self.files(of: member)
        let current = files.statuses
        // A member that has dropped files in reaction to the damage would lack their data.
        let hasAllFiles = statuses.allSatisfy { current[$0]?.continues($1) ?? false }
        let hasWritten = current.contains { $1.hasData && statuses[$0] != $1 }
        if hasWritten, hasAllFiles, let corrupted, files.isUnchanged(corrupted, since: statuses) {
            try await files.restoreIntactCopy(of: corrupted)
            if try await self.refusalToStart(member) == nil {
                try files.removeIntactCopy()
                let state = try await self.recover(member)
                return .result(member.name, "it got the intact file back and \(state)")
            }
        }
        let time = MonotonicClock.now()
        try files.restoreIntactCopy()
        let state = try await self.recover(member)
        var result = ProbeResult.result(member.name, "it got its files back and \(state)")
        if hasWritten {
            result.detail += "; that discarded its writes since the damage"
            result.discardedAt = time
        }
        return result
    }

    /// Catching up repairs an empty or an old disk, but a corrupted file may be read much later.
    private func awaitRepair(of member: ResolvedMember) async throws -> ProbeResult {
        let files = self.files(of: member)
        guard self.seesCatchUp, files.diskDamage != .corrupted else {
            return .result(member.name, "started nevertheless")
        }
        let process = try await self.admin.host.invocation(of: member.name)
        do { try await self.awaitCatchUp(of: member) } catch let error as ControlError {
            // An exit is a late refusal to start, and leads to a replacement.
            guard try await self.admin.host.invocation(of: member.name) == process, process != nil
            else {
                return .result(member.name, "started nevertheless, but exited before it caught up")
            }
            return .result(member.name, "started, but the lab \(error)", passed: false)
        }
        try files.markIntact()
        return .result(member.name, "started nevertheless, and has caught up")
    }

    /// Starts a member once; nil if it becomes ready and stays up.
    ///
    /// Otherwise it is left without a process.
    private func refusalToStart(_ member: ResolvedMember) async throws -> String? {
        await self.admin.roster.show("waiting until \(member.name) is ready")
        let host = self.admin.host
        let limit = self.readiness(of: member).timeout
        try await self.admin.injector.start(member.name)
        var process = try await host.snapshot(of: member.name)
        let pid = process.pid
        func hasExited() async throws -> Bool {
            process = try await host.snapshot(of: member.name)
            return pid == nil || process.pid != pid
        }
        try await pollUntil(within: limit) { try await hasExited() || process.state == .running }
        // It may notice the damage only when it hears from its peers.
        let isGone = try await pollUntil(within: Self.settling) { try await hasExited() }
        guard isGone || process.state != .running else { return nil }
        try await self.admin.destroy(member.name)
        guard isGone else { return "was not ready within \(SpanText.whole(limit))" }
        let words = try await self.admin.reasonForExit(of: member.name).escapingControls
        return "exited with \(process.lastExit ?? "an error")"
            + (words.isEmpty ? "" : " (\(words))")
    }
}
