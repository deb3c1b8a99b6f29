import Clusters
import Basics
package import ClusterModel
package import EtcdAPI
package import EtcdClient
import NIOPosix
import Synchronization

/// The supervisor's connections to the current members.
///
/// They bypass the proxies, and so all link faults on one machine.
package final class MemberClients: Sendable {
    private struct State {
        /// By URL, because a name may be used again with other ports.
        var clients: [MemberURL: EtcdClient] = [:]
        var access: ClusterAccess
        /// Clients of learners, with tokens that voters issued.
        var borrowed: [MemberURL: EtcdClient] = [:]
    }

    private let state: Mutex<State>

    package init(_ access: ClusterAccess) {
        self.state = Mutex(State(access: access))
    }

    package var access: ClusterAccess { self.state.withLock { $0.access } }

    /// Adopts a changed roster, and closes the connections to removed members.
    package func follow(_ access: ClusterAccess) async {
        let removed = self.state.withLock { state in
            state.access = access
            let current = access.cluster.members.map(\.directClientURL)
            return state.clients.keys.filter { !current.contains($0) }.flatMap {
                [state.clients.removeValue(forKey: $0), state.borrowed.removeValue(forKey: $0)]
            }
        }
        for client in removed { await client?.shutdown() }
    }

    package func client(of member: ResolvedMember) -> EtcdClient {
        self.state.withLock { state in
            // A running member may not have the client URL of the caller's record yet.
            let member = state.access.cluster[member.name] ?? member
            if let known = state.clients[member.directClientURL] { return known }
            let client = Self.connect(member, state.access) { _ in }
            state.clients[member.directClientURL] = client
            return client
        }
    }

    /// A member's status, also after its token has expired and also from a learner.
    package func status(of member: ResolvedMember) async throws(EtcdClientError) -> StatusResponse {
        if let borrowed = self.state.withLock({ $0.borrowed[member.directClientURL] }) {
            if let status = try? await borrowed.status() { return status }
            await self.state.withLock { $0.borrowed.removeValue(forKey: member.directClientURL) }?
                .shutdown()
        }
        do {
            return try await self.client(of: member).status()
        } catch {
            if error.wantsLogin { return try await self.client(of: member).status() }
            guard error.etcdError == .notSupportedForLearner,
                let borrowed = await self.borrowToken(for: member)
            else { throw error }
            return try await borrowed.status()
        }
    }

    /// A learner refuses logins, but accepts a token that a voter issued.
    private func borrowToken(for learner: ResolvedMember) async -> EtcdClient? {
        let access = self.access
        guard let root = access.root else { return nil }
        let login = AuthenticateRequest(name: root.name, password: root.password)
        for voter in access.cluster.voters where voter.name != learner.name {
            guard let token = try? await self.client(of: voter).authenticate(login).token else {
                continue
            }
            let client = Self.connect(learner, access) { ($0.credentials, $0.token) = (nil, token) }
            await self.state.withLock {
                $0.borrowed.updateValue(client, forKey: learner.directClientURL)
            }?
            .shutdown()
            return client
        }
        return nil
    }

    private static func connect(
        _ member: ResolvedMember,
        _ access: ClusterAccess,
        change: (inout EtcdClientOptions) -> Void
    ) -> EtcdClient {
        access.client(of: member, way: .direct, group: .singletonMultiThreadedEventLoopGroup) {
            // A member that takes longer is reported as silent, and asked again.
            $0.timeout = .milliseconds(500) + access.cluster.longestRoundTrip * 2
            // A busy member hashes a password for longer, and each abandoned login would slow the next.
            $0.loginTimeout = .seconds(5)
            change(&$0)
        }
    }

    /// Closes all connections and forgets their tokens; later requests use new ones.
    package func reconnect() async {
        let clients = self.state.withLock { state in
            defer { (state.clients, state.borrowed) = ([:], [:]) }
            return Array(state.clients.values) + state.borrowed.values
        }
        for client in clients { await client.shutdown() }
    }

    package func shutdown() async {
        let clients = self.state.withLock { Array($0.clients.values) + $0.borrowed.values }
        for client in clients { await client.shutdown() }
    }
}
