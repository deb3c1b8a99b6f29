import Assessments
import Documents
import Faults
import Histories
import LabEvents
import Results
import ResultText
import TerminalText
import Timelines
import Verdicts

/// What every form of a report says about the run as a whole.
enum ReportFacts {
    /// The main results.
    static func figures(of report: RunReport) -> [Fact] {
        let analysis = report.evaluation.analysis
        var facts = Self.programFigures(of: report) + Self.leaderFigures(of: report)
        let times = report.times
        let widest = times.writes.outages.widest
        let outage = report.timeWords.parts(of: widest ?? times.writes.longest, .write)
        let isRestore = widest?.period.step.map { times.steps[$0].isRestore } ?? false
        let includesRestore = widest?.otherSteps.contains { times.steps[$0].isRestore } ?? false
        let details =
            includesRestore ? "includes a restore" : outage.dropFirst().joined(separator: "; ")
        facts.append(
            Fact(
                name: "longest write outage",
                value: outage[0],
                note: isRestore ? "in a restore" : details
            )
        )
        if let figure = EndpointWords(report: report)?.figure {
            facts.insert(figure, at: 0)
        } else {
            facts.append(
                Fact(
                    name: "failed requests",
                    value: analysis.failedRequests.application.text,
                    note: report.applicationText
                )
            )
        }
        guard report.counts.ok > 0 else { return facts }
        let latency = report.latency
        return facts + [
            Fact(
                name: "median latency",
                value: SpanText.rounded(latency.median),
                note: "p99 \(SpanText.rounded(latency.p99)), max \(SpanText.rounded(latency.max))"
            )
        ]
    }

    /// The longest election, and any longer time without a leader that no election ended.
    private static func leaderFigures(of report: RunReport) -> [Fact] {
        let (times, words) = (report.times, report.timeWords)
        let vacancies = (times.elections + times.furtherElections).filter {
            !$0.isCutShort && !$0.isInDoubt
        }
        let elections = vacancies.filter { $0.newLeader != nil && !$0.isSameTerm }
        var facts: [Fact] = []
        if let slowest = elections.longest {
            facts.append(
                Fact(
                    name: "longest failover",
                    value: words.length(of: slowest),
                    note: "of \(Figures.quantity(elections.count, "election"))"
                )
            )
        }
        if let longest = vacancies.longest, !elections.contains(longest) {
            facts.append(
                Fact(
                    name: "longest time without a leader",
                    value: words.length(of: longest),
                    note: longest.newLeader == nil ? "none was elected" : "without an election"
                )
            )
        }
        return facts
    }

    /// The results of the user's program, which come before those of the cluster.
    private static func programFigures(of report: RunReport) -> [Fact] {
        let analysis = report.evaluation.analysis
        guard analysis.history.program != nil else { return [] }
        let convergence = report.expectations.first {
            $0.name == .convergesWithin && $0.isApplicable
        }
        return [
            report.times.longestTakeover.map {
                Fact(
                    name: "longest takeover",
                    value: report.takeoverResolution.text(of: $0),
                    note: "of the program"
                )
            },
            report.times.longestInaction.map {
                Fact(
                    name: "longest time without an action",
                    value: ($0.most == nil ? "over " : "") + SpanText.rounded($0.least),
                    note: "of the program"
                )
            },
            convergence.map {
                Fact(
                    name: "longest convergence",
                    value: $0.observed.description,
                    note: "of the program, without a fault"
                )
            },
            analysis.program.events.last { $0.kind == .exited }.map {
                Fact(name: "exit status", value: "\($0.number ?? 0)", note: "of \($0.instance)")
            },
        ].compactMap(\.self)
    }

    /// The tested system; unknown settings are left out.
    static func configuration(of report: RunReport) -> [Fact] {
        let (details, setup) = (report.details, report.evaluation.analysis.setup)
        let size =
            report.overview.databaseSize.map {
                [$0.first, $0.max].map(Figures.decimalBytes).distinct
            } ?? []
        let trips = report.overview.roundTrips.map {
            "\($0.zones.joined(separator: "–")) \(SpanText.rounded($0.measured))"
        }
        let hasTimeout = report.history[.clientTimeout] != nil
        let facts: [Fact?] = [
            Fact(name: "store", value: StoreName.text(details.store)),
            Fact(
                name: "cluster",
                value: details.cluster,
                note: report.timeline.members.map(\.name).joined(separator: ", ")
            ),
            Fact(name: "security", value: details.security),
            Fact(name: "flags", value: RunDetails.words(of: details.flags).joined(separator: ", ")),
            Fact(
                name: "zones",
                value: setup.zones.map { "\($0.name) (\($0.members.joined(separator: ", ")))" }
                    .joined(separator: ", ")
            ),
            Fact(name: "conditions", value: details.conditions),
            Fact(name: "measured round trips", value: trips.joined(separator: ", ")),
            Fact(name: "data", value: details.data),
            Fact(
                name: "database",
                value: size.first ?? "",
                note: size.dropFirst().map { "grew to \($0)" }.joined()
            ),
            Fact(name: "Kubernetes", value: details.kubernetes),
            EndpointWords(report: report)?.setting,
            Fact(name: "workload", value: details.workload),
            Fact(
                name: "client timeout",
                value: hasTimeout ? SpanText.print(setup.clientTimeout) : ""
            ),
        ]
        return facts.compactMap(\.self).filter { !$0.value.isEmpty }
    }

    /// The remaining facts of the run.
    static func facts(of report: RunReport) -> [Fact] {
        let details = report.details
        let counts = report.counts
        let setup = report.clock.origin
        let duration = max(1, report.duration - setup)
        let facts = [
            Fact(name: "seed", value: String(details.seed)),
            Fact(
                name: "duration",
                value: SpanText.rounded(duration),
                note: [
                    setup > 0 ? "after \(SpanText.rounded(setup)) of setup" : "", details.startedAt,
                ]
                .filter { !$0.isEmpty }.joined(separator: "; ")
            ),
            Fact(
                name: "operations",
                value: Figures.count(counts.total),
                note: "\(Figures.count(counts.ok)) ok, \(Figures.count(counts.fail)) failed, "
                    + "\(Figures.count(counts.info)) unknown; \(Self.kinds(counts))"
            ),
            Fact(name: "throughput", value: "\(Figures.count(Self.throughput(of: report))) ok/s"),
            Fact(name: "links", value: details.links, note: LinkWords.note(on: details.links)),
            Fact(
                name: "members agree",
                value: report.agreement.map(Self.answer) ?? "",
                note: report.agreement.map { "at revision \($0.revision)" } ?? ""
            ),
            Fact(name: "lab", value: details.lab),
        ]
        return facts.filter { !$0.value.isEmpty }
    }

    /// The successes per second of the load, without the waits after it.
    private static func throughput(of report: RunReport) -> Int {
        let start = report.clock.origin
        let end = max(start + 1, report.timeline.start(of: .recovery) ?? report.duration)
        let count = report.history.operations.count {
            $0.outcome == .ok && !$0.isCanary && (start...end).contains($0.call)
        }
        return Int((Double(count) * 1e9 / Double(end - start)).rounded())
    }

    private static func kinds(_ counts: RunReport.Counts) -> String {
        let writes = Figures.quantity(counts.writes, "write")
        guard counts.serializableReads > 0 else {
            return "\(writes), \(Figures.quantity(counts.reads, "read"))"
        }
        return "\(writes), \(Figures.quantity(counts.reads, "linearizable read")), "
            + Figures.quantity(counts.serializableReads, "serializable read")
    }

    private static func answer(_ agreement: MemberAgreement) -> String {
        agreement.agrees.map { $0 ? "yes" : "no" } ?? "unknown"
    }
}
