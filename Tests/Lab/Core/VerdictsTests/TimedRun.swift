import Faults
import Histories
import Testing
import Timelines
import Verdicts

/// Three members, of which n1 leads in term 2, and 20 s of requests to each in turn.
///
/// Times are milliseconds.
struct TimedRun {
    enum Reply {
        case write(term: Int64 = 2, after: Int64 = 1)
        case emptyDelete(after: Int64 = 1)
        case error(String)
        case silence(Int64)
        case unsent

        static var timeout: Reply { .silence(200) }
    }

    static let millisecond: Int64 = 1_000_000
    var history = History()

    init(every step: Int = 20, _ reply: (_ time: Int64, _ member: Int) -> Reply) {
        for name in ["n1", "n2", "n3"] { _ = self.history.member(name) }
        self.leads("n1", 2, at: 0)
        for (index, time) in stride(from: Int64(0), to: 20_000, by: step).enumerated() {
            self.request(
                reply(time, index % 3 + 1),
                to: Int16(index % 3),
                at: time * Self.millisecond
            )
        }
    }

    mutating func request(_ reply: Reply, to member: Int16, at call: Int64) {
        if case .unsent = reply { return }
        let key = self.history.symbols.intern("a")
        var step = Step.put(key: key, value: key, lease: 0, wantsPrevious: false)
        if case .emptyDelete = reply {
            step = .delete(
                key: self.history.symbols.intern("b"),
                rangeEnd: nil,
                wantsPrevious: false
            )
        }
        let id = self.history.invoke(
            process: 0,
            member: member,
            label: 0,
            transaction: Transaction(success: [step]),
            at: call
        )
        func answer(_ term: Int64, _ wait: Int64) {
            let answer = TransactionAnswer(revision: Int64(id) + 2, term: term, results: [.init()])
            self.history.complete(id, with: answer, at: call + wait * Self.millisecond)
        }
        switch reply {
        case .unsent: break
        case .write(let term, let wait): answer(term, wait)
        case .emptyDelete(let wait): answer(2, wait)
        case .error(let text):
            self.history.complete(id, outcome: .fail, error: self.history.label(text), at: call + 1)
        case .silence(let wait):
            self.history.complete(id, outcome: .fail, error: 0, at: call + wait * Self.millisecond)
        }
    }

    mutating func event(_ name: String, _ fields: [(String, String)], at time: Int64) {
        self.history.events.append(
            LabEvent(
                time: time * Self.millisecond,
                name: name,
                fields: fields.map { .init($0, $1) }
            )
        )
    }

    mutating func leads(_ member: String, _ term: Int, at time: Int64) {
        self.event("leader", [("member", member), ("term", "\(term)")], at: time)
    }

    mutating func fault(_ words: String, _ resolved: [String], _ time: Range<Int64>) throws {
        let record = FaultRecord(
            id: self.history.events.count,
            fault: try Fault(parsing: words),
            resolved: resolved,
            requestedStart: time.lowerBound * Self.millisecond,
            requestedEnd: time.upperBound * Self.millisecond
        )
        self.history.events += record.events
    }

    var analysis: RunAnalysis { RunAnalysis(of: self.history) }
    var gaps: [Int64] { self.analysis.writes.outages.map { $0.gap / Self.millisecond } }

    /// The result of one limit, as a header spells it.
    func result(_ limit: String) throws -> ExpectationResult {
        var history = self.history
        history.header.append(.init("expected", limit))
        let limits = try #require(Expectations.recorded(in: history)).expectations
        let results = RunEvaluation(of: history, against: limits, effort: .brief).results
        return try #require(results.first { limit.hasPrefix("\($0.name)=") })
    }
}
