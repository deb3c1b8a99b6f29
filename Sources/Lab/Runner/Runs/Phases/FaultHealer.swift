import Experiments
import Faults
import Histories
import LabPlatform
import Launchers
import Supervision
import Timelines

/// Ends the faults of a run, so that the store's recovery can be judged.
struct FaultHealer: Sendable {
    private let session: RunSession
    private let client: ControlClient
    private let events: RunEvents

    init(_ supervision: RunSupervision) {
        self.session = supervision.session
        self.client = supervision.client
        self.events = supervision.events
    }

    /// Whether a member has exited and its unit will not restart it.
    func hasFailed(_ member: String) async -> Bool {
        (try? await self.client.status())?[member]?.process.state == .failed
    }

    /// Heals whatever is still in force and learns what became of every fault.
    ///
    /// - Returns: Whether the lab has undone everything, so that recovery is up to the store.
    @discardableResult
    func healAll() async -> Bool {
        let wait = self.session.liveState.beginWait(for: "the faults to heal")
        defer { self.session.liveState.end(wait) }
        do {
            _ = try await self.client.send(.heal(id: nil))
            try await self.awaitReplacements()
            let records = try await self.client.faults()
            for record in records { await self.events.take(record) }
            let aimed = records.filter { $0.fault.crashPoint?.group != nil }
            if !aimed.isEmpty, aimed.allSatisfy(\.missedItsPoint) {
                self.session.doubt(
                    .faultNotVerified,
                    "No crash point of the shipped groups was reached."
                )
            }
            guard try await self.startMembersLeftDown(by: records) else { return false }
            return await self.restartFencedMembers()
        } catch {
            self.session.doubt(.faultNotHealed, "The faults could not be healed: \(error).")
            return false
        }
    }

    /// Waits until the cluster serves again, and returns the obstacle if it does not.
    func awaitRecovery(of target: any LoadTarget) async throws -> String? {
        let obstacle = try await target.awaitRecovery(self.session, hasFailed: self.hasFailed)
        // A member may learn only after the heal that it was expelled.
        let fenced = self.session.recorder.inspect { UnplannedExit.fencedMembers(in: $0) }
        guard !fenced.isEmpty, await self.restartFencedMembers() else { return obstacle }
        return try await target.awaitRecovery(self.session, hasFailed: self.hasFailed)
    }

    /// Starts the members that exited when they were cut off, as an operator would, and waits until they are ready.
    ///
    /// - Returns: False if one does not return.
    func restartFencedMembers() async -> Bool {
        let fenced = self.session.recorder.inspect { UnplannedExit.fencedMembers(in: $0) }
        guard !fenced.isEmpty else { return true }
        let wait = self.session.liveState.beginWait(
            for: "\(fenced.joined(separator: ", ")) to return"
        )
        defer { self.session.liveState.end(wait) }
        do {
            let status = try await self.client.status()
            let down = fenced.filter { [.stopped, .failed].contains(status[$0]?.process.state) }
            if !down.isEmpty {
                self.session.note("restarting \(down.joined(separator: ", ")) after self-fencing")
                try await self.client.send(.start(members: down))
            }
            try await ClusterReadiness(client: self.client).wait(for: fenced)
            return true
        } catch {
            self.session.doubt(
                .noRecovery,
                "A member did not return after it was cut off: \(error)."
            )
            return false
        }
    }

    /// Waits while the supervisor replaces a member that has crashed on damaged files.
    private func awaitReplacements() async throws {
        guard self.session.script.schedule.steps.contains(where: \.fault.kind.damagesDisk)
        else { return }
        try await pollUntil(within: ClusterAdmin.runLimit, every: .milliseconds(100)) {
            let (records, status) = (try await self.client.faults(), try await self.client.status())
            let isDue = status.members.map(\.process).contains {
                !$0.state.hasProcess && records.haveDamaged($0.member, at: .max)
            }
            return !isDue && status.activeFaults.isEmpty
        }
    }

    /// Tries once more to start the members of faults that could not be undone; false when one stays down.
    private func startMembersLeftDown(by records: [FaultRecord]) async throws -> Bool {
        let failed = records.filter(\.isStuck)
        var areStarted = true
        for process in try await self.client.status().members.map(\.process)
        where !process.state.hasProcess
            && failed.contains(where: { $0.resolved.contains(process.member) })
        {
            do {
                try await self.client.send(.start(members: [process.member]))
            } catch {
                self.session.doubt(
                    .faultNotHealed,
                    "The lab could not restart \(process.member): \(error)."
                )
                areStarted = false
            }
        }
        return areStarted
    }
}
