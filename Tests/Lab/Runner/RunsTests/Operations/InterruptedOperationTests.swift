import Launchers
import ClusterModel
import Clusters
import Faults
import Glibc
import Platform
import Supervision
import TestSupport
import Testing

/// The supervisor is killed with SIGKILL during cluster operations.
@Suite struct InterruptedOperationTests {
    /// The new member is needed for the quorum before it has started.
    @Test func `an addition that makes two voters is resumed`() async throws {
        try await Shell.use { shell in
            try await shell.up(members: "1")
            try await shell.interrupt("add n2 --force", atStartOf: ["n2"])
            let cluster = try await shell.resume()
            #expect(try await shell.value(at: cluster.members[1]) == "first")
        }
    }

    @Test func `Ctrl-C, status and down name the operation that goes on`() async throws {
        try await Shell.use { shell in
            try await shell.up(members: "1")
            try shell.write("", to: "hold-n2")
            var plan = ProcessPlan(
                try BuiltTool.path("tern"),
                ["add", "n2", "--learner"],
                environment: shell.environment
            )
            let errors = try Files.openForAppending(shell.path("errors"))
            defer { Files.close(errors) }
            plan.standardError = .descriptor(errors)
            let command = try await ChildProcess.start(plan)
            try #require(try await eventually { Files.exists(shell.path("held-n2")) })
            command.signal(SIGINT)
            #expect(await command.wait() == .exited(130))
            let message = try Files.readText(shell.path("errors"))
            #expect(message.hasSuffix(" in the background; follow it with tern status ops\n"))
            let status = try await shell.succeed("status").output
            #expect(status.contains("\nin progress: add n2 --learner\n"), "\(status)")
            let down = try await shell.succeed("down").output
            #expect(down.contains("will resume the unfinished operation: add n2"), "\(down)")
        }
    }

    @Test func `a replacement is resumed`() async throws {
        try await Shell.use { shell in
            try await shell.up(members: "3")
            let formerID = try await shell.directory.client.status()["n1"]?.observation?.memberID
            try await shell.interrupt("replace n1", atStartOf: ["n1"])
            _ = try await shell.resume()
            #expect(try await shell.value() == "first")
            let id = try await shell.directory.client.status()["n1"]?.observation?.memberID
            #expect(id != nil && formerID != nil && id != formerID)
        }
    }

    @Test func `a resumed upgrade stops no member that the quorum needs`() async throws {
        try await Shell.use { shell in
            try await shell.up(members: "3")
            try await shell.interrupt(
                "upgrade @all --binary ./store",
                atStartOf: ["n1", "n2", "n3"]
            )
            let order = try #require(try shell.record().pendingOperation).members
            try shell.write("", to: "hold-\(order[2])")
            async let resumed = shell.resume()
            let client = shell.directory.client
            let isFirstDone = try await eventually {
                try shell.record().pendingOperation?.members.contains(order[0]) != true
            }
            // A stop would be requested at once.
            let isStopped = try await eventually(within: .milliseconds(500)) {
                let members = try shell.record().pendingOperation?.members
                let state = try await client.status()[order[1]]?.process.state
                return members?.contains(order[1]) != true || state != .running
            }
            #expect(isFirstDone && !isStopped)
            try Files.remove(shell.path("hold-\(order[2])"))
            _ = try await resumed
        }
    }

    struct Case: Sendable, CustomTestStringConvertible {
        var operation: String
        var members = "3"
        var preparation: [String] = []
        /// The members and their stores once the operation is complete.
        var result = "n1 tern, n2 tern, n3 tern"

        var testDescription: String { self.operation }
    }

    private static let withEtcd = """
        [{name: n1, store: {kind: etcd}}, {name: n2, store: {flags: {compat-version: "3.5"}}},
          {name: n3, store: {kind: etcd}}]
        """

    static let cases = [
        Case(operation: "add n4", result: "n1 tern, n2 tern, n3 tern, n4 tern"),
        Case(
            operation: "promote n4",
            preparation: ["add n4 --learner"],
            result: "n1 tern, n2 tern, n3 tern, n4 tern"
        ),
        Case(operation: "remove n3", result: "n1 tern, n2 tern"),
        Case(operation: "replace n3"),
        Case(operation: "corrupt n3 wal"),
        Case(
            operation: "upgrade n1 n3 --store tern",
            members: Self.withEtcd,
            result: "n1 tern, n2 tern, n3 tern"
        ),
        Case(
            operation: "upgrade n2 --store etcd",
            members: Self.withEtcd,
            result: "n1 etcd, n2 etcd, n3 etcd"
        ),
        Case(operation: "move-leader @followers"),
        Case(operation: "compact"),
        Case(operation: "downgrade"), Case(operation: "old-disk n3"),
        Case(operation: "force-new-cluster n1"),
        Case(operation: "defrag @all"),
        Case(operation: "backup first.db"),
        Case(operation: "restore first.db", preparation: ["backup first.db"]),
        Case(operation: "isolate n3 --until snapshot"),
    ]

    @Test func `every operation has a case`() throws {
        let kinds = try Self.cases.map { try Fault(parsing: $0.operation).kind }
        // A rotation and an update are atomic, and leave nothing to resume. The last two need a system.
        #expect(
            Set(kinds + [.rotateCertificate, .updateMember, .emptyDisk, .namedOperation])
                .isSuperset(of: FaultKind.operations)
        )
    }

    /// The supervisor is killed after the first visible step, in a new cluster after the second, and so on.
    @Test(.enabled(if: TestMachine.isThorough, "needs TERN_THOROUGH"), arguments: Self.cases)
    func `tern up resumes after a kill at each step`(_ test: Case) async throws {
        var (step, isInterrupted) = (1, true)
        while isInterrupted {
            try await Shell.use { shell in
                isInterrupted = try await Self.interrupt(test, afterStep: step, in: shell)
                try await Self.expectResumption(of: test, in: shell, "step \(step)")
            }
            step += 1
        }
        print("\(test.operation): interrupted at \(step - 2) steps")
        #expect(step > 2, "the operation ended before the first kill")
    }

    @Test(
        .enabled(if: TestMachine.isThorough, "needs TERN_THOROUGH"),
        arguments: Self.cases,
        [1, 3]
    )
    func `tern down removes the cluster after a kill`(_ test: Case, step: Int) async throws {
        try await Shell.use { shell in
            _ = try await Self.interrupt(test, afterStep: step, in: shell)
            try await shell.succeed("down", "-v", "ops")
            #expect(try shell.left().isEmpty)
            let isGone = try await eventually {
                !ProcessTable.all().contains {
                    (try? Files.readText("/proc/\($0.pid)/cmdline"))?.contains(shell.root) == true
                }
            }
            #expect(isGone)
        }
    }

    /// Starts a cluster and an operation, and kills the supervisor; returns whether the operation was unfinished.
    private static func interrupt(
        _ test: Case,
        afterStep step: Int,
        in shell: Shell
    ) async throws -> Bool {
        try await shell.up(members: test.members)
        // Latency between the members stretches each step, so that the polling sees it.
        for command in test.preparation + ["slow n1 n2,n3 30ms", "slow n2 n3 30ms"] {
            let result = try await shell.tern(command.split(separator: " ").map(String.init))
            try #require(result.status == 0, "\(result.output)\(result.errors)")
        }
        if test.operation.hasPrefix("restore") { try await shell.ternctl("put", "key", "second") }
        async let result = shell.tern(test.operation.split(separator: " ").map(String.init))
        var (steps, last) = (0, String?.none)
        let isReached = try await eventually {
            let status = try await shell.directory.client.status()
            guard status.activeFaults.contains(where: \.fault.runsToCompletion) else {
                return steps > 0
            }
            let state = try Self.progress(status, in: shell)
            if state != last { steps += 1 }
            last = state
            return steps == step
        }
        try await shell.killSupervisor()
        let ended = try await result
        try #require(isReached, "\(ended.output)\(ended.errors)")
        return steps == step && ended.status != 0
    }

    /// What an operation changes on its way: the record, the processes and the directories.
    private static func progress(_ status: ClusterStatus, in shell: Shell) throws -> String {
        let processes = status.members.map { "\($0.process.state) \($0.process.pid ?? 0)" }
        let files = try Files.list(shell.directory.dataPath) + Files.list(shell.scratch.path)
        return try "\(Files.readText(shell.directory.clusterPath)) \(processes) \(files.sorted())"
    }

    /// An operation that was recorded must be complete afterwards.
    ///
    /// Any other must succeed when it is repeated.
    private static func expectResumption(
        of test: Case,
        in shell: Shell,
        _ step: Comment
    ) async throws {
        let wasPending = try shell.record().pendingOperation != nil
        let wasChanged = try shell.record().isChanged && test.preparation.isEmpty
        let cluster = try await shell.resume(step)
        let isPromoted = test.operation.hasPrefix("promote") && cluster.voters.count == 4
        if !wasPending, !wasChanged, !isPromoted, !test.operation.hasPrefix("isolate") {
            let again = try await shell.tern(test.operation.split(separator: " ").map(String.init))
            #expect(again.status == 0, "\(step): \(again.output)\(again.errors)")
        }
        let final = try shell.record()
        let members = final.voters.map { "\($0.name) \(final.store(of: $0).kind.rawValue)" }
        #expect(members.joined(separator: ", ") == test.result, step)
        for member in final.voters { #expect(try await shell.value(at: member) == "first", step) }
    }
}
