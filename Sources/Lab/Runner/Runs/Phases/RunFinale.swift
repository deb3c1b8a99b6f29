import Histories
import Faults
import Platform
import LabPlatform
import Verdicts
import Workloads

/// The end of a run: whether the cluster recovers, what every member then holds, and whether they
/// agree.
struct RunFinale: Sendable {
    /// The time for which the final reads are repeated while a replica may be behind, in nanoseconds.
    static let settlingMax: Int64 = 15_000_000_000

    /// The wait before final reads that need not be fresh.
    static let replicationTime = Duration.seconds(3)

    /// How long the cluster may take to serve linearizable reads through every member again.
    var recoveryMax: Int64 { 60_000_000_000 + self.session.extraTime.nanoseconds }

    private let readers: [FinalClient]
    private let session: RunSession
    private var recorder: RunRecorder { self.session.recorder }

    init(target: any LoadTarget, session: RunSession) {
        self.session = session
        self.readers = FinalClient.all(of: target, session: session)
    }

    func shutdown() async {
        for reader in self.readers { await reader.shutdown() }
    }

    /// Waits until a linearizable read succeeds through every member; returns the names of those
    /// through which none did in time.
    ///
    /// It does not wait for a member that `hasFailed`, and so will not start again, nor for any
    /// member if the failed ones leave no quorum.
    func awaitRecovery(hasFailed: (String) async -> Bool = { _ in false }) async throws -> [String]
    {
        let deadline = self.recorder.clock.now + self.recoveryMax
        var silent: [String] = []
        var failed: [String] = []
        for reader in self.readers where await hasFailed(reader.name) { failed.append(reader.name) }
        guard failed.count * 2 < self.readers.count || self.session.lacks.contains(.leader) else {
            return failed
        }
        for reader in self.readers {
            let wait = self.session.liveState.beginWait(for: "\(reader.name) to serve a read")
            defer { self.session.liveState.end(wait) }
            var serves = false
            await pollUntil(
                within: .nanoseconds(deadline - self.recorder.clock.now),
                every: .milliseconds(50)
            ) {
                serves = await reader.catchesUp()
                return serves ? true : await hasFailed(reader.name)
            }
            try Task.checkCancellation()
            if !serves { silent.append(reader.name) }
        }
        return silent
    }

    /// Waits until a linearizable read succeeds through any member, or the time for it is over.
    func awaitAnyMember() async {
        let wait = self.session.liveState.beginWait(for: "any member to serve a read")
        defer { self.session.liveState.end(wait) }
        await pollUntil(within: .nanoseconds(self.recoveryMax), every: .milliseconds(50)) {
            for reader in self.readers where await reader.catchesUp() { return true }
            return false
        }
    }

    /// Reads every key through every member, and then proves progress.
    ///
    /// - Returns: The members through which no read succeeded.
    func finish(needsOnlyOne: Bool) async -> [String] {
        let silent = await self.readUntilSettled(attempts: needsOnlyOne ? 2 : 5)
        let serving = self.readers.filter { !silent.contains($0.name) }
        // Its writes come after the final reads, because they may overwrite the trace of a lost write.
        if !self.session.liveState.endsEarly {
            let wait = self.session.liveState.beginWait(for: "the last writes")
            defer { self.session.liveState.end(wait) }
            await ProgressProof(clients: serving, session: self.session).run(
                of: self.readers.map(\.name),
                needsOnlyOne: needsOnlyOne
            )
        }
        return silent
    }

    /// Repeats the final reads while a replica may only be behind, and returns the members without them.
    private func readUntilSettled(attempts: Int) async -> [String] {
        let reads = self.session.liveState.beginWait(for: "the final reads")
        var silent = await self.readers.readEverything(
            label: History.finalLabel,
            attempts: attempts
        )
        self.session.liveState.end(reads)
        let wait = self.session.liveState.beginWait(for: "the members to catch up")
        defer { self.session.liveState.end(wait) }
        let deadline = self.recorder.clock.now + Self.settlingMax
        var pause: Int64 = 250_000_000
        while self.recorder.clock.now < deadline {
            let keys = self.recorder.inspect { $0.model.unsettledKeys(in: $0) }
            // A replica that is still loading its data refuses reads for a while.
            let returning = silent.filter(self.mayReturn)
            if keys.isEmpty, returning.isEmpty { break }
            let next = min(self.recorder.clock.now + pause, deadline)
            guard (try? await self.recorder.clock.sleep(until: next)) != nil else { break }
            let serving = self.readers.filter { !silent.contains($0.name) && !keys.isEmpty }
            await serving.failing {
                await $0.read(keys, label: History.finalLabel, attempts: attempts)
            }
            let again = self.readers.filter { returning.contains($0.name) }
            silent.removeAll(where: returning.contains)
            silent += await again.readEverything(label: History.finalLabel, attempts: 1)
            pause *= 2
        }
        return silent
    }

    /// Whether a member of a system must answer, or has served before and its final reads would be compared.
    private func mayReturn(_ member: String) -> Bool {
        self.recorder.inspect { history in
            let index = history.members.firstIndex(of: member)
            guard !history.model.hasRevisions else { return false }
            if history.membersDueToAnswer(.read).contains(member) { return true }
            return history.model.countsLostWrites
                && history.operations.contains { Int($0.member) == index && $0.outcome == .ok }
        }
    }

    func compareMembers() async {
        await HashComparison(readers: self.readers, session: self.session).recordFinal()
    }
}
