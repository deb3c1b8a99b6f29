import Assessments
import Basics
import Faults
import Histories
import LabEvents
import Timelines
import Verdicts

extension VerdictJSON {
    /// Further fields of `run`.
    static func settings(_ report: RunReport) -> [(String, JSONText)] {
        let (details, setup) = (report.details, report.evaluation.analysis.setup)
        let texts = [
            ("title", details.title), ("description", details.description),
            ("links", details.links),
            ("conditions", details.conditions), ("data", details.data),
            ("kubernetes", details.kubernetes), ("differences", report.differences),
        ]
        return texts.map { ($0, $1.isEmpty ? JSONText.null : .string($1)) } + [
            ("zones", .object(setup.zones.map { ($0.name, .strings($0.members)) })),
            ("clientTimeout", .integer(setup.clientTimeout)),
        ]
    }

    static func overview(_ overview: RunOverview) -> [(String, JSONText)] {
        let findings = overview.findings.map {
            JSONText.object([
                ("kind", .string($0.kind.rawValue)), ("sentence", .string($0.sentence)),
            ])
        }
        let notRun = overview.notRun.map {
            JSONText.object([("step", .string($0.step)), ("reason", .string($0.reason))])
        }
        let size = overview.databaseSize.map {
            JSONText.object([("first", .integer($0.first)), ("max", .integer($0.max))])
        }
        let trips = overview.roundTrips.map {
            JSONText.object([
                ("zones", .strings($0.zones)), ("configured", .integer($0.configured)),
                ("measured", .integer($0.measured)),
            ])
        }
        return [
            ("findings", .array(findings)), ("notRun", .array(notRun)),
            ("databaseSize", size ?? .null),
            ("roundTrips", .array(trips)),
            ("components", .array(overview.components.map(Self.component))),
        ] + (overview.review.map(Self.review) ?? [])
    }

    private static func review(_ review: ClusterReview) -> [(String, JSONText)] {
        let answers = review.answers.map {
            JSONText.object([
                ("question", .string($0.question.rawValue)), ("sentence", .string($0.text)),
                ("status", .string($0.status.rawValue)), ("isTested", .boolean($0.isTested)),
                ("command", $0.command.map(JSONText.string) ?? .null),
            ])
        }
        let advice = review.advice.map {
            JSONText.object([
                ("kind", .string($0.kind.rawValue)), ("change", .string($0.change)),
                ("evidence", .string($0.evidence)), ("source", .string($0.source)),
                ("isInAdvisedFile", .boolean(review.advisedCommand != nil && !$0.edits.isEmpty)),
            ])
        }
        return [
            ("answers", .array(answers)), ("advice", .array(advice)),
            ("advisedCommand", review.advisedCommand.map(JSONText.string) ?? .null),
        ]
    }

    /// Further fields of a fault.
    static func event(_ event: RunOverview.Event) -> [(String, JSONText)] {
        let time: Int64? =
            switch event.redundancy {
            case .kept: 0
            case .restored(let time): time
            case .reduced, .notObserved: nil
            }
        return [
            ("timeToFullRedundancy", .optional(time)),
            ("lostWrites", event.lostWrites.map { .integer($0) } ?? .null),
        ]
    }

    /// The field of a fault after which another instance of the user's program took over.
    static func takeover(
        after fault: FaultRecord,
        in program: ProgramTimeline
    ) -> [(String, JSONText)] {
        guard let timed = program.longestTakeover(after: fault),
            let instance = timed.takeover.successor, instance != timed.takeover.holder
        else { return [] }
        let takeover = JSONText.object([
            ("instance", .string(instance)),
            ("time", .integer(timed.takeover.time.upperBound - fault.requestedStart)),
            ("bounds", TimesJSON.bounds(timed.bounds)),
        ])
        return [("takeover", takeover)]
    }

    private static func component(_ component: ComponentTimeline) -> JSONText {
        .object([
            ("name", .string(component.name)),
            ("expiredLeases", .integer(component.expiries.count)),
            ("holdsLease", component.holdsLease.map { .boolean($0) } ?? .null),
            ("lostLeases", .integer(component.count(.lostLease))),
            ("exits", .integer(component.count(.exited))),
            ("restarts", .integer(component.count(.restarted))),
        ])
    }
}
