import Basics
import ClusterModel
import Clusters
import EtcdAPI
import EtcdClient
import Experiments
import Histories
import LabEvents
import LabPlatform
import Launchers
import NIOPosix
import Supervision
import WorkloadMessages

/// Watches the election of the user's programs in the store, and records each holder.
///
/// A watch shows every change, but not how late it is. Linearizable reads beside it show when a revision did
/// not exist yet.
actor ElectionWatch {
    private struct Change: Sendable {
        var event: HolderEvent
        var leader: ElectionKeys.Entry?
        var client: EtcdClient
    }

    private struct WatchEnded: Error {}

    private static let readInterval = Duration.milliseconds(50)
    /// Ten seconds of reads; an event that arrives later has an unknown start.
    private static let readsMax = 200

    private let session: RunSession
    private let roster: RunRoster
    private let supervisor: ControlClient
    private let journal: ServiceJournal
    private let (changes, queue) = AsyncStream<Change>.makeStream()
    private var keys: ElectionKeys
    /// The start and the revision of the recent reads on the current connection.
    private var reads: [(time: Int64, revision: Int64)] = []
    /// The last time at which the lab knew the state.
    private var confirmed: Int64 = 0
    private var leases: [Int64: Int64] = [:]
    private var isOver = false
    private var hasRecordedAll = false

    /// Nil unless the experiment names an election.
    init?(_ supervision: RunSupervision) {
        guard let name = supervision.session.experiment.election else { return nil }
        self.session = supervision.session
        self.roster = supervision.roster
        self.supervisor = supervision.client
        self.journal = supervision.events.services
        self.keys = ElectionKeys(name)
    }

    private var now: Int64 { self.session.recorder.clock.now }

    /// Works until `finish` or a cancellation, and moves to the next member after each failure.
    func run() async {
        async let recording: Void = self.recordChanges()
        var attempts = 0
        while !self.isOver, !Task.isCancelled {
            let client = self.client(number: attempts)
            attempts += 1
            self.reads = []
            try? await self.follow(client)
            if !self.reads.isEmpty {
                let event = HolderEvent(.unknown, since: self.confirmed, at: self.now)
                self.queue.yield(Change(event: event, client: client))
            }
            await client.shutdown()
            try? await Task.sleep(for: Self.readInterval)
        }
        self.queue.finish()
        await recording
        self.hasRecordedAll = true
    }

    /// Confirms the state up to now, and ends the watch.
    func finish() async {
        let now = self.now
        await pollUntil(within: .seconds(2)) { self.confirmed >= now }
        self.isOver = true
        await pollUntil(within: .seconds(5)) { self.hasRecordedAll }
    }

    /// Some keys with leases that are not the workload's, for a user who has named the wrong key.
    func leasedKeys() async -> [String] {
        guard self.session.namespace?.masksOthers != true else { return [] }
        let client = self.client(number: 0)
        let all = RangeRequest(key: [0], rangeEnd: KeyRange.toTheLast, limit: 1_000, keysOnly: true)
        let stored = (try? await client.range(all).kvs) ?? []
        await client.shutdown()
        return stored.filter { $0.lease != 0 }.prefix(3).map {
            String(decoding: $0.key.prefix(200), as: UTF8.self).escapingControls
        }
    }

    private func client(number: Int) -> EtcdClient {
        let voters = self.roster.voters
        return self.roster.access.client(
            of: voters[number % voters.count].member,
            way: .direct,
            group: .singletonMultiThreadedEventLoopGroup
        ) { $0.timeout = .seconds(1) }
    }

    /// It reads all keys first, because a restore or a compaction may have ended the last watch.
    private func follow(_ client: EtcdClient) async throws {
        let (key, end) = self.keys.range
        let start = self.now
        let list = try await client.range(RangeRequest(key: key, rangeEnd: end))
        let revision = list.header?.revision ?? 0
        self.keys.replace(with: list.kvs, during: self.confirmed...self.now)
        self.announce(since: start, through: client)
        self.note(read: start, revision: revision)
        let watch = try await client.watch(
            WatchCreateRequest(key: key, rangeEnd: end, startRevision: revision + 1)
        )
        try await withThrowingTaskGroup { group in
            group.addTask {
                while let response = try await watch.next(), !response.canceled {
                    await self.take(response.events, through: client)
                }
                throw WatchEnded()
            }
            group.addTask { try await self.read(key, through: client) }
            defer { group.cancelAll() }
            try await group.next()
        }
    }

    private func read(_ key: [UInt8], through client: EtcdClient) async throws {
        while !self.isOver {
            let start = self.now
            let response = try await client.range(RangeRequest(key: key, countOnly: true))
            self.note(read: start, revision: response.header?.revision ?? 0)
            try await Task.sleep(for: Self.readInterval)
        }
    }

    private func note(read start: Int64, revision: Int64) {
        self.confirmed = start
        self.reads.append((start, revision))
        if self.reads.count > Self.readsMax { self.reads.remove(at: 1) }
    }

    private func take(_ events: [Event], through client: EtcdClient) {
        for event in events {
            guard let stored = event.kv else { continue }
            let before = self.keys.leader?.stored
            let since = self.reads.last { $0.revision < stored.modRevision }?.time ?? 0
            if event.type == .delete {
                self.keys.delete(stored.key)
            } else {
                self.keys.put(stored, during: since...self.now)
            }
            if self.keys.leader?.stored != before { self.announce(since: since, through: client) }
        }
    }

    private func announce(since: Int64, through client: EtcdClient) {
        let leader = self.keys.leader
        let event = HolderEvent(leader == nil ? .vacant : .held, since: since, at: self.now)
        self.queue.yield(Change(event: event, leader: leader, client: client))
    }

    /// It has its own task, so that its questions delay no event's time.
    private func recordChanges() async {
        var previous: (stored: EtcdAPI.KeyValue, instance: String?)?
        for await change in self.changes {
            var event = change.event
            if let leader = change.leader {
                let known = previous?.stored == leader.stored ? previous?.instance : nil
                event.instance = known != nil ? known : await self.writer(of: leader)
                event.writtenAt = leader.written.upperBound
                event.lease = await self.length(
                    ofLease: leader.stored.lease,
                    through: change.client
                )
                previous = (leader.stored, event.instance)
            }
            self.journal.record(event)
        }
    }

    private func writer(of entry: ElectionKeys.Entry) async -> String? {
        let request = ControlRequest.writer(
            lease: entry.stored.lease,
            revision: entry.stored.modRevision,
            since: self.session.recorder.clock.origin + entry.written.lowerBound
        )
        // The response to the writer may pass its proxy after the watch's event has arrived.
        let wait = Duration.nanoseconds(entry.written.upperBound - self.now) + .milliseconds(500)
        var writer: String?
        await pollUntil(within: wait) {
            if case .members(let names)? = try? await self.supervisor.send(request) {
                writer = names.first
            }
            return writer != nil
        }
        return writer
            ?? ElectionKeys.instance(
                namedIn: entry.stored.value,
                among: self.session.experiment.instances
            )
    }

    /// In nanoseconds; nil without a lease, and 0 for one that has ended before the lab could ask.
    private func length(ofLease id: Int64, through client: EtcdClient) async -> Int64? {
        guard id != 0 else { return nil }
        if let known = self.leases[id] { return known }
        let seconds = try? await client.leaseTimeToLive(LeaseTimeToLiveRequest(id: id)).grantedTTL
        guard let seconds, seconds > 0 else { return 0 }
        self.leases[id] = min(seconds, HolderEvent.leaseMax / 1_000_000_000) * 1_000_000_000
        return self.leases[id]
    }
}
