import Glibc
import TestSupport
import Testing

@Suite struct RecoveryPageTests {
    /// Three clusters at once, since each spends its time waiting for a version to be agreed on.
    @Test func `every command of the page on recovery does what it says`() async throws {
        async let mishaps = Self.mishaps()
        async let move = Self.move()
        async let downgrade = Self.downgrade()
        let followed = try await mishaps + move + downgrade
        #expect(try Set(followed) == Set(ExampleHosts.page().keys))
    }

    @concurrent private static func mishaps() async throws -> [String] {
        let hosts = try await ExampleHosts(running: "ternd")
        try await hosts.put("saved")
        try await hosts.follow("Back up")
        try await hosts.put("unsaved")
        for heading in ["A stopped member's files", "A lost member"] {
            try await hosts.follow(heading)
            #expect(try await hosts.keys() == ["saved", "unsaved"])
        }
        hosts.end("n2")
        hosts.end("n3")
        try await hosts.follow("A lost quorum")
        try await hosts.put("written-alone")
        #expect(try await hosts.keys().count == 3)
        try await hosts.follow("Restore")
        #expect(try await hosts.keys() == ["saved"])
        let answer = try await hosts.shell("ternctl get saved -w json", on: "n3")
        #expect(answer.contains(/"revision":10000000\d\d,/))
        return hosts.followed
    }

    @concurrent private static func move() async throws -> [String] {
        let hosts = try await ExampleHosts(running: "etcd")
        try await hosts.put("by-etcd")
        try await hosts.follow("From etcd to ternd")
        try await hosts.put("by-ternd")
        try await hosts.wait(for: #"curl -s localhost:2379/version | grep -q 'cluster":"3.5.0'"#)
        try await hosts.follow("From 3.5 to 3.4")
        try await hosts.wait(for: Self.isSnapshotSaved)
        try await hosts.follow("Back to etcd")
        #expect(try await hosts.keys() == ["by-etcd", "by-ternd"])
        return hosts.followed
    }

    @concurrent private static func downgrade() async throws -> [String] {
        let hosts = try await ExampleHosts(running: "ternd")
        try await hosts.wait(for: #"curl -s localhost:2379/version | grep -q 'cluster":"3.6.0'"#)
        try await hosts.follow("From 3.6 to 3.5")
        try await hosts.wait(for: Self.isSnapshotSaved)
        hosts.end("n1", by: SIGTERM)
        let migrate = "ternctl util migrate --data-dir /var/lib/tern/default --to etcd"
        let refused = "if \(migrate) --target-version 3.4 2>&1; then false; fi"
        let refusal = try await hosts.shell(refused, on: "n1")
        #expect(refusal.contains("the cluster version is 3.5.0, which etcd 3.4 rejects"))
        #expect(try await hosts.shell("\(migrate) 2>&1", on: "n1").hasSuffix("is for etcd 3.5\n"))
        return hosts.followed
    }

    /// The one that follows a lowered version within milliseconds, which nobody types in.
    private static let isSnapshotSaved = "ls /var/lib/tern/default/member/snap/*.snap"
}
