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
    private let clients: ClientThreads
    private let member: NIOLoopBoundBox<Member?>
    private let ended: EventLoopPromise<Int32>

    init(_ configuration: ServerConfiguration, _ logger: Logger) throws(ProgramError) {
        var configuration = configuration
        let data = configuration.dataDirectory
        configuration.peerTLS = try configuration.peerEncryption.context(
            dataDirectory: data,
            threads: 1,
            logger
        )
        self.clientTLS = try configuration.clientEncryption.context(
            dataDirectory: data,
            threads: configuration.poolThreads,
            logger
        )
        self.configuration = configuration
        self.logger = logger
        let loop = MultiThreadedEventLoopGroup(numberOfThreads: 1).next()
        self.loop = loop
        loop.execute { ThreadName.set("consensus") }
        do {
            self.clients = try ClientThreads(count: configuration.clientThreads, beside: loop)
        } catch {
            throw ProgramError("cannot start the client threads: \(error); see --client-threads")
        }
        self.member = NIOLoopBoundBox.makeBoxSendingValue(nil, eventLoop: loop)
        self.ended = loop.makePromise(of: Int32.self)
    }

    /// Runs until the member ends; returns the signal that ended it, 0 when it ended by itself.
    func run() throws(ProgramError) -> Int32 {
        // A start that is refused drops it otherwise, at which a debug build of NIO traps.
        defer { self.ended.succeed(0) }
        defer { ServiceStatus.flush() }
        let descriptors = DescriptorBudget(
            limit: OwnUsage.openFilesMax,
            clientThreads: self.configuration.clientThreads
        )
        let clientLimit = ConnectionLimit.make(descriptors.clients, on: self.clients.acceptLoop)
        let listener = try self.bindPeerPort(connectionsMax: descriptors.peers)
        defer { try? listener.close().wait() }
        let isShared = self.configuration.listenClientHTTPURLs.isEmpty
        let port = try self.bind(
            self.configuration.listenClientURLs,
            flag: "listen-client-urls",
            protocols: isShared ? ["h2", "http/1.1"] : ["h2"],
            limit: clientLimit,
            on: self.clients.group,
            accept: { try self.clients.accept($0, isForHTTP: false) }
        )
        defer { port.close() }
        let httpPort = try self.bind(
            self.configuration.listenClientHTTPURLs,
            flag: "listen-client-http-urls",
            limit: clientLimit,
            on: self.clients.group,
            accept: { try self.clients.accept($0, isForHTTP: true) }
        )
        defer { httpPort.close() }
        let probePort = try self.bind(
            self.configuration.listenMetricsURLs,
            flag: "listen-metrics-urls",
            limit: ConnectionLimit.make(descriptors.probes, on: self.loop) {
                HTTPConnection.isIdle($0)
            },
            on: self.loop,
            accept: self.acceptProbe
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
            self.handleSignals(closing: [port, httpPort])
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
        on group: any EventLoopGroup,
        accept: @escaping @Sendable (any Channel) throws -> Void
    ) throws(ProgramError) -> ClientPort {
        try ClientPort.bind(
            urls,
            flag: flag,
            tls: self.clientTLS,
            protocols: protocols,
            reusesPort: self.configuration.reusesPort,
            limit: limit,
            on: group,
            accept: accept
        )
    }

    private func acceptProbe(_ channel: any Channel) throws {
        guard let member = self.member.value else { throw ChannelError.ioOnClosedChannel }
        try HTTPConnection.serve(channel) { request, reply in
            BodilessReader {
                if let refusal = member.originCheck.refusal(of: request.origin, from: request.peer)
                {
                    return reply.send(.text(403, refusal))
                }
                HTTPRoute.serve(request, of: HTTPRoute.probes, by: member, reply.send)
            }
        }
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
        self.clients.start(for: member)
        member.becameReady = {
            for port in ports { port.serve() }
            self.tellReady(member)
        }
        member.ended = self.memberEnded
        let transport = PeerTransport(
            options: try Self.peerOptions(self.configuration, parts),
            eventLoop: self.loop,
            delegate: member
        )
        member.start(transport, listener)
        member.startNotifying(watching: self.clients)
    }

    private func memberEnded(_ error: ProgramError?) {
        ServiceStatus.tellStopping()
        let result: Result<Int32, any Error> = error.map { .failure($0) } ?? .success(0)
        // Its last response may be the one to its own removal.
        self.clients.withEachService { $0.flush() }.whenComplete { _ in
            self.ended.completeWith(result)
        }
        self.loop.scheduleTask(in: .seconds(1)) { self.ended.completeWith(result) }
    }

    private func logListeners() {
        for url in self.configuration.listenPeerURLs {
            self.logger.info("serving peer traffic", .text("address", url.address))
        }
        for url in self.configuration.listenMetricsURLs {
            self.logger.info("serving metrics", .text("address", url.text))
        }
        self.logger.info(
            "now serving peer/client/metrics",
            .number("client-threads", self.configuration.clientThreads)
        )
    }

    private func tellReady(_ member: Member) {
        self.logger.info("ready to serve client requests")
        for url in self.configuration.listenClientURLs {
            let how = url.isSecure ? "securely" : "insecurely; this is strongly discouraged!"
            self.logger.info("serving client traffic \(how)", .text("address", url.address))
        }
        ServiceStatus.tell(["READY=1", "STATUS=\(member.serviceStatus)"])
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

    private func handleSignals(closing ports: [ClientPort]) {
        Signals.ignoreBrokenPipes()
        for number in [Signals.terminate, Signals.interrupt] {
            do throws(PlatformError) {
                try Signals.handle(number) { number in
                    self.loop.execute { self.end(number, closing: ports) }
                }
            } catch {
                self.logger.warn(
                    "cannot install signal handlers",
                    .text("error", error.description)
                )
            }
        }
    }

    private func end(_ signal: Int32, closing ports: [ClientPort]) {
        guard let member = self.member.value, !member.isEnding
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
            dismissClients: {
                for port in ports { port.stopListening() }
                return self.clients.withEachService { $0.dismissClients() }
            },
            {
                self.clients.withEachService { $0.shutDown(grace: .milliseconds(100)) }
                    .whenComplete { _ in ended.succeed(signal) }
            }
        )
    }
}
