import Experiments
import ClusterModel
import Clusters
import Disks
import Faults
import Glibc
import Histories
import LabEvents
import Platform
import Runs
import Supervision
import TestSupport
import Testing

/// A fault that reaches into a member's process or files.
///
/// Every row gets all of `FaultTableTests`.
struct FaultRow: Sendable, CustomTestStringConvertible {
    static let all =
        [
            FaultRow(fault: "slow-disk n1 forever"),
            FaultRow(fault: "full-disk n1"),
            FaultRow(fault: "failed-sync n1"),
            FaultRow(fault: "power-loss n1"),
            FaultRow(fault: "corrupt n1 wal", members: 3),
            FaultRow(fault: "kill n1 --at sync"),
        ] + (TestMachine.isX86 ? Self.traced : [])
    private static let traced = [
        FaultRow(fault: "clock n1 +1s --rate 2"), FaultRow(fault: "pause n1 --at wal.WAL.Save"),
    ]

    let fault: String
    var members = 1
    var store = "etcd"

    var testDescription: String { self.fault }
}

@Suite(.serialized, .enabled(if: TestMachine.hasRecentKernel, "needs Linux 5.19"))
struct FaultTableTests {
    enum Victim: CaseIterable { case run, supervisor }

    @Test(arguments: FaultRow.all)
    func `a fault works without root`(_ row: FaultRow) async throws {
        let shell = try Shell()
        let cluster = DiskFaultTests.cluster(", strict-reconfig-check: false", members: row.members)
        try shell.write(cluster, to: "one.yaml")
        let commands = [
            "up one.yaml --disk-faults --store \(row.store)", row.fault, "heal --all", "compact",
            "down --all -v",
        ]
        for command in commands {
            let result = try await shell.ternWithoutRoot(command)
            #expect(result.status == 0, "\(command): \(result.output)\(result.errors)")
        }
    }

    @Test(arguments: FaultRow.all, TestMachine.isThorough ? Victim.allCases : [.supervisor])
    func `kill -9 of the lab during a fault leaves no process`(
        _ row: FaultRow,
        _ victim: Victim
    ) async throws {
        let lasts = try Fault(parsing: row.fault).runsToCompletion ? "" : ", for: 4m"
        let shell = try Shell(
            experiment:
                "rate: 50\nduration: 5m\nschedule:\n- {at: 200ms, fault: \"\(row.fault)\"\(lasts)}",
            cluster: "one.yaml"
        )
        try shell.write(DiskFaultTests.cluster(members: row.members), to: "one.yaml")
        let run = try await shell.start("run", "try.yaml", "--store", row.store)
        defer { run.signal(SIGKILL) }
        var supervisor: Int32?
        var guardian: ProcessIdentity?
        let isActive = try await eventually {
            let directory = ClusterDirectory(path: shell.latest.path)
            guard case .running(let record) = directory.supervision() else { return false }
            supervisor = record.supervisor.pid
            guardian = record.guardian
            // An operation enters the history only when it is over.
            return (try? directory.cluster())?.pendingOperation != nil
                || (try? shell.history())?.faults.first?.outcome == .effective
        }
        try #require(isActive)
        let pid = try #require(victim == .run ? run.pid : supervisor)
        try #require(shell.processes().contains(pid))
        kill(pid, SIGKILL)
        let isClean = try await eventually {
            shell.processes().isEmpty && guardian?.isAlive != true
        }
        #expect(isClean, "\(shell.processes())")
    }
}
