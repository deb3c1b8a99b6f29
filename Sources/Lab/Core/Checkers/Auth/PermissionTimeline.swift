import Histories

/// When each user possibly had, and when it certainly had, permission to read and to write each key.
struct PermissionTimeline {
    /// One way to use some keys.
    struct Need: Hashable {
        var key: Symbol
        var rangeEnd: Symbol?
        var writes: Bool
    }

    struct Times {
        var possible = IntervalSet()
        var certain = IntervalSet()
    }

    /// Why the rights of a history cannot be worked out.
    struct Doubt: Error {
        var sentence: String
    }

    private struct Role {
        var exists = RoleFact()
        var holders: [String: RoleFact] = [:]
        var permissions: [Need: RoleFact] = [:]
    }

    private struct Right: Hashable {
        var user: String
        var piece: Int
        var writes: Bool
    }

    private let symbols: SymbolTable
    /// Where permissions begin and end.
    ///
    /// They cut the keys into pieces that nobody tells apart, so that
    /// several roles can cover a range together; piece `n` ends at border `n`.
    private var borders: [[UInt8]] = []
    private var rights: [Right: Times] = [:]
    /// What may still be spent; permissions that overlap a great deal would cost the square of their number.
    private var work: Int

    init(of history: History) throws(Doubt) {
        self.symbols = history.symbols
        self.work = 100_000 + 100 * history.operations.count
        try Self.checkIsModelled(history)
        var borders: Set<[UInt8]> = []
        for permission in history.accessChanges.compactMap(\.permission) {
            let (first, end) = self.span(permission.key, permission.rangeEnd)
            borders.formUnion([first, end ?? first])
        }
        self.borders = borders.sorted { $0.lexicographicallyPrecedes($1) }
        var found: [Right: (possible: [IntervalSet.Interval], certain: [IntervalSet.Interval])] =
            [:]
        for role in Self.roles(of: history) { try self.gather(role, into: &found) }
        // Whichever role came first above, the same operation is named for the same time.
        func joined(_ intervals: [IntervalSet.Interval]) -> IntervalSet {
            IntervalSet(
                intervals.sorted { ($0.opener, $0.closer ?? -1) < ($1.opener, $1.closer ?? -1) }
            )
        }
        self.rights = found.mapValues {
            Times(possible: joined($0.possible), certain: joined($0.certain))
        }
    }

    /// The times of each right that a need takes; none for a range that holds no key.
    mutating func times(of user: String, _ need: Need) throws(Doubt) -> [Times] {
        let pieces = self.pieces(need)
        try self.spend(pieces.count)
        return pieces.map {
            self.rights[Right(user: user, piece: $0, writes: need.writes)] ?? Times()
        }
    }

    private mutating func spend(_ work: Int) throws(Doubt) {
        self.work -= work
        guard self.work < 0 else { return }
        throw Doubt(sentence: "Too many permissions overlap to compute each user's access.")
    }

    /// Root needs no permissions, and those of a role that is older than the history are not in it.
    private static func checkIsModelled(_ history: History) throws(Doubt) {
        let made = history.operations.lazy.filter { $0.outcome != .fail }.compactMap(
            history.accessChange
        )
        let added = Set(made.filter { $0.action == .addRole }.map(\.role))
        for operation in history.operations {
            let role = history.accessChange(of: operation)?.role
            if role == "root" || history.labels[Int(operation.user)] == "root" {
                throw Doubt(
                    sentence: "Permissions are not checked in a history with the user or role root."
                )
            }
            if let role, operation.outcome == .ok, !added.contains(role) {
                throw Doubt(
                    sentence:
                        "The role \(role) predates the history, so its permissions are unknown."
                )
            }
        }
    }

    private mutating func gather(
        _ role: Role,
        into found:
            inout [Right: (possible: [IntervalSet.Interval], certain: [IntervalSet.Interval])]
    ) throws(Doubt) {
        // A deletion takes all that a role has; a grant that comes later still, of unknown outcome, finds
        // no role.
        let exists = role.exists.possible
        func times(_ fact: RoleFact) -> Times {
            let whole = RoleFact(
                makers: fact.makers,
                breakers: fact.breakers + role.exists.breakers
            )
            return Times(possible: whole.possible.intersection(exists), certain: whole.certain)
        }
        let holders = role.holders.mapValues(times)
        for (need, permitted) in role.permissions.mapValues(times) {
            for (user, held) in holders {
                let possible = permitted.possible.intersection(held.possible).all
                let certain = permitted.certain.intersection(held.certain).all
                let pieces = self.pieces(need)
                try self.spend(1 + pieces.count * (1 + possible.count))
                for piece in pieces {
                    let right = Right(user: user, piece: piece, writes: need.writes)
                    found[right, default: ([], [])].possible += possible
                    found[right, default: ([], [])].certain += certain
                }
            }
        }
    }

    private static func roles(of history: History) -> [Role] {
        var roles: [String: Role] = [:]
        for (id, operation) in history.operations.enumerated() {
            guard let change = history.accessChange(of: operation) else { continue }
            let isTaking = [.deleteRole, .revokeRole, .revokePermission].contains(change.action)
            // "It is not there" is as good as "it is gone", and all that the second of two tries is told.
            guard
                operation.outcome != .fail
                    || isTaking && history.errorKind(of: operation) == .absentRight
            else { continue }
            let made = RoleFact.Change(id: id, call: operation.call, ret: operation.ret)
            func note(_ fact: inout RoleFact, isMade: Bool) {
                if isMade { fact.makers.append(made) } else { fact.breakers.append(made) }
            }
            switch change.action {
            case .addRole, .deleteRole:
                note(&roles[change.role, default: Role()].exists, isMade: !isTaking)
            case .grantRole, .revokeRole:
                note(
                    &roles[change.role, default: Role()].holders[change.user, default: RoleFact()],
                    isMade: !isTaking
                )
            case .grantPermission, .revokePermission:
                guard let permission = change.permission else { continue }
                for writes in [false, true] {
                    let need = Need(
                        key: permission.key,
                        rangeEnd: permission.rangeEnd,
                        writes: writes
                    )
                    note(
                        &roles[change.role, default: Role()].permissions[need, default: RoleFact()],
                        isMade: !isTaking && permission.use != (writes ? .read : .write)
                    )
                }
            }
        }
        return Array(roles.values)
    }

    private func pieces(_ need: Need) -> Range<Int> {
        let (first, end) = self.span(need.key, need.rangeEnd)
        let low = self.borders.countInFront { !first.lexicographicallyPrecedes($0) }
        guard let end else { return low..<(self.borders.count + 1) }
        guard first.lexicographicallyPrecedes(end) else { return low..<low }
        return low..<(self.borders.countInFront { $0.lexicographicallyPrecedes(end) } + 1)
    }

    /// The first key, and the first that is beyond; nil when none is.
    private func span(_ key: Symbol, _ rangeEnd: Symbol?) -> ([UInt8], [UInt8]?) {
        let first = self.symbols.bytes(of: key)
        let end = rangeEnd.map(self.symbols.bytes) ?? []
        return (first, end.isEmpty ? first + [0] : end == [0] ? nil : end)
    }
}
