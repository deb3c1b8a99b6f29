import Launchers
import Basics
import ClusterModel
import Clusters
import EtcdAPI
import EtcdClient
import Faults
import GRPCTransport
import LabPlatform
import NIOPosix
import Platform
import Synchronization

/// Waits until members serve: how a cluster comes up, whoever wants it.
package struct ClusterReadiness: Sendable {
    /// How long members may take unless somebody says otherwise.
    package static let usualLimit = Duration.seconds(60)
    /// How often a member may end that its unit starts again: once may be an accident.
    static let exitsMax = 3

    private let client: ControlClient

    package init(client: ControlClient) {
        self.client = client
    }

    /// Returns when a linearizable read has succeeded through each of these members, the way clients
    /// go; through every member that runs here when none is named.
    ///
    /// A cluster with users has root by then, and authentication is enabled.
    ///
    /// Throws one sentence when a member ends, with its last words, or when the time is over; then
    /// `advice` says what to do about it.
    package func wait(
        for names: [String]? = nil,
        within limit: Duration = Self.usualLimit,
        advice: String = ""
    ) async throws {
        var status = try await self.client.status()
        if let names { status.members.removeAll { !names.contains($0.process.member) } }
        let members = status.members
        guard !members.isEmpty else { return }
        if status.links == .netns, status.supervisor != ProcessIdentity.current {
            let names = members.map(\.process.member)
            do {
                try await self.client.send(
                    .awaitReady(members: names, limit: limit, advice: advice)
                )
            } catch {
                try Task.checkCancellation()
                throw error
            }
            return
        }
        let cluster = try Self.cluster(answeringAsIn: status)
        let access = try ClusterAccess(cluster)
        let turn = Turn()
        var missing = Set(members.map(\.process.member))
        try await withThrowingTaskGroup(of: String?.self) { group in
            for member in members.compactMap({ cluster[$0.process.member] }) {
                group.addTask {
                    if member.service != nil {
                        try await self.awaitRunning(member.name)
                    } else if member.isLearner == true {
                        try await self.awaitLeader(at: member.name)
                    } else {
                        try await Self.read(through: member, access, turn)
                    }
                    return member.name
                }
            }
            group.addTask { try await self.watchForFailure(of: members, in: cluster) }
            group.addTask {
                try await Task.sleep(for: limit)
                return nil
            }
            defer { group.cancelAll() }
            while !missing.isEmpty {
                guard let ready = try await group.next() ?? nil else {
                    // One that ended and was started again may say why.
                    var now = (try? await self.client.status()) ?? status
                    for index in now.members.indices {
                        let process = now.members[index].process
                        // The end of an earlier process explains nothing about this one.
                        if process.pid != nil, process.pid == status[process.member]?.process.pid {
                            now.members[index].process.lastExit = nil
                        }
                    }
                    throw Self.late(now, cluster, missing.sorted(), limit, advice)
                }
                missing.remove(ready)
            }
        }
        try Self.checkListeners(await self.client.status(), cluster)
        try await self.awaitNotice(
            of: members.map(\.process.member),
            hasLeaders: !cluster.lacks.contains(.leader)
        )
        for service in cluster.components where members.count == cluster.members.count {
            try await self.awaitComponent(service, since: status)
        }
    }

    /// The cluster with the client URLs of a status, since a running member may not have its new one yet.
    private static func cluster(answeringAsIn status: ClusterStatus) throws -> ResolvedCluster {
        guard var cluster = try ClusterDirectory(path: status.directory).cluster() else {
            throw ControlError("\(status.directory) is not a cluster directory")
        }
        for (index, member) in cluster.members.enumerated() where cluster.hasLastingUnits {
            guard let url = try? MemberURL(member: status[member.name]?.clientURL ?? "") else {
                continue
            }
            cluster.members[index].advertiseClientURL = url
        }
        return cluster
    }

    private func awaitComponent(_ service: Service, since before: ClusterStatus) async throws {
        let log = "\(ClusterDirectory(path: before.directory).logsPath)/\(service.name).log"
        let restarts = before.services?.first { $0.member == service.name }?.restarts ?? 0
        let isReady = try await pollUntil(
            within: service.readiness.timeout,
            every: .milliseconds(200)
        ) {
            guard
                let process = try await self.client.status().services?.first(where: {
                    $0.member == service.name
                })
            else { return false }
            guard process.restarts < restarts + Self.exitsMax else {
                throw ControlError(
                    "\(service.name) terminates before it is ready: \(ExitReason.of(logAt: log)); its log is \(log)"
                )
            }
            return ![.starting, .waiting].contains(process.state)
                && (process.state != .stopped || process.lastExit != nil)
        }
        try Task.checkCancellation()
        guard isReady else {
            throw ControlError(
                "\(service.name) was not ready within \(SpanText.whole(service.readiness.timeout)); its log is \(log)"
            )
        }
    }

    /// Gives the supervisor, which asks the members several times a second, a moment to notice that they
    /// answer, so that what it says next is not older than what was waited for.
    private func awaitNotice(of names: [String], hasLeaders: Bool) async throws {
        try await pollUntil(within: .seconds(3)) {
            let status = try await self.client.status()
            let isNoticed = names.allSatisfy { status[$0]?.observation?.isReachable == true }
            return isNoticed && (!hasLeaders || !status.leader.isEmpty)
        }
    }

    /// Waits until a system's member has passed its readiness check.
    private func awaitRunning(_ name: String) async throws {
        while try await self.client.status()[name]?.process.state != .running {
            try await Task.sleep(for: .milliseconds(50))
        }
    }

    /// Waits until a learner, which serves no linearizable reads, follows a leader.
    private func awaitLeader(at name: String) async throws {
        while try await self.client.status()[name]?.observation?.leaderID ?? 0 == 0 {
            try await Task.sleep(for: .milliseconds(20))
        }
    }

    /// Lets one member at a time be the way by which root is made.
    private final class Turn: Sendable {
        let isTaken = Atomic(false)
    }

    /// Reads linearizably through a member, again and again until it succeeds once; with users, as root.
    private static func read(
        through member: ResolvedMember,
        _ access: ClusterAccess,
        _ turn: Turn
    ) async throws {
        let client = access.client(of: member, group: .singletonMultiThreadedEventLoopGroup) {
            // Installed members hash passwords at etcd's cost, which takes seconds on a busy host.
            if access.root != nil, access.cluster.hasLastingUnits { $0.timeout = .seconds(10) }
        }
        var request = RangeRequest()
        request.key = Array("tern/ready".utf8)
        request.keysOnly = true
        var refusal: ControlError?
        while !Task.isCancelled, refusal == nil {
            do throws(EtcdClientError) {
                _ = try await client.range(request)
                guard let root = access.root else { break }
                if !turn.isTaken.exchange(true, ordering: .acquiring) {
                    defer { turn.isTaken.store(false, ordering: .releasing) }
                    if try await RootUser.establish(root, through: client) { break }
                }
            } catch {
                refusal = Self.refusal(error, by: member, of: access.cluster)
            }
            try? await Task.sleep(for: .milliseconds(20))
        }
        await client.shutdown()
        try Task.checkCancellation()
        if let refusal { throw refusal }
    }

    /// The sentence for a failure that no waiting mends; nil for any other.
    private static func refusal(
        _ error: EtcdClientError,
        by member: ResolvedMember,
        of cluster: ResolvedCluster
    ) -> ControlError? {
        if cluster.hasPrivateData,
            [.authFailed, .userEmpty, .permissionDenied].contains(error.etcdError),
            cluster.users == nil || error.etcdError == .authFailed
        {
            return ControlError(
                "the snapshot has users, and \(cluster.users == nil ? "the lab has no password" : "rejects the password"); set \(InitialData.passwordVariable) to the password of its user root",
                exitCode: 64
            )
        }
        if [.userEmpty, .permissionDenied].contains(error.etcdError), cluster.users == nil {
            return ControlError(
                "\(member.name) requires a login, and the lab has no password; disable authentication,"
                    + " or \(cluster.loginAdvice)"
            )
        }
        if error.etcdError == .authFailed {
            return ControlError(
                "\(member.name) rejects the root password in"
                    + " \(ClusterSecrets(cluster).passwordFile); correct that file"
                    + (cluster.isInstalled == true ? "" : " while the cluster is down")
            )
        }
        // Every sentence of a handshake that a rule has failed has this word.
        guard error.origin == .client, error.message.contains("certificate") else { return nil }
        return ControlError(
            "the lab's client cannot establish a TLS connection to \(member.name): \(error.message)",
            exitCode: cluster.tls == nil ? 64 : 3
        )
    }

    /// A member that has ended for good, or ends whenever it is started, will not become ready: says
    /// so at once.
    private func watchForFailure(
        of members: [MemberStatus],
        in cluster: ResolvedCluster
    ) async throws -> String? {
        var lastListing = ContinuousClock.now
        while true {
            let status = try await self.client.status()
            // The kernel takes milliseconds to list its sockets.
            if .now - lastListing > .seconds(3) {
                try Self.checkListeners(status, cluster)
                lastListing = .now
            }
            for before in members {
                guard let member = status[before.process.member],
                    let end = member.process.lastExit
                else { continue }
                let isOver = [.failed, .stopped].contains(member.process.state)
                let exits =
                    member.process.restarts - before.process.restarts
                    + (member.process.state == .waiting ? 1 : 0)
                guard isOver || exits >= Self.exitsMax else { continue }
                if let removal = member.removalText { throw ControlError(removal) }
                let words = try await cluster.quotable(ExitReason.spoken(logAt: member.logPath))
                throw ControlError(
                    "\(member.process.member) terminated with \(end) before it was ready"
                        + (isOver ? "" : ", repeatedly") + (words.isEmpty ? "" : ": \(words)")
                        + "; its log is \(member.logPath)"
                )
            }
            try await Task.sleep(for: .milliseconds(50))
        }
    }

    /// Faults act on the process that the lab started, so they would miss a store that is its child.
    private static func checkListeners(_ status: ClusterStatus, _ cluster: ResolvedCluster) throws {
        for member in cluster.members {
            guard let process = status[member.name]?.process.process else { continue }
            func listeners() -> Set<UInt64> {
                Set(
                    TCPTable.sockets(besides: process.pid).filter {
                        $0.localPort == member.listenClientURL.port && $0.remotePort == 0
                    }.map(\.inode)
                )
            }
            let found = listeners()
            // A process that is just exiting has closed its socket.
            guard !found.isEmpty,
                found.isDisjoint(with: ProcessTable.socketInodes(of: process.pid)),
                found == listeners()
            else { continue }
            throw ControlError(
                "another process than \(cluster.binary) serves the clients of \(member.name), so faults would miss the store; start it with exec",
                exitCode: 64
            )
        }
    }

    private static func late(
        _ status: ClusterStatus,
        _ cluster: ResolvedCluster,
        _ missing: [String],
        _ limit: Duration,
        _ advice: String
    ) -> ControlError {
        let names = missing.joined(separator: ", ")
        let quorum = status.members.count / 2 + 1
        // A running member that the lab cannot reach may still be part of a quorum.
        let silent = status.members.filter {
            missing.contains($0.process.member) && $0.process.pid != nil
                && $0.observation?.isReachable == false
        }
        let remote = silent.first { cluster[$0.process.member]?.isLocal == false }
        let hint = remote.map {
            "; \($0.process.member) is running but does not answer at \($0.clientURL), so check the firewalls with tern doctor \(status.name)"
        }
        let allVote = cluster.hasEtcdAPI && cluster.hasQuorums
        let problem =
            remote == nil && status.cannotSee == nil && allVote
                && status.members.count - missing.count < quorum
            ? "cluster \(status.name) has no quorum" : "not all members are ready"
        return ControlError(
            "\(problem) after \(limit.components.seconds) s: no linearizable read through \(names)"
                + self.reasons(status, among: missing, otherwise: hint ?? advice)
        )
    }

    /// Which of the members ended and how, or refuses a peer, and where to read why; otherwise the advice.
    private static func reasons(
        _ status: ClusterStatus,
        among missing: [String],
        otherwise advice: String
    ) -> String {
        let late = status.members.filter { missing.contains($0.process.member) }
        let deaths = late.compactMap { member in
            member.process.lastExit.map {
                "; \(member.process.member) terminated with \($0), its log is \(member.logPath)"
            }
        }
        guard deaths.isEmpty else { return deaths.joined() }
        if let conflict = status.conflicts.first { return "; \(conflict)" }
        let refusals = late.lazy.compactMap { member in
            ExitReason.refusal(logAt: member.logPath).map {
                "; \(member.process.member) reports \"\($0)\", its log is \(member.logPath)\(advice)"
            }
        }
        return refusals.first ?? "; their logs are in \(status.directory)/logs\(advice)"
    }
}
