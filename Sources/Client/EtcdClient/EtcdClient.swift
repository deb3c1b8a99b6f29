import Basics
import EtcdAPI
import GRPCTransport
public import NIOCore
import Synchronization

/// A client of etcd's v3 API.
///
/// It keeps one connection per endpoint, opened on first use and reopened after a failure. Calls
/// may come from any task; cancelling the task cancels its call. In `lab` mode a call sends at most
/// one request; in `application` mode it is retried according to `RetryPolicy`. Every error reports
/// the endpoint, the RPC and whether the request may have taken effect. With `credentials` in its
/// options, the client authenticates automatically.
public final class EtcdClient: Sendable {
    /// The configuration of a client.
    public typealias Options = EtcdClientOptions

    /// The endpoints that the client may use.
    public let endpoints: [Endpoint]
    /// The client's configuration.
    public let options: Options

    let login: Login
    let slots: [ConnectionSlot]
    /// Which endpoint calls go to; moves on when it fails.
    ///
    /// Invariant: below `slots.count`.
    let preferred = Atomic(0)
    let random: Mutex<SeededRandom>
    let isShutDown = Atomic(false)

    /// Creates a client; it connects on first use.
    ///
    /// - Parameters:
    ///   - endpoints: At least one; exactly one in lab mode.
    ///   - group: The event loops for the connections.
    ///   - options: The client's configuration.
    public init(endpoints: [Endpoint], group: any EventLoopGroup, options: Options) {
        precondition(!endpoints.isEmpty, "a client needs an endpoint")
        self.endpoints = endpoints
        self.options = options
        let first = options.token.map {
            CallCredentials(token: $0, requiresLeader: options.requireLeader)
        }
        self.login = Login(first, group: group)
        self.slots = endpoints.map {
            ConnectionSlot(endpoint: $0, group: group, options: options.transport)
        }
        switch options.mode {
        case .lab:
            precondition(
                endpoints.count == 1,
                "a lab client is pinned to one endpoint, not \(endpoints.count)"
            )
            self.random = Mutex(SeededRandom(seed: 0))
        case .application(let policy):
            self.random = Mutex(SeededRandom(seed: policy.seed))
        }
    }

    /// Closes every connection; calls in progress fail, and so do later ones.
    public func shutdown() async {
        self.isShutDown.store(true, ordering: .releasing)
        for slot in self.slots {
            await slot.shutDown()
        }
    }

    /// Makes a call of one request and one response.
    func call<Request: WireMessage, Response: WireMessage>(
        _ shape: RPCShape,
        _ request: Request,
        timeout: Duration?
    ) async throws(EtcdClientError) -> Response {
        let deadline = NIODeadline.now() + TimeAmount(timeout ?? self.options.timeout)
        let onlyReads = (request as? TxnRequest)?.onlyReads ?? false
        return try await self.withRetries(shape, isIdempotent: onlyReads, until: deadline) {
            (slot, deadline) async throws(EtcdClientError) in
            try await self.attempt(shape, request, at: slot, deadline: deadline)
        }
    }

    /// Logs in if necessary, and sends one request.
    func attempt<Request: WireMessage, Response: WireMessage>(
        _ shape: RPCShape,
        _ request: Request,
        at slot: ConnectionSlot,
        deadline: NIODeadline
    ) async throws(EtcdClientError) -> Response {
        let callCredentials = try await self.callCredentials(
            for: shape,
            at: slot,
            deadline: deadline
        )
        do throws(GRPCError) {
            return try await self.send(
                shape,
                request,
                callCredentials,
                at: slot,
                deadline: deadline
            )
        } catch {
            let onlyReads = (request as? TxnRequest)?.onlyReads ?? false
            let failure = self.failure(shape, error, at: slot, onlyReads: onlyReads)
            throw self.refused(failure, showing: callCredentials)
        }
    }

    /// Puts one request on the wire.
    func send<Request: WireMessage, Response: WireMessage>(
        _ shape: RPCShape,
        _ request: Request,
        _ callCredentials: CallCredentials,
        at slot: ConnectionSlot,
        deadline: NIODeadline
    ) async throws(GRPCError) -> Response {
        let connection = try await slot.connection(deadline: deadline)
        let reply = try await connection.unary(
            shape.path,
            ByteBuffer(bytes: request.encode()),
            metadata: callCredentials.metadata,
            deadline: deadline
        )
        return try Self.decode(reply)
    }

    /// The client's error for what the transport reported.
    func failure(
        _ shape: RPCShape,
        _ error: GRPCError,
        at slot: ConnectionSlot,
        onlyReads: Bool = false
    ) -> EtcdClientError {
        let failure = CallFailure(
            shape: shape,
            onlyReads: onlyReads,
            requiredLeader: self.options.requireLeader,
            error: error
        )
        return EtcdClientError(failure, error, at: slot.endpoint)
    }

    /// Decodes a response; one that is no such message counts as the transport's failure.
    static func decode<Response: WireMessage>(
        _ buffer: ByteBuffer
    ) throws(GRPCError) -> Response {
        do throws(WireError) {
            return try Response(decoding: buffer.readableBytesUInt8Span)
        } catch {
            throw GRPCError(
                code: .internal,
                message: "the response is \(error)",
                origin: .client,
                requestMayHaveLeft: true
            )
        }
    }
}

extension EtcdClientOptions {
    /// The transport's share of the options.
    var transport: GRPCClientOptions {
        var transport = GRPCClientOptions()
        transport.connectTimeout = TimeAmount(self.connectTimeout)
        transport.localAddress = self.localAddress
        transport.tls = self.tls
        transport.keepaliveInterval = self.keepaliveInterval
        if let timeout = self.keepaliveTimeout { transport.keepaliveTimeout = timeout }
        if let bytes = self.maxReceiveBytes { transport.maxReceiveBytes = bytes }
        if let bytes = self.maxSendBytes { transport.maxSendBytes = bytes }
        return transport
    }
}
