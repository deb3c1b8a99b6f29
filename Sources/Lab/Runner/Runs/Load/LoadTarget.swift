import Histories
import LabEvents
import Workloads
import WorkloadMessages
import EtcdAPI
package import EtcdClient

/// All that the load and the final reads know about the cluster of a run.
package protocol LoadTarget: Sendable {
    /// A number that changes with `routes`, and is cheap enough to check before every request.
    var version: Int { get }
    /// The current ways into the cluster.
    var routes: [LoadRoute] { get }
    /// The ways past a load balancer, to the servers that must each recover and serve the final reads.
    var directRoutes: [LoadRoute] { get }

    /// The members, if the routes lead to servers in front of them.
    var backends: (any LoadTarget)? { get }
    /// Whether a healthy cluster serves through every route; otherwise one is enough at the end of a run.
    var servesOnEveryRoute: Bool { get }
    /// The most writes, and the most reads, that may be open on one route before the canary slows down.
    var canaryOpenMax: Int { get }
    /// Whether the protocol of the members has a request for the hash of their data.
    var canRequestHashes: Bool { get }

    /// Waits until the cluster serves again, but not for a member that `hasFailed`.
    ///
    /// - Returns: The obstacle if the time is over, and otherwise nil.
    func awaitRecovery(
        _ session: RunSession,
        hasFailed: (String) async -> Bool
    ) async throws -> String?
    /// Waits until a load balancer uses all its servers; returns the obstacle if the time is over.
    func awaitBalancer(_ session: RunSession) async -> String?
    /// Runs the load, and stops it before it harms the cluster's owner.
    func guarding(_ session: RunSession, _ load: () async throws -> Void) async throws
    /// Removes the run's data from a cluster that outlives the run, after `heal`.
    func cleanUp(_ session: RunSession, heal: () async -> Void) async
}

/// A member or an endpoint that takes requests.
package struct LoadRoute: Sendable {
    var name: String
    /// Its position in the history's members.
    var index: Int16
    var address: String
    /// Makes a connection for a client of the load, or with nil for the lab itself.
    ///
    /// Without `user` it has the run's own permissions.
    package var connect: @Sendable (_ client: Int?, _ user: EtcdCredentials?) -> LoadConnection
}

/// A server in front of the members that takes the key-value requests and the watches.
protocol LoadGateway: Sendable {
    func perform(_ request: LoadRequest) async throws(LoadConnection.Failure) -> LoadResponse
    /// `id` is the operation's place in the history, which must also get the event.
    func read(
        _ range: RangeRequest,
        with read: APIRead,
        as id: OperationID
    ) async throws(LoadConnection.Failure) -> (RangeResponse, APIReadEvent?)
    func watch(
        _ request: WatchCreateRequest
    ) async throws(LoadConnection.Failure) -> LoadConnection.Watch
}

/// A program that performs the operations of a data model without revisions.
protocol ValueClient: Sendable {
    /// Prepares for the first request.
    func open() async
    func shutdown() async
    /// `id` is the operation's place in the history, if it has one.
    func perform(
        _ message: ValueMessage,
        as id: OperationID?
    ) async throws(LoadConnection.Failure) -> ValueReply
}

extension LoadTarget {
    package var directRoutes: [LoadRoute] { [] }
    package var backends: (any LoadTarget)? { nil }
    package var servesOnEveryRoute: Bool { true }
    package var canaryOpenMax: Int { Canary.openMax }
    package var canRequestHashes: Bool { true }

    /// Waits until a linearizable read succeeds through every route, and through every member behind them.
    package func awaitRecovery(
        _ session: RunSession,
        hasFailed: (String) async -> Bool
    ) async throws -> String? {
        if let obstacle = try await self.backends?.awaitRecovery(session, hasFailed: hasFailed) {
            return obstacle
        }
        let finale = RunFinale(target: self, session: session)
        defer { Task { await finale.shutdown() } }
        let silent = try await finale.awaitRecovery(hasFailed: hasFailed)
        guard !silent.isEmpty else { return await self.awaitBalancer(session) }
        var failed: [String] = []
        for member in silent {
            guard await hasFailed(member) else { continue }
            failed.append(member)
        }
        guard failed.isEmpty else {
            return "\(failed.joined(separator: ", ")) exited and stayed down"
        }
        return
            "no linearizable read succeeded through \(silent.joined(separator: ", ")) within \(finale.recoveryMax / 1_000_000_000) s after all faults were healed"
    }

    package func awaitBalancer(_ session: RunSession) async -> String? { nil }

    package func guarding(_ session: RunSession, _ load: () async throws -> Void) async throws {
        try await load()
    }

    package func cleanUp(_ session: RunSession, heal: () async -> Void) async {}

    /// The route of a client.
    ///
    /// Clients are spread over the pinned routes, or over all if none of those is left.
    func route(ofClient number: Int, pinning: [String]?) -> LoadRoute? {
        let routes = self.routes
        let pinned = (pinning ?? []).compactMap { name in routes.first { $0.name == name } }
        let choices = pinned.isEmpty ? routes : pinned
        return choices.isEmpty ? nil : choices[number % choices.count]
    }
}
