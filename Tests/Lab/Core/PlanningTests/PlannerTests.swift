import Basics
import Planning
import TestSupport
import Testing

@Suite struct PlannerTests {
    private func restarted(by user: ModelOperator) -> [String] {
        user.steps.compactMap { if case .restart(let step) = $0 { step.member } else { nil } }
    }

    @Test func `a replacement waits for the start of the stopped voters`() {
        var cluster = ObservedCluster(["n1", "n2", "n3"].map { ObservedCluster.Member($0) })
        cluster.change(["n1"]) { ($0.process, $0.service, $0.lacksData) = (.absent, .down, true) }
        let replacement = ClusterGoal.changeMembers(.replace("n1"), isForced: false)
        #expect(Remedy.forLoss(in: cluster)?.goals == [replacement])
        cluster.change(["n3"]) { ($0.process, $0.service) = (.absent, .down) }
        #expect(Remedy.forLoss(in: cluster)?.goals == [.start(["n3"]), replacement])
    }

    @Test func `random commands and accidents break no rule, and the advice repairs the cluster`() {
        let count: UInt64 = TestMachine.isThorough ? 100_000 : 5_000
        #expect(ModelOperator.firstViolation(inSequences: 1...count) == nil)
    }

    @Test func `a rolling restart takes a member that is down first, and causes one election`()
        throws
    {
        var user = ModelOperator(ModelCluster(size: 3))
        user.cluster.change("n3") { $0.isRunning = false }
        #expect(try user.run(.restart(["n1", "n2", "n3"], .never)) == nil)
        #expect(self.restarted(by: user) == ["n3", "n2", "n1"])
        #expect(user.cluster.elections == 2)
    }

    @Test func `members that serve from deleted files are no copy of the data`() {
        var cluster = ModelCluster(size: 3).observation
        cluster.change(["n2", "n3"]) { $0.lacksData = true }
        func decision(_ change: MembershipChange) -> Decision {
            Planner.next(towards: .changeMembers(change, isForced: false), in: cluster, after: [])
        }
        #expect(decision(.remove("n1")).refusal?.reason == .loss)
        #expect(decision(.replace("n1")).refusal?.reason == .loss)
        #expect(
            Remedy.forLoss(in: cluster) == Remedy([.changeMembers(.replace("n2"), isForced: false)])
        )
        #expect(decision(.replace("n2")) == .perform(.changeMembers(.replace("n2"))))
    }

    @Test func `only a member that may serve again is worth a wait`() {
        var cluster = ModelCluster(size: 3)
        func decision() -> Decision {
            Planner.next(
                towards: .stop(["n2"], hasConsent: false),
                in: cluster.observation,
                after: []
            )
        }
        #expect(decision() == .perform(.stop(["n2"])))
        cluster.change("n3") { $0.isHidden = true }
        let waiting = decision()
        cluster.change("n3") { $0.isRunning = false }
        #expect(waiting == .wait(otherwise: decision()))
        #expect(decision().refusal?.reason == .needsConsent(["n2"]))
        #expect(decision().refusal?.remedy?.goals == [.stop(["n2"], hasConsent: true)])
    }

    @Test(arguments: [
        (ClusterGoal.Downtime.never, [String](), PlanRefusal.Reason?.none),
        (.afterConsent, [], .needsConsent(["n2", "n1"])), (.ifUnavoidable, ["n2", "n1"], nil),
    ])
    func `the goal decides about a member of two`(
        downtime: ClusterGoal.Downtime,
        expected: [String],
        refusal: PlanRefusal.Reason?
    ) throws {
        var user = ModelOperator(ModelCluster(size: 2))
        #expect(try user.run(.restart(["n1", "n2"], downtime))?.reason == refusal)
        #expect(self.restarted(by: user) == expected)
    }

    @Test func `a member that hangs in its start with old settings restarts before the wait`() {
        var cluster = ModelCluster(size: 3).observation
        cluster.change(["n3"]) {
            ($0.process, $0.service, $0.settings) = (.starting, .down, .outdated)
        }
        let goal = ClusterGoal.startAll(includingStopped: true)
        guard case .perform(let first) = Planner.next(towards: goal, in: cluster, after: []),
            case .restart(let restart) = first
        else {
            Issue.record("n3 is not restarted")
            return
        }
        #expect(restart.member == "n3")
        #expect(
            Planner.next(towards: goal, in: cluster, after: [first])
                == .perform(.start(["n1", "n2", "n3"], awaitsService: true))
        )
    }

    @Test func `members that find no leader can be restarted`() throws {
        var user = ModelOperator(ModelCluster(size: 3))
        for name in ["n1", "n2", "n3"] { user.cluster.change(name) { $0.isIsolated = true } }
        #expect(try user.run(.restart(["n1", "n2", "n3"], .never)) == nil)
        #expect(self.restarted(by: user) == ["n1", "n2", "n3"])
    }

    @Test func `a plan has the steps that a command takes`() throws {
        for seed in 1...UInt64(2_000) {
            var random = SeededRandom(seed: seed)
            var cluster = ModelCluster(size: 3 + random.below(3))
            for member in cluster.members where random.chance(0.3) {
                cluster.change(member.name) { $0.isRunning = false }
            }
            let names = cluster.members.map(\.name).filter { _ in random.chance(0.7) }
            let plan = Plan(towards: [.restart(names, .afterConsent)], from: cluster.observation)
            var user = ModelOperator(cluster)
            #expect(
                try user.run(.restart(names, .afterConsent))?.reason == plan.refusal?.reason,
                "seed \(seed)"
            )
            let planned = plan.steps.compactMap {
                if case .restart(let step) = $0 { step.member } else { nil }
            }
            // Nobody knows which member will win an election.
            #expect(
                cluster.hasQuorum
                    ? self.restarted(by: user) == planned
                    : Set(self.restarted(by: user)) == Set(planned),
                "seed \(seed)"
            )
        }
    }

    @Test func `one member grows through a learner`() {
        var cluster = ModelCluster(size: 1).observation
        func refusal(of change: MembershipChange) -> PlanRefusal? {
            Plan(towards: [.changeMembers(change, isForced: false)], from: cluster).refusal
        }
        #expect(refusal(of: .add("n2", isLearner: false)) != nil)
        #expect(refusal(of: .add("n2", isLearner: true)) == nil)
        cluster.members.append(.init("n2", role: .nonVoter))
        #expect(refusal(of: .promote("n2")) == nil)
        cluster.change(["n2"]) { $0.service = .down }
        #expect(refusal(of: .promote("n2")) != nil)
    }

    @Test func `a system whose quorum is unknown needs all its other members`() {
        var cluster = ModelCluster(size: 5).observation
        cluster.change(["n5"]) { ($0.process, $0.service) = (.absent, .down) }
        #expect(cluster.shortfall(without: ["n2"]) == nil)
        cluster.needsOnlyMajority = false
        #expect(cluster.shortfall(without: ["n2"])?.absent == ["n5"])
        #expect(cluster.shortfall(without: ["n5"]) == nil)
    }

    @Test func `a rolling restart of a pair waits for its other member`() {
        var cluster = ModelCluster(size: 2).observation
        cluster.needsOnlyMajority = false
        cluster.change(["n2"]) { $0.service = .unknown }
        let decision = Planner.next(
            towards: .restart(["n1"], .afterConsent),
            in: cluster,
            after: []
        )
        #expect(decision != decision.withoutWaiting)
    }

    @Test func `a plan does not count on a restart to end a partition`() {
        var cluster = ModelCluster(size: 3)
        cluster.change("n3") { $0.isIsolated = true }
        let goal = ClusterGoal.restart(["n1", "n2", "n3"], .afterConsent)
        #expect(Plan(towards: [goal], from: cluster.observation).refusal != nil)
    }

    @Test func `a leader beside a voter that never started cannot remove it`() {
        var cluster = ModelCluster(size: 1).observation
        cluster.unrecordedVoters = [.down]
        #expect(!cluster.canRemoveUnrecordedVoters)
        cluster.unrecordedVoters = [.unknown]
        #expect(cluster.canRemoveUnrecordedVoters)
    }

    @Test(arguments: [RestoreSource.backup, .allMembers, .survivors(["n1"])])
    func `no restore leaves a quorum of voters that were added by hand`(source: RestoreSource) {
        var cluster = ModelCluster(size: 1).observation
        func refusal(isForced: Bool) -> PlanRefusal.Reason? {
            Plan(towards: [.restore(source, isForced: isForced)], from: cluster).refusal?.reason
        }
        cluster.unrecordedVoters = [.unknown, .unknown]
        #expect(refusal(isForced: false) == .unrecordedQuorum)
        #expect(refusal(isForced: true) == nil)
        cluster.unrecordedVoters = [.unknown, .down]
        #expect(refusal(isForced: false) != .unrecordedQuorum)
    }

    @Test func `the remedy has all survivors, and first the one with the longest log`() {
        var cluster = ModelCluster(size: 5).observation
        cluster.change(["n1", "n2", "n3"]) { ($0.lacksData, $0.service) = (true, .down) }
        for names in [["n4", "n5"], ["n5", "n4"]] {
            cluster.change([names[0]]) { $0.logIndex = 9 }
            cluster.change([names[1]]) { $0.logIndex = 0 }
            #expect(
                Remedy.forLoss(in: cluster)
                    == Remedy([.restore(.survivors(names), isForced: false)])
            )
        }
    }

    @Test(arguments: [false, true])
    func `a stale survivor is refused, and the remedy is the newest`(areHostsLost: Bool) {
        var cluster = ModelCluster(size: 5).observation
        cluster.change(["n1", "n2", "n3"]) {
            ($0.lacksData, $0.isHostReachable) = (!areHostsLost, !areHostsLost)
            $0.service = areHostsLost ? .unknown : .down
        }
        cluster.change(["n4", "n5"]) { $0.service = .leaderless }
        func refusal(_ name: String, isForced: Bool = false) -> PlanRefusal? {
            Plan(towards: [.restore(.survivors([name]), isForced: isForced)], from: cluster).refusal
        }
        #expect(refusal("n4")?.reason == .newerLog(member: "n5", ends: nil))
        // The longer log is not the newer one.
        cluster.change(["n4"]) { $0.lastEntry = .init(term: 2, index: 9) }
        cluster.change(["n5"]) { $0.lastEntry = .init(term: 3, index: 8) }
        let ends = ObservedCluster.LogPosition(term: 2, index: 9)..<(.init(term: 3, index: 8))
        #expect(refusal("n4")?.reason == .newerLog(member: "n5", ends: ends))
        let newest = ClusterGoal.restore(.survivors(["n5"]), isForced: areHostsLost)
        #expect(refusal("n4")?.remedy?.goals == [newest])
        #expect(refusal("n5", isForced: areHostsLost) == nil)
        #expect(refusal("n4", isForced: true) == nil)
    }

    private func refusal(toKeep name: String, in cluster: ObservedCluster) -> PlanRefusal? {
        Plan(towards: [.restore(.survivors([name]), isForced: false)], from: cluster).refusal
    }

    @Test func `a restart without consent is no remedy for an upgrade`() {
        var cluster = ModelCluster(size: 2).observation
        let goal = ClusterGoal.restart(["n1", "n2"], .afterConsent)
        let refusal = Plan(towards: [goal], from: cluster).refusal
        #expect(refusal?.remedy != nil && refusal?.harmlessRemedy == nil)
        cluster = ModelCluster(size: 3).observation
        cluster.change(["n3"]) { ($0.process, $0.service) = (.absent, .down) }
        let remedy = Plan(towards: [goal], from: cluster).refusal?.harmlessRemedy
        #expect(remedy?.goals == [.startAll(includingStopped: true)])
    }

    @Test func `beside voters that were added by hand, the remedy keeps the newest log`() {
        var cluster = ModelCluster(size: 2).observation
        cluster.unrecordedVoters = [.unknown, .unknown, .unknown]
        func remedy(_ names: [String]) -> Remedy {
            Remedy([.restore(.survivors(names), isForced: true)], after: .stopUnrecordedVoters)
        }
        cluster.change(["n1"]) { $0.logIndex = 99 }
        #expect(self.refusal(toKeep: "n1", in: cluster)?.remedy == remedy(["n1", "n2"]))
        cluster.change(["n1"]) { $0.lastEntry = .init(term: 2, index: 99) }
        cluster.change(["n2"]) { $0.lastEntry = .init(term: 3, index: 8) }
        #expect(self.refusal(toKeep: "n1", in: cluster)?.remedy == remedy(["n2"]))
    }

    @Test(arguments: ["n1", "n2", "n3"])
    func `beside a damaged log, the remedy forces the newest intact one`(name: String) {
        var cluster = ModelCluster(size: 3).observation
        cluster.change(["n1", "n2", "n3"]) { ($0.process, $0.service) = (.absent, .down) }
        cluster.change(["n1"]) { $0.lastEntry = .init(term: 2, index: 8) }
        cluster.change(["n2"]) { $0.logDamage = "bad checksum" }
        cluster.change(["n3"]) { $0.lastEntry = .init(term: 2, index: 9) }
        let refusal = self.refusal(toKeep: name, in: cluster)
        #expect(refusal?.remedy?.goals == [.restore(.survivors(["n3"]), isForced: true)])
        let member = ["n1": "n3", "n2": "n1", "n3": "n2"][name] ?? ""
        let ends = ObservedCluster.LogPosition(term: 2, index: 8)..<(.init(term: 2, index: 9))
        let reason = PlanRefusal.Reason.newerLog(
            member: member,
            ends: name == "n1" ? ends : nil,
            damage: ["n2": "bad checksum"]
        )
        #expect(refusal?.reason == reason)
        cluster.change(["n1", "n3"]) { ($0.lastEntry, $0.logDamage) = (nil, "bad checksum") }
        let last = self.refusal(toKeep: name, in: cluster)?.remedy
        #expect(last?.goals == [.restore(.backup, isForced: false)])
    }

    @Test func `a survivor that is down beside a quorum should be started`() {
        var cluster = ModelCluster(size: 3).observation
        #expect(self.refusal(toKeep: "n3", in: cluster)?.remedy == nil)
        cluster.change(["n3"]) { ($0.process, $0.service) = (.absent, .down) }
        let refusal = self.refusal(toKeep: "n3", in: cluster)
        #expect(refusal?.reason == .newerWrites)
        #expect(refusal?.harmlessRemedy?.goals == [.startAll(includingStopped: true)])
    }

    @Test func `after a loss beside a voter that was added by hand, all members start first`() {
        var cluster = ModelCluster(size: 4).observation
        cluster.unrecordedVoters = [.down]
        cluster.change(["n1", "n2"]) { ($0.process, $0.service) = (.absent, .down) }
        cluster.change(["n1"]) { $0.lacksData = true }
        #expect(Remedy.forLoss(in: cluster)?.goals == [.startAll(includingStopped: true)])
    }

    @Test func `an unchecked restart keeps its order, and needs no quorum`() throws {
        var user = ModelOperator(ModelCluster(size: 3))
        user.cluster.change("n3") { $0.isRunning = false }
        #expect(try user.run(.restartUnchecked(["n1", "n3", "n2"])) == nil)
        #expect(self.restarted(by: user) == ["n1", "n3", "n2"])
    }

    @Test func `new peer URLs need a rebuild only if no order keeps the quorum`() {
        var cluster = ModelCluster(size: 3).observation
        func goal(_ names: [String], changesScheme: Bool = false) -> ClusterGoal? {
            .movingPeers(names, changesScheme: changesScheme, in: cluster)
        }
        let rebuild = ClusterGoal.restore(.allMembers, isForced: false)
        #expect(goal(["n1"]) == .restart(["n1"], .ifUnavoidable))
        #expect(goal(["n1"], changesScheme: true) == rebuild)
        cluster.change(["n3"]) { ($0.process, $0.service) = (.absent, .down) }
        #expect(goal(["n1"]) == rebuild)
        #expect(goal(["n1", "n3"]) == .restart(["n1", "n3"], .ifUnavoidable))
        cluster.change(["n1", "n2"]) { $0.service = .unknown }
        #expect(goal(["n1"]) == nil)
    }
}
