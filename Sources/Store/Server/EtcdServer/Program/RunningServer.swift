import Basics
import GRPCTransport
import Glibc
import HTTP
import NIOCore
import NIOPosix
import PeerTransport
import Platform
import ReplicaCore
import StorePlatform
import TLS

/// A server from its bound sockets to its end, seen from the program's first thread.
final class RunningServer: Sendable {
    private let configuration: ServerConfiguration
    private let clientTLS: TLSContext?
    private let logger: Logger
    private let loop: any EventLoop
    /// What is served at the client URLs, at those for HTTP alone, and where probes ask; nil until the member is there.
    private let clients: NIOLoopBoundBox<ClientPort.Accept?>
    private let httpClients: NIOLoopBoundBox<ClientPort.Accept?>
    private let probes: NIOLoopBoundBox<ClientPort.Accept?>
    private let service: NIOLoopBoundBox<ClientService?>
    private let member: NIOLoopBoundBox<Member?>
    private let ended: EventLoopPromise<Int32>

    init(_ configuration: ServerConfiguration, _ logger: Logger) throws(ProgramError) {
        var configuration = configuration
        let data = configuration.dataDirectory
        configuration.peerTLS = try configuration.peerEncryption.context(
            dataDirectory: data,
            logger
        )
        self.clientTLS = try configuration.clientEncryption.context(dataDirectory: data, logger)
        self.configuration = configuration
        self.logger = logger
        let loop = MultiThreadedEventLoopGroup(numberOfThreads: 1).next()
        self.loop = loop
        self.clients = NIOLoopBoundBox.makeBoxSendingValue(nil, eventLoop: loop)
        self.httpClients = NIOLoopBoundBox.makeBoxSendingValue(nil, eventLoop: loop)
        self.probes = NIOLoopBoundBox.makeBoxSendingValue(nil, eventLoop: loop)
        self.service = NIOLoopBoundBox.makeBoxSendingValue(nil, eventLoop: loop)
        self.member = NIOLoopBoundBox.makeBoxSendingValue(nil, eventLoop: loop)
        self.ended = loop.makePromise(of: Int32.self)
    }

    /// Runs until the member ends; returns the signal that ended it, 0 when it ended by itself.
    func run() throws(ProgramError) -> Int32 {
        // A start that is refused drops it otherwise, at which a debug build of NIO traps.
        defer { self.ended.succeed(0) }
        defer { ServiceStatus.flush() }
        let descriptors = DescriptorBudget(limit: OwnUsage.openFilesMax)
        let clientLimit = ConnectionLimit.make(descriptors.clients, on: self.loop)
        let listener = try self.bindPeerPort(connectionsMax: descriptors.peers)
        defer { try? listener.close().wait() }
        let isShared = self.configuration.listenClientHTTPURLs.isEmpty
        let port = try self.bind(
            self.configuration.listenClientURLs,
            flag: "listen-client-urls",
            protocols: isShared ? ["h2", "http/1.1"] : ["h2"],
            limit: clientLimit,
            self.clients
        )
        defer { port.close() }
        let httpPort = try self.bind(
            self.configuration.listenClientHTTPURLs,
            flag: "listen-client-http-urls",
            limit: clientLimit,
            self.httpClients
        )
        defer { httpPort.close() }
        let probePort = try self.bind(
            self.configuration.listenMetricsURLs,
            flag: "listen-metrics-urls",
            limit: ConnectionLimit.make(descriptors.probes, on: self.loop) {
                HTTPConnection.isIdle($0)
            },
            self.probes
        )
        defer { probePort.close() }
        let start = MemberStart(
            configuration: self.configuration,
            logger: self.logger,
            loop: self.loop,
            listener: listener
        )
        let parts = try start.prepare()
        do {
            let started = self.loop.submit { try self.start(parts, listener, [port, httpPort]) }
            // What a signal asks for comes behind the start on the loop, and finds the member there.
            self.handleSignals()
            try started.wait()
            // Whoever asks how the member is may do so before it has a leader.
            probePort.serve()
            self.logListeners()
            return try self.ended.futureResult.wait()
        } catch let error as ProgramError {
            throw error
        } catch {
            throw ProgramError("\(error)")
        }
    }

    private func bind(
        _ urls: [MemberURL],
        flag: String,
        protocols: [String] = ["http/1.1"],
        limit: ConnectionLimit.Shared,
        _ served: NIOLoopBoundBox<ClientPort.Accept?>
    ) throws(ProgramError) -> ClientPort {
        try ClientPort.bind(
            urls,
            flag: flag,
            tls: self.clientTLS,
            protocols: protocols,
            reusesPort: self.configuration.reusesPort,
            limit: limit,
            on: self.loop,
            serving: served
        )
    }

    private func bindPeerPort(connectionsMax: Int) throws(ProgramError) -> PeerListener {
        do {
            let urls = self.configuration.listenPeerURLs.sockets
            return try PeerListener.bind(
                urls,
                tls: self.configuration.peerTLS,
                connectionsMax: connectionsMax,
                on: self.loop
            ).wait()
        } catch {
            throw ProgramError("\(error); see --listen-peer-urls")
        }
    }

    /// Puts the member together, on its loop.
    private func start(
        _ parts: MemberParts,
        _ listener: PeerListener,
        _ ports: [ClientPort]
    ) throws {
        let member = try Member(parts, loop: self.loop)
        self.member.value = member
        let service = ClientService(
            grpc: GRPCService(
                options: Self.options(self.configuration),
                handlers: GRPCAdapter.methods(of: NIOLoopBound(member, eventLoop: self.loop))
            ),
            router: ClientRouter(member),
            pacer: member.pacer,
            ports: ports
        )
        self.service.value = service
        let isShared = self.configuration.listenClientHTTPURLs.isEmpty
        self.clients.value = isShared ? service.accept : service.acceptGRPC
        self.httpClients.value = service.acceptHTTP
        self.probes.value = { channel in
            try HTTPConnection.serve(channel) { request, reply in
                BodilessReader {
                    HTTPRoute.serve(request, of: HTTPRoute.probes, by: member, reply.send)
                }
            }
        }
        member.becameReady = {
            for port in ports { port.serve() }
            self.tellReady(member)
        }
        member.ended = { error in
            ServiceStatus.tellStopping()
            if let error {
                self.ended.fail(error)
            } else {
                self.ended.succeed(0)
            }
        }
        let transport = PeerTransport(
            options: try Self.peerOptions(self.configuration, parts),
            eventLoop: self.loop,
            delegate: member
        )
        member.start(transport, listener)
    }

    private func logListeners() {
        for url in self.configuration.listenPeerURLs {
            self.logger.info("serving peer traffic", .text("address", url.address))
        }
        for url in self.configuration.listenMetricsURLs {
            self.logger.info("serving metrics", .text("address", url.text))
        }
        self.logger.info("now serving peer/client/metrics")
    }

    private func tellReady(_ member: Member) {
        self.logger.info("ready to serve client requests")
        for url in self.configuration.listenClientURLs {
            let how = url.isSecure ? "securely" : "insecurely; this is strongly discouraged!"
            self.logger.info("serving client traffic \(how)", .text("address", url.address))
        }
        ServiceStatus.tell(["READY=1", "STATUS=\(member.serviceStatus)"])
    }

    private static func options(_ configuration: ServerConfiguration) -> GRPCServerOptions {
        var options = GRPCServerOptions()
        options.maxReceiveBytes = configuration.messageBytesMax
        options.maxConcurrentStreams = configuration.streamsMax
        options.keepaliveMinimumInterval = .nanoseconds(configuration.keepaliveMinimum)
        options.keepaliveInterval =
            configuration.keepaliveInterval == 0
            ? nil : .nanoseconds(configuration.keepaliveInterval)
        options.keepaliveTimeout = .nanoseconds(configuration.keepaliveTimeout)
        return options
    }

    private static func peerOptions(
        _ configuration: ServerConfiguration,
        _ parts: MemberParts
    ) throws -> PeerOptions {
        guard let version = ServerVersion(configuration.compatibility.serverVersion) else {
            preconditionFailure("the version shown is a version")
        }
        var options = PeerOptions(
            localID: parts.options.memberID,
            clusterID: parts.options.clusterID,
            serverVersion: version,
            advertisedURLs: try configuration.advertisePeerURLs.map { try MemberURL(peer: $0.text) }
        )
        options.tls = configuration.peerTLS
        options.readTimeout = .nanoseconds(configuration.peerReadTimeout)
        options.writeTimeout = .nanoseconds(configuration.peerWriteTimeout)
        options.dialTimeout = .milliseconds(Int64(configuration.peerTimeoutMilliseconds))
        return options
    }

    // Signals.

    private func handleSignals() {
        Signals.ignoreBrokenPipes()
        for number in [Signals.terminate, Signals.interrupt] {
            do throws(PlatformError) {
                try Signals.handle(number) { number in
                    self.loop.execute { self.end(number) }
                }
            } catch {
                self.logger.warn(
                    "cannot install signal handlers",
                    .text("error", error.description)
                )
            }
        }
    }

    private func end(_ signal: Int32) {
        guard let member = self.member.value, let service = self.service.value, !member.isEnding
        else { return }
        self.logger.info(
            "received signal; shutting down",
            .text("signal", Signals.name(of: signal))
        )
        self.logger.info("closing etcd server", .text("name", self.configuration.name))
        ServiceStatus.tellStopping()
        let ended = self.ended
        // The last commit waits for room on a full disk, and only spares the next start a replay.
        let patience = 2 * self.configuration.requestTimeoutMilliseconds
        self.loop.scheduleTask(in: .milliseconds(Int64(patience))) { ended.succeed(signal) }
        member.shutDown(
            dismissClients: { service.dismissClients(on: self.loop) },
            { service.shutDown(grace: .milliseconds(100), on: self.loop) { ended.succeed(signal) } }
        )
    }
}
