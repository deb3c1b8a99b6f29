import ClusterModel
import Experiments
import Faults
import Histories
import LabEvents
import LabPlatform
import Platform
import Supervision
import Timelines
import Verdicts

/// Waits for the holder of the user's programs, so that the verdict has the evidence that it needs.
struct HolderWaits: Sendable {
    /// The longest lease that a run waits for, in nanoseconds.
    private static let leaseMax: Int64 = 300_000_000_000
    /// The time by which a wait exceeds its limit, so that the recorded time does too.
    private static let margin: Int64 = 2_000_000_000

    private let session: RunSession
    private let journal: ServiceJournal

    init(_ supervision: RunSupervision) {
        self.session = supervision.session
        self.journal = supervision.events.services
    }

    /// Throws unless the watched election gets a holder that the lab can follow.
    func awaitFirstHolder(seenBy watch: ElectionWatch) async throws {
        let limit = self.session.experiment.programs.map(\.service.readiness.timeout).max() ?? .zero
        await self.session.waiting(for: "the election") {
            await self.wait(within: limit.nanoseconds) { $0.election?.hasKey == true }
        }
        try Task.checkCancellation()
        guard !self.session.liveState.endsEarly, let election = self.journal.holders.election else {
            return
        }
        if let doubt = election.doubt {
            let keys = election.hasKey ? [] : await watch.leasedKeys()
            let hint =
                keys.isEmpty ? "" : "; these keys have leases: \(keys.joined(separator: ", "))"
            throw ControlError(doubt + hint)
        }
        guard election.lease <= Self.leaseMax else {
            throw ControlError(
                "the lab waits for leases of up to \(SpanText.print(Self.leaseMax)); shorten that of \"\(election.key)\"",
                exitCode: 64
            )
        }
    }

    /// The running instance that holds the watched election.
    func electedInstance() async throws -> String {
        var instance: String?
        let limit = self.journal.hasMissedTakeover ? 0 : self.journal.holders.patience
        await self.wait(within: limit) { holders in
            let event = holders.election?.states.last?.event
            instance = event?.instance.flatMap { self.journal.hasEnded($0) ? nil : $0 }
            return instance != nil
        }
        guard let instance else {
            self.journal.noteMissedTakeover()
            throw ControlError("no running instance is known to hold the election")
        }
        return instance
    }

    /// Waits until the lease that was current at a fault's start has expired, and another instance has taken over.
    ///
    /// - Returns: False if none did, although one could have.
    func outlastLease(since start: Int64) async -> Bool {
        let lease = min(Self.leaseMax, self.journal.holders.election?.lease ?? 0)
        let end = start + max(ScheduledFault.leaseTimeMin, lease + ObservedElection.leaseMargin)
        await pollUntil(within: .nanoseconds(end - self.session.recorder.clock.now)) {
            self.session.liveState.endsEarly
        }
        return await self.awaitEnd { $0.open.filter(\.isDue) }
    }

    /// Waits until every takeover has ended; false if one does not.
    func awaitTakeovers() async -> Bool { await self.awaitEnd(of: \.open) }

    /// Waits for a working holder after the last fault.
    func awaitFinalHolder() async {
        guard !self.journal.hasMissedTakeover, await self.awaitTakeovers() else { return }
        await self.wait(within: self.journal.holders.patience) {
            !$0.lacksFinalHolder && !$0.lacksFinalAction
        }
    }

    private func awaitEnd(of takeovers: (ProgramHolders) -> [Takeover]) async -> Bool {
        let allowed =
            self.session.experiment.expectations.takeoverWithin ?? self.journal.holders.patience
        await self.wait(within: allowed + Self.margin) { holders in
            takeovers(holders).allSatisfy { $0.waited > allowed + Self.margin }
        }
        guard let open = takeovers(self.journal.holders).max(by: { $0.waited < $1.waited }) else {
            return true
        }
        self.journal.noteMissedTakeover()
        // Otherwise the verdict's own check says more.
        if open.waited <= allowed, !self.journal.haveAllExited, !self.session.liveState.endsEarly,
            !Task.isCancelled
        {
            self.session.doubt(.noRecovery, "The lab saw no takeover after \(open.fault.title).")
        }
        return false
    }

    /// It also ends with the load, and when all instances have exited for good.
    private func wait(within limit: Int64, for condition: (ProgramHolders) -> Bool) async {
        guard !condition(self.journal.holders) else { return }
        let wait = self.session.liveState.beginWait(for: "the program's holder")
        defer { self.session.liveState.end(wait) }
        await pollUntil(within: .nanoseconds(limit), every: .milliseconds(100)) {
            let start = ContinuousClock.now
            if condition(self.journal.holders) { return true }
            // The events of a busy lock take long to go through.
            try? await Task.sleep(for: (.now - start) * 10)
            return self.session.liveState.endsEarly || self.journal.haveAllExited
        }
    }
}
