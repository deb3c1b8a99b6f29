import Launchers
import Faults
import Basics
import LabEvents
import NIOPosix
import Platform
import Histories
import Experiments
import ClusterModel
import Clusters
import EtcdAPI
import EtcdClient
import LabPlatform
import Verdicts

/// Reads and changes the keys that the user's programs report, for `ConvergenceCheck`.
///
/// A key gets its next value only when every instance has reported the last one. A change that a program
/// misses during a fault is therefore never hidden by a later one.
actor ProgramKeys {
    private static let keysMax = 100
    private static let interval = Duration.milliseconds(100)

    private let session: RunSession
    private let roster: RunRoster
    private let journal: ServiceJournal
    /// It tells the lab's values from the program's own, and from those of a snapshot.
    private let prefix = "tern-\(String(UInt16.random(in: 0x1000 ... .max), radix: 16))-"
    private var states: [String: KeyEvent] = [:]
    private var revoked: Set<String> = []
    private var changes = 0
    private var isChanging = true
    private var isOver = false
    private var rounds = 0
    /// The connection, and the number of those that have failed.
    private var client: EtcdClient?
    private var failures = 0

    /// Nil without a program or without a store.
    init?(_ supervision: RunSupervision) {
        guard !supervision.session.experiment.programs.isEmpty, !supervision.roster.voters.isEmpty
        else { return nil }
        self.session = supervision.session
        self.roster = supervision.roster
        self.journal = supervision.events.services
    }

    private var limit: Int64 {
        self.session.experiment.expectations.convergesWithin ?? ConvergenceCheck.usualLimit
    }

    /// A holder may rely on the TTL of the same lease.
    private var mayRevoke: Bool {
        !self.session.experiment.expectations.exclusive && !self.session.lacks.contains(.leases)
    }

    /// Works until `finish` or a cancellation.
    func run() async {
        while !self.isOver, (try? await Task.sleep(for: Self.interval)) != nil {
            // Without the programs' lines, every change would look missed.
            if self.journal.isFull { self.stopReading() }
            let keys = Set(self.journal.keyState.statements.keys.map(\.key)).sorted()
            for key in keys.prefix(Self.keysMax) where !self.isOver { await self.visit(key) }
            if keys.count > Self.keysMax, self.isChanging {
                self.isChanging = false
                self.session.doubt(
                    .expectation,
                    "The program reported more than \(Self.keysMax) keys, and the rest were not checked."
                )
            }
            self.rounds += 1
            self.endLoadIfViolated()
        }
        await self.client?.shutdown()
    }

    /// Makes no further change, and waits until the programs have converged or their time is over.
    func finish() async {
        self.isChanging = false
        let round = self.rounds
        await pollUntil(within: .nanoseconds(self.limit) + .seconds(2)) {
            let state = self.journal.keyState
            let isCurrent =
                self.rounds > round + 1 && self.states.values.allSatisfy { $0.state != .unknown }
            return self.isOver || state.statements.isEmpty || isCurrent && state.open.isEmpty
                || self.session.liveState.endsEarly
        }
        self.stopReading()
    }

    private func stopReading() {
        for key in self.states.keys.sorted() { self.record(KeyEvent(key, .unknown)) }
        self.isOver = true
    }

    private func visit(_ key: String) async {
        let voters = self.roster.voters
        let client =
            self.client
            ?? self.roster.access.client(
                of: voters[self.failures % voters.count].member,
                way: .direct,
                group: .singletonMultiThreadedEventLoopGroup
            ) { $0.timeout = .seconds(1) }
        self.client = client
        do {
            let stored = try await client.range(RangeRequest(key: Array(key.utf8))).kvs.first
            let text = stored.map { String(decoding: $0.value, as: UTF8.self) }
            let own = text?.hasPrefix(self.prefix) == true ? text : nil
            self.record(KeyEvent(key, stored == nil ? .absent : .present, value: own))
            let state = self.journal.keyState
            let subjects = state.statements.keys.filter { $0.key == key }
            if subjects.contains(where: \.isRegistration) {
                // To the program, that is an expiry, whatever the lease's TTL.
                guard let lease = stored?.lease, lease != 0, self.isChanging, self.mayRevoke,
                    !self.revoked.contains(key)
                else { return }
                _ = try await client.leaseRevoke(LeaseRevokeRequest(id: lease))
                self.revoked.insert(key)
                self.record(KeyEvent(key, .absent))
            } else if own == nil
                || self.isChanging && subjects.allSatisfy({ state.open[$0] == nil })
            {
                self.changes += 1
                let value = "\(self.prefix)\(self.changes)"
                // Every store takes a write in the form of kube-apiserver's.
                let bytes = Array(key.utf8)
                let write = TxnRequest(
                    compare: [
                        Compare(
                            target: .mod,
                            key: bytes,
                            targetUnion: .modRevision(stored?.modRevision ?? 0)
                        )
                    ],
                    success: [
                        RequestOp(
                            request: .requestPut(PutRequest(key: bytes, value: Array(value.utf8)))
                        )
                    ],
                    failure: [RequestOp(request: .requestRange(RangeRequest(key: bytes)))]
                )
                if try await client.txn(write).succeeded {
                    self.record(KeyEvent(key, .present, value: value))
                }
            }
        } catch {
            self.record(KeyEvent(key, .unknown))
            self.failures += 1
            await self.client.take()?.shutdown()
        }
    }

    private func record(_ event: KeyEvent) {
        guard !self.isOver, self.states.updateValue(event, forKey: event.key) != event else {
            return
        }
        self.journal.record(event)
    }

    private func endLoadIfViolated() {
        // The margin lets the recorded lag exceed the limit too, and the event of a fault arrive.
        let now = self.session.recorder.clock.now - 500_000_000
        guard !self.isOver,
            self.journal.keyState.open.values.contains(where: {
                now - $0.time.lowerBound > self.limit
            }), self.rounds.isMultiple(of: 5),
            self.session.recorder.inspect({
                ConvergenceCheck($0, faults: $0.faults, limit: self.limit, now: now).isViolated
            })
        else { return }
        self.session.liveState.violated(
            Violation(name: "convergence", sentence: "A program did not follow its key.")
        )
    }
}
