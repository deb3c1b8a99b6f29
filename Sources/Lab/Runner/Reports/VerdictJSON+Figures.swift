import Basics
import Faults
import Histories
import Results
import Timelines
import Verdicts

extension VerdictJSON {
    private typealias Fields = [(String, JSONText)]

    /// The elections, outages and failed requests of the whole run.
    static func figures(of report: RunReport) -> [(String, JSONText)] {
        let (analysis, times) = (report.evaluation.analysis, report.times)
        let json = TimesJSON(times: times)
        let elections: JSONText =
            analysis.hasObservedLeader
            ? json.elections(times.elections.filter { !$0.isSameTerm }) : .null
        let resolution = JSONText.object([
            ("elections", .integer(times.electionResolution.nanoseconds)),
            ("writeOutages", .optional(analysis.writes.resolution)),
            ("readOutages", .optional(analysis.reads.resolution)),
        ])
        var fields: Fields = [
            ("elections", elections),
            ("leaderGaps", json.elections(times.elections.filter(\.isSameTerm))),
            ("serviceElections", json.serviceElections),
            ("acknowledgedWrites", .integer(analysis.workloadWrites)),
            ("writeOutages", json.outages(times.writes.outages)),
            ("readOutages", json.outages(times.reads.outages)),
            ("failedRequests", Self.failures(analysis.failedRequests)),
            ("resolution", resolution),
            ("exits", .array(analysis.exits.map(Self.exit))),
        ]
        if let services = Self.limitedServices(of: report) { fields.append(("services", services)) }
        guard !times.knowsFaults else { return fields }
        let availability = JSONText.object([
            ("writeOutage", json.outage(times.writes.longest)),
            ("readOutage", json.outage(times.reads.longest)),
            ("elections", elections),
        ])
        return fields + [("availability", availability)]
    }

    /// Nil unless a system has several services with a leader.
    private static func limitedServices(of report: RunReport) -> JSONText? {
        let times = report.times
        let json = TimesJSON(times: times)
        let held = Expectations.recorded(in: report.history)?.expectations ?? Expectations()
        let services = held.limitedServices(in: report.evaluation.analysis).compactMap { service in
            service.name.map { name in
                let own =
                    service.leader.isFirst
                    ? times.elections : times.furtherElections.filter { $0.service == name }
                let elections = json.elections(own.filter { !$0.isSameTerm })
                return JSONText.object([
                    ("name", .string(name)),
                    ("elections", service.leader.isObserved ? elections : .null),
                    ("leaderGaps", json.elections(own.filter(\.isSameTerm))),
                ])
            }
        }
        return services.isEmpty ? nil : .array(services)
    }

    static func failures(_ failures: FailedRequests) -> JSONText {
        let members = failures.members.sorted { $0.key < $1.key }.map {
            ($0.key, JSONText.object(Self.fields(of: $0.value)))
        }
        return .object(
            Self.fields(of: failures.total) + [
                ("members", .object(members)),
                ("application", .object(Self.fields(of: failures.application))),
            ]
        )
    }

    static func fields(of count: RequestCount) -> [(String, JSONText)] {
        var fields: [(String, JSONText)] = [
            ("requests", .integer(count.requests)), ("failed", .integer(count.failed)),
            ("time", .optional(count.time)), ("failedTime", .optional(count.failedTime)),
        ]
        if let least = count.failedTimeMin, let most = count.failedTimeMax {
            fields += [("failedTimeMin", .integer(least)), ("failedTimeMax", .integer(most))]
        }
        if let delay = count.harnessDelay { fields.append(("harnessDelay", .integer(delay))) }
        return fields
    }

    private static func exit(_ exit: UnplannedExit) -> JSONText {
        .object([
            ("process", .string(exit.process)), ("time", .integer(exit.time)),
            ("cause", exit.cause.map { .string($0) } ?? .null),
        ])
    }
}
