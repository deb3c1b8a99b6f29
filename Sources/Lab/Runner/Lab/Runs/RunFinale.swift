import EtcdAPI
import EtcdClient
import Foundation
import Histories
import Verdicts
import WorkloadMessages
import Workloads

/// The end of a run: whether the cluster recovers, what every member then holds, and whether they
/// agree.
struct RunFinale: Sendable {
    /// A member with a connection of its own.
    private struct Reader: Sendable {
        var name: String
        var index: Int16
        var store: LoadConnection
    }

    /// How long the cluster may take to serve linearizable reads through every member again.
    static let recoveryMax: Int64 = 60_000_000_000
    /// How long a member may take to apply what another one has shown.
    static let agreementMax: Int64 = 20_000_000_000
    /// Processes of the final reads are numbered from here, beyond any client's.
    static let firstProcess: Int32 = 1_000_000_000

    private let readers: [Reader]
    private let recorder: RunRecorder

    /// Members on lost hosts are not waited for.
    init(target: any LoadTarget, session: RunSession) {
        self.recorder = session.recorder
        let lost = session.board.snapshot.lostMembers
        self.readers = target.routes.filter { !lost.contains($0.name) }.map {
            Reader(name: $0.name, index: $0.index, store: $0.connect(nil, nil))
        }
    }

    func shutdown() async {
        for reader in self.readers { await reader.store.shutdown() }
    }

    /// Waits until a linearizable read succeeds through every member; returns the names of those
    /// through which none did in time.
    ///
    /// It does not wait for a member that `hasFailed`, and so will not start again, nor for any
    /// member if the failed ones leave no quorum.
    func awaitRecovery(hasFailed: (String) async -> Bool = { _ in false }) async throws -> [String]
    {
        let deadline = self.recorder.clock.now + Self.recoveryMax
        var silent: [String] = []
        var failed: [String] = []
        for reader in self.readers where await hasFailed(reader.name) { failed.append(reader.name) }
        guard failed.count * 2 < self.readers.count else { return failed }
        for reader in self.readers {
            while await !self.catchesUp(reader) {
                guard self.recorder.clock.now < deadline, await !hasFailed(reader.name) else {
                    silent.append(reader.name)
                    break
                }
                try await Task.sleep(for: .milliseconds(50))
            }
        }
        return silent
    }

    /// Waits until a linearizable read succeeds through any member, or the time for it is over.
    func awaitAnyMember() async throws {
        let deadline = self.recorder.clock.now + Self.recoveryMax
        while self.recorder.clock.now < deadline {
            for reader in self.readers where await self.catchesUp(reader) { return }
            try await Task.sleep(for: .milliseconds(50))
        }
    }

    /// Whether a linearizable read succeeds, after which the member has applied everything committed.
    private func catchesUp(_ reader: Reader) async -> Bool {
        var request = RangeRequest()
        request.key = [0]
        request.countOnly = true
        return (try? await reader.store.perform(.range(request))) != nil
    }

    /// Reads every key through every member, as operations of the history; returns the names of the
    /// members through which that failed.
    func readEverything(attempts: Int = 5) async -> [String] {
        var silent: [String] = []
        for (number, reader) in self.readers.enumerated() {
            var isRead = false
            for attempt in 0..<attempts where !isRead {
                let process = Self.firstProcess + Int32(attempt * self.readers.count + number)
                isRead = await self.readEverything(reader, process: process)
            }
            if !isRead { silent.append(reader.name) }
        }
        return silent
    }

    private func readEverything(_ reader: Reader, process: Int32) async -> Bool {
        let begun = self.recorder.begin(process: process, member: reader.index) { symbols in
            .readEverything(symbols: &symbols)
        }
        guard let id = begun.id, let request = begun.request else { return false }
        do {
            let response = try await reader.store.perform(request)
            let time = self.recorder.clock.now
            return self.recorder.answered(id, client: nil, response: response, at: time) != nil
        } catch {
            let time = self.recorder.clock.now
            self.recorder.ended(
                id,
                client: nil,
                outcome: error.outcome,
                error: error.label,
                at: time
            )
            return false
        }
    }

    /// Asks every member for the hash of its whole data up to one revision, and records them; nothing
    /// when one of them could not be asked or never came so far.
    ///
    /// A compaction reaches the members one after the other, and hashes say nothing about each other
    /// until it has reached all. They are asked again until nothing changes although each has caught up.
    func compareMembers() async {
        let deadline = self.recorder.clock.now + Self.agreementMax
        var settled: MemberAgreement?
        while let agreement = await self.agreement(until: deadline) {
            if agreement.isComparable || agreement == settled || self.recorder.clock.now >= deadline
                || Task.isCancelled
            {
                return self.recorder.event(MemberAgreement.eventName, agreement.fields)
            }
            settled = agreement
            for reader in self.readers where await !self.catchesUp(reader) { settled = nil }
            try? await Task.sleep(for: .milliseconds(100))
        }
    }

    /// Compares the members' hashes under load, and records a difference as a violation.
    static func findDifference(in target: any LoadTarget, session: RunSession) async -> Bool {
        let finale = RunFinale(target: target, session: session)
        let agreement = await finale.agreement(until: session.recorder.clock.now + 2_000_000_000)
        await finale.shutdown()
        guard let agreement, agreement.agrees == false else { return false }
        let event = CheckOutcome.event(of: agreement.difference, at: session.recorder.clock.now)
        session.recorder.event(event.name, event.fields, at: event.time)
        session.board.violated(agreement.difference)
        return true
    }

    private func agreement(until deadline: Int64) async -> MemberAgreement? {
        guard let revision = await self.newestRevision() else { return nil }
        var agreement = MemberAgreement(revision: "\(revision)", entries: [])
        for reader in self.readers {
            guard let entry = await self.hash(of: reader, at: revision, until: deadline) else {
                return nil
            }
            agreement.entries.append(entry)
        }
        return agreement
    }

    private func newestRevision() async -> Int64? {
        var newest: Int64 = 0
        for reader in self.readers {
            guard let status = try? await reader.store.status() else { return nil }
            newest = max(newest, status.header?.revision ?? 0)
        }
        return newest > 0 ? newest : nil
    }

    /// A member's hash at a revision; nil if it does not reach the revision even by catching up.
    ///
    /// The revision is named only to a member that has passed it. For the revision of a compaction a
    /// member answers with a stored hash, which a restarted member lacks.
    private func hash(
        of reader: Reader,
        at revision: Int64,
        until deadline: Int64
    ) async -> MemberAgreement.Entry? {
        var request = HashKVRequest()
        var hasCaughtUp = false
        while self.recorder.clock.now < deadline, !Task.isCancelled {
            if let response = try? await reader.store.hashKV(request),
                let current = response.header?.revision
            {
                guard current >= revision else {
                    if hasCaughtUp { return nil }
                    hasCaughtUp = await self.catchesUp(reader)
                    try? await Task.sleep(for: .milliseconds(50))
                    continue
                }
                if current > revision, request.revision == 0 {
                    request.revision = revision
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
