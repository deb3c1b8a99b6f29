import Basics
import Checkers
import Histories
import Testing

/// A history of the user "ann", one call after the other unless told otherwise.
private struct Story {
    var history = History()
    private var now: Int64 = 0

    init() { _ = self.history.member("n1") }

    mutating func change(
        _ action: AccessChange.Action,
        _ role: String = "r",
        _ use: KeyPermission.Use = .readwrite,
        keys: (String, String) = ("a", "c"),
        ending outcome: Outcome = .ok,
        error: String = "",
        taking length: Int64 = 1
    ) {
        let (key, end) = (self.history.symbols.intern(keys.0), self.history.symbols.intern(keys.1))
        let permission = KeyPermission(use, key: key, rangeEnd: end)
        self.now += 10
        let change = AccessChange(action, role: role, user: "ann", permission: permission)
        let id = self.history.invoke(process: 0, member: 0, label: 0, access: change, at: self.now)
        let error = self.history.label(error)
        self.history.complete(id, outcome: outcome, error: error, at: self.now + length)
    }

    mutating func give(
        _ role: String = "r",
        _ use: KeyPermission.Use = .readwrite,
        keys: (String, String) = ("a", "c")
    ) {
        for action in [AccessChange.Action.addRole, .grantPermission, .grantRole] {
            self.change(action, role, use, keys: keys)
        }
    }

    mutating func read(_ key: String, _ end: String? = nil) -> Transaction {
        let end = end.map { self.history.symbols.intern($0) }
        return Transaction(success: [
            .range(.init(key: self.history.symbols.intern(key), rangeEnd: end))
        ])
    }

    mutating func write(_ key: String, wantsPrevious: Bool = false) -> Transaction {
        let key = self.history.symbols.intern(key)
        return Transaction(success: [
            .put(key: key, value: key, lease: 0, wantsPrevious: wantsPrevious)
        ])
    }

    mutating func ask(
        _ request: (inout Story) -> Transaction,
        isAnswered: Bool,
        isSerializable: Bool = false
    ) {
        let transaction = request(&self)
        self.now += 10
        let id = self.history.invoke(
            process: 1,
            member: 0,
            label: 0,
            transaction: transaction,
            isSerializable: isSerializable,
            user: "ann",
            at: self.now
        )
        let error = self.history.label(isAnswered ? "" : "etcdserver: permission denied")
        self.history.complete(id, outcome: isAnswered ? .ok : .fail, error: error, at: self.now + 1)
    }

    /// What the checker would make of a request that came next.
    func judge(
        _ request: (inout Story) -> Transaction,
        isAnswered: Bool,
        isSerializable: Bool = false
    ) -> Violation? {
        var story = self
        story.ask(request, isAnswered: isAnswered, isSerializable: isSerializable)
        return RightsCheck.check(story.history, judgesSerializable: false).violations.first
    }

    var doubt: String { RightsCheck.check(self.history).undecided.first?.sentence ?? "" }

    enum Right { case stands, lacks, isInDoubt }

    func right(to request: (inout Story) -> Transaction = { $0.read("b") }) -> Right {
        let answered = self.judge(request, isAnswered: true)?.kind
        let refused = self.judge(request, isAnswered: false)?.kind
        #expect(answered == nil || refused == nil)
        return answered == .answeredWithoutRight
            ? .lacks : refused == .refusedDespiteRight ? .stands : .isInDoubt
    }
}

@Suite struct RightsCheckTests {
    @Test(arguments: [AccessChange.Action.revokeRole, .revokePermission, .deleteRole])
    func `a request after a revocation is named with it`(taking: AccessChange.Action) throws {
        var story = Story()
        #expect(story.right() == .lacks)
        story.give()
        let denial = try #require(story.judge({ $0.read("b") }, isAnswered: false))
        #expect(denial.sentence == "n1 denied a read although its user had permission.")
        #expect(denial.witness == [2, 3])
        story.change(taking)
        #expect(story.right() == .lacks)
        let answer = try #require(story.judge({ $0.write("b") }, isAnswered: true))
        #expect(answer.sentence == "n1 served a write although its user had lost the permission.")
        #expect(
            answer.detail.contains(#"ann had lost permission to write key "b" through operation 3"#)
        )
        #expect(answer.witness == [3, 4])
        #expect(story.judge({ $0.read("b") }, isAnswered: true, isSerializable: true) == nil)
    }

    @Test func `a change that runs beside a request, or failed, convicts nobody`() {
        var story = Story()
        story.give()
        story.change(.revokeRole, ending: .fail, error: "no leader")
        #expect(story.right() == .stands)
        // It returns in the very moment in which the request is called.
        story.change(.revokeRole, taking: 10)
        #expect(story.right() == .isInDoubt)
    }

    @Test func `a change of unknown outcome may happen until its role is gone`() {
        var story = Story()
        story.change(.addRole)
        story.change(.grantPermission)
        story.change(.grantRole, ending: .info)
        story.change(.revokeRole)
        #expect(story.right() == .isInDoubt)
        story.change(.deleteRole, ending: .info)
        #expect(story.right() == .isInDoubt)
        story.change(.deleteRole, ending: .fail, error: "etcdserver: role name not found")
        #expect(story.right() == .lacks)
        story.give("other")
        story.change(.revokeRole, "other", ending: .info)
        story.change(.grantRole, "other")
        #expect(story.right() == .isInDoubt)
    }

    @Test func `roles cover a range together, up to its end and no further`() {
        var story = Story()
        story.give("one", keys: ("a", "c"))
        story.give("two", keys: ("c", "e"))
        story.give("far", keys: ("x", "\0"))
        #expect(story.right { $0.read("b", "e") } == .stands)
        #expect(story.right { $0.read("y", "\0") } == .stands)
        #expect(story.right { $0.read("e") } == .lacks)
        #expect(story.right { $0.read("A", "b") } == .lacks)
        #expect(story.right { $0.read("b", "\0") } == .lacks)
        story.change(.deleteRole, "two")
        #expect(story.right { $0.read("b", "d") } == .lacks)
    }

    @Test func `a request needs what it compares, both branches, and to read what was there`() {
        var story = Story()
        story.give("r", .write)
        #expect(story.right { $0.write("b") } == .stands)
        #expect(story.right { $0.write("b", wantsPrevious: true) } == .lacks)
        let branches = story.right {
            Transaction(success: $0.write("b").success, failure: $0.read("b").success)
        }
        #expect(branches == .lacks)
        let guarded = story.right {
            let compared = Comparison(key: $0.history.symbols.intern("b"), target: .version)
            return Transaction(compares: [compared], success: $0.write("b").success)
        }
        #expect(guarded == .lacks)
        // A grant for the same keys replaces the earlier one.
        story.change(.grantPermission, "r", .read)
        #expect(story.right() == .stands && story.right { $0.write("b") } == .lacks)
    }

    @Test func `an old read needs a right that there has been`() {
        var story = Story()
        story.give(keys: ("x", "y"))
        let violation = story.judge({ $0.read("b") }, isAnswered: true, isSerializable: true)
        #expect(violation?.sentence.hasSuffix("although its user never had permission.") == true)
    }

    @Test func `a history shows nothing until a right that stands and one that lacks were tried`() {
        var story = Story()
        story.give()
        story.ask({ $0.read("z") }, isAnswered: false)
        #expect(
            story.doubt
                == "No request was served or denied while its user definitely had permission."
        )
        story.ask({ $0.read("b") }, isAnswered: true)
        #expect(RightsCheck.check(story.history).verdict == .valid)
    }

    @Test(arguments: [("root", "user or role root"), ("old", "The role old predates")])
    func `rights that the history does not tell of convict nobody`(role: String, doubt: String) {
        var story = Story()
        story.change(.addRole, role, ending: .fail, error: "role name already exists")
        story.change(.grantRole, role)
        #expect(story.right() == .isInDoubt && story.doubt.contains(doubt))
    }

    @Test func `thousands of overlapping permissions are given up`() {
        var story = Story()
        story.give()
        for number in 1_000..<2_000 { story.change(.grantPermission, keys: ("k\(number)", "z")) }
        #expect(story.doubt.hasPrefix("Too many permissions overlap"))
    }

    /// Changes overlap, and take effect at any moment that their outcome allows.
    @Test func `no order that the changes can have had is ever contradicted`() {
        var certain = 0
        for seed in UInt64(0)..<1_500 {
            var random = SeededRandom(seed: seed)
            var story = Story()
            story.give()
            var effects: [(time: Int64, action: AccessChange.Action)] = []
            for step in 4..<Int64(5 + random.below(6)) {
                let action = AccessChange.Action.allCases[random.below(6)]
                let (isKnown, length) = (random.chance(0.85), 1 + random.below(25))
                story.change(action, ending: isKnown ? .ok : .info, taking: Int64(length))
                effects.append((10 * step + Int64(random.below(isKnown ? length : 80)), action))
            }
            let asked = 10 * Int64(story.history.operations.count + 1)
            let isAllowed = Self.play(effects, until: asked, &story.history)
            let right = story.right()
            #expect(right != (isAllowed ? .lacks : .stands), "seed \(seed)")
            if right != .isInDoubt { certain += 1 }
        }
        #expect(certain > 300)
    }

    /// Whether the right stands at a time; changes that etcd would refuse are made to have failed.
    private static func play(
        _ effects: [(time: Int64, action: AccessChange.Action)],
        until asked: Int64,
        _ history: inout History
    ) -> Bool {
        var (exists, isHeld, isPermitted) = (true, true, true)
        var isAllowed: Bool?
        for (place, effect) in effects.enumerated().sorted(by: { $0.1.time < $1.1.time }) {
            if effect.time > asked, isAllowed == nil { isAllowed = isHeld && isPermitted }
            guard exists != (effect.action == .addRole) else {
                guard history.operations[3 + place].outcome == .ok else { continue }
                history.operations[3 + place].outcome = .fail
                history.operations[3 + place].error = history.label(
                    exists ? "role name already exists" : "role name not found"
                )
                continue
            }
            switch effect.action {
            case .addRole: exists = true
            case .deleteRole: (exists, isHeld, isPermitted) = (false, false, false)
            case .grantRole, .revokeRole: isHeld = effect.action == .grantRole
            case .grantPermission, .revokePermission:
                isPermitted = effect.action == .grantPermission
            }
        }
        return isAllowed ?? (isHeld && isPermitted)
    }
}
