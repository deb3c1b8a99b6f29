import Faults
import Testing

@Suite struct RetargetingTests {
    @Test(arguments: [
        ("cut @trigger n2,n3 --one-way", "cut n1 n2,n3 --one-way"),
        ("split n2,@trigger/n3", "split n2,n1/n3"),
        ("corrupt @trigger db", "corrupt n1 db"), ("kill @trigger --at @wal", "kill n1 --at @wal"),
        ("backup @trigger.db", "backup @trigger.db"),
    ])
    func `the member that met a condition replaces only a target`(
        _ planned: String,
        _ done: String
    ) throws {
        #expect(try Fault(parsing: planned).triggered(by: "n1") == Fault(parsing: done))
    }

    @Test func `a kind with one target keeps the first of those that it hit`() throws {
        let fault = try Fault(parsing: "force-new-cluster @any").aimed(
            at: ["n2", "n1"].map(Target.member)
        )
        #expect(fault.description == "force-new-cluster n2")
    }
}
