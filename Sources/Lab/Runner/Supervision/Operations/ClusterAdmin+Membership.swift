import Launchers
import Chaos
import ClusterModel
import Clusters
import EtcdAPI
import EtcdClient
import Faults
import Platform

extension ClusterAdmin {
    /// Registers a member that is already in the roster, and starts it.
    func add(_ member: ResolvedMember) async throws -> ProbeResult {
        await self.injector.claim(member.name, for: self.faultID)
        do {
            try await self.installer(of: member)?.unmark(member)
            if await self.awaitedEntry(of: member) == nil {
                await self.startIfNeededForQuorum(member)
                _ = try await self.register(member)
            }
        } catch {
            // While the outcome is unknown it stays in the roster, from which `remove` can take it.
            if case .some(nil) = await self.entryIfKnown(of: member) {
                try await self.roster.update {
                    $0.changeMembers { $0.removeAll { $0.name == member.name } }
                }
            }
            throw error
        }
        let status = try await self.startAndCatchUp(member)
        let role = member.isLearner == true ? "learner" : "voter"
        return .result(
            member.name,
            "joined as a \(role) and caught up to index \(status.raftAppliedIndex)"
        )
    }

    func promote(_ member: ResolvedMember) async throws -> ProbeResult {
        try await self.retry("promote \(member.name)") { () -> Void? in
            guard let entry = try await self.entry(of: member) else {
                throw ControlError("cannot promote \(member.name): the cluster does not list it")
            }
            guard entry.isLearner else { return () }
            _ = try await self.leader().client
                .memberPromote(MemberPromoteRequest(id: entry.id), timeout: .seconds(5))
            return nil
        }
        try await self.roster.update { $0.change(member.name) { $0.isLearner = nil } }
        _ = try await self.retry("read through \(member.name)") {
            try await Self.read(through: self.clients.client(of: member))
        }
        return .result(member.name, "is listed as a voter and serves linearizable reads")
    }

    /// Registers the peer URL that the cluster file has changed; any other again, which must change nothing.
    func update(_ member: ResolvedMember) async throws -> ProbeResult {
        func current() async throws -> Member {
            try await self.retry("find \(member.name) in the member list") {
                try await self.entry(of: member)
            }
        }
        let before = try await current()
        let urls = member.formerPeerURL == nil ? before.peerURLs : ["\(member.advertisePeerURL)"]
        _ = try await self.retry("update \(member.name)") {
            try await self.leader().client.memberUpdate(
                MemberUpdateRequest(id: before.id, peerURLs: urls),
                timeout: .seconds(5)
            )
        }
        guard member.formerPeerURL == nil else {
            try await self.roster.update { $0.change(member.name) { $0.formerPeerURL = nil } }
            return .result(member.name, "is listed with \(member.advertisePeerURL)")
        }
        let after = try await current()
        guard after.isLearner == before.isLearner else {
            let role = after.isLearner ? "learner" : "voter"
            return .result(member.name, "became a \(role) by the update", passed: false)
        }
        let isSame = after.id == before.id && after.peerURLs == before.peerURLs
        return .result(
            member.name,
            isSame ? "is listed as before" : "has another ID or peer URL",
            passed: isSame
        )
    }

    func remove(_ member: ResolvedMember) async throws -> ProbeResult {
        try await self.unregister(member)
        return .result(member.name, "is no longer listed, and \(try await self.retire(member))")
    }

    /// Ends a removed member, takes it out of the roster, and returns a clause about its data.
    func retire(_ member: ResolvedMember) async throws -> String {
        let remains: String
        if await self.isOnLostHost(member.name) {
            remains =
                "its unit and data remain on \(member.host), which cannot be reached;"
                + " run tern up \(self.clients.access.cluster.name) if it returns"
        } else {
            try await self.destroy(member.name)
            remains = "its data is " + (try await self.wipe(member).map { "in \($0)" } ?? "deleted")
        }
        try await self.roster.update {
            $0.changeMembers { $0.removeAll { $0.name == member.name } }
        }
        return remains
    }

    func isOnLostHost(_ name: String) async -> Bool {
        (try? await self.host.snapshot(of: name))?.hostProblem != nil
    }

    /// Replaces a member; an ID other than `formerID` shows that only its start is left to do.
    func replace(_ member: ResolvedMember, formerID: UInt64?) async throws -> ProbeResult {
        if let entry = await self.awaitedEntry(of: member) {
            // An entry without a name is that of a member that has never started.
            if entry.name.isEmpty { try await self.installer(of: member)?.unmark(member) }
            _ = try await self.startAndCatchUp(member)
        }
        await self.startIfNeededForQuorum(member)
        let current = try await self.listedID(of: member)
        var aside: String?
        if current == nil || current == formerID {
            try await self.unregister(member)
            aside = try await self.reset(member)
        }
        let id = try await self.register(member)
        let status = try await self.startAndCatchUp(member)
        return .result(
            member.name,
            "was replaced, has the new ID \(String(id, radix: 16)) and caught up to index \(status.raftAppliedIndex)"
                + (aside.map { "; its old data is in \($0)" } ?? ""),
            passed: id != formerID && status.header?.memberID == id
        )
    }

    /// Ends a removed member, and prepares it to join without data; returns the place of its data if that is kept.
    func reset(_ member: ResolvedMember) async throws -> String? {
        try await self.destroy(member.name)
        try await self.roster.update {
            $0.change(member.name) { ($0.joins, $0.formerPeerURL) = (true, nil) }
        }
        // Without data, it needs the current list of members.
        try await self.roster.writeWaitingUnits()
        // A verdict needs the moment of a repeated replacement too, which changes no record.
        if member.joins == true {
            let cluster = await self.roster.cluster.established
            self.roster.announce(.roster(cluster, time: MonotonicClock.now()))
        }
        return try await self.wipe(member)
    }

    /// A member's ID in the cluster; nil when the cluster does not list it.
    func listedID(of member: ResolvedMember) async throws -> UInt64? {
        try await self.retry("list the members") { .some(try await self.entry(of: member)?.id) }
    }

    /// The leader's entry for a member.
    private func entry(of member: ResolvedMember) async throws -> Member? {
        try await self.entry(of: member, at: self.leader().client)
    }

    private func entry(of member: ResolvedMember, at client: EtcdClient) async throws -> Member? {
        try await client.memberList(timeout: .seconds(2)).members.first { $0.describes(member) }
    }

    /// A member's entry if it is listed as one of two voters, so that there is no leader until it starts.
    private func awaitedEntry(of member: ResolvedMember) async -> Member? {
        let voters = await self.roster.cluster.voters
        guard voters.count == 2, let other = voters.first(where: { $0.name != member.name }) else {
            return nil
        }
        return try? await self.retry("list the members", within: .seconds(5)) {
            .some(try await self.entry(of: member, at: self.clients.client(of: other))) as Member??
        }
    }

    /// Starts the second of two voters while there is no leader.
    ///
    /// After a restart, the first answers no client until it has a quorum, so the member list is unknown.
    /// A member that turns out not to be listed only exits.
    private func startIfNeededForQuorum(_ member: ResolvedMember) async {
        guard await self.roster.cluster.voters.count == 2, member.isLearner != true,
            (try? await self.leader()) == nil
        else { return }
        try? await self.injector.start(member.name)
    }

    private func entryIfKnown(of member: ResolvedMember) async -> Member?? {
        do { return .some(try await self.entry(of: member)) } catch { return nil }
    }

    /// Adds a member to the cluster unless it is listed, and returns its ID.
    func register(_ member: ResolvedMember) async throws -> UInt64 {
        try await self.roster.update { $0.change(member.name) { $0.isUnlisted = nil } }
        var request = MemberAddRequest()
        request.peerURLs = ["\(member.advertisePeerURL)"]
        request.isLearner = member.isLearner ?? false
        return try await self.retry("add \(member.name)") {
            if let entry = try await self.entry(of: member) { return entry.id }
            return try await self.leader().client.memberAdd(request, timeout: .seconds(5)).member?
                .id
        }
    }

    /// Removes a member from the cluster if it is listed.
    private func unregister(_ member: ResolvedMember) async throws {
        await self.injector.claim(member.name, for: self.faultID)
        try await self.retry("remove \(member.name)") { () -> Void? in
            guard let entry = try await self.entry(of: member) else { return () }
            _ = try await self.leader().client
                .memberRemove(MemberRemoveRequest(id: entry.id), timeout: .seconds(5))
            return nil
        }
    }

    /// Ends a member whose data is about to be discarded, without waiting for a graceful shutdown.
    func destroy(_ name: String) async throws {
        // It may have exited by itself.
        try? await self.host.kill(name, signal: 9, hold: true)
        try await self.host.stop(name)
    }
}
