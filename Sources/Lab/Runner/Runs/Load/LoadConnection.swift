import Workloads
package import EtcdAPI
import EtcdClient
package import Histories
import NIOCore
package import WorkloadMessages

/// The one place where the requests of a run's clients leave.
///
/// With a namespace it confines each request to it, or fails the request without sending it.
package struct LoadConnection: Sendable {
    package struct Failure: Error {
        package var outcome: Outcome
        /// The error as a history records it.
        package var label: String
        /// Nil if the request was not sent.
        var cause: EtcdClientError?

        /// Compares only the text, because etcd's grpc-proxy loses the status code of some errors.
        func matches(_ error: EtcdError) -> Bool { self.cause?.message == error.message }
    }

    /// An open watch.
    package struct Watch: Sendable {
        package let created: WatchResponse
        let receive: @Sendable () async throws -> WatchResponse?
        /// A failure shows in the stream itself.
        let requestProgress: @Sendable () async -> Void

        package func next() async throws(Failure) -> WatchResponse? {
            try await LoadConnection.sending(self.receive)
        }
    }

    private enum Peer {
        case etcd(EtcdClient)
        case program(any ValueClient)
    }

    private let peer: Peer
    private let namespace: Namespace?
    private let space: SpaceGuard?
    var gateway: (any LoadGateway)?
    /// Whether its writes count against the write budget after the load too.
    var isAlwaysBudgeted = false
    private var shared: SharedWatchStream?
    private var pause: @Sendable () async -> Void = {}

    init(_ client: EtcdClient, namespace: Namespace?, space: SpaceGuard? = nil) {
        self.space = space
        self.peer = .etcd(client)
        self.namespace = namespace
    }

    init(_ program: any ValueClient) {
        self.space = nil
        self.peer = .program(program)
        self.namespace = nil
    }

    private var client: EtcdClient {
        guard case .etcd(let client) = self.peer else {
            preconditionFailure("a request of etcd's API was sent to a client program")
        }
        return client
    }

    /// `id` is the operation's place in the history.
    func perform(_ message: ValueMessage, as id: OperationID) async throws(Failure) -> ValueReply {
        switch self.peer {
        case .etcd: try await self.performOptimistically(message)
        case .program(let program): try await program.perform(message, as: id)
        }
    }

    package func perform(_ request: LoadRequest) async throws(Failure) -> LoadResponse {
        if let gateway = self.gateway { return try await gateway.perform(request) }
        let response = try await self.storing(request.storedBytes) {
            try await self.client.perform(self.namespace?.confined(request) ?? request)
        }
        return self.namespace?.stripped(response) ?? response
    }

    package func perform(_ message: LeaseMessage) async throws(Failure) -> LeaseReply {
        let reply = try await self.storing(0) {
            try await self.client.perform(self.namespace?.confined(message) ?? message)
        }
        return self.namespace?.stripped(reply) ?? reply
    }

    package func perform(_ message: LockMessage) async throws(Failure) -> LockReply {
        // A lock that stayed held would block the other clients, so its calls are counted but always sent.
        _ = self.space?.admit(SpaceGuard.recordBytes)
        let reply = try await self.storing(0) {
            try await self.client.perform(self.namespace?.confined(message) ?? message)
        }
        return self.namespace?.stripped(reply) ?? reply
    }

    package func perform(_ change: AccessMessage) async throws(Failure) {
        try await Self.sending {
            guard self.namespace == nil else { throw Namespace.Refusal.access }
            try await self.client.perform(change)
        }
    }

    /// Sets how it reads its watches; `pause` runs between two messages of a stream.
    mutating func readWatches(
        onOneStream isShared: Bool,
        pause: @escaping @Sendable () async -> Void
    ) {
        (self.shared, self.pause) = (
            isShared ? SharedWatchStream(self.client, pause: pause) : nil, pause
        )
    }

    func watch(_ request: WatchCreateRequest) async throws(Failure) -> Watch {
        if let gateway = self.gateway { return try await gateway.watch(request) }
        let request = self.namespace?.confined(request) ?? request
        if let shared = self.shared {
            let responses = await shared.watch(request)
            guard let created = try await Self.sending({ try await responses.first { _ in true } })
            else { throw Failure(outcome: .fail, label: "cancelled") }
            return Watch(created: created) {
                try await responses.first { _ in true }.map { self.namespace?.stripped($0) ?? $0 }
            } requestProgress: {
                await shared.requestProgress()
            }
        }
        let stream = try await Self.sending {
            try await self.client.watch(request, fragments: .passed)
        }
        return Watch(created: stream.created) {
            await self.pause()
            return try await stream.next().map { self.namespace?.stripped($0) ?? $0 }
        } requestProgress: {
            try? await stream.requestProgress()
        }
    }

    /// Connects and logs in; the first request repeats whatever has failed.
    func open() async {
        guard self.gateway == nil else { return }
        switch self.peer {
        case .etcd(let client): _ = try? await client.status(timeout: .seconds(5))
        case .program(let program): await program.open()
        }
    }

    func status() async throws(EtcdClientError) -> StatusResponse { try await self.client.status() }

    func members() async throws(EtcdClientError) -> [Member] {
        try await self.client.memberList().members
    }

    func hashKV(_ request: HashKVRequest) async throws(EtcdClientError) -> HashKVResponse {
        // The time allows for a member that hashes only 5 MB a second.
        let size = try await self.client.status().dbSize
        return try await self.client.hashKV(request, timeout: .seconds(1 + size / 5_000_000))
    }

    package func shutdown() async {
        switch self.peer {
        case .etcd(let client): await client.shutdown()
        case .program(let program): await program.shutdown()
        }
    }

    private func storing<Reply>(
        _ bytes: Int,
        _ body: () async throws -> Reply
    ) async throws(Failure) -> Reply {
        guard self.space?.admit(bytes, always: self.isAlwaysBudgeted) != false else {
            throw Failure(
                outcome: .fail,
                label: History.notSent + "the run has reached its space limit"
            )
        }
        do throws(Failure) {
            return try await Self.sending(body)
        } catch {
            if error.matches(.noSpace) { self.space?.noteAlarm() }
            throw error
        }
    }

    private static func sending<Reply>(
        _ body: () async throws -> Reply
    ) async throws(Failure) -> Reply {
        do {
            return try await body()
        } catch let failure as Failure {
            throw failure
        } catch let refusal as Namespace.Refusal {
            throw Failure(outcome: .fail, label: History.notSent + refusal.reason)
        } catch let error as EtcdClientError {
            throw Failure(outcome: Outcome(error), label: error.label, cause: error)
        } catch {
            throw Failure(outcome: .info, label: "\(error)")
        }
    }
}
