import Faults
import Histories
import LabEvents
import RunSets
import Testing
import Timelines

@Suite struct SearchMemoryTests {
    @Test(arguments: [
        (["kill @leader"], true), (["kill @all"], false), (["kill @leader", "pause a2"], false),
    ])
    func `only the loss of the leader alone shows a failover`(texts: [String], shows: Bool) throws {
        let faults = try texts.map {
            FaultRecord(id: 1, fault: try Fault(parsing: $0), requestedStart: 10)
        }
        let later = FaultRecord(id: 2, fault: .ring, requestedStart: 30)
        #expect(SearchMemory.showsFailover(11..<20, among: faults + [later]) == shows)
    }

    @Test(arguments: [
        ("kill a1", true), ("power-loss a1", true), ("failed-sync a1", false), ("remove a1", false),
    ])
    func `log lines are not learnt under disk errors or changes of members`(
        text: String,
        teaches: Bool
    ) throws {
        #expect(SearchMemory.teachesLogLines(try Fault(parsing: text)) == teaches)
    }

    @Test func `a system lacks digests until a run has one above position 0`() {
        var memory = SearchMemory()
        #expect(!memory.hasDigests)
        for (position, lacksDigests) in [(Int64(0), true), (64, false), (0, false)] {
            var history = History()
            history.header = [.init("system", "toy")]
            let digest = StateDigest(member: "a1", service: "a", position: position, digest: "x")
            history.events = [digest.event(at: 1)]
            memory.learn(from: RunAnalysis(of: history), logs: [])
            #expect(memory.hasDigests != lacksDigests)
        }
    }
}
