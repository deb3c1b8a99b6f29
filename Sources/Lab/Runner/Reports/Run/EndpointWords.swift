import Assessments
import Basics
import ClusterModel
import Documents
import Faults
import Histories
import TerminalText
import Timelines
import Verdicts

/// The parts of a report about the endpoint of a control plane.
struct EndpointWords {
    /// The most removals that the table lists.
    private static let rowsMax = 30

    private let report: RunReport
    private let endpoint: EndpointActivity

    init?(report: RunReport) {
        guard let endpoint = report.overview.endpoint else { return nil }
        self.report = report
        self.endpoint = endpoint
    }

    /// The first figure of the report; nil if the load did not go through the endpoint.
    var figure: Fact? {
        self.endpoint.failedRequests.map {
            Fact(name: "failed requests", value: $0.text, note: "through the endpoint")
        }
    }

    var setting: Fact {
        Fact(
            name: "endpoint",
            value: "\(self.endpoint.settings.check.text) check",
            note: self.rules
        )
    }

    var section: Section? {
        let removals = self.endpoint.removals
        var sentences = self.summary
        if removals.count > Self.rowsMax {
            sentences.append("Only verdict.json has the removals after the first \(Self.rowsMax).")
        }
        return Section(
            "endpoint",
            "Endpoint",
            lead:
                "The endpoint sends no new connection to an apiserver that it has taken out. A client with an open connection stays there unless the endpoint closes it.",
            .paragraphs(sentences),
            .table(
                Table(
                    ["Apiserver", "Taken out", "Taken back", "Connections", "Last check"],
                    texts: removals.prefix(Self.rowsMax).map(self.row)
                )
            )
        )
    }

    var json: JSONText {
        let removals = self.endpoint.removals.map {
            JSONText.object([
                ("apiserver", .string($0.apiserver)),
                ("from", .optional($0.start)), ("to", .optional($0.end)),
                ("reason", $0.reason.map(JSONText.string) ?? .null),
                ("connections", .optional($0.connections)),
            ])
        }
        let failures = self.endpoint.failedRequests.map { VerdictJSON.fields(of: $0) }
        return .object([
            ("check", .string(self.endpoint.settings.check.rawValue)),
            ("rules", .string(self.rules)),
            ("failedRequests", failures.map(JSONText.object) ?? .null),
            ("removals", .array(removals)),
        ])
    }

    private var rules: String {
        let settings = self.endpoint.settings
        let interval = SpanText.print(Int64(settings.intervalMilliseconds) * 1_000_000)
        return
            "every \(interval), out after \(settings.failureThreshold), back after \(settings.successThreshold), "
            + (settings.closesConnections ? "closes connections" : "keeps connections")
    }

    /// The failed requests of the whole load, and of the fault that failed the most.
    private var summary: [String] {
        let check = "\(self.endpoint.settings.check.text) check"
        guard let failures = self.endpoint.failedRequests, failures.requests > 0 else {
            let count = Figures.quantity(self.endpoint.removals.count, "time")
            return [
                "The workload did not use the endpoint.",
                "Its \(check) took an apiserver out \(count).",
            ]
        }
        let doubt = failures.isUnknown ? " The lab ran late enough to cause timeouts itself." : ""
        let whole = "Through the endpoint, \(failures.text) of all requests failed.\(doubt)"
        let measured = self.report.clusterOutages.filter {
            $0.failedRequests.application.requests > 0
        }
        let worst = measured.max {
            $0.failedRequests.application.failed < $1.failedRequests.application.failed
        }
        guard let worst else { return [whole] }
        return [
            whole,
            "During \(self.report.faults[worst.fault].shortTitle), \(worst.failedRequests.application.text) failed,"
                + " and the \(check) \(self.endpoint.reaction(in: worst.window)).",
        ]
    }

    private func row(_ removal: EndpointRemoval) -> [String] {
        let clock = self.report.clock
        let fate = self.endpoint.settings.closesConnections ? "closed" : "left open"
        return [
            removal.apiserver.escapingControls,
            removal.start.map { clock.moment($0) } ?? "before the run",
            removal.end.map { clock.moment($0) } ?? "not in the run",
            removal.connections.map { "\($0) \(fate)" } ?? "-",
            removal.reason?.escapingControls ?? "-",
        ]
    }
}
