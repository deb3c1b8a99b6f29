import Access
import EtcdAPI
import HTTP
import NIOCore
import Platform
import ReplicaCore
import V2

/// What a member keeps for the v2 API beside its core: watches, long reads, and who waits for its peers.
final class V2Service {
    private struct Watcher {
        let watch: V2Watch
        let isStream: Bool
        let exchange: V2Exchange
        /// What was written since its client stopped to take it.
        var backlog = 0
    }

    private var index = V2Watchers()
    private var watchers: [UInt64: Watcher] = [:]
    private var lastID: UInt64 = 0
    /// The revision of v3's users under which all watchers have their right; nil while they are not enabled.
    private var admission: UInt64?
    private var gets = (succeeded: UInt64(0), failed: UInt64(0))
    /// Writes long answers, which would keep the member from its peers.
    private lazy var thread = WorkThread()
    private var longReads = 0
    private var awaiting: [() -> Void] = []

    private static let longBytes = 256 << 10
    /// Each keeps a copy of the store's tables.
    private static let longReadsMax = 64
    private static let backlogMax = 4 << 20

    /// Nanoseconds since 1970, in which TTLs are agreed on.
    static var wallTime: Int64 { Int64(MonotonicClock.wallSeconds() * 1e9) }

    func statistics(of store: V2Store) -> [UInt8] {
        store.statistics(gets: self.gets, watchers: self.watchers.count)
    }

    // Reads.

    func read(_ path: V2Path, isRecursive: Bool, for exchange: V2Exchange) {
        func send(_ answer: V2Answer) {
            if answer.isSuccess { self.gets.succeeded += 1 } else { self.gets.failed += 1 }
            exchange.send(answer)
        }
        let (store, now) = (exchange.member.core.v2Store, Self.wallTime)
        if let answer = store.get(path, isRecursive: isRecursive, at: now, bytesMax: Self.longBytes)
        {
            return send(answer)
        }
        guard self.longReads < Self.longReadsMax else {
            return send(V2Answer(V2Error(.tooManyRequests)))
        }
        self.longReads += 1
        let loop = exchange.member.loop
        let bound = NIOLoopBound((self, send), eventLoop: loop)
        self.thread.run {
            let answer = store.get(path, isRecursive: isRecursive, at: now)
            loop.execute {
                bound.value.0.longReads -= 1
                answer.map(bound.value.1)
            }
        }
    }

    // Watches.

    func begin(_ watch: V2Watch, isStream: Bool, for exchange: V2Exchange) {
        guard exchange.isOpen else { return }
        let core = exchange.member.core
        let missed: [V2Event]
        do { missed = try core.v2Store.events(for: watch) } catch {
            return exchange.send(V2Answer(error))
        }
        var head = HTTPResponse.json([])
        head.headers = exchange.headers(index: core.v2Store.index, isSuccess: true)
        exchange.reply.begin(head)
        self.lastID += 1
        let id = self.lastID
        exchange.watch = id
        self.index.add(id, watch)
        if self.watchers.isEmpty { self.admission = Self.admission(core.accounts) }
        self.watchers[id] = Watcher(watch: watch, isStream: isStream, exchange: exchange)
        for event in missed where self.watchers[id] != nil {
            self.send(event.line(at: Self.wallTime), to: id)
        }
    }

    /// Hears what a turn has come to.
    func tell(_ changes: [V2Change], at member: Member) {
        guard !self.watchers.isEmpty else { return }
        // At once, not at the next event: who may still read asks again, and might miss that one.
        let admission = Self.admission(member.core.accounts)
        if admission != self.admission || changes.contains(where: \.concernsAccounts) {
            self.admission = admission
            self.watchers.filter { !$0.value.exchange.isAdmitted }.keys.sorted().forEach(self.end)
        }
        for change in changes {
            let ids = self.index.concerned(by: change)
            guard !ids.isEmpty else { continue }
            let line = change.event.line(at: Self.wallTime)
            for id in ids { self.send(line, to: id) }
        }
    }

    private func send(_ line: [UInt8], to id: UInt64) {
        guard let watcher = self.watchers[id] else { return }
        guard watcher.backlog <= Self.backlogMax else { return self.end(id) }
        watcher.exchange.reply.write(line)
        guard watcher.isStream else { return self.end(id) }
        if !watcher.exchange.reply.isWritable { self.watchers[id]?.backlog += line.count }
    }

    private static func admission(_ accounts: Accounts) -> UInt64? {
        accounts.isEnabled ? accounts.revision : nil
    }

    func noteWritable(_ id: UInt64) { self.watchers[id]?.backlog = 0 }

    /// Clients take an answer without an event as the word to ask again.
    func end(_ id: UInt64) {
        guard let watcher = self.watchers.removeValue(forKey: id) else { return }
        self.index.remove(id, watcher.watch)
        watcher.exchange.reply.end()
    }

    func endWatches() { self.watchers.keys.sorted().forEach(self.end) }

    // The first write.

    /// Calls `body` when all peers have said what they run, or have had their time for it: members that
    /// start together serve clients before they have all heard each other.
    func awaitPeers(of member: Member, _ body: @escaping () -> Void) {
        guard !member.core.v2Unheard.isEmpty else { return body() }
        self.awaiting.append(body)
        guard self.awaiting.count == 1 else { return }
        for id in member.core.v2Unheard { member.askVersion(of: id) }
        // A question on a new connection takes up to three round trips.
        let milliseconds = 2 * max(1_000, member.configuration.electionMilliseconds)
        self.look(at: member, until: .now() + .milliseconds(Int64(milliseconds)))
    }

    private func look(at member: Member, until deadline: NIODeadline) {
        member.loop.assumeIsolated().scheduleTask(in: .milliseconds(20)) {
            guard member.core.v2Unheard.isEmpty || .now() >= deadline else {
                return self.look(at: member, until: deadline)
            }
            let waiting = self.awaiting
            self.awaiting = []
            for body in waiting { body() }
        }
    }
}
