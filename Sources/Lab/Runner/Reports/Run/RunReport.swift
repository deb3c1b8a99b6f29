package import Assessments
package import Checkers
package import Faults
package import Histories
package import LabEvents
package import Results
package import Timelines
package import Verdicts

/// Everything that is said about a run, worked out once and rendered in several forms.
///
/// A report is a pure function of an evaluation and of what the run was: the same two give the same bytes
/// in every form.
package struct RunReport: Sendable {
    /// How many operations ended how.
    package struct Counts: Sendable, Hashable {
        package var total = 0
        /// Those the store answered as done.
        package var ok = 0
        /// Those that surely did nothing.
        package var fail = 0
        /// Those whose outcome nobody knows.
        package var info = 0
        /// Requests that go through consensus.
        package var writes = 0
        /// Linearizable reads.
        package var reads = 0
        package var serializableReads = 0
    }

    /// The latency of acknowledged operations, in nanoseconds; zeros without any.
    package struct Latency: Sendable, Hashable {
        package var median: Int64 = 0
        package var p95: Int64 = 0
        package var p99: Int64 = 0
        package var max: Int64 = 0
    }

    package let evaluation: RunEvaluation
    /// The verdict and its evidence, from which every form is rendered.
    package var result: RunResult
    package private(set) var details: RunDetails
    package let overview: RunOverview
    let clock: LoadClock
    /// The number that is shown for each fault's ID, because IDs need not be in order of time.
    var faultNumbers: [Int: Int]
    package let counts: Counts
    package let latency: Latency
    /// All errors, most frequent first.
    package let errors: [FaultOutage.ErrorCount]

    package init(_ evaluation: RunEvaluation, details: RunDetails) {
        let history = evaluation.analysis.history
        self.evaluation = evaluation
        self.result = evaluation.result
        self.details = details
        self.overview = RunOverview(of: evaluation)
        self.faultNumbers = Dictionary(zip(evaluation.analysis.faults.map(\.id), 1...)) {
            first,
            _ in
            first
        }
        self.clock = history.clock
        let workload = history.withoutCanary
        self.counts = Self.counts(workload)
        self.latency = Self.latency(workload)
        self.errors = ErrorTally.count(workload.operations, labels: history.labels)
    }

    /// The report with these files of the run listed, on which nothing it concludes depends.
    package func listing(_ artefacts: [Artefact]) -> RunReport {
        var report = self
        // A run deletes the backups of a user's snapshot.
        let deleted =
            self.history[.privateData] == nil ? [] : self.faults.compactMap(\.fault.backupFile)
        report.details.artefacts = artefacts.filter { !deleted.contains($0.path) }
        return report
    }

    private static func counts(_ history: History) -> Counts {
        var counts = Counts()
        for operation in history.operations {
            counts.total += 1
            switch operation.outcome {
            case .ok: counts.ok += 1
            case .fail: counts.fail += 1
            case .info: counts.info += 1
            }
            switch history.operationClass(operation) {
            case .write: counts.writes += 1
            case .read: counts.reads += 1
            case .serializableRead: counts.serializableReads += 1
            case .other: continue
            }
        }
        return counts
    }

    private static func latency(_ history: History) -> Latency {
        var times: [Int64] = []
        times.reserveCapacity(history.operations.count)
        for operation in history.operations where operation.outcome == .ok {
            times.append(operation.ret - operation.call)
        }
        guard !times.isEmpty else { return Latency() }
        times.sort()
        return Latency(
            median: times.percentile(50),
            p95: times.percentile(95),
            p99: times.percentile(99),
            max: times[times.count - 1]
        )
    }
}

/// Shorter names for parts of the evaluation and the analysis.
extension RunReport {
    package var history: History { self.evaluation.analysis.history }
    /// What became of each fault, by the time it was asked for.
    package var faults: [FaultRecord] { self.evaluation.analysis.faults }
    /// When the last thing happened: nanoseconds since the run's start.
    package var duration: Int64 { self.evaluation.analysis.duration }
    package var timeline: ClusterTimeline { self.evaluation.analysis.timeline }
    /// What each fault cost, in the order of `faults`.
    package var outages: [FaultOutage] { self.evaluation.analysis.outages }
    /// What is proven broken, and what is undecided.
    package var outcome: CheckOutcome { self.evaluation.outcome }
    /// The final comparison of the members; nil when there was none.
    package var agreement: MemberAgreement? { self.evaluation.analysis.agreement }
    package var expectations: [ExpectationResult] { self.evaluation.results }
    package var times: RunTimes { self.result.times }
    package var status: RunStatus { self.result.status }
    /// The verdict in one sentence, the word first.
    package var sentence: String { self.result.sentence }
    /// The verdict without its word.
    package var reason: String { self.result.reason }
    package var doubts: [String] { self.result.doubts.map(\.sentence) }
    package var findings: [String] {
        self.overview.findings.map { $0.sentence }
    }
    /// The rows of `outages` without the faults on the user's program.
    package var clusterOutages: [FaultOutage] {
        self.outages.filter { self.takeoverText(of: self.faults[$0.fault]) == nil }
    }

    func number(of fault: FaultRecord) -> Int { self.faultNumbers[fault.id] ?? fault.id }
}

extension History {
    /// A copy for counts and plots, in which the operations' positions are no longer their IDs.
    ///
    /// Its latencies leave out the start of a client.
    var withoutCanary: History {
        var history = self
        history.operations = self.operationsAsSent.filter { !$0.isCanary }
        return history
    }
}
