import TerminalText
import Verdicts

/// What every form of a report says about the run as a whole.
enum ReportFacts {
    struct Fact {
        var name: String
        var value: String
        var note = ""
    }

    /// The facts, most asked for first; those that are not known are left out.
    static func facts(of report: RunReport) -> [Fact] {
        let details = report.details
        let counts = report.counts
        let setup = report.clock.origin
        let duration = max(1, report.duration - setup)
        let rate = Double(counts.ok) * 1e9 / Double(duration)
        let facts = [
            Fact(name: "seed", value: String(details.seed)),
            Fact(
                name: "store",
                value: StoreName.text(details.store),
                note: RunDetails.words(of: details.flags).joined(separator: "; ")
            ),
            Fact(name: "security", value: details.security),
            Fact(
                name: "duration",
                value: Figures.duration(duration),
                note: [
                    setup > 0 ? "after \(Figures.duration(setup)) of setup" : "", details.startedAt,
                ]
                .filter { !$0.isEmpty }.joined(separator: "; ")
            ),
            Fact(
                name: "operations",
                value: Figures.count(counts.total),
                note: "\(Figures.count(counts.ok)) ok, \(Figures.count(counts.fail)) failed, "
                    + "\(Figures.count(counts.info)) unknown; \(Self.kinds(counts))"
            ),
            Fact(name: "throughput", value: "\(Figures.count(Int(rate.rounded()))) ok/s"),
            Fact(
                name: "latency",
                value: Figures.duration(report.latency.median),
                note: "median; p99 \(Figures.duration(report.latency.p99)), "
                    + "max \(Figures.duration(report.latency.max))"
            ),
            Fact(
                name: "cluster",
                value: details.cluster,
                note: report.timeline.members.map(\.name).joined(separator: ", ")
            ),
            Fact(name: "links", value: details.links, note: LinkWords.note(on: details.links)),
            Fact(name: "workload", value: details.workload),
            Fact(
                name: "members agree",
                value: report.agreement.map(Self.answer) ?? "",
                note: report.agreement.map { "at revision \($0.revision)" } ?? ""
            ),
            Fact(name: "lab", value: details.lab),
        ]
        return facts.filter { !$0.value.isEmpty }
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
