import Faults
import Histories
import LabEvents
import RunSets
import Testing
import Timelines

@Suite struct SearchMemoryTests {
    @Test func `a system lacks digests until a run has one above position 0`() {
        var memory = SearchMemory()
        #expect(!memory.lacksDigests)
        for (position, lacksDigests) in [(Int64(0), true), (64, false), (0, false)] {
            var history = History()
            history.header = [.init("system", "toy")]
            let digest = StateDigest(member: "a1", service: "a", position: position, digest: "x")
            history.events = [digest.event(at: 1)]
            memory.learn(from: RunCourse(of: history), logs: [])
            #expect(memory.lacksDigests == lacksDigests)
        }
    }
}
