import Histories
import Testing
import Workloads

@Suite struct UsersWorkloadTests {
    /// The changes of one client, each of which ends as `result` says.
    private func changes(_ result: (Int) -> WorkloadResult) -> [AccessChange] {
        var workload = WorkloadOptions(kind: .users).workload(clients: 1, seed: 1)
        var symbols = SymbolTable()
        var changes: [AccessChange] = []
        for _ in 0..<3_000 {
            let operation = workload.next(client: 0, symbols: &symbols)
            guard case .access(let change) = operation.request else {
                #expect(UsersWorkload.users.contains(operation.user ?? ""))
                workload.completed(client: 0, result: .failed)
                continue
            }
            workload.completed(client: 0, result: result(changes.count))
            changes.append(change)
        }
        return changes
    }

    @Test func `rights are given and taken in every way, and no role's name comes twice`() {
        let changes = self.changes { _ in .changed }
        #expect(Set(changes.map(\.action)) == Set(AccessChange.Action.allCases))
        let added = changes.filter { $0.action == .addRole }.map(\.role)
        #expect(added.count > 20 && Set(added).count == added.count)
    }

    @Test func `a role with a change of unknown outcome is deleted next, until that is done`() {
        let changes = self.changes { [0: .unknown, 1: .failed][$0 % 10] ?? .changed }
        for place in stride(from: 0, to: changes.count - 3, by: 10) {
            let deletion = AccessChange(.deleteRole, role: changes[place].role)
            #expect(changes[place + 1] == deletion && changes[place + 2] == deletion)
            #expect(!changes[(place + 3)...].contains { $0.role == deletion.role })
        }
    }

    @Test func `a deletion that finds no role has done its work`() {
        #expect(WorkloadResult(.fail, error: "etcdserver: role name not found") == .changed)
        #expect(WorkloadResult(.fail, error: "etcdserver: no leader") == .failed)
    }
}
