import Checkers
import Histories
import Testing

/// A history of one election, with times in milliseconds.
///
/// Leases 1 to 3 are granted at time 0. Lease n lasts n × 2 seconds, and its key is `e/n`.
private struct Election {
    var history = History()

    init() {
        for lease: Int64 in 1...3 { self.lease(.grant, lease, at: 0) }
    }

    var report: CheckOutcome { LockCheck.check(self.history) }
    var sentences: [String] { self.report.violations.map(\.sentence) }

    mutating func lease(_ action: LeaseAction, _ lease: Int64, at time: Int64) {
        let request = LeaseRequest(action, id: lease)
        let id = self.history.invoke(
            process: 0,
            member: -1,
            label: 0,
            lease: request,
            at: time * 1_000_000
        )
        let answer = LeaseAnswer(revision: 1, term: 2, id: lease, ttl: lease * 2)
        self.history.complete(id, with: answer, at: (time + 1) * 1_000_000)
    }

    /// A request by, or a response about, the holder of `lease`; unanswered without `end`.
    mutating func call(
        _ action: LockCall.Action,
        _ lease: Int64,
        fence: Int64 = 0,
        revision: Int64 = 0,
        from start: Int64,
        to end: Int64?
    ) {
        let (name, key) = (
            self.history.symbols.intern("e"), self.history.symbols.intern("e/\(lease)")
        )
        let call = LockCall(
            action,
            name: name,
            lease: lease,
            key: action.needsKey ? key : nil,
            createRevision: fence
        )
        let id = self.history.invoke(
            process: 0,
            member: -1,
            label: 0,
            lock: call,
            at: start * 1_000_000
        )
        guard let end else { return }
        let answer = LockAnswer(revision: revision, term: 2, key: key, createRevision: fence)
        self.history.complete(id, with: answer, at: end * 1_000_000)
    }

    /// A successful put that is conditional on the holder's key.
    mutating func write(
        _ lease: Int64,
        fence: Int64,
        revision: Int64,
        from start: Int64,
        to end: Int64
    ) {
        let (key, resource) = (
            self.history.symbols.intern("e/\(lease)"), self.history.symbols.intern("r")
        )
        let transaction = Transaction(
            compares: [Comparison(key: key, target: .createRevision, number: fence)],
            success: [.put(key: resource, value: key, lease: 0, wantsPrevious: false)]
        )
        let id = self.history.invoke(
            process: 0,
            member: -1,
            label: 0,
            transaction: transaction,
            at: start * 1_000_000
        )
        let answer = TransactionAnswer(revision: revision, term: 2, results: [.init()])
        self.history.complete(id, with: answer, at: end * 1_000_000)
    }
}

@Suite struct LockCheckTests {
    private static let overlap =
        "The store granted a lock or leadership that another client still held."
    private static let fencing =
        "The store granted a lock or leadership with a fencing revision that did not rise."

    /// Lease 1 leads from 20 ms on, with fencing revision 5.
    private static func led() -> Election {
        var election = Election()
        election.call(.campaign, 1, fence: 5, from: 10, to: 20)
        return election
    }

    @Test(arguments: [LockCall.Action.lock, .campaign])
    func `a second holder within the first one's lease is a violation`(action: LockCall.Action) {
        var election = Election()
        election.call(action, 1, from: 10, to: 20)
        election.call(action, 2, from: 15, to: 1_999)
        #expect(election.sentences == [Self.overlap])
        #expect(election.report.violations.first?.witness == [3, 4])
    }

    @Test func `an overlap after the lease's TTL is explained`() {
        var election = Self.led()
        election.call(.campaign, 2, fence: 6, from: 30, to: 2_001)
        #expect(election.report.verdict == .valid)
        #expect(election.report.note?.contains("lease 1 was valid only until 2.000000 s") == true)
    }

    @Test(arguments: [true, false])
    func `a release of any outcome ends the hold when it is called`(byRevocation: Bool) {
        var election = Self.led()
        if byRevocation {
            election.lease(.revoke, 1, at: 40)
        } else {
            election.call(.resign, 1, fence: 5, from: 40, to: nil)
        }
        election.call(.campaign, 2, fence: 6, from: 30, to: 40)
        #expect(election.report.verdict == .valid && election.report.note == nil)
    }

    @Test(arguments: [true, false])
    func `a keep-alive or a later fenced write extends the hold`(byKeepAlive: Bool) {
        var election = Self.led()
        election.call(.campaign, 2, fence: 6, from: 30, to: 2_500)
        if byKeepAlive {
            election.lease(.keepAlive, 1, at: 1_000)
        } else {
            election.write(1, fence: 5, revision: 9, from: 2_600, to: 2_610)
        }
        #expect(election.sentences == [Self.overlap])
    }

    @Test(arguments: [4, 5, 6])
    func `the next holder's fencing revision must be higher`(fence: Int64) {
        var election = Self.led()
        election.call(.resign, 1, fence: 5, from: 30, to: 40)
        election.call(.campaign, 2, fence: fence, from: 15, to: 50)
        #expect(election.sentences == (fence > 5 ? [] : [Self.fencing]))
    }

    /// etcd does not check that a waiter's own key still exists when the older keys are gone.
    @Test func `a waiter whose lease expired may be elected after a newer client`() {
        var election = Election()
        election.call(.campaign, 2, fence: 6, from: 20, to: 2_100)
        election.call(.campaign, 1, fence: 5, from: 10, to: 2_200)
        #expect(election.report.verdict == .valid && election.report.note != nil)
    }

    @Test func `a waiter whose lease expired must still wait for an older holder`() {
        var election = Election()
        election.call(.campaign, 3, fence: 4, from: 5, to: 20)
        election.call(.campaign, 1, fence: 5, from: 10, to: 2_200)
        #expect(election.sentences == [Self.overlap])
    }

    @Test(arguments: [7, 9])
    func `a former holder's write must not follow a newer holder's`(revision: Int64) {
        var election = Self.led()
        election.write(1, fence: 5, revision: revision, from: 1_990, to: 2_300)
        election.call(.campaign, 2, fence: 6, from: 30, to: 2_100)
        election.call(.proclaim, 2, fence: 6, revision: 8, from: 2_110, to: 2_120)
        let sentence = "The store accepted a former holder's write after a newer holder's."
        #expect(election.sentences == (revision < 8 ? [] : [sentence]))
    }

    @Test(arguments: [1, 2])
    func `an election must name its holder as the leader`(leader: Int64) {
        var election = Self.led()
        election.call(.leader, leader, from: 30, to: 40)
        #expect(election.sentences.count == (leader == 1 ? 0 : 1))
    }

    @Test func `a single acquisition or a reused lease is undecided`() {
        var election = Self.led()
        #expect(election.report.undecided.first?.sentence.hasPrefix("No lock") == true)
        election.call(.campaign, 1, from: 30, to: nil)
        election.call(.campaign, 2, fence: 6, from: 30, to: 50)
        #expect(election.sentences.isEmpty && election.report.undecided.first?.operations == [3])
    }

    @Test(arguments: [100, 2_100])
    func `the lock checker's verdict is part of the sweep's`(time: Int64) {
        var election = Self.led()
        election.call(.campaign, 2, fence: 6, from: 30, to: time)
        election.write(2, fence: 6, revision: 9, from: 2_200, to: 2_210)
        let all = CheckerResults(of: election.history)
        #expect((all.sweep.verdict == .valid) == (time > 2_000))
    }
}
