import EtcdAPI
import EtcdClient
import WorkloadMessages

extension EtcdClient {
    /// Sends a change of roles, once.
    func perform(_ message: AccessMessage) async throws(EtcdClientError) {
        switch message {
        case .addRole(let change): _ = try await self.roleAdd(change)
        case .deleteRole(let change): _ = try await self.roleDelete(change)
        case .grantRole(let change): _ = try await self.userGrantRole(change)
        case .revokeRole(let change): _ = try await self.userRevokeRole(change)
        case .grantPermission(let change): _ = try await self.roleGrantPermission(change)
        case .revokePermission(let change): _ = try await self.roleRevokePermission(change)
        }
    }
}
