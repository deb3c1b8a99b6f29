import Basics

/// A change of users or roles, as commands that any member of etcd's can carry out.
public struct V2Plan: Sendable {
    /// One after the other; that what they make is there already does not matter.
    public var preparations: [V2Command]
    public var command: V2Command
    /// What its client is told when the store refuses `command`.
    public var failure: V2Refusal
    /// And when it does not.
    public var status = 200
    public var body: [UInt8] = []
}

extension V2Accounts {
    private static let overtaken = V2Refusal.auth(409, "It was modified concurrently; try again.")

    public func planSwitch(on: Bool) throws(V2Refusal) -> V2Plan {
        guard on != self.isEnabled else {
            throw .auth(409, on ? "already enabled" : "already disabled")
        }
        guard !on || self.user(Self.root) != nil else {
            throw .auth(409, "No root user available, please create one")
        }
        var command = V2Command(.put, Self.enabled, Array("\(on)".utf8))
        command.prevExist = true
        var plan = self.plan(command, or: Self.overtaken)
        if on, self.role(Self.guest) == nil {
            let guest = JSONWriter.text(V2Role(name: Self.guest, permissions: .all).write)
            plan.preparations.append(Self.creation(Self.roles.appending(Self.guest), guest))
        }
        return plan
    }

    /// Adds or changes a user; the password in `request` is a hash by now, or empty.
    public func plan(_ request: V2User) throws(V2Refusal) -> V2Plan {
        let (name, hasRoles) = (request.name, !(request.roles ?? []).isEmpty)
        let path = Self.users.appending(name)
        if !request.grant.isEmpty || !request.revoke.isEmpty {
            if hasRoles { throw V2Refusal(400, "User JSON contains both roles and grant/revoke") }
        } else if hasRoles || self.user(name) == nil {
            guard !request.password.isEmpty else {
                throw .auth(400, "Cannot create user \(name) with an empty password")
            }
            let command = Self.creation(path, request.rooted.json(withPassword: true))
            var plan = self.plan(command, or: .auth(409, "User \(name) already exists."))
            (plan.status, plan.body) = (
                hasRoles ? 200 : 201, request.rooted.json(withPassword: false)
            )
            return plan
        }
        guard let old = self.user(name) else { throw Self.noUser(name) }
        var (user, roles) = (old, old.roles ?? [])
        for role in request.grant {
            guard !roles.contains(role) else {
                throw .auth(409, "Granting duplicate role \(role) for user \(name)")
            }
            roles.append(role)
        }
        for role in request.revoke {
            guard roles.contains(role) else {
                throw .auth(409, "Revoking ungranted role \(role) for user \(name)")
            }
            roles.removeAll { $0 == role }
        }
        user.roles = Self.sorted(roles)
        if !request.password.isEmpty { user.password = request.password }
        guard user != old else {
            throw .auth(400, "User not updated. Use grant/revoke/password to update the user.")
        }
        var plan = self.planUpdate(path, user.json(withPassword: true))
        plan.body = user.json(withPassword: false)
        return plan
    }

    public func planRemoval(ofUser name: String) throws(V2Refusal) -> V2Plan {
        if self.isEnabled, name == Self.root {
            throw .auth(403, "Cannot delete root user while auth is enabled.")
        }
        let command = V2Command(.delete, Self.users.appending(name))
        return self.plan(command, or: .auth(404, "User \(name) does not exist"))
    }

    /// Adds or changes a role as a request's body says.
    public func plan(role name: String, _ body: [UInt8]) throws(V2Refusal) -> V2Plan {
        guard let request = try? V2Role(json: body) else { throw .invalidJSON }
        guard request.name == name else {
            throw V2Refusal(400, "Role JSON name does not match the name in the URL")
        }
        let isNew = request.grant?.isEmpty ?? true && request.revoke?.isEmpty ?? true
        guard isNew || request.permissions.isEmpty else {
            throw V2Refusal(400, "Role JSON contains both permissions and grant/revoke")
        }
        try Self.checkChangeable(role: name)
        let path = Self.roles.appending(name)
        var plan: V2Plan
        if isNew {
            let command = Self.creation(path, JSONWriter.text(request.write))
            plan = self.plan(command, or: .auth(409, "Role \(name) already exists."))
            plan.status = 201
        } else {
            plan = self.planUpdate(path, JSONWriter.text(try self.changed(by: request).write))
        }
        plan.body = plan.command.value
        return plan
    }

    public func planRemoval(ofRole name: String) throws(V2Refusal) -> V2Plan {
        try Self.checkChangeable(role: name)
        let command = V2Command(.delete, Self.roles.appending(name))
        return self.plan(command, or: .auth(404, "Role \(name) doesn't exist."))
    }

    private func changed(by request: V2Role) throws(V2Refusal) -> V2Role {
        guard let old = self.role(request.name) else { throw Self.noRole(request.name) }
        func merge(
            _ kind: String,
            _ list: (V2Permissions) -> [String]?
        ) throws(V2Refusal) -> [String] {
            var patterns = Set(list(old.permissions) ?? [])
            for pattern in request.grant.flatMap(list) ?? [] {
                guard patterns.insert(pattern).inserted else {
                    throw .auth(409, "Granting duplicate \(kind) permission \(pattern)")
                }
            }
            return Self.sorted(Array(patterns.subtracting(request.revoke.flatMap(list) ?? [])))
        }
        let (read, write) = (try merge("read") { $0.read }, try merge("write") { $0.write })
        let role = V2Role(name: old.name, permissions: V2Permissions(read: read, write: write))
        guard role != old else {
            throw .auth(400, "Role not updated. Use grant/revoke to update the role.")
        }
        return role
    }

    private static func checkChangeable(role name: String) throws(V2Refusal) {
        if name == Self.root { throw .auth(403, "Cannot modify role root: is root role.") }
    }

    /// Only if the file is still as it was read, or a right that was revoked meanwhile would come back.
    private func planUpdate(_ path: V2Path, _ value: [UInt8]) -> V2Plan {
        var command = V2Command(.put, path, value)
        (command.prevExist, command.prevIndex) = (true, self.store[path]?.modified ?? 0)
        return self.plan(command, or: Self.overtaken)
    }

    private func plan(_ command: V2Command, or failure: V2Refusal) -> V2Plan {
        let frame =
            [V2Path.accounts, Self.users, Self.roles].map { Self.creation($0, nil) }
            + [Self.creation(Self.enabled, Array("false".utf8))]
        let missing = frame.filter { self.store[$0.path] == nil }
        return V2Plan(preparations: missing, command: command, failure: failure)
    }

    private static func creation(_ path: V2Path, _ value: [UInt8]?) -> V2Command {
        var command = V2Command(.put, path, value ?? [])
        (command.isDirectory, command.prevExist) = (value == nil, false)
        return command
    }
}
