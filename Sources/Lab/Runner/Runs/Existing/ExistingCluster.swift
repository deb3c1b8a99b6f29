import Basics
import EtcdAPI
import EtcdClient
import NIOCore
import NIOPosix
package import TLS
import WorkloadMessages

/// How to reach a cluster that the lab does not run.
package struct EndpointSettings: Sendable {
    package var endpoints: [String]
    /// The text that the run's fresh key prefix starts with.
    package var parent: String
    package var tls: TLSContext?
    package var user: (name: String, password: String)?
    /// The options that repeat the other settings, without the password.
    package var arguments: [String] = []
    /// What these settings secure, in the words of a report, such as `mutual TLS`.
    package var security: [String] = []

    /// The options that `ternctl` needs to log in likewise.
    var credentialArguments: [String] {
        zip(self.arguments, self.arguments.dropFirst()).flatMap {
            ["--cacert", "--cert", "--key", "--user"].contains($0) ? [$0, $1] : []
        } + self.arguments.filter { $0 == "--insecure-skip-tls-verify" }
    }

    package init(endpoints: [String], parent: String) {
        self.endpoints = endpoints
        self.parent = parent
    }
}

/// A cluster that the lab does not run, as its endpoints show it.
///
/// Only the given endpoints are ever dialled, and every connection is confined to the run's prefix.
struct ExistingCluster: LoadTarget {
    struct Unusable: ExitCoded {
        let description: String
        let exitCode: Int32
    }

    /// An endpoint, with what it said before the run.
    struct Entry: Sendable {
        var endpoint: Endpoint
        /// The member that advertises it; nil for a load balancer or any other address.
        var member: UInt64?
        var clusterID: UInt64 = 0
        /// Nil if the user may not ask for the status.
        var status: StatusResponse?

        var version: String? { self.status?.version }
    }

    /// The time limit for the requests before and after the load.
    static let patience = Duration.seconds(5)

    let prefix: String
    private(set) var entries: [Entry]
    /// Empty if the user may not list them.
    private(set) var members: [Member] = []
    /// Counts the writes of the connections that are made after it is set.
    var space: SpaceGuard?
    private let namespace: Namespace
    var options = EtcdClientOptions.lab

    /// Verifies that the endpoints answer for one cluster, and that the user may use the prefix.
    init(_ settings: EndpointSettings) async throws {
        self.prefix =
            "\(settings.parent)tern-\(String(UInt64.random(in: 1 << 63 ... .max), radix: 16))/"
        self.namespace = Namespace(prefix: Array(self.prefix.utf8), random: .random(in: 0 ... .max))
        do {
            self.entries = try settings.endpoints.map { Entry(endpoint: try Endpoint(parsing: $0)) }
        } catch {
            throw Unusable(description: "\(error)", exitCode: 64)
        }
        self.options.tls = settings.tls
        self.options.credentials = settings.user.map {
            EtcdCredentials(name: $0.name, password: $0.password)
        }
        for index in self.entries.indices { try await self.examine(index) }
        let first = self.entries[0]
        if let other = self.entries.first(where: { $0.clusterID != first.clusterID }) {
            throw Unusable(
                description:
                    "\(first.endpoint) and \(other.endpoint) belong to different clusters, "
                    + "\(String(first.clusterID, radix: 16)) and \(String(other.clusterID, radix: 16))",
                exitCode: 64
            )
        }
        try await self.checkWritePermission()
    }

    var version: Int { 0 }

    func guarding(_ session: RunSession, _ load: () async throws -> Void) async throws {
        guard let space = self.space else { return try await load() }
        try await space.watching(self, session, load: load)
    }

    var routes: [LoadRoute] {
        let names = self.names
        return self.entries.map { entry in
            let name = self.name(of: entry)
            let index = Int16(names.firstIndex(of: name) ?? 0)
            return LoadRoute(name: name, index: index, address: "\(entry.endpoint)") { _, _ in
                self.connect(to: entry)
            }
        }
    }

    /// The members, and then the endpoints that none of them advertises.
    var names: [String] {
        var names = self.members.map { Self.name(of: $0.id, among: self.members) }
        for name in self.entries.map(self.name(of:)) where !names.contains(name) {
            names.append(name)
        }
        return names
    }

    func name(of entry: Entry) -> String {
        entry.member.map { Self.name(of: $0, among: self.members) }
            ?? Self.address(of: entry.endpoint)
    }

    /// A member's name, or its ID if it has none of its own.
    static func name(of id: UInt64, among members: [Member]) -> String {
        let name = members.first { $0.id == id }?.name ?? ""
        return !name.isEmpty && members.count { $0.name == name } == 1
            ? name : String(id, radix: 16)
    }

    func connect(to entry: Entry, timeout: Duration? = nil) -> LoadConnection {
        var options = self.options
        if let timeout { (options.timeout, options.connectTimeout) = (timeout, timeout) }
        let client = EtcdClient(
            endpoints: [entry.endpoint],
            group: .singletonMultiThreadedEventLoopGroup,
            options: options
        )
        return LoadConnection(client, namespace: self.namespace, space: self.space)
    }

    private static func address(of endpoint: Endpoint) -> String {
        endpoint.path
            ?? "\(endpoint.host == "localhost" ? "127.0.0.1" : endpoint.host):\(endpoint.port)"
    }

    /// The read is serializable, so that a member without a quorum passes too.
    private mutating func examine(_ index: Int) async throws {
        let endpoint = self.entries[index].endpoint
        let connection = self.connect(to: self.entries[index], timeout: Self.patience)
        defer { Task { await connection.shutdown() } }
        var read = RangeRequest(key: [], rangeEnd: [0])
        (read.countOnly, read.serializable) = (true, true)
        do throws(LoadConnection.Failure) {
            if case .range(let response) = try await connection.perform(.range(read)) {
                self.entries[index].clusterID = response.header?.clusterID ?? 0
            }
        } catch {
            throw self.problem(error, "read", at: endpoint)
        }
        if self.members.isEmpty { self.members = (try? await connection.members()) ?? [] }
        self.entries[index].member =
            self.members.first { member in
                member.clientURLs.compactMap { try? Endpoint(parsing: $0) }
                    .contains { Self.address(of: $0) == Self.address(of: endpoint) }
            }?.id
        guard let status = try? await connection.status() else { return }
        self.entries[index].status = status
        // Several members may advertise one load balancer.
        let sharing = self.members.count { other in
            self.members.contains {
                $0.id == self.entries[index].member && $0.clientURLs == other.clientURLs
            }
        }
        if sharing > 1 || status.header?.memberID != self.entries[index].member {
            self.entries[index].member = nil
        }
        guard status.isLearner else { return }
        throw Unusable(
            description: "\(endpoint) is a learner, which takes no writes: leave it out",
            exitCode: 64
        )
    }

    /// Sends a deletion whose condition never holds, so it is harmless however late it arrives.
    private func checkWritePermission() async throws {
        let request = LoadConnection.deletion(of: Array("permission".utf8), ifModifiedAt: .max)
        for (index, entry) in self.entries.enumerated() {
            let connection = self.connect(to: entry, timeout: Self.patience)
            defer { Task { await connection.shutdown() } }
            do throws(LoadConnection.Failure) {
                _ = try await connection.perform(request)
                return
            } catch {
                guard index < self.entries.count - 1, !error.matches(.permissionDenied)
                else {
                    throw self.problem(error, "write", at: entry.endpoint)
                }
            }
        }
    }

    private func problem(
        _ failure: LoadConnection.Failure,
        _ verb: String,
        at endpoint: Endpoint
    ) -> Unusable {
        let user = self.options.credentials.map { "user \($0.name)" } ?? "the certificate's user"
        let sentence =
            if failure.matches(.permissionDenied) {
                "\(user) may not \(verb) keys under \(self.prefix): grant the permission, or choose a permitted place with --prefix"
            } else if failure.matches(.userEmpty) {
                "\(endpoint) requires authentication: give --user"
            } else if failure.matches(.authFailed) {
                "\(endpoint) rejected the name or the password of \(user)"
            } else {
                "cannot \(verb) through \(endpoint): \(failure.cause?.message ?? failure.label)"
            }
        return Unusable(description: sentence, exitCode: 3)
    }
}
