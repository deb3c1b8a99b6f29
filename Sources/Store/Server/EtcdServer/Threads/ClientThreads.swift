import GRPCTransport
import NIOCore
import NIOPosix
import Platform
import Synchronization

/// The event loops that serve the clients' connections, each with its own `ClientService`.
///
/// With a count of 0 the consensus thread is the only one (Sources/Store/README.md).
final class ClientThreads: Sendable {
    /// The consensus thread cannot keep more busy.
    private static let defaultMax = 16
    /// Three for SwiftNIO's loop and two for its pacer.
    static let descriptorsEach = 5

    let group: any EventLoopGroup
    /// Not a client thread, so that a blocked one stops only its own connections.
    let acceptLoop: any EventLoop
    private let memberLoop: any EventLoop
    /// One for each loop of `group`.
    private let services: [NIOLoopBoundBox<ClientService?>]
    /// One of each for each client thread.
    private let pacers: [NIOLoopBound<LoopPacer>]
    private let links: NIOLoopBoundBox<[MemberLink]>
    private let connectionCount = Atomic(0)

    /// On two processors, waking another thread costs a request more than that thread saves.
    static var defaultCount: Int {
        Processors.usable > 2 ? min(Processors.usable - 1, Self.defaultMax) : 0
    }

    /// Starts the threads; not for an event loop.
    init(count: Int, beside memberLoop: any EventLoop) throws {
        self.memberLoop = memberLoop
        self.group = count == 0 ? memberLoop : MultiThreadedEventLoopGroup(numberOfThreads: count)
        self.acceptLoop =
            count == 0 ? memberLoop : MultiThreadedEventLoopGroup(numberOfThreads: 1).next()
        if count > 0 { self.acceptLoop.execute { ThreadName.set("accept") } }
        let loops = Array(self.group.makeIterator())
        self.services = loops.map { .makeEmptyBox(eventLoop: $0) }
        self.links = .makeBoxSendingValue([], eventLoop: memberLoop)
        self.pacers = try loops.prefix(count).enumerated().map { number, loop in
            try loop.submit {
                ThreadName.set("client-\(number)")
                return NIOLoopBound(try LoopPacer(on: loop), eventLoop: loop)
            }.wait()
        }
    }

    /// Serves a new connection, on its loop.
    func accept(_ channel: any Channel, isForHTTP: Bool) throws {
        guard let service = self.services.first(where: \.eventLoop.inEventLoop)?.value else {
            throw ChannelError.ioOnClosedChannel
        }
        self.connectionCount.add(1, ordering: .relaxed)
        channel.closeFuture.whenComplete { _ in
            self.connectionCount.subtract(1, ordering: .relaxed)
        }
        try service.accept(channel, isForHTTP: isForHTTP)
    }

    // On the consensus thread.

    func start(for member: Member) {
        member.hasClients = { self.connectionCount.load(ordering: .relaxed) > 0 }
        if self.pacers.isEmpty { self.services[0].value = ClientService(member) }
        for (pacer, service) in zip(self.pacers, self.services) {
            let (link, configuration) = (
                MemberLink(member, clientPacer: pacer), member.configuration
            )
            self.links.value.append(link)
            link.clientLoop.execute {
                service.value = ClientService(MemberProxy(link, configuration, pacer: pacer.value))
            }
        }
    }

    /// Calls `body` with each service on its loop, in order with the member's responses.
    func withEachService(
        _ body: @escaping @Sendable (ClientService) -> EventLoopFuture<Void>
    ) -> EventLoopFuture<Void> {
        let results = self.services.enumerated().map { number, service in
            let done = self.memberLoop.makePromise(of: Void.self)
            let work: LoopQueue.Work = {
                guard let service = service.value else { return done.succeed() }
                body(service).cascade(to: done)
            }
            if self.links.value.isEmpty {
                work()
            } else {
                self.links.value[number].toClient.send(work)
            }
            return done.futureResult
        }
        return .andAllComplete(results, on: self.memberLoop)
    }
}
