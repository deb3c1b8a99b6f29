import Experiments
import Checkers
import Faults
import Histories
import LabEvents
import Platform
import RunSets
import TestSupport
import Testing
import Timelines
import Verdicts

@Suite struct AuditTests {
    private func anomalies(of history: History) -> [String] {
        history.events(of: AnomalyEvent.self).map(\.event.check)
    }

    @Test func `a healthy cluster has no anomaly after operations`() async throws {
        let shell = try Shell(
            experiment: """
                audit: true
                sequential: true
                workload: {kind: watch}
                duration: 3s
                schedule:
                - {at: 1s, fault: move-leader @follower}
                - {at: 2s, fault: defrag n1}
                - {at: 2500ms, fault: move-leader @all}
                """,
            cluster: "secure"
        )
        let history = try await shell.run(store: "tern")
        #expect(self.anomalies(of: history) == [])
        #expect(!history.events(of: NoteEvent.self).contains { $0.event.text.contains("audit") })
        #expect(history.faults.last?.probes.count == 1, "the other candidates were not skipped")
    }

    @Test(arguments: [("defrag n1", ["defrag-failed"]), ("isolate n2", [])])
    func `a failed operation is a symptom unless the lab could not heal a fault`(
        unfinished: String,
        symptoms: [String]
    ) throws {
        var history = History()
        history.events = [AnomalyEvent.failure(of: "defrag", cause: "", "It failed.").event(at: 2)]
        let record = FaultRecord(
            id: 1,
            fault: try Fault(parsing: unfinished),
            requestedStart: 1,
            probes: [ProbeResult(phase: .after, name: ProbeResult.undoName, passed: false)]
        )
        let evaluation = RunEvaluation(
            analysis: RunAnalysis(of: history, faults: [record]),
            outcome: CheckOutcome(violations: [])
        )
        #expect(Symptom.all(in: evaluation).map(\.name) == symptoms)
    }

    @Test(arguments: [true, false])
    func `a corruption hides later symptoms only if it changed a file`(isSpared: Bool) throws {
        var history = History()
        history.header = [.init("store", "etcd 3.5.16")]
        history.events = [AnomalyEvent.failure(of: "defrag", cause: "", "It failed.").event(at: 3)]
        let record = FaultRecord(
            id: 1,
            fault: try Fault(parsing: "corrupt n1 db"),
            resolved: ["n1"],
            requestedStart: 1,
            requestedEnd: 2,
            probes: isSpared ? [.spared("n1", "was left unchanged")] : []
        )
        let evaluation = RunEvaluation(
            analysis: RunAnalysis(of: history, faults: [record]),
            outcome: CheckOutcome(violations: [])
        )
        #expect(Symptom.all(in: evaluation).map(\.name) == (isSpared ? ["defrag-failed"] : []))
    }

    @Test(arguments: [("move-leader db2", ["no-recovery"]), ("replace db2", [])])
    func `a system must recover from a failed hand-over, but not from a failed replacement`(
        step: String,
        symptoms: [String]
    ) throws {
        var history = History()
        history.header = [.init("system", "toy")]
        var record = FaultRecord(id: 1, fault: try Fault(parsing: step), requestedStart: 1)
        record.outcome = .ineffective
        let evaluation = RunEvaluation(
            analysis: RunAnalysis(of: history, faults: [record]),
            outcome: CheckOutcome(undecided: [Undecided(.noRecovery, "No recovery.")])
        )
        #expect(Symptom.all(in: evaluation).map(\.name) == symptoms)
    }

    /// etcd 3.4 does not check the permissions of every request.
    @Test func `an anomaly is a symptom, and changes no verdict`() async throws {
        let shell = try Shell(experiment: "audit: true\nduration: 3s", cluster: "secure")
        #expect(self.anomalies(of: try await shell.run(store: "etcd")).contains("permissions"))
        #expect(
            try Symptom.all(ofRun: shell.latest.path).contains {
                $0.name.hasPrefix("permissions: ")
            }
        )
    }
}
