import EtcdAPI
import EtcdClient
import Faults
import GRPCTransport
import Histories
import LabEvents
import WorkloadMessages
import Workloads

/// One client of the load: at most one operation open, always through the same member, from an
/// address of its own so that the lab's proxies know it.
///
/// It begins operations at fixed times, whether or not the store is fast; times that pass while an
/// operation is open are skipped, not made up for, because a burst after an outage is no load anyone
/// asked for. A client whose operation ended unknown goes on under a new process number: the old
/// process may still have that operation in flight.
struct LoadClient: Sendable {
    /// Its number, from 0.
    let number: Int
    let clients: Int
    /// Its member, a position in the history's members.
    let member: Int16
    let store: LoadConnection
    /// The same member, spoken to as each of the workload's users.
    let users: [String: LoadConnection]
    let recorder: RunRecorder
    let watches: LoadWatches
    /// The source of its requests, if that is not the recorder's workload.
    var generator: OwnGenerator?

    /// Works until the pace ends, a violation is found or the task is cancelled.
    ///
    /// If `staysAtMember` returns false first, the result is the process number for the next member.
    func run(
        _ pace: LoadPace,
        _ liveState: LiveRunState,
        from first: Int32,
        while staysAtMember: () -> Bool
    ) async -> Int32? {
        var process = first
        while !liveState.isLoadOver, let due = pace.next(from: self.recorder.clock.now) {
            guard (try? await self.recorder.clock.sleep(until: due)) != nil else { return nil }
            // A cluster that has gone meanwhile may have left its ports to another.
            guard !liveState.isLoadOver else { return nil }
            guard staysAtMember() else { return process + Int32(self.clients) }
            guard let begun = await self.begin(as: process, due: due) else { return nil }
            if await self.perform(begun) == .info { process += Int32(self.clients) }
        }
        return nil
    }

    /// Records its next operation; nil if the generator has failed.
    private func begin(as process: Int32, due: Int64) async -> RunRecorder.Begun? {
        guard let generator = self.generator else {
            return self.recorder.begin(
                client: self.number,
                process: process,
                member: self.member,
                due: due
            )
        }
        self.recorder.noteDelay(of: "client c\(self.number + 1)", due: due)
        let asked = self.recorder.clock.now
        guard let request = await generator.next(for: self.number + 1) else { return nil }
        self.recorder.noteDelay(of: LabDelay.generatorPlace, due: asked)
        let begun = self.recorder.begin(process: process, member: self.member) {
            WorkloadOperation(request, symbols: &$0)
        }
        await generator.note(begun.id, of: self.number + 1)
        return begun
    }

    /// Does what was recorded; nil for what is asked of a watch, which nobody waits for.
    func perform(_ begun: RunRecorder.Begun) async -> Outcome? {
        if let watch = begun.watch { self.watches.open(watch.order, watch.request, client: self) }
        if let slot = begun.progress { self.watches.askProgress(slot) }
        if let slot = begun.cancel { self.watches.cancel(slot) }
        guard let id = begun.id else { return nil }
        return await self.ended(id) { () async throws(LoadConnection.Failure) in
            if let read = begun.apiRead, case .range(let range)? = begun.request,
                let gateway = self.store.gateway
            {
                let (response, event) = try await gateway.read(range, with: read, as: id)
                let time = self.recorder.clock.now
                if let event { self.recorder.record(event) }
                self.recorder.answered(
                    id,
                    client: self.number,
                    response: .range(response),
                    at: time
                )
            } else if let request = begun.request {
                let store = begun.user.flatMap { self.users[$0] } ?? self.store
                let response = try await store.perform(request)
                let time = self.recorder.clock.now
                self.recorder.answered(id, client: self.number, response: response, at: time)
            } else if let values = begun.values {
                let reply = try await self.store.perform(values, as: id)
                let time = self.recorder.clock.now
                self.recorder.answered(id, client: self.number, values: reply, at: time)
            } else if let lease = begun.lease {
                let reply = try await self.store.perform(lease)
                let time = self.recorder.clock.now
                self.recorder.answered(id, client: self.number, lease: reply, at: time)
            } else if let lock = begun.lock {
                let reply = try await self.store.perform(lock)
                let time = self.recorder.clock.now
                self.recorder.answered(id, client: self.number, lock: reply, at: time)
            } else if let change = begun.access {
                try await self.store.perform(change)
                let time = self.recorder.clock.now
                self.recorder.ended(id, client: self.number, outcome: .ok, error: "", at: time)
            }
        }
    }

    /// Waits for an operation; what kept it from being answered is recorded.
    private func ended(
        _ id: OperationID,
        _ body: () async throws(LoadConnection.Failure) -> Void
    ) async -> Outcome {
        do throws(LoadConnection.Failure) {
            try await body()
            return .ok
        } catch {
            let time = self.recorder.clock.now
            let outcome = error.outcome
            self.recorder.ended(
                id,
                client: self.number,
                outcome: outcome,
                error: error.label,
                at: time
            )
            return outcome
        }
    }
}

extension Outcome {
    init(_ error: EtcdClientError) {
        self = error.outcome == .definite ? .fail : .info
    }
}

extension EtcdClientError {
    /// The error as a history's label: without addresses and numbers that differ each time, because
    /// a history keeps each label once.
    var label: String {
        if self.message.contains("certificate"), self.message.contains("expired") {
            return "certificate has expired"
        }
        let message = self.origin == .server ? self.message : "\(self.code)"
        return message.isEmpty ? "\(self.code)" : message
    }
}

extension EtcdClient {
    /// Sends a request, once.
    func perform(_ request: LoadRequest) async throws(EtcdClientError) -> LoadResponse {
        switch request {
        case .range(let request): .range(try await self.range(request))
        case .put(let request): .put(try await self.put(request))
        case .deleteRange(let request): .deleteRange(try await self.deleteRange(request))
        case .txn(let request): .txn(try await self.txn(request))
        case .compact(let request): .compact(try await self.compact(request))
        }
    }
}
