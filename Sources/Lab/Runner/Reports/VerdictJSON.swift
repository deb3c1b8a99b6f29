import Assessments
import Basics
import Checkers
import Faults
import Histories
import LabEvents
import Results
import Timelines
import Verdicts

/// `verdict.json`: a run's result for programs.
///
/// The shape is stable: a field keeps its name and meaning as long as `version` stays, and readers
/// must tolerate new ones. Times are nanoseconds since the run's start; what is not known is null.
enum VerdictJSON {
    static let version = 1

    static func text(_ report: RunReport) -> String {
        let fields: [(String, JSONText)] = [
            ("version", .integer(Self.version)),
            ("verdict", .string(report.status.rawValue)),
            ("exitCode", .integer(Int64(report.status.exitCode))),
            ("sentence", .string(report.sentence)),
            ("remarks", .strings(report.result.remarks.map(\.text))),
            ("caveats", .array(report.evaluation.caveats.map(Self.caveat))),
            ("reproduce", .string(report.details.rerunCommand)),
            ("run", Self.run(report)),
            ("operations", Self.operations(report.counts)),
            ("latency", Self.latency(report.latency)),
            ("expectations", .array(report.result.checks.map(Self.expectation))),
            ("violations", .array(report.outcome.violations.map { Self.finding($0, report) })),
            ("explanations", .array(report.evaluation.explanations.map(Self.explanation))),
            (
                "leaderOverlaps",
                .array(report.evaluation.analysis.claims.overlaps.map(Self.overlap))
            ),
            ("undecided", .strings(report.doubts)),
            (
                "undecidedReasons",
                .strings(report.result.doubts.map(\.reason.rawValue).distinct)
            ),
            ("faults", .array(report.outages.map { Self.fault($0, report) })),
            (
                "restores",
                .array(report.evaluation.restores.map { Self.restore($0, report.history) })
            ),
            (
                "roster",
                .array(
                    report.timeline.members.flatMap { report.timeline.roles(of: $0.name) }.map(
                        Self.role
                    )
                )
            ),
            ("errors", .array(report.errors.map(Self.error))),
            ("agreement", report.agreement.map(Self.agreement) ?? .null),
        ]
        let endpoint = EndpointWords(report: report).map { [("endpoint", $0.json)] } ?? []
        return JSONText.object(
            fields + Self.figures(of: report) + Self.program(report)
                + Self.overview(report.overview) + endpoint
        ).indented()
    }

    private static func program(_ report: RunReport) -> [(String, JSONText)] {
        guard let command = report.history.program else { return [] }
        let witness = report.exclusivityWitness.map { action in
            JSONText.object([
                ("instance", .string(action.act.instance)), ("resource", .string(action.act.text)),
                ("claimedAt", .integer(action.claim.time)),
                ("token", .optional(action.claim.number)),
                ("actedAt", .integer(action.act.time)), ("sequence", .optional(action.act.number)),
            ])
        }
        let program = JSONText.object([
            ("command", .string(command)),
            ("instances", .strings(report.evaluation.analysis.program.instances)),
            ("witness", .array(witness)),
            (
                "longestTimeWithoutAction",
                .optional(report.times.longestInaction?.least)
            ),
        ])
        return [("program", program)]
    }

    private static func run(_ report: RunReport) -> JSONText {
        let details = report.details
        let system: [(String, JSONText)] =
            report.history[.system] == nil ? [] : [("isSystem", .boolean(true))]
        return .object(
            [
                ("id", .string(details.id)),
                ("experiment", .string(details.experiment)),
                ("workload", .string(details.workload)),
                ("cluster", .string(details.cluster)),
                ("members", .strings(report.timeline.members.map(\.name))),
                ("store", .string(details.store)),
                (
                    "flags",
                    .object(
                        details.flags.sorted { $0.key < $1.key }.map { ($0.key, .string($0.value)) }
                    )
                ),
                ("electionBound", details.electionBound.map { Self.span($0.from, $0.to) } ?? .null),
                ("security", details.security.isEmpty ? .null : .string(details.security)),
                ("lab", .string(details.lab)),
                // A string: programs that read numbers as doubles would lose a seed's low bits.
                ("seed", .string(String(details.seed))),
                ("startedAt", .string(details.startedAt)),
                ("duration", .integer(report.duration)),
            ] + Self.settings(report) + system
        )
    }

    private static func operations(_ counts: RunReport.Counts) -> JSONText {
        .object([
            ("total", .integer(counts.total)), ("ok", .integer(counts.ok)),
            ("fail", .integer(counts.fail)), ("info", .integer(counts.info)),
            ("writes", .integer(counts.writes)), ("reads", .integer(counts.reads)),
            ("serializableReads", .integer(counts.serializableReads)),
        ])
    }

    private static func latency(_ latency: RunReport.Latency) -> JSONText {
        .object([
            ("p50", .integer(latency.median)), ("p95", .integer(latency.p95)),
            ("p99", .integer(latency.p99)), ("max", .integer(latency.max)),
        ])
    }

    static func expectation(_ check: RunResult.Check) -> JSONText {
        let service: [(String, JSONText)] = check.service.map { [("service", .string($0))] } ?? []
        let fields: [(String, JSONText)] = [
            ("name", .string(check.name)),
            ("expected", .string(check.expected)),
            ("observed", .string(check.value)),
            ("status", .string(check.status.rawValue)),
            ("sentence", .string(check.statement)),
            ("detail", .string(check.detail)),
            ("evidence", .string(check.evidence)),
            ("isApplicable", .boolean(check.isApplicable)),
        ]
        return .object(fields + service)
    }

    private static func finding(_ finding: Violation, _ report: RunReport) -> JSONText {
        .object([
            ("kind", .string(finding.name)),
            ("sentence", .string(finding.sentence)),
            ("detail", .string(finding.detail)),
            (
                "witness",
                .array(
                    finding.witness
                        .filter { report.history.operations.indices.contains($0) }
                        .map { Self.operation($0, report.history) }
                )
            ),
        ])
    }

    private static func operation(_ id: Int, _ history: History) -> JSONText {
        let operation = history.operations[id]
        let text = OperationText(history: history, isVerbatim: true)
        let member = operation.member >= 0 ? history.members[Int(operation.member)] : ""
        return .object([
            ("id", .integer(id)),
            ("process", .integer(Int64(operation.process))),
            ("member", .string(member)),
            ("servedBy", history.servers(of: [id])[0].map(JSONText.string) ?? .null),
            ("note", history.source(of: id)?.note.map(JSONText.string) ?? .null),
            ("call", .integer(operation.call)),
            ("return", operation.ret == .max ? .null : .integer(operation.ret)),
            ("request", .string(text.request(operation))),
            ("answer", .string(text.answer(operation))),
            ("revision", .integer(operation.revision)),
            ("term", .integer(operation.term)),
        ])
    }

    private static func fault(_ outage: FaultOutage, _ report: RunReport) -> JSONText {
        let fault = report.faults[outage.fault]
        let (step, times) = (report.times.steps[outage.fault], TimesJSON(times: report.times))
        var fields: [(String, JSONText)] = [
            ("id", .integer(fault.id)),
            ("fault", .string(fault.fault.description)),
            ("resolved", .strings(fault.resolved)),
            ("requested", Self.span(fault.requestedStart, fault.requestedEnd)),
            ("effective", Self.span(fault.effectiveStart, fault.effectiveEnd)),
            ("outcome", .string(fault.outcome.rawValue)),
            ("tookEffect", .boolean(fault.tookEffect)),
            ("leadership", .object(Self.leaders(in: outage) + times.leadership(of: step))),
        ]
        fields += times.fields(of: step)
        fields += [
            ("otherFaults", .array(outage.otherFaults.map { .integer(report.faults[$0].id) })),
            ("termsBurnt", .optional(outage.termsBurnt)),
            ("errors", .array(outage.errors.map(Self.error))),
            ("failedRequests", Self.failures(outage.failedRequests)),
            ("failedRequestsAfter5s", outage.lateFailedRequests.map(Self.failures) ?? .null),
            ("probes", .array(fault.probes.map(Self.probe))),
        ]
        let failures = outage.failedRequests
        let hasFailures = failures.total.failed + failures.application.failed > 0
        if hasFailures, outage.sharesFailures {
            fields.append(("sharesFailedRequests", .boolean(true)))
        }
        fields += Self.event(report.overview.events[outage.fault])
        fields += Self.takeover(
            after: report.faults[outage.fault],
            in: report.evaluation.analysis.program
        )
        return .object(fields + times.qualifications(of: step))
    }

    static func restore(_ outcome: RestoreOutcome, _ history: History) -> JSONText {
        .object([
            ("time", .integer(outcome.time)),
            ("revision", .integer(outcome.restore.revision)),
            ("bump", .integer(outcome.restore.bump)),
            ("compacted", .boolean(outcome.restore.compacted)),
            ("lostWrites", .integer(outcome.lostWrites.count)),
            ("lostTime", .optional(outcome.lostTime)),
            ("timeToResume", .optional(outcome.timeToResume)),
            ("watchers", .integer(outcome.watchers)),
            ("silentWatchers", .array(outcome.silentWatchers.map { Self.watcher($0, history) })),
        ])
    }

    private static func watcher(_ watcher: SilentWatcher, _ history: History) -> JSONText {
        let watch = watcher.watch
        return .object([
            ("process", .integer(Int64(watch.process))),
            ("watch", .integer(Int64(watch.watch))),
            ("member", .string(watch.member >= 0 ? history.members[Int(watch.member)] : "")),
            ("reached", .integer(watcher.reached)),
            ("rolledBackEvents", .integer(watcher.rolledBackEvents)),
            ("skippedRevisions", .integer(watcher.skippedRevisions)),
        ])
    }

    private static func role(_ role: RoleSpan) -> JSONText {
        .object([
            ("member", .string(role.entry.member)),
            ("from", .integer(role.time.lowerBound)), ("to", .integer(role.time.upperBound)),
            ("role", .string(role.entry.isLearner ? "learner" : "voter")),
            ("store", .string(role.entry.kind)), ("version", .string(role.entry.version)),
        ])
    }

    private static func span(_ start: Int64?, _ end: Int64?) -> JSONText {
        .object([("from", .optional(start)), ("to", .optional(end))])
    }

    /// The fields of `leadership` that are no times.
    private static func leaders(in outage: FaultOutage) -> [(String, JSONText)] {
        func fields(isChanged: Bool, leader: String?) -> [(String, JSONText)] {
            [
                ("leaderHit", .boolean(outage.hasHitLeader)), ("changed", .boolean(isChanged)),
                ("leader", leader.map { .string($0) } ?? .null),
            ]
        }
        switch outage.leadership {
        case .notHit: return [("leaderHit", .boolean(false))]
        case .lost: return fields(isChanged: true, leader: nil)
        case .changed(let member, _): return fields(isChanged: true, leader: member)
        case .kept(let member):
            let shared = outage.sharedElection
            return fields(isChanged: shared != nil, leader: shared.map(\.newLeader) ?? member)
                + (outage.vacancy == nil ? [("timeWithoutLeader", .null)] : [])
        }
    }

    private static func probe(_ probe: ProbeResult) -> JSONText {
        let fields: [(String, JSONText)] = [
            ("phase", .string(probe.phase.rawValue)), ("name", .string(probe.name)),
            ("passed", .boolean(probe.passed)), ("detail", .string(probe.detail)),
        ]
        return .object(fields + (probe.mark.map { [("mark", .string($0.rawValue))] } ?? []))
    }

    private static func error(_ error: FaultOutage.ErrorCount) -> JSONText {
        .object([
            ("error", .string(error.error)),
            ("outcome", .string(error.outcome == .info ? "info" : "fail")),
            ("count", .integer(error.count)),
        ])
    }

    private static func agreement(_ agreement: MemberAgreement) -> JSONText {
        .object([
            ("revision", .string(agreement.revision)),
            ("agrees", agreement.agrees.map { .boolean($0) } ?? .null),
            ("hashes", .object(agreement.entries.map { ($0.member, .string($0.text)) })),
        ])
    }
}
