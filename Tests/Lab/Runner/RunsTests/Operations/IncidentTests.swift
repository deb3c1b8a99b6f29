import Faults
import Histories
import LabEvents
import Platform
import TestSupport
import Testing

@Suite struct IncidentTests {
    @Test(.enabled(if: TestMachine.isThorough, "needs TERN_THOROUGH"), arguments: ["tern", "etcd"])
    func `the cluster recovers from each incident`(
        _ store: String
    ) async throws {
        let shell = try Shell()
        let result = try await BuiltTool.run(
            BuiltTool.path("tern"),
            ["run", "incidents", "--store", store, "--flag", "strict-reconfig-check=false"],
            environment: shell.environment,
            directory: shell.scratch.path,
            limit: .seconds(300)
        )
        #expect(result.status == 0, "\(result.output)\(result.errors)")
        let history = try shell.history()
        #expect(
            history.labels.contains { $0.contains("space exceeded") }
                && history.labels.contains("certificate has expired")
        )
        #expect(history.events(of: MemberCrash.self).contains { $0.event.member == "n2" })
        #expect(history.events(of: RestoreEvent.self).count == 1)
        let revertedAt = try #require(history.faults.compactMap(\.revertedAt).first)
        let changes = history.events(of: MemberStateEvent.self).filter {
            $0.event.member == "n2" && [.started, .exited].contains($0.event.state)
        }
        #expect(changes.last { $0.time < revertedAt }?.event.state == .exited)
        #expect(changes.first { $0.time > revertedAt }?.event.state == .started)
    }

    @Test func `old-disk records that a failed copy spared the member`() async throws {
        let shell = try Shell(
            experiment: "rate: 20\nduration: 2s\nschedule: [{at: 1s, fault: old-disk n2}]"
        )
        let script = Array("#!/bin/sh\nexit 1\n".utf8)
        try Files.writeAtomically(script, to: shell.path("cp"), mode: 0o755)
        let path = "\(shell.scratch.path):\(shell.environment["PATH"] ?? "")"
        try await shell.expect(2, "run try.yaml --store tern", with: ["PATH": path])
        #expect(try shell.history().faults.map(\.spared) == [["n2"]])
    }

    @Test func `a member's repeated replacement is recorded each time`() async throws {
        let shell = try Shell(
            experiment:
                "rate: 20\nduration: 3s\nsequential: true\nflags: {strict-reconfig-check: false}\n"
                + "schedule: [{at: 1s, fault: replace n2}, {at: 2s, fault: replace n2}]"
        )
        let history = try await shell.run(store: "tern")
        let rosters = history.events(of: RosterEvent.self).map(\.time)
        #expect(
            history.faults.map { fault in
                rosters.count { $0 > fault.requestedStart && $0 < fault.requestedEnd ?? 0 }
            } == [1, 1]
        )
    }

    @Test func `deletions do not hide the outage of a full quota`() async throws {
        let shell = try Shell(
            experiment:
                "flags: {quota-backend-bytes: 4000000}\nworkload: {keys: 200, weights: {delete: 30}}\nduration: 7s\nsequential: true\n"
                + "schedule: [{at: 2s, fault: full-quota, for: 4s}]\nexpectations: {writeOutage: 3s}",
            cluster: "one"
        )
        let result = try await shell.tern("run", "try.yaml", "--store", "tern")
        #expect(
            result.output.contains(/FAIL A write outage|\? +Write outages/),
            "\(result.output)\(result.errors)"
        )
    }

    /// Faults that live only in the supervisor's processes, and are tried only in a thorough run.
    private static let volatile = [
        "kill", "stop", "pause", "crash", "cut", "isolate", "split", "bridge", "ring", "blackhole",
        "slow", "throttle", "reset", "lossy", "slow-disk", "full-disk", "failed-sync", "power-loss",
        "clock", "slow-cpu", "delay",
    ]

    @Test func `no kind of fault outlives tern down`() async throws {
        let faults = FaultKind.allCases.compactMap(\.sample).filter {
            !$0.runsToCompletion
                && (TestMachine.isThorough || !Self.volatile.contains($0.kind.rawValue))
        }
        #expect(faults.contains { $0.kind == .fullQuota })
        try await Shell.use { shell in
            try shell.write(
                "apiVersion: tern/v1\nkind: Cluster\nname: c\nmembers: 3\ntls: auto\n"
                    + "store: {kind: tern, flags: {quota-backend-bytes: 1000000}}",
                to: "c.yaml"
            )
            try await shell.succeed("up", "c.yaml", "--disk-faults")
            for fault in faults {
                let result = try await shell.tern("\(fault)".split(separator: " ").map(String.init))
                // These need another network or more members.
                if result.status == 64, ["lossy", "ring"].contains(fault.kind.rawValue) {
                    continue
                }
                #expect(result.status == 0, "\(fault): \(result.output)\(result.errors)")
                try await shell.succeed("down")
                try await shell.succeed("up", "c.yaml", "--disk-faults")
                let put = try await shell.tern(
                    "exec",
                    "--",
                    BuiltTool.path("ternctl"),
                    "put",
                    "a",
                    "b"
                )
                #expect(put.status == 0, "after \(fault): \(put.errors)")
            }
        }
    }

    @Test func `a downgrade lowers the version of every member`() async throws {
        let shell = try Shell(
            experiment:
                "rate: 50\nduration: 2s\nsequential: true\nschedule: [{at: 1s, fault: downgrade}]"
        )
        let history = try await shell.run(store: "tern")
        #expect(history.faults.first?.probes.last?.detail == "is at version 3.5 on every member")
        let roster = try #require(history.events(of: RosterEvent.self).last).event
        #expect(roster.entries.map(\.version) == ["3.5.30", "3.5.30", "3.5.30"])
    }

    @Test func `a refused downgrade names the way back that loses nothing`() async throws {
        try await Shell.use { shell in
            try await shell.succeed("up", "three", "--store", "etcd")
            try await shell.succeed("upgrade", "n1", "--store", "tern")
            for command in ["downgrade", "downgrade --store etcd"] {
                #expect(try await shell.expect(64, command).contains("use upgrade"))
            }
            try await shell.succeed("upgrade", "n1", "--store", "etcd")
        }
    }

    @Test(arguments: ["full-quota", "expire-cert n1", "delay n1 10ms --at sync"])
    func `a probe notices a fault that was not injected`(_ fault: String) async throws {
        let shell = try Shell(
            experiment:
                "rate: 20\nduration: 1s\nflags: {quota-backend-bytes: 4000000}\nschedule: [{at: 0s, fault: \(fault), for: 1s}]",
            cluster: "secure"
        )
        var environment = shell.environment
        environment["TERN_SABOTAGE"] = try Fault(parsing: fault).kind.rawValue
        let result = try await BuiltTool.run(
            BuiltTool.path("tern"),
            ["run", "try.yaml", "--store", "tern"],
            environment: environment,
            directory: shell.scratch.path
        )
        #expect(
            try result.status == 2 && shell.history().faults.map(\.outcome) == [.ineffective],
            "\(result.output)\(result.errors)"
        )
    }
}
