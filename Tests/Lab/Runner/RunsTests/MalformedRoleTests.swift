import Launchers
import Testing

@Suite struct MalformedRoleTests {
    private static let malformed = MemberObservation(
        member: "a1",
        clientError: ClientProcess.Mishap.malformed(Array("{}".utf8), problem: "no role")
    )

    private func problem(beside other: MemberObservation, isBeforeLoad: Bool) -> String? {
        var follower = MemberObservation(member: "a2", isReachable: true)
        follower.role = "follower"
        return [other, follower]
            .roleProblem(noun: "member", hasOneLeader: true, isBeforeLoad: isBeforeLoad)
    }

    @Test func `a malformed answer is the client's defect, and not a missing leader`() {
        #expect(
            self.problem(beside: Self.malformed, isBeforeLoad: true)
                == "the client of a1 gave a malformed answer to \"role\" (no role): {}"
        )
        #expect(self.problem(beside: Self.malformed, isBeforeLoad: false) == nil)
    }

    @Test func `a late answer is no defect, and does not excuse a missing leader`() {
        let late = MemberObservation(member: "a1", clientError: ClientProcess.Mishap.timeout)
        #expect(late.clientDefect == nil)
        #expect(self.problem(beside: late, isBeforeLoad: false)?.hasPrefix("no member") == true)
    }
}
