import Glibc
import LabPlatform
import Platform
import TestSupport
import Testing

@Suite struct ProcessTreeTests {
    /// A shell with a child and a grandchild in sessions of their own, and the pids of all three.
    private func family(
        guardian: Guardian? = nil
    ) async throws -> (tree: ProcessTree, processes: [ProcessIdentity]) {
        let script = "setsid sh -c 'setsid sleep 60 & exec sleep 60' & exec sleep 60"
        let child = try await ChildProcess.start(ProcessPlan("/bin/sh", ["-c", script]))
        let tree = ProcessTree(child.identity, guardian: guardian)
        try #require(try await eventually { Set(tree.processes.map(\.group)).count == 3 })
        return (tree, tree.processes.map { ProcessIdentity(pid: $0.pid) })
    }

    @Test func `signals reach descendants in other sessions`() async throws {
        let (tree, processes) = try await self.family()
        defer { for process in processes { ProcessTable.kill(process) } }
        kill(-tree.root.pid, SIGSTOP)
        #expect(try await eventually { ProcessTable.isFrozen(tree.root.pid) })
        #expect(!tree.isFrozen)
        tree.signal(SIGSTOP)
        #expect(try await eventually { processes.allSatisfy { ProcessTable.isFrozen($0.pid) } })
        #expect(tree.isFrozen)
        tree.signal(SIGCONT)
        #expect(try await eventually { !processes.contains { ProcessTable.isFrozen($0.pid) } })
        // Orphans are still known from the last signal.
        ProcessTable.kill(tree.root)
        #expect(try await eventually { !tree.root.isAlive })
        tree.signal(SIGKILL)
        #expect(try await eventually { !processes.contains { $0.isAlive } })
    }

    @Test func `an adopted process is known by its environment`() async throws {
        func start(_ id: String) async throws -> ChildProcess {
            try await ChildProcess.start(
                ProcessPlan("/bin/sleep", ["60"], environment: [ProcessTree.variable: id])
            )
        }
        let children = try await [start("1"), start("1"), start("12")]
        defer { for child in children { child.signal(SIGKILL) } }
        let tree = ProcessTree(children[0].identity, id: "1")
        #expect(
            try await eventually {
                Set(tree.processes.map(\.pid)) == [children[0].pid, children[1].pid]
            }
        )
    }

    @Test func `stopped descendants do not outlast their owner`() async throws {
        let processes: [ProcessIdentity]
        do {
            let guardian = try await Guardian.start()
            let family = try await self.family(guardian: guardian)
            processes = family.processes
            guardian.watch(group: family.tree.root.pid)
            family.tree.signal(SIGSTOP)
        }
        defer { for process in processes { ProcessTable.kill(process) } }
        #expect(try await eventually { !processes.contains { $0.isAlive } })
    }
}
