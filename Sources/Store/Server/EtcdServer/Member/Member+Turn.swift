import Backends
import Basics
import EtcdAPI
import GRPCTransport
import MVCC
import NIOCore
import PeerTransport
import Platform
import Raft
import ReplicaCore
import Storage

/// Once a turn of the loop: the core's effects are taken and carried out.
extension Member {
    func turn() {
        self.countTicks()
        self.isTurnScheduled = false
        self.repeater?.beginTurn(at: self.now)
        defer { self.repeater?.endTurn() }
        let applied = self.core.appliedIndex
        let holdsWrites = self.postponeWritesIfGathering()
        self.core.limitChunks(to: self.budget.chunkBytesMax)
        self.core.keyspace.limitWatchMessages(to: self.budget.watchMessageBytesMax)
        self.core.flush(into: &self.effects, holdsWrites: holdsWrites) {
            self.pending.isRedirectable($0)
        }
        if self.core.appliedIndex > applied { self.timeApplying(behind: applied) }
        // The batch must be closed before anything else can reach the core.
        if let number = self.effects.commit { self.commit(number) }
        if let batch = self.effects.disk { self.write(batch) }
        self.awaitLogBatch()
        if let batch = self.effects.housekeeping { self.clean(batch) }
        self.sendMessages()
        // Events are short and due; answers may be long, and whoever is handed over first leaves first.
        self.tellWatchers()
        // A received snapshot stands for events that they would never hear of.
        if self.effects.replacesV2 { self.v2.endWatches() }
        self.v2.tell(self.effects.v2Changes, at: self)
        self.answer()
        if let (token, bytes, sortingBytes) = self.effects.remainder {
            self.beginSending(token, remainder: bytes, sortingBytes: sortingBytes)
        }
        for message in self.effects.snapshotsToSend { self.sendSnapshot(message) }
        if let file = self.effects.install { self.install(file) }
        if self.effects.membershipChanged { self.updatePeers() }
        let isRearranged = self.effects.membershipChanged || self.effects.leaderChanged
        if isRearranged { self.renewals = nil }
        if isRearranged || self.core.term != self.repeatedTerm { self.updateRepeatedHeartbeats() }
        if !self.effects.events.isEmpty { self.log(self.effects.events) }
        if self.effects.leaderChanged { self.noteLeader() }
        if self.core.isRedirecting != self.wasRedirecting { self.noteRedirecting() }
        if let reason = self.effects.stop { self.stop(because: reason) }
        if self.effects.hasMore { self.scheduleNextTurn() }
        if self.core.wantsTurn { self.scheduleTurn() }
        self.resumeDefragmentations()
        self.scheduleSlowClientCheck()
        self.setAlarm()
    }

    private func timeApplying(behind index: UInt64) {
        let took = MonotonicClock.sinceBoot() - self.now
        self.counts.applies.add(took)
        if took > self.tickNanoseconds { self.core.excuseDelay() }
        guard took > self.configuration.slowApply else { return }
        self.counts.slowApplies += 1
        self.logger.warn(
            "apply request took too long",
            .took(took),
            .number("entries", self.core.appliedIndex - index)
        )
    }

    // Answers.

    private func answer() {
        guard !self.effects.replies.isEmpty else { return }
        var bytes = TurnOutput(self.effects.bytes)
        for reply in self.effects.replies {
            let message = self.message(of: reply, in: &bytes)
            if case .part = reply.result {
                self.take(piece: message, reply.token)
                continue
            }
            let begun = self.takeLongAnswer(reply.token)
            let unsent = (begun?.buffered.count ?? 0) + message.count
            if unsent > ResponseBudget.uncountedBytesMax, case .message = reply.result {
                let kind = ResponseAccount.Kind(wholeReadOf: unsent)
                switch self.findRoom(for: reply.token, bytes: unsent, as: kind) {
                case .uncounted, .admitted: break
                case .postponed: continue
                case .write(let share):
                    self.answerWrite(reply.token, with: message, share)
                    continue
                }
            }
            switch self.pending.take(reply.token) {
            case .call(let call)?: self.answer(call, reply.result, message, after: begun)
            case .closure(let body)?: body(Self.outcome(reply.result, message, after: begun))
            case nil: break
            }
        }
    }

    private func answerWrite(_ token: UInt64, with message: ResponseBytes, _ share: ResponseShare) {
        guard case .call(let call)? = self.pending.take(token) else { return }
        self.countSent(bytes: message.count, call.method)
        self.noteEnd(of: call, .ok)
        call.responder.succeed(message, ofWriteWith: share)
    }

    /// Empty for a reply that has no bytes.
    private func message(of reply: Reply, in bytes: inout TurnOutput) -> ResponseBytes {
        switch reply.result {
        case .failed, .forward: return ResponseBytes()
        case .message(let range), .part(let range):
            let written = bytes.buffer(for: range)
            guard !self.effects.deferredRows.isEmpty else { return ResponseBytes(written) }
            return ResponseBytes(
                written,
                lacking: self.effects.deferredRows.removeValue(forKey: reply.token)
            )
        }
    }

    private func answer(
        _ call: Call,
        _ result: ReplicaResult,
        _ message: ResponseBytes,
        after begun: LongAnswer?
    ) {
        switch result {
        case .message, .part:
            guard let begun else { return self.reply(to: call, bytes: message) }
            self.finish(begun, with: message, call)
        case .failed(let error): self.refuse(call, self.status(error))
        // Only a peer's call comes here, and that peer looks for the leader itself.
        case .forward: self.refuse(call, self.status(.notLeader))
        }
    }

    private static func outcome(
        _ result: ReplicaResult,
        _ message: ResponseBytes,
        after begun: LongAnswer?
    ) -> PendingCalls.Outcome {
        switch result {
        case .message, .part:
            var whole = begun?.buffered
            whole?.append(message)
            return .message(Array(buffer: (whole ?? message).fetch()))
        case .failed(let error): return .failed(error)
        case .forward(let leader): return .forward(leader)
        }
    }

    private func tellWatchers() {
        let told = self.core.keyspace.watchMessages.messages
        let withheld = self.core.keyspace.watchMessages.withheld
        guard !told.isEmpty || !withheld.isEmpty else { return }
        self.send(watchMessages: told, TurnOutput(self.core.keyspace.watchMessages.bytes))
        self.core.keyspace.watchMessages.removeAll()
        for (stream, bytes) in withheld { self.watchStreams[stream]?.awaitTurn(for: bytes) }
    }

    private func send(watchMessages: [WatchMessages.Message], _ bytes: consuming TurnOutput) {
        var shared = SharedEvents()
        // A stream's messages mostly follow each other, which saves the lookup.
        var last: (number: UInt64, stream: WatchStream?) = (0, nil)
        for message in watchMessages {
            if message.stream != last.number {
                last = (message.stream, self.watchStreams[message.stream])
            }
            let events = SharedBytes(message.events, count: message.eventBytes)
            let start = bytes.buffer(for: message.range)
            last.stream?.send(start, events.count > 0 ? events : nil, &shared)
        }
    }

    // The database.

    private func commit(_ number: UInt64) {
        let batch = self.core.keyspace.store.seal()
        let database = self.database
        let began = self.now
        self.onDatabaseThread(
            "committing",
            { () throws(LMDBError) in
                try database.commit(batch)
            }
        ) {
            self.counts.commits.add(MonotonicClock.sinceBoot() - began)
            self.core.keyspace.store.committed(batch.number)
            self.noteStoreSize()
            self.core.commitDone(number)
            self.scheduleTurn()
        }
    }

    func noteStoreSize() {
        self.core.storeSize(self.database.sizeOnDisk, inUse: self.database.sizeInUse)
    }

    /// Does something on the database's thread until it succeeds; what cannot, ends the process.
    func onDatabaseThread(
        _ what: String,
        _ work: @escaping @Sendable () throws(LMDBError) -> Void,
        then done: @escaping () -> Void
    ) {
        let bound = NIOLoopBound(done, eventLoop: self.loop)
        let loop = self.loop
        let logger = self.logger
        self.databaseThread.run {
            var isTold = false
            while true {
                do throws(LMDBError) {
                    try work()
                    break
                } catch {
                    guard error.isRetriable else {
                        Program.die(logger, "\(what) the database failed", error.sentence)
                    }
                    if !isTold {
                        logger.error(
                            "\(what) the database is blocked; retrying",
                            .text("error", error.description)
                        )
                    }
                    isTold = true
                    Pause.milliseconds(500)
                }
            }
            if isTold { logger.info("\(what) the database resumed") }
            loop.execute { bound.value() }
        }
    }

    private func stop(because reason: StopReason) {
        if reason == .removed {
            self.logger.warn(
                "data-dir used by this member must be removed",
                .text(
                    "detail",
                    "if another member was started with --force-new-cluster, this directory may "
                        + "have writes that the cluster lacks"
                )
            )
        }
        self.finish(reason.sentence.map { ProgramError($0) })
    }
}
