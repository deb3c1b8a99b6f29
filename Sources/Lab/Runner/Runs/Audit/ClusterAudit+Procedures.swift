import GRPCTransport
import ClusterModel
import Clusters
import EtcdAPI
import EtcdClient
import LabPlatform
import Launchers
import Supervision

/// Short procedures from etcd's manual, through every voter.
extension ClusterAudit {
    private static let silentKey = Array("tern/audit/silent".utf8)

    func checkProcedures() async {
        await self.require("watch-progress") { try await self.firstProblem(Self.watchProgress) }
        await self.checkPromotion()
    }

    /// A watch that has caught up answers a progress request, also if it never had an event.
    private static func watchProgress(
        _ member: ResolvedMember,
        _ client: EtcdClient
    ) async throws -> String? {
        let revision = try await ClusterAdmin.read(through: client)
        var request = WatchCreateRequest()
        (request.key, request.startRevision) = (Self.silentKey, revision)
        let stream = try await client.watch(request)
        let reading = Task {
            // A compaction may have overtaken the start revision, which ends the watch.
            while let response = try await stream.next(), response.header?.revision ?? 0 < revision,
                !response.canceled
            {}
        }
        let asking = Task {
            defer { reading.cancel() }
            for _ in 0..<10 {
                try? await stream.requestProgress()
                try await Task.sleep(for: .milliseconds(300))
            }
        }
        defer { asking.cancel() }
        if case .success = await reading.result { return nil }
        if !reading.isCancelled { try await reading.value }
        return "A watch on \(member.name) from the current revision answered no progress request."
    }

    /// Every voter must refuse to promote a learner that never started, and must give that reason.
    private func checkPromotion() async {
        // A promotion by mistake must not cost the quorum. The members dial the learner's port.
        guard self.voters.count >= 3,
            let reservation = try? PortReservation(count: 1, for: "learners"),
            let first = self.voters.first?.client,
            let learner = try? await first.memberAdd(
                MemberAddRequest(
                    peerURLs: ["http://127.0.0.1:\(reservation.ports.lowerBound)"],
                    isLearner: true
                )
            ).member?.id
        else { return }
        await self.require("promotion") {
            try await self.firstProblem { member, client in
                do throws(EtcdClientError) {
                    _ = try await client.memberPromote(
                        MemberPromoteRequest(id: learner),
                        timeout: .seconds(10)
                    )
                    return "\(member.name) promoted a learner that never started."
                } catch {
                    guard error.etcdError != .learnerNotReady else { return nil }
                    // The member has just served a read, so even its timeouts are wrong if they persist.
                    guard error.origin == .server else { throw error }
                    return
                        "\(member.name) answered the promotion of a learner that is not in sync with \"\(error.message)\"."
                }
            }
        }
        _ = try? await first.memberRemove(MemberRemoveRequest(id: learner))
        withExtendedLifetime(reservation) {}
    }
}
