import Histories
import Launchers
import Experiments
import LabPlatform
import TerminalText
import Workloads
import ClusterModel
import Clusters
import EtcdAPI
import EtcdClient
import NIOPosix
import Supervision

/// Adds and removes a learner that never starts, and checks the members' lists.
///
/// A list is requested after a linearizable read through its member, so it must show every acknowledged change.
struct MembershipClient {
    private let supervision: RunSupervision
    private var session: RunSession { self.supervision.session }
    /// The learners whose addition was acknowledged and whose removal was not yet requested.
    private var present: Set<UInt64> = []
    private var removed: Set<UInt64> = []
    private var reservation: PortReservation?

    init(_ supervision: RunSupervision) { self.supervision = supervision }

    /// Works through one voter after the other, until it is cancelled.
    func run() async -> MembershipClient {
        var client = self
        // The members dial the learner's URL, so nothing else may listen there.
        guard let reservation = try? PortReservation(count: 40, for: "learners") else {
            return client
        }
        client.reservation = reservation
        var turn = 0
        while (try? await Task.sleep(for: .milliseconds(200))) != nil {
            let voters = self.supervision.roster.access.cluster.voters
            turn += 1
            await client.visit(
                voters[turn % voters.count],
                changingPort: reservation.ports.lowerBound + turn % 40
            )
        }
        return client
    }

    /// Checks the list of every voter after the recovery.
    func finish() async {
        var client = self
        for member in self.supervision.roster.access.cluster.voters {
            if await !pollUntil(
                within: .seconds(10),
                { await client.visit(member, changingPort: nil) }
            ) {
                self.session.recorder.doubt(
                    .noFinalRead,
                    "The member list of \(member.name) could not be read."
                )
            }
        }
        guard self.session.experiment.workload.changesMembers == true else { return }
        if self.present.isEmpty, self.removed.isEmpty {
            self.session.recorder.doubt(
                .tooFewOperations,
                "No membership change of the workload succeeded."
            )
        }
        self.session.recorder.note(
            "the member lists were checked against \(Figures.quantity(self.removed.count, "removal")) of a learner"
        )
    }

    /// Checks a member's list and, with a port, makes the next change; false if there was no list.
    @discardableResult
    private mutating func visit(_ member: ResolvedMember, changingPort port: Int?) async -> Bool {
        let access = self.supervision.roster.access
        let store = access.client(of: member, group: .singletonMultiThreadedEventLoopGroup)
        defer { Task { await store.shutdown() } }
        // etcd 3.4 ignores the flag, and may serve an older list if it restarts after the read.
        let process = try? await self.supervision.client.status()[member.name]?.process.pid
        guard (try? await ClusterAdmin.read(through: store)) != nil,
            let listed = try? await store.memberList(MemberListRequest(linearizable: true)).members
        else { return false }
        if let problem = self.problem(in: listed, of: access.cluster),
            self.session.liveState.snapshot.finding == nil,
            (try? await self.supervision.client.status()[member.name]?.process.pid) == process
        {
            let finding = Violation(
                .memberList,
                sentence: "The member list of \(member.name) is wrong.",
                detail: "After a linearizable read, it \(problem)."
            )
            self.session.recorder.record(finding)
            self.session.liveState.violated(finding)
        }
        guard let port else { return true }
        if let learner = listed.first(where: \.isLearner) {
            self.present.remove(learner.id)
            if (try? await store.memberRemove(MemberRemoveRequest(id: learner.id))) != nil {
                self.removed.insert(learner.id)
            }
        } else if let added = try? await store.memberAdd(
            MemberAddRequest(peerURLs: ["http://127.0.0.1:\(port)"], isLearner: true)
        ).member {
            self.present.insert(added.id)
        }
        return true
    }

    private func problem(in listed: [Member], of cluster: ResolvedCluster) -> String? {
        let hasOwnLearners = self.session.experiment.workload.changesMembers == true
        let urls = cluster.members.map { "\($0.advertisePeerURL)" }
        let real = listed.filter {
            !hasOwnLearners || !$0.isLearner || $0.peerURLs.contains(where: urls.contains)
        }
        let ids = listed.map(\.id)
        if let id = self.present.subtracting(ids).min() {
            return "lacks \(String(id, radix: 16)), whose addition was acknowledged"
        }
        if let id = self.removed.intersection(ids).min() {
            return "shows \(String(id, radix: 16)), whose removal was acknowledged"
        }
        return cluster.mismatch(in: real)
    }
}
