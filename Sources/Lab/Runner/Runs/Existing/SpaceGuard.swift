import Basics
import Clusters
import EtcdAPI
import Histories
import Platform
import Reports
import Synchronization
import TerminalText
import WorkloadMessages

/// Stops the load on an existing cluster before it raises the NOSPACE alarm, which would block all clients' writes.
final class SpaceGuard: Sendable {
    /// An allowance for the key prefix and the metadata of a revision.
    static let recordBytes = 128
    private static let pollInterval = Duration.milliseconds(200)

    private let account: Mutex<SpaceAccount>
    private let isLoading = Atomic(false)
    /// The start of a `ternctl` command for the cluster.
    private let ternctl: String

    /// Throws if the cluster has no room for a run.
    init(_ cluster: ExistingCluster, _ settings: EndpointSettings, budget: Int?) throws {
        let entries = cluster.entries
        // Any member can raise the alarm, and the lab asks only the given endpoints.
        let asked = entries.map { $0.status?.header?.memberID }
        let seesAll =
            !cluster.members.isEmpty && cluster.members.allSatisfy { asked.contains($0.id) }
        self.account = Mutex(
            SpaceAccount(entries.map(\.status) + (seesAll ? [] : [nil]), budget: budget)
        )
        let endpoints = entries.map { "\($0.endpoint)" }.joined(separator: ",")
        self.ternctl = ShellWord.line(
            ["ternctl", "--endpoints", endpoints] + settings.credentialArguments
        )
        if let (reason, advice) = self.problem {
            throw ExistingCluster.Unusable(description: "\(reason); \(advice)", exitCode: 3)
        }
    }

    /// The line that announces the budget, if there is one.
    var announcement: [String] {
        self.account.withLock { $0.budget }.map {
            ["writes at most \(Figures.bytes($0)) (--write-budget)"]
        } ?? []
    }

    /// Counts a write of the load, or with `always` any write; false if it must not be sent.
    func admit(_ bytes: Int, always: Bool = false) -> Bool {
        guard bytes > 0, always || self.isLoading.load(ordering: .relaxed) else { return true }
        return self.account.withLock { $0.admit(bytes) }
    }

    func noteAlarm() { self.account.withLock { $0.noteAlarm() } }

    /// Runs the load, and ends it at a limit, which makes the run inconclusive.
    func watching(
        _ cluster: ExistingCluster,
        _ session: RunSession,
        load: () async throws -> Void
    ) async throws {
        self.isLoading.store(true, ordering: .relaxed)
        let polls = cluster.entries.filter { $0.status != nil }.map { entry in
            Task { await self.poll(cluster.connect(to: entry)) }
        }
        let stop = Task {
            while self.problem == nil { try await Task.sleep(for: .milliseconds(20)) }
            session.liveState.stopLoad()
        }
        defer {
            self.isLoading.store(false, ordering: .relaxed)
            stop.cancel()
            for poll in polls { poll.cancel() }
            if let (reason, advice) = self.problem {
                session.recorder.doubt(.environment, "The load stopped early, because \(reason).")
                for line in "load stopped: \(reason); \(advice)".split(separator: "\n") {
                    session.printer.say(String(line))
                }
            }
        }
        try await load()
    }

    private func poll(_ connection: LoadConnection) async {
        while (try? await Task.sleep(for: Self.pollInterval)) != nil {
            guard let status = try? await connection.status() else { continue }
            self.account.withLock { $0.take(status, at: MonotonicClock.now()) }
        }
        await connection.shutdown()
    }

    private var problem: (reason: String, advice: String)? {
        let (limit, revision) = self.account.withLock { ($0.limit, $0.revision) }
        switch limit {
        case nil: return nil
        case .budget(let bytes):
            return (
                "the run has used its write budget of \(Figures.bytes(bytes))",
                "raise it with --write-budget if the cluster's quota has room"
            )
        case .quota(let size, let quota):
            return (
                "more writes could fill the cluster's quota of \(Figures.bytes(quota)), of which \(Figures.bytes(size)) are used",
                "compact and defragment the cluster, or raise its quota; before etcd 3.6 the default quota is assumed, unless --write-budget is given"
            )
        case .alarm:
            let commands = [
                "compaction --physical \(revision > 0 ? "\(revision)" : "REVISION")",
                "defrag --cluster", "alarm disarm",
            ]
            return (
                "the cluster has a NOSPACE alarm and refuses all clients' writes",
                "these commands discard its old revisions and clear the alarm:"
                    + commands.map { "\n  \(self.ternctl) \($0)" }.joined()
            )
        }
    }
}

extension LoadRequest {
    /// An estimate of the bytes that it adds to the database.
    var storedBytes: Int {
        switch self {
        case .put(let put): put.key.count + put.value.count + SpaceGuard.recordBytes
        case .deleteRange: SpaceGuard.recordBytes
        case .txn(let txn):
            max(Self.storedBytes(of: txn.success), Self.storedBytes(of: txn.failure))
        case .range, .compact: 0
        }
    }

    private static func storedBytes(of steps: [RequestOp]) -> Int {
        steps.reduce(0) { sum, step in
            switch step.request {
            case .requestPut(let put): sum + Self.put(put).storedBytes
            case .requestDeleteRange(let range): sum + Self.deleteRange(range).storedBytes
            case .requestTxn(let txn): sum + Self.txn(txn).storedBytes
            case .requestRange, nil: sum
            }
        }
    }
}
