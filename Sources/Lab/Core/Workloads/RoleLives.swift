import Basics
import Histories

/// A few roles at a time, each of which gives one user one permission: made step by step, then taken
/// away in one of three ways, and made whole again or replaced.
///
/// A change of unknown outcome may still happen at any time, and would leave the checker blind for the
/// rest of the run. So its role is deleted next, and no name is used twice.
struct RoleLives: Sendable {
    private struct Role: Sendable {
        var name: String
        var user: String
        var permission: KeyPermission
        /// What has to be done until it gives its right, the next step last.
        var missing: [AccessChange.Action]
        var isInDoubt = false
        var open: (client: Int, action: AccessChange.Action)?
    }

    private var places = [Role?](repeating: nil, count: 6)
    private var count = 0

    /// A client's next change; nil when every role waits for the answer to another one.
    ///
    /// - Parameters:
    ///   - client: Who asks.
    ///   - user: For whom a role is, should a new one be made.
    ///   - range: For which keys it is then.
    ///   - random: The client's.
    /// - Returns: The change, whose end has to be told.
    mutating func next(
        by client: Int,
        offering user: String,
        _ range: KeyRange,
        _ random: inout SeededRandom
    ) -> AccessChange? {
        let free = self.places.indices.filter { self.places[$0]?.open == nil }
        guard !free.isEmpty else { return nil }
        // The second draw lets most rights stand most of the time.
        var place = free[random.below(free.count)]
        if self.places[place]?.missing.isEmpty == true { place = free[random.below(free.count)] }
        place = free.first { self.places[$0]?.isInDoubt == true } ?? place
        var role = self.places[place] ?? self.newRole(user, range, &random)
        let takings: [AccessChange.Action] = [.revokeRole, .revokePermission, .deleteRole]
        let action = role.isInDoubt ? .deleteRole : role.missing.last ?? takings[random.below(3)]
        role.open = (client, action)
        self.places[place] = role
        return switch action {
        case .addRole, .deleteRole: AccessChange(action, role: role.name)
        case .grantRole, .revokeRole: AccessChange(action, role: role.name, user: role.user)
        case .grantPermission, .revokePermission:
            AccessChange(action, role: role.name, permission: role.permission)
        }
    }

    /// Tells how a client's operation ended, be it a change or not.
    mutating func completed(by client: Int, _ result: WorkloadResult) {
        guard let place = self.places.firstIndex(where: { $0?.open?.client == client }),
            var role = self.places[place], let action = role.open?.action
        else { return }
        role.open = nil
        switch (result, action) {
        case (.changed, .deleteRole): return self.places[place] = nil
        case (.changed, .revokeRole): role.missing = [.grantRole]
        case (.changed, .revokePermission): role.missing = [.grantPermission]
        case (.changed, _): role.missing.removeLast()
        case (.unknown, _): role.isInDoubt = true
        default: break
        }
        self.places[place] = role
    }

    private mutating func newRole(
        _ user: String,
        _ range: KeyRange,
        _ random: inout SeededRandom
    ) -> Role {
        self.count += 1
        let uses: [KeyPermission.Use] = [.read, .write, .readwrite, .readwrite]
        let grants: [AccessChange.Action] = [.grantRole, .grantPermission]
        return Role(
            name: "r\(self.count)",
            user: user,
            permission: KeyPermission(uses[random.below(4)], key: range.key, rangeEnd: range.end),
            missing: (random.chance(0.5) ? grants : grants.reversed()) + [.addRole]
        )
    }
}
