import Faults
import Histories
import LabEvents
import Results
import Timelines

/// Makes the result's row of each step.
struct StepRowBuilder {
    private let analysis: RunAnalysis
    private let furtherElections: [Int?: [ElectionTime]]
    private let writes: [Int?: [Outage]]
    private let reads: [Int?: [Outage]]
    /// The members that claimed to lead a further service.
    private let furtherLeaders: Set<String>

    init(of analysis: RunAnalysis, furtherElections: [ElectionTime]) {
        let further = analysis.furtherServices.map(\.service)
        self.analysis = analysis
        self.furtherElections = Dictionary(
            grouping: furtherElections.filter { !$0.isInDoubt },
            by: \.period.step
        )
        self.writes = Dictionary(grouping: analysis.writes.outages, by: \.fault)
        self.reads = Dictionary(grouping: analysis.reads.outages, by: \.fault)
        self.furtherLeaders = Set(
            analysis.claims.all.filter { further.contains($0.service) }.map(\.member)
        )
    }

    func row(_ outage: FaultOutage) -> StepRow {
        let analysis = self.analysis
        let fault = analysis.faults[outage.fault]
        var row = StepRow(
            position: outage.fault,
            id: fault.id,
            title: fault.withProblem(fault.shortTitle)
        )
        row.isOperation = fault.isOperation
        row.isRestore = fault.isRestore
        row.isOnProgram = fault.touches(analysis.program.instances)
        row.leadership = self.leadership(in: outage, under: fault)
        let further = self.furtherElections[outage.fault] ?? []
        row.furtherElections = analysis.furtherServices.compactMap { leader in
            further.filter { $0.service == leader.service }.longest
        }
        row.firstWrite = analysis.timeToFirst(.write, after: outage).map(self.polled)
        row.firstRead = analysis.timeToFirst(.read, after: outage).map(self.polled)
        row.writes = self.outages(of: .write, in: outage)
        row.reads = self.outages(of: .read, in: outage)
        row.areOutagesCutShort = outage.areOutagesCutShort
        row.needsRecovery = outage.needsRecovery
        row.recovery = outage.recovery.map {
            .init(bounds: $0.bounds, isInLoad: $0.isInLoad, time: $0.isMeasured ? $0.time : nil)
        }
        row.needsCatchUp = outage.needsCatchUp
        row.catchUp = outage.catchUp.map(self.polled)
        return row
    }

    /// A time whose end a poll or a request showed, perhaps late.
    private func polled(_ time: Int64) -> Bounds {
        Bounds(least: max(0, time - self.analysis.electionResolution), most: time)
    }

    private func leadership(in row: FaultOutage, under fault: FaultRecord) -> StepRow.Leadership {
        let analysis = self.analysis
        if let vacancy = row.vacancy { return .lost(ElectionTime(of: vacancy, in: analysis)) }
        if case .kept(let member) = row.leadership {
            let hasElection = !analysis.elections.overlapping(row.window).isEmpty
            return hasElection ? .inAnotherRow : .kept(member: member)
        }
        let hitsFurtherLeader = fault.hit.contains(where: self.furtherLeaders.contains)
        if hitsFurtherLeader, !fault.isOperation { return .otherService }
        if analysis.history.storeLacks(StoreFeature.leader.rawValue) { return .notReported }
        if fault.isRestore { return .newCluster }
        let leaders = analysis.timeline.leaders
        let earlier = leaders.countInFront { $0.time.lowerBound <= fault.requestedStart }
        return leaders[..<earlier].last?.member == "" ? .noneBefore : .unaffected
    }

    private func outages(of kind: OperationClass, in row: FaultOutage) -> StepRow.Outages {
        let isWrite = kind == .write
        let all = (isWrite ? self.writes : self.reads)[row.fault] ?? []
        let overlapping = isWrite ? row.overlappingWriteOutage : row.overlappingReadOutage
        var outages = StepRow.Outages()
        outages.own = (isWrite ? row.writeOutage : row.readOutage).map {
            OutageTime(of: $0, in: self.analysis)
        }
        outages.overlapping = overlapping.map(OutageTime.init)
        outages.downtime = (isWrite ? row.writeDowntime : row.readDowntime).map(OutageTime.init)
        outages.count = all.count
        outages.overlapsAny = !self.analysis.acknowledgements(of: kind).outages
            .overlapping(row.window).isEmpty
        guard let shown = outages.shown, !self.analysis.faults[row.fault].isRestore else {
            return outages
        }
        let others = all.overlapping(row.disruption) + [overlapping].compactMap(\.self)
        outages.longer = others.filter { $0.time.count > shown.period.time.count }.widest
            .map(OutageTime.init)
        return outages
    }
}
