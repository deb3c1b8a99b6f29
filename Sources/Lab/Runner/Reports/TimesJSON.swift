import Basics
import Histories
import Results

/// The times of `verdict.json`.
///
/// Only this file knows the lengths that releases before `bounds` had, and their readers expect.
struct TimesJSON {
    typealias Fields = [(String, JSONText)]

    let times: RunTimes

    static func bounds(_ bounds: Bounds) -> JSONText {
        .object([
            ("min", .integer(bounds.least)), ("max", .optional(bounds.most)),
            ("reasons", .strings(bounds.reasons)),
        ])
    }

    /// An outage of a fault or of an election.
    func outage(_ outage: OutageTime?) -> JSONText {
        outage.map { .object(self.fields(of: $0)) } ?? .null
    }

    func outages(_ all: [OutageTime]) -> JSONText {
        .array(
            all.map {
                .object(self.fields(of: $0) + self.listFields(of: $0.period, isCutShort: false))
            }
        )
    }

    func elections(_ all: [ElectionTime]) -> JSONText { .array(all.map(self.election)) }

    var serviceElections: JSONText {
        .array(
            self.times.furtherElections.filter { !$0.isSameTerm }.map { election in
                .object([
                    ("service", .string(election.service ?? "")),
                    ("from", .integer(election.period.time.lowerBound)),
                    ("to", .integer(election.period.time.upperBound)),
                    ("oldLeader", .string(election.oldLeader)),
                    ("newLeader", election.newLeader.map { .string($0) } ?? .null),
                    ("fault", self.fault(of: election.period)),
                    ("bounds", Self.bounds(election.bounds)),
                ])
            }
        )
    }

    /// The fields of a fault's `leadership` that time its election.
    func leadership(of step: StepRow) -> Fields {
        guard let election = step.election else { return [] }
        let length = JSONText.optional(election.isCutShort ? nil : election.period.length)
        var fields: Fields = [("timeWithoutLeader", length)]
        if election.newLeader != nil, !election.isSameTerm {
            fields = [
                ("term", .optional(election.termOrNumber)),
                ("timeToNewLeader", length),
                ("lostAt", .integer(election.period.time.lowerBound)),
                ("timeToFirstWrite", .optional(step.firstWrite?.most)),
                ("timeToFirstRead", .optional(step.firstRead?.most)),
            ]
        }
        guard !election.isCutShort else { return fields }
        return fields + self.range(of: election) + [("bounds", Self.bounds(election.bounds))]
    }

    /// The outages, the recovery and the catch-up of a fault.
    func fields(of step: StepRow) -> Fields {
        let isCutShort = step.areOutagesCutShort
        let recovery = step.recovery.flatMap { $0.isInLoad ? Self.bounds($0.bounds) : nil }
        return [
            ("writeOutage", self.outage(isCutShort ? nil : step.writes.own)),
            ("readOutage", self.outage(isCutShort ? nil : step.reads.own)),
            ("recovery", .optional(step.recovery?.time.map { Int64($0.count) })),
            ("recoveryBounds", recovery ?? .null),
            ("catchUp", .optional(step.catchUp?.most)),
        ]
    }

    /// The fields that a fault has only if other steps, the lab or a restore affected its times.
    func qualifications(of step: StepRow) -> Fields {
        let isElectionCutShort = step.election?.isCutShort ?? false
        let periods = [
            (FaultMeasure.newLeader, isElectionCutShort ? nil : step.election?.period),
            (.writeOutage, step.areOutagesCutShort ? nil : step.writes.own?.period),
        ]
        let delays = periods.compactMap { measure, period -> (String, JSONText)? in
            guard let delay = period?.harnessDelay, delay > 0 else { return nil }
            return (measure.rawValue, .integer(delay))
        }
        let notMeasurable =
            (isElectionCutShort ? ["timeToNewLeader"] : [])
            + (step.areOutagesCutShort ? ["writeOutage", "readOutage"] : [])
        var fields = step.areOutagesCutShort ? [] : self.overlaps(of: step)
        if !delays.isEmpty { fields.append(("harnessDelays", .object(delays))) }
        if !notMeasurable.isEmpty { fields.append(("notMeasurable", .strings(notMeasurable))) }
        return fields
    }

    private func overlaps(of step: StepRow) -> Fields {
        func ids(_ outage: OutageTime?) -> JSONText? {
            guard let others = outage?.otherSteps, !others.isEmpty else { return nil }
            return .array(others.map { .integer(self.times.steps[$0].id) })
        }
        let fields = [
            ("otherFaultsInWriteOutage", ids(step.writes.own)),
            ("otherFaultsInReadOutage", ids(step.reads.own)),
            ("overlappingWriteOutage", step.writes.overlapping.map { self.outage($0) }),
            ("overlappingReadOutage", step.reads.overlapping.map { self.outage($0) }),
        ]
        return fields.compactMap { name, value in value.map { (name, $0) } }
    }

    private func fields(of outage: OutageTime) -> Fields {
        let period = outage.period
        let gap = JSONText.object([
            ("from", .integer(period.time.lowerBound)), ("to", .integer(period.time.upperBound)),
            ("length", .integer(period.time.count)),
        ])
        let fields: Fields = [
            ("from", .integer(outage.withQuorum.lowerBound)),
            ("to", .integer(outage.withQuorum.upperBound)),
            ("length", .integer(period.length)), ("ended", .boolean(outage.isClosed)),
            ("gap", gap), ("withoutQuorum", .integer(period.withoutQuorum)),
        ]
        let range = period.longestKnownPart < period.length ? Self.range(of: period) : []
        return fields + range + [("bounds", Self.bounds(period.bounds))]
    }

    private func election(_ election: ElectionTime) -> JSONText {
        let period = election.period
        var fields: Fields = [
            ("from", .integer(period.time.lowerBound)),
            ("to", .integer(period.time.upperBound)),
            ("length", election.isCutShort ? .null : .integer(period.length)),
            (
                "lengthMin",
                .integer(self.isRange(election) ? period.longestKnownPart : period.length)
            ),
            ("ended", .boolean(election.newLeader != nil)),
            ("oldLeader", .string(election.oldLeader)),
            ("newLeader", election.newLeader.map { .string($0) } ?? .null),
            ("term", .optional(election.termOrNumber)),
            ("writeOutage", self.outage(election.writeOutage)),
            ("readOutage", self.outage(election.readOutage)),
        ]
        fields += self.range(of: election)
        if election.interimClaims > 0 {
            fields.append(("interimClaims", .integer(election.interimClaims)))
        }
        fields.append(("bounds", Self.bounds(period.bounds)))
        return .object(fields + self.listFields(of: period, isCutShort: election.isCutShort))
    }

    /// Whether a member may have led for longer than the resolution.
    private func isRange(_ election: ElectionTime) -> Bool {
        let period = election.period
        return period.length - period.longestKnownPart > self.times.electionResolution.nanoseconds
    }

    private func range(of election: ElectionTime) -> Fields {
        self.isRange(election) ? Self.range(of: election.period) : []
    }

    private static func range(of period: MeasuredPeriod) -> Fields {
        let range = JSONText.object([
            ("min", .integer(period.longestKnownPart)), ("max", .integer(period.length)),
        ])
        return [("range", range)]
    }

    private func listFields(of period: MeasuredPeriod, isCutShort: Bool) -> Fields {
        let uncertainty = max(0, period.length - period.harnessDelay - period.bounds.least)
        return [
            ("fault", self.fault(of: period)),
            ("harnessDelay", .integer(period.harnessDelay)),
            ("uncertainty", .integer(uncertainty)),
            ("lowerBound", .boolean(period.bounds.most == nil || isCutShort)),
        ]
    }

    private func fault(of period: MeasuredPeriod) -> JSONText {
        period.step.map { .integer(self.times.steps[$0].id) } ?? .null
    }
}

extension MeasuredPeriod {
    /// The time that is not excluded.
    fileprivate var length: Int64 { Int64(self.time.count) - self.withoutQuorum }
}
