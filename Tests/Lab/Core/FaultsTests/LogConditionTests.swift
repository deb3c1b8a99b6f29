import Faults
import Testing

@Suite struct LogConditionTests {
    @Test(arguments: ["became leader", " Two  Spaces", #""msg":"elected""#])
    func `the text is kept exactly`(text: String) throws {
        let condition = try FaultCondition(parsing: "log \"\(text)\"")
        #expect(condition == .log(text: text))
        #expect(try FaultCondition(parsing: condition.description) == condition)
    }

    @Test(arguments: ["log", "log leader", "log \"\"", "log \"open", "log \"a\nb\""])
    func `anything but one quoted line is refused`(text: String) {
        #expect(throws: FaultSyntaxError.self) { try FaultCondition(parsing: text) }
    }

    @Test(arguments: [
        ("kill db3", false), ("pause db2", true), ("kill @leader", true), ("full-quota", true),
        ("isolate db2", false),
    ])
    func `a triggered fault waits only for one that may hit its member`(
        active: String,
        waits: Bool
    ) throws {
        let fault = try Fault(parsing: "kill @trigger").triggered(by: "db2")
        #expect(fault.mayCollide(with: try Fault(parsing: active)) == waits)
    }
}
