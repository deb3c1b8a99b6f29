import TestSupport
import Testing

/// The clusters that etcd's own black-box tests ask the same of.
enum ClusterShape: CaseIterable, Hashable {
    case one, three
    /// Three members in the middle of a migration.
    case withOneEtcd, withTwoEtcds
    /// Three members where peers speak TLS, else one.
    case secured(ClusterSecurity)

    static let plain: [Self] = [.one, .three, .withOneEtcd, .withTwoEtcds]
    static let allCases =
        Self.plain + ([ClusterSecurity.combined] + ClusterSecurity.etcds).map(Self.secured)

    fileprivate func start() async throws -> EtcdFixture {
        let (ours, theirs) = (try BuiltTool.path("ternd"), try ToolLookup.etcd())
        let programs =
            switch self {
            case .one: [ours]
            case .three: [ours, ours, ours]
            case .withOneEtcd: [ours, ours, theirs]
            case .withTwoEtcds: [ours, theirs, theirs]
            case .secured(let security): security.peers == .plain ? [ours] : [ours, ours, ours]
            }
        var security = ClusterSecurity()
        if case .secured(let chosen) = self { security = chosen }
        return try await security.start(programs, flags: Login.flags)
    }

    /// The suite's cluster of this shape; the first member is a `ternd`.
    var members: [EtcdMember] { SharedClusters.running[self]?.members ?? [] }

    /// Empties the cluster, and returns a `ternd` of it: one that follows, where there is one.
    func emptied() async throws -> EtcdMember {
        var member = try #require(self.members.first)
        if self.members.count > 1, self != .withTwoEtcds, try await member.leads() {
            member = self.members[1]
        }
        try await member.etcdctl.run(["del", "", "--prefix"])
        return member
    }
}

/// Runs a cluster of each shape for as long as a suite lasts.
struct SharedClusters: SuiteTrait, TestScoping {
    @TaskLocal fileprivate static var running: [ClusterShape: EtcdFixture] = [:]

    func provideScope(
        for test: Test,
        testCase: Test.Case?,
        performing function: @concurrent @Sendable () async throws -> Void
    ) async throws {
        var fixtures: [ClusterShape: EtcdFixture] = [:]
        defer { for fixture in fixtures.values { fixture.stop() } }
        for shape in ClusterShape.allCases { fixtures[shape] = try await shape.start() }
        try await Self.$running.withValue(fixtures) { try await function() }
    }
}

extension EtcdMember {
    /// The lines that `etcdctl` prints, but for empty ones; `''` in the command is an empty word.
    @discardableResult
    func lines(_ command: String, input: String? = nil) async throws -> [String] {
        let words = command.split(separator: " ").map { $0 == "''" ? "" : String($0) }
        let output = try await self.etcdctl.run(["--command-timeout=60s"] + words, input: input)
        return output.split(separator: "\n").map(String.init)
    }

    /// What `etcdctl` says when a command fails; empty when it does not.
    func refusal(_ command: String) async throws -> String {
        do { try await self.lines(command) } catch let error as FixtureError {
            return error.description
        }
        return ""
    }
}
