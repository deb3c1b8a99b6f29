import EtcdAPI
import EtcdClient
import TestSupport
import Testing

/// What etcd's own black-box tests (`tests/common` of 3.6) ask of additions and removals of members.
@Suite(.serialized) struct ReconfigurationTests {
    enum Change: CaseIterable {
        case addVoter, addLearner, remove
    }

    private static let lenient = "--strict-reconfig-check=false"
    private static let securities = [ClusterSecurity()] + ClusterSecurity.etcds

    /// Asks the first member for a change, and looks at the answer; a removal is of the last member.
    ///
    /// - Returns: The refusal; nil when the change is made.
    private static func make(_ change: Change, in fixture: EtcdFixture) async throws -> EtcdError? {
        let last = try #require(try await fixture.members.last?.status().header)
        let count = fixture.members.count
        do {
            if change == .remove {
                let request = MemberRemoveRequest(id: last.memberID)
                let answer = try await fixture.members[0].asking {
                    try await $0.memberRemove(request)
                }
                #expect(answer.header?.clusterID == last.clusterID)
                #expect(answer.members.count == count - 1)
                #expect(!answer.members.contains { $0.id == last.memberID })
            } else {
                let urls = ["http://127.0.0.1:\(try FreePorts.pick(1)[0])"]
                let request = MemberAddRequest(peerURLs: urls, isLearner: change == .addLearner)
                let answer = try await fixture.members[0].asking { try await $0.memberAdd(request) }
                let added = try #require(answer.member)
                #expect(
                    added.id != 0 && added.peerURLs == urls && added.isLearner == request.isLearner
                )
                #expect(answer.members.count == count + 1)
            }
            return nil
        } catch let error as EtcdClientError {
            guard let refusal = error.etcdError else { throw error }
            return refusal
        }
    }

    /// All changes at once, each in a cluster of its own, so that the five seconds pass once.
    @Test(arguments: Self.securities)
    func `the strict check refuses until the members have been connected for a while`(
        security: ClusterSecurity
    ) async throws {
        try await withThrowingDiscardingTaskGroup { group in
            for change in Change.allCases {
                group.addTask {
                    let began = ContinuousClock.now
                    let fixture = try await ternd(3, security: security)
                    var refusal: EtcdError?
                    _ = try await eventually {
                        try await Task.sleep(for: .milliseconds(100))
                        refusal = try await Self.make(change, in: fixture)
                        return refusal != .unhealthy
                    }
                    #expect(refusal == nil, "\(change)")
                    // A slow machine can only make it later.
                    #expect(ContinuousClock.now - began > .seconds(4), "\(change)")
                }
            }
        }
    }

    @Test(arguments: Change.allCases, Self.securities)
    func `without the strict check a change is made at once`(
        change: Change,
        security: ClusterSecurity
    ) async throws {
        let fixture = try await ternd(3, flags: [Self.lenient], security: security)
        #expect(try await Self.make(change, in: fixture) == nil)
    }

    @Test(arguments: [Change.addVoter, .addLearner], Self.securities)
    func `a cluster of one may always grow`(change: Change, security: ClusterSecurity) async throws
    {
        for flags in [[], [Self.lenient]] {
            #expect(try await Self.make(change, in: ternd(flags: flags, security: security)) == nil)
        }
    }

    @Test(arguments: Self.securities)
    func `the only member is not removed`(security: ClusterSecurity) async throws {
        #expect(
            try await Self.make(.remove, in: ternd(security: security)) == .memberNotEnoughStarted
        )
    }

    @Test(arguments: Self.securities)
    func `another member leads when the leader is stopped`(security: ClusterSecurity) async throws {
        let fixture = try await ternd(3, security: security)
        let first = try await EtcdMember.leader(of: fixture.members)
        _ = first.terminate()
        let second = try await EtcdMember.leader(of: fixture.members.filter { $0 !== first })
        #expect(try await second.lines("put k v") == ["OK"])
    }
}
