import Basics
import Faults
import Timelines
import Verdicts

extension VerdictJSON {
    private typealias Fields = [(String, JSONText)]

    /// The elections, outages and failed requests of the whole run.
    static func figures(of course: RunCourse) -> [(String, JSONText)] {
        func outages(_ answers: Acknowledgements) -> JSONText {
            .array(
                answers.outages.map {
                    .object(Self.fields(of: $0) + Self.circumstances(of: $0, course))
                }
            )
        }
        let elections: JSONText =
            course.hasObservedLeader
            ? .array(course.elections.map { Self.election($0, course) }) : .null
        let resolution = JSONText.object([
            ("elections", .integer(course.electionResolution)),
            ("writeOutages", .optional(course.writes.resolution)),
            ("readOutages", .optional(course.reads.resolution)),
        ])
        let fields: Fields = [
            ("elections", elections),
            (
                "leaderGaps",
                .array(
                    course.possibleVacancies.filter(\.isSameTerm).map { Self.election($0, course) }
                )
            ),
            ("serviceElections", .array(Self.serviceElections(of: course))),
            ("acknowledgedWrites", .integer(course.workloadWrites)),
            ("writeOutages", outages(course.writes)),
            ("readOutages", outages(course.reads)),
            ("failedRequests", Self.failures(course.failedRequests)),
            ("resolution", resolution),
            ("exits", .array(course.exits.map(Self.exit))),
        ]
        guard let observed = course.availability else { return fields }
        let availability = JSONText.object([
            ("writeOutage", Self.gap(observed.writeOutage)),
            ("readOutage", Self.gap(observed.readOutage)),
            ("elections", elections),
        ])
        return fields + [("availability", availability)]
    }

    private static func serviceElections(of course: RunCourse) -> [JSONText] {
        course.serviceLeaders.flatMap { service, leader in
            leader.vacancies.filter { !$0.isSameTerm }.map { election in
                JSONText.object([
                    ("service", .string(service)),
                    ("from", .integer(election.time.lowerBound)),
                    ("to", .integer(election.time.upperBound)),
                    ("oldLeader", .string(election.oldLeader)),
                    ("newLeader", election.newLeader.map { .string($0) } ?? .null),
                    ("fault", election.fault.map { .integer(course.faults[$0].id) } ?? .null),
                    ("bounds", Self.bounds(election.bounds)),
                ])
            }
        }
    }

    static func gap(_ outage: Outage?) -> JSONText {
        outage.map { .object(Self.fields(of: $0)) } ?? .null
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

    private static func fields(of outage: Outage) -> Fields {
        let (start, end) = (outage.time.lowerBound, outage.time.upperBound)
        return [
            ("from", .integer(outage.counted.first?.lowerBound ?? start)),
            ("to", .integer(outage.counted.last?.upperBound ?? start)),
            ("length", .integer(outage.length)), ("ended", .boolean(outage.isClosed)),
            (
                "gap",
                .object([
                    ("from", .integer(start)), ("to", .integer(end)),
                    ("length", .integer(outage.gap)),
                ])
            ),
            ("withoutQuorum", .integer(outage.withoutQuorum)),
        ] + Self.range(of: outage)
    }

    /// The bounds of a length with unknown time; empty for an exact one.
    static func range(of event: (some Interruption)?) -> [(String, JSONText)] {
        guard let event, let least = event.lowerEnd else { return [] }
        return [("range", .object([("min", .integer(least)), ("max", .integer(event.length))]))]
    }

    private static func election(_ election: Election, _ course: RunCourse) -> JSONText {
        var fields: Fields = [
            ("from", .integer(election.time.lowerBound)),
            ("to", .integer(election.time.upperBound)),
            ("length", election.isCutShort ? .null : .integer(election.length)),
            ("lengthMin", .integer(election.lowerEnd ?? election.length)),
            ("ended", .boolean(election.newLeader != nil)),
            ("oldLeader", .string(election.oldLeader)),
            ("newLeader", election.newLeader.map { .string($0) } ?? .null),
            ("term", .optional(election.term.flatMap(course.timeline.terms.termOrNumber))),
            ("writeOutage", Self.gap(course.writes.longestGap(during: election))),
            ("readOutage", Self.gap(course.reads.longestGap(during: election))),
        ]
        fields += Self.range(of: election)
        if election.interimClaims > 0 {
            fields.append(("interimClaims", .integer(election.interimClaims)))
        }
        return .object(fields + Self.circumstances(of: election, course))
    }

    private static func circumstances(of event: some Interruption, _ course: RunCourse) -> Fields {
        let wait = TimeSample(of: event, in: course)
        return [
            ("fault", event.fault.map { .integer(course.faults[$0].id) } ?? .null),
            ("harnessDelay", .integer(wait.harnessDelay)),
            ("uncertainty", .optional(wait.uncertainty)),
            ("lowerBound", .boolean(!wait.isOver)),
            ("bounds", Self.bounds(event.bounds)),
        ]
    }

    static func bounds(_ bounds: Bounds) -> JSONText {
        .object([
            ("min", .integer(bounds.least)), ("max", .optional(bounds.most)),
            ("reasons", .strings(bounds.reasons)),
        ])
    }
}
