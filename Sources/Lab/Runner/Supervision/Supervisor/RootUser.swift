import EtcdAPI
import EtcdClient

/// Makes root and enables authentication, for `users: auto`.
enum RootUser {
    /// Does what is still to be done, however far an attempt before it came; true when nothing was, and
    /// root has logged in at this member.
    static func establish(
        _ root: EtcdCredentials,
        through client: EtcdClient
    ) async throws(EtcdClientError) -> Bool {
        let login = AuthenticateRequest(name: root.name, password: root.password)
        let isEnabled = try await Self.succeeds(unless: .authNotEnabled) {
            () async throws(EtcdClientError) in try await client.authenticate(login)
        }
        guard !isEnabled else { return true }
        let isNew = try await Self.succeeds(unless: .userAlreadyExist) {
            () async throws(EtcdClientError) in
            try await client.userAdd(AuthUserAddRequest(name: root.name, password: root.password))
        }
        if !isNew {
            // With a password that it does not know, the lab would lock itself out.
            _ = try await client.userChangePassword(
                AuthUserChangePasswordRequest(name: root.name, password: root.password)
            )
        }
        _ = try await Self.succeeds(unless: .roleAlreadyExist) {
            () async throws(EtcdClientError) in
            try await client.roleAdd(AuthRoleAddRequest(name: "root"))
        }
        _ = try await client.userGrantRole(AuthUserGrantRoleRequest(user: root.name, role: "root"))
        _ = try await client.authEnable(AuthEnableRequest())
        return false
    }

    private static func succeeds<Response>(
        unless refusal: EtcdError,
        _ call: () async throws(EtcdClientError) -> Response
    ) async throws(EtcdClientError) -> Bool {
        do {
            _ = try await call()
            return true
        } catch {
            guard error.etcdError == refusal else { throw error }
            return false
        }
    }
}
