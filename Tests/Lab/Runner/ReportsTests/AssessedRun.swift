import Checkers
import Faults
import Histories
import LabEvents
import Reports
import Timelines
import Verdicts

/// A run of 20 s on three members, to which a test adds settings and events.
///
/// Each server gets a write every 100 ms. Times are milliseconds.
struct AssessedRun {
    private var history = History()
    private var faults = 0
    /// The error of the request that hangs.
    var error = "timeout"
    /// Whether every member refuses a write every 100 ms of a hang, which proves that none served.
    var asksAllMembers = false
    var results: [ExpectationResult] = []

    init(_ header: KeyValuePairs<String, String> = [:]) {
        self.history.header = header.map { .init($0.key, $0.value) }
        for name in ["n1", "n2", "n3"] { _ = self.history.member(name) }
        self.add(LeaderEvent(member: "n1", term: 2), at: 0)
    }

    mutating func set(_ name: String, _ value: String) {
        self.history.header.append(.init(name, value))
    }

    mutating func add(_ event: some RunEvent, at time: Int64) {
        self.history.events.append(event.event(at: time * 1_000_000))
    }

    /// The heal is confirmed 300 ms after its request, and IDs descend.
    mutating func fault(
        _ words: String,
        on targets: [String],
        _ time: Range<Int64>,
        outcome: FaultRecord.Outcome = .effective
    ) throws {
        self.faults += 1
        let (start, end) = (time.lowerBound * 1_000_000, time.upperBound * 1_000_000)
        var record = FaultRecord(
            id: 100 - self.faults,
            fault: try Fault(parsing: words),
            resolved: targets,
            requestedStart: start,
            requestedEnd: end,
            effectiveStart: start,
            effectiveEnd: end + 300_000_000
        )
        record.outcome = outcome
        self.add(FaultStateEvent(record, origin: 0), at: time.upperBound)
        for member in targets where record.fault.kind == .pause {
            self.add(MemberStateEvent(.paused, of: member), at: time.lowerBound)
            self.add(MemberStateEvent(.running, of: member), at: time.upperBound)
        }
    }

    /// The first server's client waits for one request throughout `hang`, and for another throughout `secondHang`.
    ///
    /// Every third request in `scattered` is refused.
    func report(
        through servers: [String] = ["n1"],
        hang: Range<Int64> = 0..<0,
        secondHang: Range<Int64> = 0..<0,
        slow: Range<Int64> = 0..<0,
        scattered: Range<Int64> = 0..<0
    ) -> RunReport {
        var history = self.history
        let key = history.symbols.intern("a")
        let put = Transaction(success: [.put(key: key, value: key, lease: 0, wantsPrevious: false)])
        var revision: Int64 = 1
        for time in stride(from: Int64(0), to: 20_000, by: 100) {
            let hang = secondHang.contains(time) ? secondHang : hang
            if self.asksAllMembers, hang.contains(time) {
                for (index, name) in ["n1", "n2", "n3"].enumerated() {
                    let id = history.invoke(
                        process: .init(servers.count + index),
                        member: history.member(name),
                        label: 0,
                        transaction: put,
                        at: time * 1_000_000
                    )
                    let refusal = history.label("no leader")
                    history.complete(id, outcome: .fail, error: refusal, at: (time + 2) * 1_000_000)
                }
            }
            for (index, server) in servers.enumerated() {
                let hangs = index == 0 && hang.contains(time)
                if hangs, time > hang.lowerBound { continue }
                let id = history.invoke(
                    process: .init(index),
                    member: history.member(server),
                    label: 0,
                    transaction: put,
                    at: time * 1_000_000
                )
                if hangs {
                    let end = hang.upperBound * 1_000_000
                    history.complete(id, outcome: .info, error: history.label(self.error), at: end)
                } else if scattered.contains(time), time.isMultiple(of: 300) {
                    let refusal = history.label("no connection")
                    history.complete(id, outcome: .fail, error: refusal, at: (time + 2) * 1_000_000)
                } else {
                    revision += 1
                    history.complete(
                        id,
                        with: TransactionAnswer(revision: revision, term: 0, results: [.init()]),
                        at: (time + (slow.contains(time) ? 80 : 2)) * 1_000_000
                    )
                }
            }
        }
        history.events.sort { $0.time < $1.time }
        let hasRestore = !history.events(of: RestoreEvent.self).isEmpty
        let restores =
            hasRestore ? RunEvaluation(of: history, against: Expectations()).restores : []
        return RunReport(
            RunEvaluation(
                analysis: RunAnalysis(of: history),
                outcome: CheckOutcome(),
                results: self.results,
                restores: restores
            ),
            details: RunDetails()
        )
    }
}
