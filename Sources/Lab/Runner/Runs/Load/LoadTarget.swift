import WorkloadMessages
import EtcdAPI
package import EtcdClient

/// All that the load and the final reads know about the cluster of a run.
package protocol LoadTarget: Sendable {
    /// A number that changes with `routes`, and is cheap enough to check before every request.
    var version: Int { get }
    /// The current ways into the cluster.
    var routes: [LoadRoute] { get }

    /// The members, if the routes lead to servers in front of them.
    var backends: (any LoadTarget)? { get }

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

/// A server in front of the members, or a client program, that takes the key-value requests and the watches.
protocol LoadGateway: Sendable {
    /// Prepares for the first request.
    func open() async
    func shutdown() async
    func perform(_ request: LoadRequest) async throws(LoadConnection.Failure) -> LoadResponse
    func watch(
        _ request: WatchCreateRequest
    ) async throws(LoadConnection.Failure) -> LoadConnection.Watch
}

extension LoadGateway {
    func open() async {}
    func shutdown() async {}
}

extension LoadTarget {
    package var backends: (any LoadTarget)? { nil }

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
