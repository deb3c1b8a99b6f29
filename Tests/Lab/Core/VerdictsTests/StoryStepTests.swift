import Checkers
import Faults
import Histories
import LabEvents
import Testing
import Verdicts

/// The steps that an explanation names.
///
/// Times are seconds, and the load lasts from 0 to 100.
@Suite struct StoryStepTests {
    private typealias Steps = [(fault: String, time: Range<Int64>)]

    private static let second: Int64 = 1_000_000_000

    private func history(under steps: Steps) throws -> History {
        var history = History()
        history.header = [.init("system", "toy")]
        history.events = [RunPhase.load.event(at: 0), RunPhase.final.event(at: 100 * Self.second)]
        for (id, step) in zip(1..., steps) {
            let fault = try Fault(parsing: step.fault)
            let (start, end) = (
                step.time.lowerBound * Self.second, step.time.upperBound * Self.second
            )
            let record = FaultRecord(
                id: id,
                fault: fault,
                resolved: fault.namedMembers,
                requestedStart: start,
                requestedEnd: end,
                effectiveStart: start,
                effectiveEnd: end
            )
            history.events.append(FaultStateEvent(record, origin: 0).event(at: end))
        }
        history.events.sort { $0.time < $1.time }
        return history
    }

    /// The story of a violation whose witness has an operation at each of these times.
    private func story(ofWitnessAt times: [Int64], under steps: Steps) throws -> ViolationStory {
        var history = try self.history(under: steps)
        var witness: [OperationID] = []
        for time in times {
            let key = history.symbols.intern("k\(time)")
            let id = history.invoke(
                process: 0,
                member: history.member("db1"),
                label: history.label("write"),
                steps: [ValueStep(.write, key: key, value: key)],
                at: time * Self.second
            )
            history.complete(id, with: ValueAnswer(matched: true), at: time * Self.second + 1)
            witness.append(id)
        }
        var known = CheckOutcome()
        known.violations = [
            Violation(name: "lost-job", sentence: "A job is lost.", witness: witness)
        ]
        return try #require(
            RunEvaluation(of: history, against: .undeclared, known: known).explanations.first
        )
    }

    /// The lines of a story that are no operations, without their ends.
    private func steps(in story: ViolationStory) -> [String] {
        story.moments.map(\.text).filter { !$0.contains("client") }.map {
            String($0.split(separator: ", until")[0])
        }
    }

    @Test func `it names the steps between the first and the last operation`() throws {
        let story = try self.story(
            ofWitnessAt: [5, 101],
            under: [("kill db3", 1..<2), ("power-loss db1", 6..<7), ("pause db1", 60..<61)]
        )
        #expect(self.steps(in: story) == ["power-loss db1", "pause db1"])
        #expect(story.focus == 6 * Self.second)
    }

    @Test func `of many steps it shows those after the earlier operations, and counts the others`()
        throws
    {
        let steps: Steps = (1...9).map { (number: Int64) in
            let fault = number == 4 ? "power-loss db1" : number % 2 == 0 ? "kill db2" : "pause db3"
            return (fault, number * 10..<number * 10 + 1)
        }
        let story = try self.story(ofWitnessAt: [5, 39, 101, 102], under: steps)
        #expect(
            self.steps(in: story) == [
                "3 steps: 1 kill, 2 pause", "power-loss db1", "pause db3",
                "3 steps: 2 kill, 1 pause",
                "pause db3",
            ]
        )
        #expect(story.focus == 40 * Self.second)
    }

    @Test func `without a step, the logs of the load say more than those of a final request`()
        throws
    {
        #expect(try self.story(ofWitnessAt: [5, 101], under: []).focus == 5 * Self.second)
    }

    @Test func `a wrong answer during the load remains the focus`() throws {
        let story = try self.story(ofWitnessAt: [5, 50], under: [("kill db1", 6..<7)])
        #expect(story.focus == story.time)
    }

    @Test(arguments: ["kill db2", "restart db2", "power-loss db2", "upgrade db2"])
    func `a crash after a restart names its step beside an active one`(fault: String) throws {
        var history = try self.history(under: [(fault, 1..<3), ("pause db1", 2..<8)])
        var crash = MemberCrash(member: "db2")
        (crash.startedAt, crash.wasReady, crash.exitStatus) = (3 * Self.second, false, 1)
        history.events.append(crash.event(at: 4 * Self.second))
        let story = try #require(
            RunEvaluation(of: history, against: .undeclared).explanations.first
        )
        #expect(self.steps(in: story) == [fault, "pause db1", "db2 crashed"])
        #expect(story.focus == 4 * Self.second)
    }
}
