import EtcdAPI
import EtcdClient
import Faults
import GRPCTransport
import Histories
import LabEvents

/// Polls the endpoints of an existing cluster, and records its leaders and which endpoints answer.
///
/// A status counts for the member that sent it, so an endpoint may be a load balancer, and the leader
/// need not be behind any endpoint.
actor EndpointObserver {
    private let cluster: ExistingCluster
    private let session: RunSession
    private var names: [UInt64: String] = [:]
    private var tracker: LeaderTracker
    private var leader: (member: String, term: UInt64) = ("", 0)
    private var unreachable: Set<String> = []
    private var isStopping = false

    init(_ cluster: ExistingCluster, session: RunSession) {
        self.cluster = cluster
        self.session = session
        for member in cluster.members {
            self.names[member.id] = ExistingCluster.name(of: member.id, among: cluster.members)
        }
        self.tracker = LeaderTracker(members: self.names.values.sorted())
    }

    /// Ends `run` after one more poll of each endpoint, which sees an election that has just ended.
    func stop() { self.isStopping = true }

    /// Polls until `stop`.
    func run() async {
        let entries = self.cluster.entries.filter { $0.version != nil }
        let observed = entries.map(self.cluster.name(of:))
        for name in self.cluster.names where !observed.contains(name) {
            self.record(name, .unobserved)
        }
        await withDiscardingTaskGroup { group in
            for entry in entries { group.addTask { await self.poll(entry) } }
        }
    }

    private func poll(_ entry: ExistingCluster.Entry) async {
        let connection = self.cluster.connect(to: entry)
        let name = self.cluster.name(of: entry)
        var isLast = false
        while !isLast {
            try? await Task.sleep(for: .nanoseconds(LeaderTracker.pollInterval))
            isLast = self.isStopping
            do throws(EtcdClientError) {
                let status = try await connection.status()
                if self.unreachable.remove(name) != nil { self.record(name, .running) }
                let sender = await self.name(of: status.header?.memberID ?? 0, connection)
                let leader =
                    status.leader == 0 ? nil : await self.name(of: status.leader, connection)
                self.take(.status(leader: leader, term: status.raftTerm), from: sender)
            } catch {
                guard error.origin != .server else { continue }
                if self.unreachable.insert(name).inserted { self.record(name, .unreachable) }
                // A lost connection does not prove that the member is down; the others will tell.
                self.take(.silent, from: name)
            }
        }
        await connection.shutdown()
    }

    /// A member that joined during the run is looked up once.
    private func name(of id: UInt64, _ connection: LoadConnection) async -> String {
        if let name = self.names[id] { return name }
        var name = ExistingCluster.name(of: id, among: (try? await connection.members()) ?? [])
        if let known = self.names[id] { return known }
        if self.names.values.contains(name) { name = String(id, radix: 16) }
        self.names[id] = name
        self.tracker.follow(self.names.values.sorted())
        if !self.cluster.names.contains(name) { self.record(name, .unobserved) }
        return name
    }

    private func take(_ answer: LeaderTracker.Answer, from member: String) {
        self.tracker.take(answer, from: member)
        let leader = (member: self.tracker.leader ?? "", term: self.tracker.term)
        guard leader != self.leader else { return }
        self.leader = leader
        self.session.liveState.leads(leader.member, term: Int64(clamping: leader.term))
        self.session.recorder.record(
            LeaderEvent(member: leader.member, term: leader.term)
        )
    }

    private func record(_ member: String, _ state: MemberStateEvent.State) {
        self.session.recorder.record(MemberStateEvent(state, of: member))
    }
}
