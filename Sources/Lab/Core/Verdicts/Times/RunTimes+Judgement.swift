import Faults
import Histories
import LabEvents
import Results
import Timelines

extension RunTimes {
    init(of judgement: Judgement) {
        let course = judgement.course
        self.init()
        self.elections = course.possibleVacancies.map { ElectionTime(of: $0, in: course) }
        self.furtherElections = course.furtherServices.flatMap { leader in
            leader.possibleVacancies.map { ElectionTime(of: $0, in: leader.service, course) }
        }
        let takeovers = course.program.takeovers.map(\.bounds)
        self.longestTakeover = takeovers.isEmpty ? nil : takeovers.maximum
        self.longestInaction = course.program.longestGap.map {
            Bounds(least: $0.length, most: $0.isLast ? nil : $0.length)
        }
        self.writes = Requests(of: course.writes, in: course, judgement.writeResolution)
        self.reads = Requests(of: course.reads, in: course, course.reads.timeResolution)
        self.electionResolution = judgement.electionResolution
        self.recoveryResolution = judgement.recoveryResolution
        self.hasQuorums = course.timeline.hasQuorums
        self.knowsFaults = course.availability == nil
        let rows = StepRowBuilder(of: course, furtherElections: self.furtherElections)
        self.steps = course.outages.map(rows.row)
    }
}

extension RunTimes.Requests {
    fileprivate init(
        of answers: Acknowledgements,
        in course: RunCourse,
        _ resolution: TimeResolution
    ) {
        self.init()
        self.outages = answers.outages.map { OutageTime(of: $0, in: course) }
        self.longest = answers.longestOutage(during: 0..<course.duration).map(OutageTime.init)
        self.resolution = resolution
    }
}
