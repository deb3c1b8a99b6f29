import Basics
import Checkers
import Histories
import Testing
import Timelines
import Verdicts

/// A random run of a correct store with up to three restores, and the figures that it must yield.
private struct RandomRun {
    private struct Watcher {
        var watch: ModelRun.Watch
        var isOpen = true
        /// The store's `eventEpochs` when the watcher last advanced.
        var seen: [Int64]
        var restores = 0
        /// Whether it resumed past a rollback and has had neither an event nor an error since.
        var isUnnotified = false
    }

    var run = ModelRun()
    private(set) var lostWrites: [[OperationID]] = []
    private(set) var silentWatchers: [Int] = []
    /// The history after each step.
    private(set) var prefixes: [History] = []
    private var random: SeededRandom
    private var backups: [ModelRun.Backup] = []
    private var watchers: [Watcher] = []
    /// Requests of unknown outcome that have not reached the store yet.
    private var inFlight: [OperationID] = []
    private var highest: Int64 = 1
    private var leases: Int64 = 0

    init(seed: UInt64) {
        self.random = SeededRandom(seed: seed)
        for process in Int32(1)...2 {
            self.watchers.append(Watcher(watch: self.run.watch(process: process), seen: []))
        }
        for _ in 0...self.random.below(3) {
            self.steps()
            self.backups.append(self.run.backup())
            self.steps()
            self.restore()
        }
        self.steps()
    }

    private mutating func steps() {
        for _ in 0..<self.random.below(14) { self.step() }
        self.prefixes.append(self.run.history)
    }

    private mutating func step() {
        switch self.random.below(16) {
        case 0..<7: self.run.send(self.request())
        case 7:
            let id = self.run.invoke(self.request())
            self.run.history.complete(id, outcome: .info, error: 0, at: self.run.tick())
            self.inFlight.append(id)
        case 8: if let id = self.inFlight.popLast() { self.run.execute(id, acknowledges: false) }
        case 9: self.run.compact(to: self.revision())
        case 10:
            self.leases += 1
            self.run.lease(.grant, self.leases)
        case 11: self.run.lease(self.random.chance(0.7) ? .keepAlive : .revoke, self.lease() + 1)
        case 12:
            self.run.time += ModelRun.second / 2
            for (lease, end) in self.run.store.leases.sorted(by: { $0.key < $1.key })
            where end < self.run.time {
                self.run.store.end(lease: lease)
            }
        default: self.advance(self.random.below(2))
        }
        self.highest = max(self.highest, self.run.store.revision)
    }

    private mutating func lease() -> Int64 { Int64(self.random.below(Int(self.leases) + 1)) }

    /// A recent revision, or one that a client remembers from before a restore.
    private mutating func revision() -> Int64 {
        let bases =
            [self.run.store.revision, self.highest] + self.backups.map { $0.store.revision + 2 }
        return max(1, bases[self.random.below(bases.count)] - Int64(self.random.below(4)))
    }

    private mutating func request() -> Transaction {
        let name = ["a", "b", "c", "d"][self.random.below(4)]
        let key = self.run.history.symbols.intern(name)
        switch self.random.below(8) {
        case 0: return self.run.listing(at: self.random.chance(0.5) ? self.revision() : 0)
        case 1:
            return Transaction(success: [.delete(key: key, rangeEnd: nil, wantsPrevious: false)])
        case 2, 3:
            let relations: [Comparison.Relation] = [.equal, .notEqual, .less, .greater]
            var request = self.run.putting(name)
            let (relation, number) = (relations[self.random.below(4)], self.revision())
            request.compares = [
                Comparison(key: key, target: .modRevision, relation: relation, number: number)
            ]
            return request
        case 4: return self.run.putting(name, lease: self.lease())
        default: return self.run.putting(name)
        }
    }

    private mutating func advance(_ index: Int) {
        var watcher = self.watchers[index]
        let from = watcher.watch.next
        if !watcher.isOpen {
            watcher.watch = self.run.watch(from: from, process: watcher.watch.process)
        }
        watcher.isOpen = self.run.deliver(to: &watcher.watch)
        let events = self.run.store.eventEpochs
        if watcher.restores < self.lostWrites.count {
            watcher.restores = self.lostWrites.count
            watcher.isUnnotified = watcher.isOpen && !events.starts(with: watcher.seen)
            if watcher.isUnnotified { self.silentWatchers[watcher.restores - 1] += 1 }
            if watcher.isUnnotified || !watcher.isOpen { watcher.seen = [] }
        } else if watcher.isUnnotified, !watcher.isOpen {
            self.silentWatchers[watcher.restores - 1] -= 1
        }
        if watcher.watch.next > from { watcher.isUnnotified = false }
        if watcher.isOpen, watcher.watch.next > from { watcher.seen = events }
        self.watchers[index] = watcher
    }

    /// A request spans the restore.
    ///
    /// The old cluster or the new one executes it.
    private mutating func restore() {
        let spanning = self.run.invoke(self.request())
        let isOld = self.random.chance(0.5)
        var answer = isOld ? self.run.execute(spanning) : nil
        let backup = self.backups[self.random.below(self.backups.count)]
        let lost = self.run.store.acknowledged.subtracting(backup.store.acknowledged)
        self.lostWrites.append(lost.sorted())
        self.silentWatchers.append(0)
        self.run.restore(backup, bump: [0, 0, 3, 1_000_000][self.random.below(4)])
        for index in self.watchers.indices where self.watchers[index].isOpen {
            self.run.receive(.broken, on: self.watchers[index].watch)
            self.watchers[index].isOpen = false
        }
        if isOld { self.run.complete(spanning, with: answer) }
        self.run.event("member", [.init("member", "n1"), .init("state", "started")])
        guard !isOld else { return }
        answer = self.run.execute(spanning)
        self.run.complete(spanning, with: answer)
    }
}

@Suite struct RandomEpochTests {
    @Test func `a correct store holds, and the figures match the model`() {
        var silent = 0
        // Seed 1558 repeats a rolled-back deletion at the same revision.
        for seed in Array(UInt64(1)...150) + [1_558] {
            let random = RandomRun(seed: seed)
            let verdict = random.run.evaluation
            let history = verdict.analysis.history
            let hasIdleWatches = !history.watches.isEmpty && history.watchEvents.isEmpty
            #expect(
                hasIdleWatches
                    ? verdict.status == .inconclusive
                        && verdict.results.filter { $0.status != .holds }.map(\.name) == [.watch]
                    : verdict.status == .holds,
                "seed \(seed): \(verdict.sentence) \(verdict.evidence)"
            )
            #expect(verdict.restores.map(\.lostWrites) == random.lostWrites, "seed \(seed)")
            // The model knows only the watchers that received a rolled-back event.
            let found = verdict.restores.map { $0.silentWatchers.count { $0.rolledBackEvents > 0 } }
            #expect(found == random.silentWatchers, "seed \(seed)")
            silent += found.reduce(0, +)
        }
        #expect(silent > 10)
    }

    @Test func `the online check finds nothing in a correct store's growing history`() {
        for seed in UInt64(1_001)...1_040 {
            var check = OnlineCheck(against: ModelRun.expectations)
            for history in RandomRun(seed: seed).prefixes {
                #expect(check.checkOrder(history) == nil, "seed \(seed)")
                #expect(check.judge(history).violations.first == nil, "seed \(seed)")
            }
        }
    }

    @Test func `a wrong value in any epoch is violated`() {
        var checked = 0
        for seed in UInt64(2_001)...2_100 {
            var run = RandomRun(seed: seed).run
            run.list()
            guard !run.history.keyValues.isEmpty else { continue }
            var random = SeededRandom(seed: seed)
            let position = random.below(run.history.keyValues.count)
            run.history.keyValues[position].value = run.history.symbols.intern("wrong")
            let verdict = run.evaluation
            #expect(verdict.status == .violated, "seed \(seed): \(verdict.sentence)")
            let witness = verdict.outcome.violations.flatMap(\.witness)
            #expect(witness.allSatisfy { $0 < verdict.checks.sweep.operations }, "seed \(seed)")
            checked += 1
        }
        #expect(checked > 80)
    }
}
