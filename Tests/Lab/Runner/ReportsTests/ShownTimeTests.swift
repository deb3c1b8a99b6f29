import Foundation
import Histories
import Reports
import Results
import ResultText
import Testing
import Verdicts

/// Writes stop for 1.0 s to 1.1 s during a pause.
@Suite struct ShownTimeTests {
    private func report(limit: Int64) throws -> RunReport {
        var run = AssessedRun()
        run.asksAllMembers = true
        try run.fault("pause n1", on: ["n1"], 2_000..<3_000)
        run.results = [
            ExpectationResult(
                name: .writeOutage,
                expected: .time(limit * 1_000_000),
                observed: .unknown,
                status: .inconclusive
            )
        ]
        return run.report(hang: 2_000..<3_000)
    }

    @Test(arguments: [(5_000, "1.1 s"), (1_000, "0.9 s to 1.1 s")] as [(Int64, String)])
    func `a table has a range if a limit lies within the bounds`(limit: Int64, text: String) throws
    {
        let report = try self.report(limit: limit)
        #expect(report.timeWords.gap(in: .write, of: report.times.steps[0]) == [text])
        #expect(report.faultRows[0]["write outage"] == text)
    }

    @Test func `the outage of a fault has the bounds of the list in JSON`() throws {
        struct File: Decodable {
            struct Outage: Decodable { var bounds: Bounds }
            struct Fault: Decodable { var writeOutage: Outage }

            var faults: [Fault]
            var writeOutages: [Outage]
        }
        let text = try self.report(limit: 5_000).text(as: .json)
        let file = try JSONDecoder().decode(File.self, from: Data(text.utf8))
        #expect(file.faults.map(\.writeOutage.bounds) == file.writeOutages.map(\.bounds))
    }
}
