import Launchers
import YAMLFiles
import ClusterModel
import EtcdAPI
import EtcdClient
import Faults

extension ClusterAdmin {
    func moveLeader(to member: ResolvedMember) async throws -> ProbeResult {
        var wasRequested = false
        let term = try await self.retry("make \(member.name) the leader") { () -> UInt64? in
            let status = try await self.clients.status(of: member)
            let id = status.header?.memberID ?? 0
            let (leader, client) = try await self.leader()
            guard leader.name != member.name else {
                return status.leader == id ? status.raftTerm : nil
            }
            // The former leader may still be the one that the observer saw last.
            guard status.leader != id else { return nil }
            wasRequested = true
            _ = try await client.moveLeader(MoveLeaderRequest(targetID: id), timeout: .seconds(3))
            return nil
        }
        guard wasRequested else { return .skipped(member.name, "already leads in term \(term)") }
        return .result(member.name, "leads in term \(term)")
    }

    /// Compacts, and confirms that the leader refuses a read below the revision.
    func compact(upTo wanted: Int64?) async throws -> ProbeResult {
        var request = CompactionRequest()
        request.physical = true
        request.revision = try await self.retry("get the revision") {
            guard let wanted else { return try await Self.read(through: self.leader().client) }
            return wanted
        }
        let revision = request.revision
        var attempts = 0
        return try await self.retry("compact to revision \(revision)") {
            let (leader, client) = try await self.leader()
            attempts += 1
            do throws(EtcdClientError) {
                _ = try await client.compact(request, timeout: self.limit)
            } catch {
                guard error.isCompacted else { throw error }
                // A run has sent the request itself, to have it in the history.
                if attempts == 1, !self.isOwnedByRun {
                    return .result(leader.name, "was already compacted to \(revision) or beyond")
                }
            }
            guard revision > 1 else { return .result(leader.name, "is compacted to revision 1") }
            do {
                try await Self.read(through: client, revision: revision - 1)
                return .result(leader.name, "still serves revision \(revision - 1)", passed: false)
            } catch let error as EtcdClientError where error.isCompacted {
                return .result(leader.name, "refuses reads below revision \(revision)")
            }
        }
    }

    func defragment(_ member: ResolvedMember) async throws -> ProbeResult {
        await self.roster.show("defragmenting \(member.name)")
        return try await self.retry("defragment \(member.name)") {
            try await self.requestDefragmentation(of: member)
        }
    }

    func requestDefragmentation(of member: ResolvedMember) async throws -> ProbeResult {
        // A read makes the client log in; without a token it would act as its certificate's name.
        try await Self.read(through: self.clients.client(of: member))
        let before = try await self.clients.status(of: member).dbSize
        _ = try await self.clients.client(of: member).defragment(timeout: self.copyLimit)
        let after = try await self.clients.status(of: member).dbSize
        return .result(
            member.name,
            "defragmented its backend from \(Quantity.text(ofBytes: Int(before))) to \(Quantity.text(ofBytes: Int(after)))"
        )
    }
}
