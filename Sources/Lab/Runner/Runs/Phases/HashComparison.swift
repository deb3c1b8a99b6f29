import Assessments
import EtcdAPI
import EtcdClient
import Histories
import LabEvents
import WorkloadMessages

/// Asks members for the hash of all their data up to one revision, and records the answers.
struct HashComparison: Sendable {
    /// How long a member may take to apply a revision that another one has shown, in nanoseconds.
    private static let finalWaitMax: Int64 = 20_000_000_000
    private static let earlyWaitMax: Int64 = 2_000_000_000

    let readers: [FinalClient]
    let session: RunSession

    private var recorder: RunRecorder { self.session.recorder }

    /// Records nothing unless every member answers.
    ///
    /// A compaction reaches the members one after the other, and hashes are not comparable until it has
    /// reached all. They are asked again until nothing changes although each has caught up.
    func recordFinal() async {
        let deadline = self.recorder.clock.now + Self.finalWaitMax
        var settled: MemberAgreement?
        while true {
            let agreement = await self.agreement(until: deadline)
            guard agreement.entries.count == self.readers.count else { return }
            if agreement.agrees == true || agreement == settled
                || self.recorder.clock.now >= deadline || Task.isCancelled
            {
                if let agreement = await self.confirmed(agreement) {
                    self.recorder.record(agreement)
                }
                return
            }
            settled = agreement
            for reader in self.readers where await !reader.catchesUp() { settled = nil }
            try? await Task.sleep(for: .milliseconds(100))
        }
    }

    /// Compares the members that answer under load, and stops the run if they differ.
    static func findsDifference(in target: any LoadTarget, session: RunSession) async -> Bool {
        let recorder = session.recorder
        let comparison = Self(
            readers: FinalClient.all(of: target, session: session),
            session: session
        )
        var agreement = await comparison.agreement(until: recorder.clock.now + Self.earlyWaitMax)
        if agreement.agrees == nil {
            agreement = await comparison.agreement(until: recorder.clock.now + Self.earlyWaitMax)
        }
        let confirmed = await comparison.confirmed(agreement)
        for reader in comparison.readers { await reader.shutdown() }
        guard let confirmed else { return false }
        if confirmed.entries.count > 1 { recorder.record(EarlyAgreement(of: confirmed)) }
        guard confirmed.agrees == false else { return false }
        session.liveState.violated(confirmed.difference)
        return true
    }

    /// Repeats a comparison until no running compaction can explain a difference; nil, with a doubt, if that fails.
    private func confirmed(_ first: MemberAgreement) async -> MemberAgreement? {
        var agreement = first
        // A new member may have many compactions to catch up on.
        let deadline = self.recorder.clock.now + Self.finalWaitMax
        while await self.mayDependOnCompaction(agreement) {
            guard self.recorder.clock.now < deadline, !Task.isCancelled else {
                self.session.doubt(
                    .noFinalRead,
                    "The members' hashes differ at revision \(agreement.revision), but an unfinished compaction may be the cause."
                )
                return nil
            }
            let isCompacted = await self.awaitCompactions(of: agreement)
            try? await Task.sleep(for: .milliseconds(100))
            let next = await self.agreement(until: self.recorder.clock.now + Self.earlyWaitMax)
            // A comparison that lacks a member does not refute the difference.
            guard next.agrees != nil, next.entries.count >= agreement.entries.count else {
                continue
            }
            if isCompacted, next.entries.map(\.member) == agreement.entries.map(\.member),
                next.entries.map(\.compactRevision) == agreement.entries.map(\.compactRevision)
            {
                return next
            }
            agreement = next
        }
        return agreement
    }

    /// Whether each member is known to have finished the compaction that its hash names.
    ///
    /// etcd refuses to repeat a compaction, but if that is `physical`, only once the first has finished.
    private func awaitCompactions(of agreement: MemberAgreement) async -> Bool {
        guard self.session.ownsCluster else { return false }
        for entry in agreement.entries where entry.compactRevision > 0 {
            let reader = self.readers.first { $0.name == entry.member }
            let request = CompactionRequest(revision: entry.compactRevision, physical: true)
            do {
                _ = try await reader?.store.perform(.compact(request))
                return false
            } catch {
                guard error.matches(.compacted) else { return false }
            }
        }
        return true
    }

    /// Whether the hashes differ at a revision that may have no keys.
    ///
    /// etcd then also hashes the records that a running compaction has not yet deleted.
    private func mayDependOnCompaction(_ agreement: MemberAgreement) async -> Bool {
        guard agreement.agrees == false,
            agreement.entries.contains(where: { $0.compactRevision > 0 })
        else { return false }
        var request = RangeRequest(key: [0], rangeEnd: [0])
        (request.revision, request.countOnly) = (Int64(agreement.revision) ?? 0, true)
        request.serializable = true
        // A member that stays silent does not excuse a difference.
        var mayBeEmpty = false
        for reader in self.readers {
            do {
                guard case .range(let response) = try await reader.store.perform(.range(request)),
                    response.count == 0
                else { return false }
                mayBeEmpty = true
            } catch { mayBeEmpty = mayBeEmpty || error.matches(.compacted) }
        }
        return mayBeEmpty
    }

    /// The hashes of the members that answer in time, at the newest revision that any of them has.
    private func agreement(until deadline: Int64) async -> MemberAgreement {
        let revisions = await Self.ask(self.readers) {
            try? await $0.store.status().header?.revision
        }
        let revision = revisions.map(\.answer).max() ?? 0
        let entries = await Self.ask(revisions.map(\.reader)) {
            await self.hash(of: $0, at: revision, until: deadline)
        }
        return MemberAgreement(revision: "\(revision)", entries: entries.map(\.answer))
    }

    /// Asks all at once, so that a member that hangs does not use up the others' time.
    private static func ask<Answer: Sendable>(
        _ readers: [FinalClient],
        _ question: @escaping @Sendable (FinalClient) async -> Answer?
    ) async -> [(reader: FinalClient, answer: Answer)] {
        await withTaskGroup(of: (Int, Answer?).self) { group in
            for (index, reader) in readers.enumerated() {
                group.addTask { (index, await question(reader)) }
            }
            var answers = [Answer?](repeating: nil, count: readers.count)
            for await (index, answer) in group { answers[index] = answer }
            return zip(readers, answers).compactMap { reader, answer in answer.map { (reader, $0) }
            }
        }
    }

    /// A member's hash at a revision; nil if it does not reach the revision even by catching up.
    ///
    /// The revision is named only to a member that has passed it. For the revision of a compaction a
    /// member answers with a stored hash, which a restarted member lacks.
    private func hash(
        of reader: FinalClient,
        at revision: Int64,
        until deadline: Int64
    ) async -> MemberAgreement.Entry? {
        var request = HashKVRequest()
        var hasCaughtUp = false
        // Under load, a request without a revision would hash a large database in vain.
        if (try? await reader.store.status().header?.revision) ?? 0 > revision {
            request.revision = revision
        }
        var deadline = deadline
        while self.recorder.clock.now < deadline, !Task.isCancelled {
            if let response = try? await reader.store.hashKV(request),
                let current = response.header?.revision
            {
                guard current >= revision else {
                    if hasCaughtUp { return nil }
                    hasCaughtUp = await reader.catchesUp()
                    try? await Task.sleep(for: .milliseconds(50))
                    continue
                }
                if current > revision, request.revision == 0 {
                    request.revision = revision
                    deadline = max(deadline, self.recorder.clock.now + Self.earlyWaitMax)
                    continue
                }
                let digits = String(response.hash, radix: 16)
                return MemberAgreement.Entry(
                    member: reader.name,
                    hash: String(repeating: "0", count: 8 - digits.count) + digits,
                    // Before any compaction etcd says -1.
                    compactRevision: max(0, response.compactRevision)
                )
            }
            try? await Task.sleep(for: .milliseconds(50))
        }
        return nil
    }
}
