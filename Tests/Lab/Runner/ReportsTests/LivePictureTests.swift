import Faults
import Foundation
import Histories
import Reports
import Testing

@Suite struct LivePictureTests {
    private struct Picture: Decodable {
        struct Row: Decodable {
            var writeOutage: String
            var failover: String
        }

        var timeline: String
        var data: String
        var faults: [Row]
    }

    private func picture(_ history: History, at now: Double) throws -> Picture {
        let report = RunReport(growing: history, now: SmallRun.nanoseconds(now), finding: nil)
        return try JSONDecoder().decode(Picture.self, from: Data(report.boardJSON.utf8))
    }

    private func pause(_ id: Int, from start: Double, to end: Double?) -> LabEvent {
        let (start, end) = (SmallRun.nanoseconds(start), end.map(SmallRun.nanoseconds))
        let record = FaultRecord(
            id: id,
            fault: .pause(.member("n1")),
            resolved: ["n1"],
            requestedStart: start,
            requestedEnd: end,
            effectiveStart: start,
            effectiveEnd: end
        )
        let fields = record.fields(phase: .tookEffect).map { LabEvent.Field($0.name, $0.value) }
        return LabEvent(time: end ?? start, name: "fault", fields: fields)
    }

    private func phase(_ name: String, at time: Double) -> LabEvent {
        LabEvent(time: SmallRun.nanoseconds(time), name: "phase", fields: [.init("name", name)])
    }

    @Test func `an open outage lasts so far only while the load runs`() throws {
        var history = SmallRun.history()
        let error = history.label("timeout")
        for (id, operation) in history.operations.enumerated()
        where operation.call > SmallRun.nanoseconds(2) {
            history.complete(id, outcome: .info, error: error, at: operation.call + 1_000_000_000)
        }
        history.events = [self.phase("load", at: 0.4), self.pause(1, from: 2, to: nil)]
        #expect(try self.picture(history, at: 7).faults[0].writeOutage.contains(" so far"))
        history.events.append(self.phase("idle", at: 6.5))
        #expect(try self.picture(history, at: 7).faults[0].writeOutage.contains(", end not seen"))
    }

    @Test func `a failover has a field of its own, also without terms`() throws {
        func leader(_ member: String, term: Int, at time: Double) -> LabEvent {
            let fields: [LabEvent.Field] = [.init("member", member), .init("term", "\(term)")]
            return LabEvent(time: SmallRun.nanoseconds(time), name: "leader", fields: fields)
        }
        var history = SmallRun.history()
        history.header.append(.init("system", "toy"))
        history.events = [leader("n1", term: 1, at: 0.1), self.pause(1, from: 2, to: nil)]
        #expect(try self.picture(history, at: 7).faults[0].failover == "")
        history.events.append(leader("n2", term: 2, at: 3))
        #expect(try self.picture(history, at: 7).faults[0].failover.hasSuffix("s"))
    }

    @Test func `a fault before the load has no write outage`() throws {
        var history = SmallRun.history()
        history.events = [self.pause(1, from: 0.2, to: nil), self.phase("load", at: 0.4)]
        #expect(try self.picture(history, at: 7).faults[0].writeOutage == "")
    }

    @Test func `after hours the newest fault is drawn, at its true length`() throws {
        var history = SmallRun.history()
        history.events += (1...400).map {
            self.pause($0, from: Double($0 + 9), to: Double($0) + 9.5)
        }
        history.events.append(self.pause(401, from: 28_710, to: 28_710.5))
        let picture = try self.picture(history, at: 28_800)
        // Half a second of 180, in the middle of 1,082 units.
        #expect(picture.timeline.contains(#"<rect class="shade" x="541" y="18" width="3""#))
        #expect(picture.timeline.contains("#401 pause") && !picture.timeline.contains("#1 pause"))
        #expect(
            picture.timeline.contains("keeps the last 180s") && !picture.timeline.contains("x=\"-")
        )
        #expect(picture.data.contains(#""a":28620000000000"#))
    }
}
