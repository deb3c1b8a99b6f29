import Histories
import Faults
import LabEvents
import Testing
import Verdicts

@Suite struct ExclusivityTests {
    /// Checks lines that arrive a second apart, from 0 s on; `1 act x` is `tern: act x` from app1.
    ///
    /// A number alone is an empty line. The lines after a pause arrive together if `inBurst`.
    private func check(
        _ script: String,
        pausing pause: Range<Double>? = nil,
        inBurst: Bool = false
    ) throws -> ExclusivityCheck {
        let events = script.split(separator: ", ").enumerated().compactMap { index, line in
            let time = Int64(min(Double(index), inBurst ? pause?.upperBound ?? 0 : .infinity) * 1e9)
            let instance = "app\(line.prefix(1))"
            return line.count == 1
                ? ProgramEvent(.emptyLine, of: instance, at: time)
                : ProgramEvent(line: "tern:\(line.dropFirst())", of: instance, at: time)
        }
        let fault = try pause.map {
            FaultRecord(
                id: 1,
                fault: try Fault(parsing: "pause app1"),
                resolved: ["app1"],
                requestedStart: Int64($0.lowerBound * 1e9),
                requestedEnd: Int64($0.upperBound * 1e9)
            )
        }
        return ExclusivityCheck(events, faults: fault.map { [$0] } ?? [], clock: History().clock)
    }

    @Test(arguments: [
        ("1 claim x, 1 act x, 2 claim x, 2 act x, 1 act x", RunStatus.violated),
        ("1 claim x, 1 release x, 2 claim x, 2 act x, 1 act x", .violated),
        ("1 claim x, 2 claim x, 1 act x, 2 act x", .holds),
        ("1 claim x, 1 act x, 2 claim x, 2 act x, 1 claim x, 1 act x", .holds),
        ("1 claim x, 2 claim y, 2 act y, 1 act x", .inconclusive),
        ("1 claim x, 2 claim x, 2 act x 8, 1 act x 7", .holds),
        ("1 claim x, 2 claim x, 1 act x 9, 2 act x 8", .violated),
        ("2 claim x 5, 1 claim x 4, 1 act x 6, 2 act x 7", .holds),
        ("2 claim x 5, 2 act x 6, 1 claim x 4, 1 act x 7", .violated),
        ("1 claim x 4, 2 claim x 4, 1 act x 5, 2 act x 6, 1 claim x 4, 1 act x 7", .violated),
        ("1 CLAIM\tx\r, 1 Act x, 2 claim x, 2 act x", .holds),
        ("1 claim x, 1 act x, 1 act x", .inconclusive),
        ("1 claim x, 1 act x, 2 claim x, 2 act x, 1 note atern: claim x, 1 act x", .inconclusive),
        ("1 claim x, 1 act x, 2 claim x, 2 act x, 1INFO up, 1 act x", .inconclusive),
        ("1 claim x, 1 no cluster is running, 1 act x, 2 claim x, 2 act x", .holds),
        ("1 claim x, 1 act x 742, 1, 2 claim x, 2 act x 8", .inconclusive),
        ("1 claim x, 1, 1 act x 7, 1, 2 claim x, 2 act x 8", .holds),
        ("1 claim x, 1 note nothing to do", .inconclusive),
        ("1 claim x 4, 1 act x 5, 2 claim x", .inconclusive),
        ("1 act x", .inconclusive),
        ("1 claim x, 1 act x 1, 1 act x", .inconclusive),
        ("1 claim x, 1 act x 1, 1 act x two", .inconclusive),
    ])
    func `only an action after that of a later holder is a violation`(
        _ script: String,
        _ status: RunStatus
    ) throws {
        #expect(try self.check(script).result.status == status)
    }

    @Test(arguments: [
        ("1 claim x, 2 claim x, 2 act x 8, 1 act x 7", RunStatus.holds),
        ("1 claim x, 2 claim x, 2 act x 8, 1 act x 9", .violated),
        ("1 claim x, 2 claim x, 2 act x, 1 act x", .inconclusive),
        ("1 claim x, 2 claim x, 2 act x, 1 act x, 1 act x", .violated),
        ("1 note up, 2 note up, 2 claim x, 1 claim x, 1 act x 1, 2 act x 2", .inconclusive),
    ])
    func `a line that a pause may have delayed proves nothing`(
        _ script: String,
        _ status: RunStatus
    ) throws {
        #expect(try self.check(script, pausing: 0.5..<2.9).result.status == status)
    }

    @Test(arguments: [
        (
            "1 note up, 2 note up, 2 claim x, 1 claim x, 1 act x 1, 2 act x 2",
            "a TOKEN to each claim line"
        ),
        ("1 claim x 1, 2 claim x 2, 2 act x, 1 act x", "a SEQUENCE to each act line"),
    ])
    func `a doubt about a delay names the numbers that are missing`(
        _ script: String,
        _ missing: String
    ) throws {
        let sentence = try self.check(script, pausing: 0.5..<2.9).result.sentence
        #expect(sentence.contains("Add \(missing) to decide it."))
    }

    @Test(arguments: [("1 claim x, 1 act x", true), ("1 claim x", false), ("1 act x", false)])
    func `a search can tell a run that lacks only a second holder`(
        script: String,
        lacks: Bool
    ) throws {
        #expect(try self.check(script).lacksOnlySecondHolder == lacks)
    }

    @Test func `a pause may delay several lines`() throws {
        let script = "1 claim x, 2 claim x, 2 act x, 1 act x, 1 act x"
        #expect(
            try self.check(script, pausing: 0.5..<2.9, inBurst: true).result.status == .inconclusive
        )
    }

    @Test func `a violation is told in order, with the pause`() throws {
        let check = try self.check("1 claim x, 2 claim x, 2 act x 8, 1 act x 9", pausing: 0.5..<2.9)
        expectWording([try #require(check.violation).detail])
    }

    @Test func `the witness has both actions`() throws {
        let witness = try self.check("1 claim x, 1 act x 1, 2 claim x, 2 act x 2, 1 act x 3")
            .witness
        #expect(witness.map(\.act.instance) == ["app2", "app1"])
        #expect(witness.map(\.act.number) == [2, 3])
    }
}
