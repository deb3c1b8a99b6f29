import Access
import Basics
import EtcdAPI
import Testing

@Suite struct RightsTests {
    /// A user `u` with one role for each list of permissions, and root.
    private static func accounts(_ roles: [[Permission]]) throws -> Accounts {
        var changes: [InternalRaftRequest.Request] = [
            .authUserAdd(.init(name: "u")), .authUserAdd(.init(name: "root")),
            .authUserGrantRole(.init(user: "root", role: "root")), .authEnable(.init()),
        ]
        for (number, permissions) in roles.enumerated() {
            changes += [
                .authRoleAdd(.init(name: "r\(number)")),
                .authUserGrantRole(.init(user: "u", role: "r\(number)")),
            ]
            changes += permissions.map {
                .authRoleGrantPermission(.init(name: "r\(number)", perm: $0))
            }
        }
        var (accounts, stored) = (Accounts(), Accounts())
        for change in changes {
            for row in try accounts.apply(change, hash: { _ in [] }) { try stored.load(row) }
        }
        #expect(stored.revision == accounts.revision && stored.isEnabled)
        return stored
    }

    private static func rights(_ accounts: Accounts, _ name: String = "u") -> Rights {
        var accounts = accounts
        return accounts.rights(of: Principal(name: name, revision: accounts.revision))
    }

    /// Every key that the bounds drawn can tell apart.
    private static let keys: [[UInt8]] = (1...5).flatMap {
        [[$0], [$0, 0], [$0, 0, 0], [$0, 1]]
    }

    private static func holds(_ key: [UInt8], _ end: [UInt8], _ other: [UInt8]) -> Bool {
        guard !end.isEmpty else { return other == key }
        return !other.lexicographicallyPrecedes(key)
            && (end == [0] || other.lexicographicallyPrecedes(end))
    }

    @Test func `a range may be read when each of its keys is in some permission of some role`()
        throws
    {
        var random = SeededRandom(seed: 1)
        func range() -> (key: [UInt8], end: [UInt8]) {
            let bounds = Self.keys.filter { $0.count < 3 && $0.last != 1 || $0 == [1] }
            let first = random.below(bounds.count)
            let ends = [[], [0]] + bounds[(first + 1)...]
            return (bounds[first], ends[random.below(ends.count)])
        }
        var allowed = 0
        for _ in 0..<300 {
            var roles: [[Permission]] = [[], [], []]
            for _ in 0..<random.below(7) {
                let (key, end) = range()
                let role = random.below(3)
                guard !roles[role].contains(where: { $0.key == key && $0.rangeEnd == end }) else {
                    continue
                }
                let type = [Permission.PermissionType.read, .write, .readWrite][random.below(3)]
                roles[role].append(Permission(permType: type, key: key, rangeEnd: end))
            }
            let rights = Self.rights(try Self.accounts(roles))
            let granted = roles.joined().filter { $0.permType != .write }
            for _ in 0..<10 {
                let (key, end) = range()
                let isCovered = Self.keys.filter { Self.holds(key, end, $0) }.allSatisfy { one in
                    granted.contains { Self.holds($0.key, $0.rangeEnd, one) }
                }
                #expect(
                    ((try? rights.read(key, end)) != nil) == isCovered,
                    "\(key) \(end) \(roles)"
                )
                if isCovered { allowed += 1 }
            }
        }
        #expect((500...2_500).contains(allowed))
    }

    @Test func `nothing passes inside a transaction that is refused outside`() throws {
        let accounts = try Self.accounts([
            [Permission(permType: .readWrite, key: [1]), Permission(permType: .write, key: [2])]
        ])
        let steps: [(RequestOp.Request, isAllowed: Bool)] = [
            (.requestPut(PutRequest(key: [1], lease: 1, prevKV: true)), true),
            (.requestPut(PutRequest(key: [2])), true),
            (.requestPut(PutRequest(key: [2], prevKV: true)), false),
            (.requestPut(PutRequest(key: [1], lease: 3)), false),
            (.requestPut(PutRequest(key: [3])), false),
            (.requestRange(RangeRequest(key: [2])), false),
            (.requestRange(RangeRequest(key: [1], rangeEnd: [0])), false),
            (.requestDeleteRange(DeleteRangeRequest(key: [2])), true),
            (.requestDeleteRange(DeleteRangeRequest(key: [2], prevKV: true)), false),
            (.requestDeleteRange(DeleteRangeRequest(key: [1], rangeEnd: [3])), false),
            (.requestTxn(TxnRequest(compare: [Compare(key: [2])])), false),
            (.requestTxn(TxnRequest(compare: [Compare(key: [1], rangeEnd: [0])])), false),
        ]
        for (step, isAllowed) in steps {
            var txn = TxnRequest(success: [RequestOp(request: step)])
            for _ in 0..<4 {
                // Each lease has the key of its number.
                func ask(_ name: String) -> Bool {
                    (try? Self.rights(accounts, name).carryOut(.txn(txn)) { ([[UInt8($0)]], nil) })
                        != nil
                }
                #expect(ask("u") == isAllowed && ask("root") && !ask("stranger"), "\(txn)")
                txn = TxnRequest(failure: [RequestOp(request: .requestTxn(txn))])
            }
        }
    }

    @Test func `the keys of a lease are looked at only if its bounds are not permitted`() throws {
        let permissions = [([1], [4]), ([6], [])].map {
            Permission(permType: .write, key: $0, rangeEnd: $1)
        }
        let rights = Self.rights(try Self.accounts([permissions]))
        func mayWrite(_ keys: [[UInt8]], last: [UInt8]) -> Bool {
            (try? rights.write(attached: { (keys, ([1], last)) })) != nil
        }
        // Real bounds would include this key.
        #expect(mayWrite([[9]], last: [3]))
        #expect(!mayWrite([[1], [4]], last: [4]))
        #expect(mayWrite([[1], [6]], last: [6]))
    }

    @Test func `who was recognised before a change is refused, root too`() throws {
        var accounts = try Self.accounts([])
        let old = accounts.rights(of: Principal(name: "root", revision: accounts.revision - 1))
        #expect(throws: EtcdError.authOldRevision) { try old.read([1]) }
        #expect(throws: EtcdError.userEmpty) { try accounts.rights(of: Principal()).read([1]) }
    }

    @Test(
        arguments: [
            .authUserRevokeRole(.init(name: "u", role: "r0")), .authRoleDelete(.init(role: "r0")),
            .authRoleRevokePermission(.init(role: "r0", key: [1])),
            .authUserDelete(.init(name: "u")),
            .authRoleGrantPermission(
                .init(name: "r0", perm: Permission(permType: .write, key: [1]))
            ),
        ] as [InternalRaftRequest.Request]
    )
    func `a right that was used is lost at once`(change: InternalRaftRequest.Request) throws {
        var accounts = try Self.accounts([[Permission(permType: .read, key: [1])]])
        func read() throws {
            try accounts.rights(of: Principal(name: "u", revision: accounts.revision)).read([1])
        }
        try read()
        _ = try accounts.apply(change) { _ in [] }
        #expect(throws: EtcdError.permissionDenied) { try read() }
    }

    @Test func `large and small roles cover a range together, until one changes`() throws {
        func permission(_ key: UInt8) -> Permission {
            Permission(permType: .read, key: [key], rangeEnd: [key + 1])
        }
        let large = [1, 2].map { stride(from: $0, to: 120, by: 3).map(permission) }
        let small = stride(from: 3, to: 120, by: 3).map { [permission($0)] }
        var accounts = try Self.accounts(large + small)
        func read(_ key: UInt8, _ end: UInt8) throws(EtcdError) {
            try accounts.rights(of: Principal(name: "u", revision: accounts.revision))
                .read([key], [end])
        }
        try read(1, 120)
        #expect(throws: EtcdError.permissionDenied) { try read(1, 121) }
        let revocation = AuthRoleRevokePermissionRequest(role: "r0", key: [61], rangeEnd: [62])
        _ = try accounts.apply(.authRoleRevokePermission(revocation)) { _ in [] }
        try read(1, 61)
        try read(62, 120)
        #expect(throws: EtcdError.permissionDenied) { try read(1, 120) }
    }

    @Test func `a hash may be wrapped in lines, as Go reads it`() throws {
        var accounts = try Self.accounts([])
        let change = AuthUserChangePasswordRequest(name: "u", hashedPassword: "JDJh\r\nJDEw\n")
        _ = try accounts.apply(.authUserChangePassword(change)) { _ in [] }
        #expect(accounts.user("u")?.password == Array("$2a$10".utf8))
    }

    @Test func `two spellings of a letter are two names`() throws {
        var accounts = try Self.accounts([])
        let changes: [InternalRaftRequest.Request] = [
            .authUserAdd(.init(name: "\u{E9}")), .authUserAdd(.init(name: "e\u{301}")),
            .authUserGrantRole(.init(user: "\u{E9}", role: "root")),
        ]
        for change in changes { _ = try accounts.apply(change) { _ in [] } }
        try Self.rights(accounts, "\u{E9}").beRoot()
        #expect(throws: EtcdError.permissionDenied) {
            try Self.rights(accounts, "e\u{301}").beRoot()
        }
    }

    @Test func `a simple token lives while it is used, and ends with its user's password`() {
        var tokens = SimpleTokens(lifeTicks: 10)
        for (secret, user) in [("a", "u"), ("b", "u"), ("c", "v"), ("", "root")] {
            tokens.add(secret, of: user, at: 0)
        }
        #expect(tokens.use("a.7", at: 9) == "u" && tokens.use("c.7", at: 9) == "v")
        #expect(tokens.use("a.7", at: 18) == "u" && tokens.use("b.7", at: 18) == nil)
        #expect(tokens.use(".7", at: 1) == nil && tokens.use("a", at: 18) == nil)
        tokens.forget("u")
        #expect(tokens.use("a.7", at: 18) == nil && tokens.use("c.7", at: 18) == "v")
        #expect(tokens.mayCome("z.7", applied: 7) && !tokens.mayCome("z.7", applied: 8))
    }
}
