import Checkers

extension Expectations {
    /// One result for each expectation, in the order of the reports.
    func results(of checks: CheckerResults, course: RunCourse) -> [ExpectationResult] {
        let load = LoadTally(of: course.history)
        let reports = checks.reports
        let first: [(any Checker)?] = [
            self.linearizable ? OrderChecker(checks: checks, load: load) : nil,
            self.watch ? WatchChecker(report: reports["watch"]) : nil,
            self.lease ? LeaseChecker(report: reports["lease"], load: load) : nil,
            self.users ? PermissionChecker(report: reports["users"]) : nil,
            self.lostAcks.map { LostWriteChecker(limit: $0, lost: checks.lost, load: load) },
        ]
        var results = first.compactMap { $0?.result(of: course) }
        if let status = self.exitStatus {
            results.append(course.program.result(exitStatus: status))
        }
        if self.exclusive { results.append(course.program.exclusivity.result) }
        let last: [(any Checker)?] = [
            self.agreement ? AgreementChecker() : nil, self.progress ? ProgressChecker() : nil,
        ]
        return results + self.limitResults(of: course) + last.compactMap { $0?.result(of: course) }
    }
}
