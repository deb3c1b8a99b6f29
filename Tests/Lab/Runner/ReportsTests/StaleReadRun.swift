import Faults
import Histories
import Reports
import Verdicts

/// A run of six clients whose load starts at 2.6 s, with a fault 4 s later.
///
/// During the fault, a serializable read misses a write that was acknowledged 0.8 s earlier.
enum StaleReadRun {
    static func report(_ history: History = Self.history()) -> RunReport {
        var expectations = Expectations()
        expectations.lostAcks = nil
        expectations.serializableReadsMayBeStale = false
        var details = RunDetails()
        details.store = "tern 3.6.14"
        details.lab = "Tern 0.1.0"
        return RunReport(RunEvaluation(of: history, against: expectations), details: details)
    }

    static func history(isStale: Bool = true) -> History {
        var history = History()
        history.header = [.init("clients", "6")]
        let key = history.symbols.intern("a")
        let values = ["1.1~~~~", "1.2~~~~"].map { history.symbols.intern($0) }
        func invoke(_ process: Int32, _ step: Step, at seconds: Double) -> OperationID {
            history.invoke(
                process: process,
                member: history.member(process == 22 ? "n1" : "n2"),
                label: 0,
                transaction: Transaction(success: [step]),
                isSerializable: process == 22,
                at: SmallRun.nanoseconds(seconds)
            )
        }
        for (index, time) in [2.7, 6.7].enumerated() {
            let put = Step.put(key: key, value: values[index], lease: 0, wantsPrevious: false)
            let id = invoke(1, put, at: time)
            let answer = TransactionAnswer(revision: Int64(index + 2), term: 2, results: [.init()])
            history.complete(id, with: answer, at: SmallRun.nanoseconds(time + 0.002))
        }
        let read = Step.range(RangeStep(key: key))
        let errors = ["deadlineExceeded", "resourceExhausted", "unavailable", "internal"]
        for (index, error) in errors.enumerated() {
            let time = 6.7001 + Double(index) * 0.0004
            let id = invoke(2, read, at: time)
            let end = SmallRun.nanoseconds(time + 0.0003)
            history.complete(id, outcome: .fail, error: history.label(error), at: end)
        }
        let version: Int64 = isStale ? 1 : 2
        let seen = KeyValue(
            key: key,
            value: values[Int(version) - 1],
            createRevision: 2,
            modRevision: version + 1,
            version: version
        )
        let answer = TransactionAnswer(
            revision: version + 1,
            term: 2,
            results: [.init(keyValues: [seen], count: 1)]
        )
        let id = invoke(22, read, at: 7.5)
        history.complete(id, with: answer, at: SmallRun.nanoseconds(7.501))
        history.events = Self.events
        return history
    }

    private static var events: [LabEvent] {
        let (start, end) = (SmallRun.nanoseconds(6.6), SmallRun.nanoseconds(7.6))
        let fault = FaultRecord(
            id: 1,
            fault: .kill(.leader, signal: 9),
            resolved: ["n3"],
            requestedStart: start,
            requestedEnd: end,
            effectiveStart: start,
            effectiveEnd: end,
            probes: [],
            outcome: .effective
        )
        let fields = fault.fields(phase: .healed).map { LabEvent.Field($0.name, $0.value) }
        return [
            LabEvent(time: 0, name: "phase", fields: [.init("name", "setup")]),
            LabEvent(time: 2_600_000_000, name: "phase", fields: [.init("name", "load")]),
            LabEvent(time: end, name: "fault", fields: fields),
        ]
    }
}
