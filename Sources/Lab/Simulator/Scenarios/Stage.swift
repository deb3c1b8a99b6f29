import Faults
import Histories
import Raft
import ReplicaCore
import Workloads

/// A simulated cluster in the hands of a scenario.
///
/// Client `n` speaks to node `n`. Nothing goes wrong but what the scenario does.
final class Stage {
    let world: World
    private var cuts: [(from: Int, to: Int)] = []
    static let second: Int64 = 1_000_000_000

    /// Founds a cluster with a client at each node.
    ///
    /// - Parameters:
    ///   - habits: What each client does of itself; how many there are is how many nodes there are.
    ///   - seed: Determines the rest.
    ///   - change: Sets what the scenario needs otherwise.
    init(
        _ habits: [ScriptedWorkload.Habit],
        seed: UInt64,
        _ change: (inout SwarmOptions) -> Void = { _ in }
    ) {
        var options = SwarmOptions(calm: seed)
        options.voters = habits.count
        options.clients = habits.count
        options.rate = 20 * habits.count
        options.operations = 0
        options.faultPhase = 20 * Self.second
        change(&options)
        self.world = World(options)
        self.world.workload = ScriptedWorkload(habits)
    }

    func run(for time: Int64) { self.world.run(for: time) }

    /// Waits until a member leads and has told so, and returns its node.
    func waitForLeader(besides other: Int? = nil) -> Int {
        for _ in 0..<300 {
            if let leader = self.world.leader, leader != other,
                self.world.nodes[leader].core?.appliedIndex ?? 0 > 3
            {
                return leader
            }
            self.run(for: Self.second / 10)
        }
        self.world.fail(.election, "the scenario timed out waiting for a leader")
        return 0
    }

    @discardableResult
    func have(_ client: Int, _ act: ScriptedWorkload.Act) -> WorkloadResult {
        let before = self.script { $0.results[client].count }
        self.script { $0.told[client].append(act) }
        for _ in 0..<300 where self.script({ $0.results[client].count }) == before {
            self.run(for: Self.second / 20)
        }
        return self.script { script in
            let results = script.results[client]
            return results.count > before ? results[before] : .unknown
        }
    }

    func setHabit(_ client: Int, _ habit: ScriptedWorkload.Habit) {
        self.script { $0.habits[client] = habit }
    }

    /// Asks a node something that is no part of the history, and waits a little.
    func ask(
        _ node: Int,
        _ request: ReplicaRequest,
        _ adminOperation: AdminOperationKind,
        timeout: Int64 = Stage.second
    ) {
        self.world.call(
            .adminOperation(adminOperation),
            node,
            .other(request, adminOperation.shape),
            -1,
            timeout: timeout
        )
        self.run(for: Self.second / 10)
    }

    /// Waits until the last entries of a node's log are so many changes of membership, for a second.
    func waitForChanges(_ count: Int, at node: Int) {
        let end = self.world.now + Self.second
        while self.world.now < end, let core = self.world.nodes[node].core {
            var entries: [Entry] = []
            let last = core.stableIndex + 1
            core.copyLog(max(core.firstIndex, last - UInt64(count))..<last, to: &entries)
            if entries.count(where: { $0.changesConfiguration }) == count { return }
            self.run(for: 50_000)
        }
    }

    /// Runs until a condition holds; the run fails if that takes five seconds.
    func wait(for subject: String, until condition: () -> Bool) {
        let end = self.world.now + 5 * Self.second
        while !condition() {
            guard self.world.now < end else {
                return self.world.fail(.progress, "the scenario timed out waiting for \(subject)")
            }
            self.run(for: 50_000)
        }
    }

    /// Starts a node now, without the random crash that may follow a start.
    func start(_ node: Node) {
        while node.state == .down, self.world.violation == nil {
            self.world.start(node.index, node.life)
        }
        node.fuse = .max
    }

    /// Cuts the links between a node and others, which may join later.
    func partition(_ node: Node, from others: [Int]) {
        let links = others.flatMap { [(from: node.index, to: $0), (from: $0, to: node.index)] }
        for (from, to) in links { self.world.cut(from, to) }
        self.cuts += links
    }

    func healPartitions() {
        for (from, to) in self.cuts { self.world.healLink(from, to) }
        self.cuts = []
    }

    /// Cuts the power of every node, and has them start again.
    func blackOut() {
        for node in self.world.nodes { self.world.kill(node, cutsPower: true) }
    }

    func revision(_ result: WorkloadResult) -> Int64? {
        guard case .answered(let answer) = result else { return nil }
        return answer.revision
    }

    /// Whether an answer says that there is no such key.
    func isEmpty(_ result: WorkloadResult) -> Bool {
        guard case .answered(let answer) = result else { return false }
        return answer.results.allSatisfy(\.keyValues.isEmpty)
    }

    /// Runs to the end, through the liveness phases and all checks.
    func end() -> SimulationResult {
        self.world.run()
        return SimulationResult(of: self.world, traceLines: 40)
    }

    @discardableResult
    private func script<Result>(_ body: (inout ScriptedWorkload) -> Result) -> Result {
        guard var script = self.world.workload as? ScriptedWorkload else {
            preconditionFailure("a scenario's workload is a script")
        }
        let result = body(&script)
        self.world.workload = script
        return result
    }
}
