import Faults
import Simulator
import Testing

@Suite struct SwarmShapeTests {
    @Test func `a shape says its command line`() {
        var shape = SwarmShape()
        shape.voters = 5
        shape.operations = 0
        shape.run = 3
        shape.without = [
            .unscheduledFault(.pause), .fault(.pause), .adminOperation(.compact), .loss,
        ]
        #expect(
            shape.arguments == [
                "--voters", "5", "--operations", "0", "--run", "3",
                "--without", "pause,fault-pause,compact,loss",
            ]
        )
        #expect(SwarmShape().arguments.isEmpty)
    }

    @Test func `every part has a name of its own, and can be left out`() {
        let names = SwarmPart.allCases.map(\.name)
        #expect(Set(names).count == names.count)
        for part in SwarmPart.allCases {
            #expect(SwarmPart(name: part.name) == part)
            let drawn = (1...60).lazy.map { SwarmOptions(drawnFrom: $0) }
            guard var options = drawn.first(where: { $0.contains(part) }) else {
                Issue.record("no seed draws \(part.name)")
                continue
            }
            options.leaveOut(part)
            #expect(!options.contains(part), "\(part.name)")
        }
    }

    @Test(arguments: [
        ("triggered-faults", "ambushes", SwarmPart.triggeredFaults),
        ("partition-on-removal", "wedges", .partitionOnRemoval),
        ("kill-new-leader", "regicide", .killNewLeader),
        ("isolate-leader", "exile", .isolateLeader),
        ("duplication", "repetition", .repetition),
        ("kill", "crash", .unscheduledFault(.kill)),
        ("cut", "clog", .unscheduledFault(.cut)),
        ("defrag", "defragment", .adminOperation(.defrag)),
    ])
    func `both spellings are accepted, and the plain name is printed`(
        name: String,
        alias: String,
        part: SwarmPart
    ) {
        #expect(SwarmPart(name: name) == part)
        #expect(SwarmPart(name: alias) == part)
        var shape = SwarmShape()
        shape.without = [part]
        #expect(shape.arguments == ["--without", name])
    }

    @Test func `another run of the same options is another run`() {
        var shape = SwarmShape()
        shape.seconds = 1
        shape.operations = 10
        let digests = [nil, 1, 2].map { run in
            shape.run = run
            return Simulation.run(shape.options(12)).digest
        }
        #expect(Set(digests).count == 3)
    }
}
