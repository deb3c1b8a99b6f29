import Checkers
import Histories
import Testing
import Verdicts

/// Each test starts with `a` at revision 2 and `b` at revision 3, and a backup of them.
@Suite struct EpochTests {
    private var run = ModelRun()
    private let backup: ModelRun.Backup

    init() {
        self.run.put("a")
        self.run.put("b")
        self.backup = self.run.backup()
    }

    private func expectHolds(sourceLocation: SourceLocation = #_sourceLocation) {
        let verdict = self.run.evaluation
        let text: Comment = "\(verdict.sentence) \(verdict.evidence)"
        #expect(verdict.status == .holds, text, sourceLocation: sourceLocation)
    }

    @Test(arguments: [0, 1, 1_000_000_000] as [Int64])
    mutating func `writes that the backup lacks are counted, not violations`(bump: Int64) throws {
        let lost = [self.run.put("a"), self.run.put("c")]
        self.run.list()
        self.run.restore(self.backup, bump: bump)
        self.run.list()
        self.run.put("d")
        let verdict = self.run.evaluation
        #expect(try #require(verdict.restores.first).lostWrites == lost)
        #expect(verdict.status == .holds)
        expectWording([verdict.sentence])
        #expect(verdict.checks.sweep.writes == 5 && verdict.checks.sweep.gaps == 0)
        #expect(verdict.checks.sweep.highestRevision == max(5, 4 + bump))
        self.run.history.events = []
        #expect(self.run.evaluation.status == .violated)
    }

    @Test(arguments: [0, 1_000] as [Int64])
    mutating func `a restore that loses a write of the backup is violated`(bump: Int64) throws {
        self.run.put("c")
        var damaged = self.backup
        damaged.store.events.removeFirst()
        self.run.restore(damaged, bump: bump)
        let read = self.run.list()
        let finding = try #require(self.run.evaluation.outcome.violations.first)
        #expect(finding.name == "lost-write" && finding.witness == [0, read])
        expectWording([finding.detail], "\(bump)")
        #expect(self.run.evaluation.results.last?.observed.description == "1")
    }

    @Test mutating func `a restore that keeps a later write is violated`() {
        self.run.put("c")
        let newer = self.run.store
        self.run.restore(self.backup)
        self.run.store = newer
        let read = self.run.list()
        #expect(self.run.evaluation.outcome.violations.first?.witness.last == read)
    }

    @Test mutating func `a store that ignores the bump is violated`() {
        self.run.restore(self.backup, bump: 100)
        self.run.store = self.backup.store
        let read = self.run.list()
        #expect(self.run.evaluation.outcome.violations.first?.witness == [read])
        #expect(self.run.evaluation.evidence.contains("restored at revision 103"))
    }

    @Test(arguments: [false, true])
    mutating func `a stale read is violated on either side of a restore`(isAfter: Bool) {
        if isAfter { self.run.restore(self.backup, bump: 50) }
        let old = self.run.store
        let write = self.run.put("a")
        let new = self.run.store
        self.run.store = old
        let read = self.run.list()
        self.run.store = new
        self.run.list()
        if !isAfter { self.run.restore(self.backup) }
        let finding = self.run.evaluation.outcome.violations.first
        #expect(finding?.name == "stale-read" && finding?.witness == [write, read])
        var online = OnlineCheck(against: ModelRun.expectations)
        #expect(online.checkOrder(self.run.history)?.witness == [write, read])
    }

    @Test(arguments: [false, true])
    mutating func `a write of unknown outcome takes effect in one epoch only`(twice: Bool) {
        let write = self.run.invoke(self.run.putting("c"))
        if twice { self.run.execute(write, acknowledges: false) }
        self.run.list()
        self.run.restore(self.backup)
        self.run.execute(write, acknowledges: false)
        guard twice else { return self.expectHolds() }
        #expect(self.run.evaluation.status == .violated)
    }

    /// Revision 4 fits both epochs, so only the reads show which one executed the write.
    @Test(arguments: [false, true])
    mutating func `a write that spans the restore is placed by the reads`(isOld: Bool) {
        let write = self.run.invoke(self.run.putting("c"))
        var answer = isOld ? self.run.execute(write) : nil
        self.run.restore(self.backup)
        if !isOld { answer = self.run.execute(write) }
        self.run.complete(write, with: answer)
        self.expectHolds()
        #expect(self.run.evaluation.restores.first?.lostWrites == (isOld ? [write] : []))
    }

    /// With seven such reads there are too many placements to try.
    @Test(arguments: [(1, RunStatus.violated), (7, .inconclusive)])
    mutating func `a response that fits neither epoch never holds`(count: Int, status: RunStatus) {
        let reads = (0..<count).map { _ in self.run.invoke(self.run.listing()) }
        self.run.restore(self.backup)
        for read in reads {
            var answer = self.run.execute(read)
            if read == reads[0] { answer?.results[0].keyValues[0].version = 7 }
            self.run.complete(read, with: answer)
        }
        #expect(self.run.evaluation.status == status)
    }

    @Test(arguments: [true, false])
    mutating func `a reused revision identifies a backup only with its time`(hasTime: Bool) {
        let write = self.run.put("c")
        let later = self.run.backup()
        self.run.restore(self.backup)
        let other = self.run.put("d")
        self.run.restore(later, recordsTime: hasTime)
        let verdict = self.run.evaluation
        #expect(verdict.status == (hasTime ? .holds : .inconclusive))
        #expect(verdict.restores.map(\.lostWrites) == (hasTime ? [[write], [other]] : [[write]]))
        #expect(hasTime || verdict.undecided.map(\.reason).first == .restore)
    }

    @Test mutating func `an unreadable restore event is inconclusive`() {
        self.run.put("c")
        self.run.event("restore", [.init("revision", "many")])
        self.run.store = self.backup.store
        #expect(self.run.evaluation.status == .inconclusive)
    }

    @Test mutating func `locks with a restore are inconclusive, with the reason`() {
        let call = LockCall(.lock, name: self.run.history.symbols.intern("a"), lease: 1)
        _ = self.run.history.invoke(
            process: 1,
            member: 0,
            label: 0,
            lock: call,
            at: self.run.tick()
        )
        self.run.restore(self.backup)
        #expect(self.run.evaluation.status == .inconclusive)
        #expect(self.run.evaluation.undecided.first?.reason == .restore)
    }

    @Test mutating func `members must agree in each epoch, and be compared in the last`() {
        var expectations = ModelRun.expectations
        (expectations.agreement, expectations.lostAcks) = (true, nil)
        var differing = self.run
        differing.event("agreement", [.init("n1", "aa"), .init("n2", "ab")])
        differing.restore(self.backup)
        differing.event("agreement", [.init("n1", "aa"), .init("n2", "aa")])
        #expect(RunEvaluation(of: differing.history, against: expectations).status == .violated)
        self.run.event("agreement", [.init("n1", "aa"), .init("n2", "aa")])
        self.run.restore(self.backup)
        #expect(RunEvaluation(of: self.run.history, against: expectations).status == .inconclusive)
    }

    @Test(arguments: [(0, true), (2, true), (1_000, false)] as [(Int64, Bool)])
    mutating func `a watcher that resumes without an error misses the rollback`(
        bump: Int64,
        isSilent: Bool
    ) throws {
        var watch = self.run.watch()
        for key in ["a", "b", "c"] { self.run.put(key) }
        self.run.deliver(to: &watch)
        self.run.receive(.broken, on: watch)
        self.run.restore(self.backup, bump: bump)
        watch = self.run.watch(from: watch.next)
        for key in ["d", "d", "d", "d"] { self.run.put(key) }
        self.run.deliver(to: &watch)
        self.expectHolds()
        let verdict = self.run.evaluation
        let restore = try #require(verdict.restores.first)
        #expect(restore.watchers == 1)
        #expect(restore.silentWatchers.map(\.rolledBackEvents) == (isSilent ? [3] : []))
        #expect(restore.silentWatchers.map(\.skippedRevisions) == (isSilent ? [3 - bump] : []))

    }

    @Test mutating func `a watch that continues across the restore misses the rollback`() {
        var watch = self.run.watch()
        self.run.put("c")
        self.run.deliver(to: &watch)
        self.run.restore(self.backup)
        for key in ["d", "d"] { self.run.put(key) }
        self.run.deliver(to: &watch)
        self.expectHolds()
        #expect(self.run.evaluation.restores.first?.silentWatchers.map(\.skippedRevisions) == [1])
    }

    @Test mutating func `a delayed watch message belongs to the old epoch`() {
        let watch = self.run.watch()
        self.run.put("c")
        let event = self.run.store.events[2]
        self.run.restore(self.backup)
        self.run.receive(.events, on: watch, events: [event])
        self.run.put("d")
        self.expectHolds()
        #expect(self.run.evaluation.restores.first?.watchers == 0)
    }

    @Test mutating func `a client that lists again has missed nothing`() {
        var watch = self.run.watch(process: 0)
        self.run.put("c")
        self.run.deliver(to: &watch)
        self.run.receive(.broken, on: watch)
        self.run.restore(self.backup)
        self.run.put("d")
        self.run.list()
        _ = self.run.watch(from: watch.next, process: 0)
        #expect(self.run.evaluation.restores.first?.silentWatchers == [])
    }

    @Test mutating func `a watch that skips an event after the restore is violated`() {
        self.run.restore(self.backup, bump: 1_000)
        let watch = self.run.watch()
        let skipped = self.run.put("c")
        self.run.put("d")
        self.run.receive(.events, on: watch, events: self.run.store.events.suffix(1))
        let finding = self.run.evaluation.outcome.violations.first
        #expect(finding?.name == "watch-resumable" && finding?.witness == [skipped])
    }

    @Test(arguments: [true, false])
    mutating func `only a compaction that the backup has may cancel a watch`(isInBackup: Bool) {
        self.run.compact(to: 3)
        self.run.put("c")
        self.run.restore(isInBackup ? self.run.backup() : self.backup)
        self.run.store.compacted = 3
        var watch = self.run.watch(from: 2)
        self.run.deliver(to: &watch)
        let verdict = self.run.evaluation
        #expect(verdict.status == (isInBackup ? .inconclusive : .violated))
        #expect(verdict.undecided.map(\.reason).allSatisfy { $0 == .expectation })
    }

    @Test(arguments: [false, true])
    mutating func `a lease of the backup restarts with its full TTL`(endsEarly: Bool) {
        self.run.lease(.grant, 7)
        self.run.put("c", lease: 7)
        let backup = self.run.backup()
        self.run.lease(.revoke, 7)
        self.run.time += 5 * ModelRun.second
        self.run.restore(backup)
        self.run.lease(.keepAlive, 8)
        self.run.list()
        if !endsEarly { self.run.time += ModelRun.second }
        self.run.store.end(lease: 7)
        guard endsEarly else { return self.expectHolds() }
        let verdict = self.run.evaluation
        #expect(verdict.outcome.violations.map(\.name) == ["lease-early-expiry"])
        #expect(verdict.evidence.contains("the restore"))
        #expect(verdict.outcome.violations.first?.witness == [verdict.checks.sweep.operations - 1])
    }

    /// `ann` may write `a` until a revocation that the backup lacks.
    @Test(arguments: [false, true])
    mutating func `permissions are those of the backup`(isDenied: Bool) {
        func request(_ run: inout ModelRun, _ key: String, isDenied: Bool) {
            let id = run.invoke(run.putting(key), user: "ann")
            let answer = isDenied ? nil : run.execute(id)
            run.complete(id, with: answer, error: "etcdserver: permission denied")
        }
        let permission = KeyPermission(.write, key: self.run.history.symbols.intern("a"))
        self.run.change(AccessChange(.addRole, role: "r"))
        self.run.change(AccessChange(.grantPermission, role: "r", permission: permission))
        self.run.change(AccessChange(.grantRole, role: "r", user: "ann"))
        request(&self.run, "a", isDenied: false)
        let backup = self.run.backup()
        self.run.change(AccessChange(.revokeRole, role: "r", user: "ann"))
        request(&self.run, "a", isDenied: true)
        self.run.restore(backup)
        request(&self.run, "a", isDenied: isDenied)
        request(&self.run, "b", isDenied: true)
        guard isDenied else { return self.expectHolds() }
        #expect(self.run.evaluation.outcome.violations.map(\.name) == ["refused-despite-right"])
    }
}
