import Faults
import Histories
import LabEvents
import Results
import Timelines

extension RunTimes {
    init(of evaluation: RunEvaluation) {
        let analysis = evaluation.analysis
        self.init()
        self.elections = analysis.possibleVacancies.map { ElectionTime(of: $0, in: analysis) }
        self.furtherElections = analysis.furtherServices.flatMap { leader in
            leader.possibleVacancies.map { ElectionTime(of: $0, in: leader.service, analysis) }
        }
        let takeovers = analysis.program.takeovers.map(\.bounds)
        self.longestTakeover = takeovers.isEmpty ? nil : takeovers.maximum
        self.longestInaction = analysis.program.longestGap.map {
            Bounds(least: $0.length, most: $0.isLast ? nil : $0.length)
        }
        self.writes = Requests(of: analysis.writes, in: analysis, evaluation.writeResolution)
        self.reads = Requests(of: analysis.reads, in: analysis, analysis.reads.timeResolution)
        self.electionResolution = evaluation.electionResolution
        self.recoveryResolution = evaluation.recoveryResolution
        self.hasQuorums = analysis.timeline.hasQuorums
        self.knowsFaults = analysis.availability == nil
        let rows = StepRowBuilder(of: analysis, furtherElections: self.furtherElections)
        self.steps = analysis.outages.map(rows.row)
    }
}

extension RunTimes.Requests {
    fileprivate init(
        of answers: Acknowledgements,
        in analysis: RunAnalysis,
        _ resolution: TimeResolution
    ) {
        self.init()
        self.outages = answers.outages.map { OutageTime(of: $0, in: analysis) }
        self.longest = answers.longestOutage(during: 0..<analysis.duration).map(OutageTime.init)
        self.resolution = resolution
    }
}
