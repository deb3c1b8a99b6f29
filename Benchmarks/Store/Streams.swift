import Basics
import EtcdAPI
import GRPCTransport
import NIOCore

/// Each client renews a lease of its own on a stream of its own.
struct Renewals: Workload {
    private let loop: any EventLoop
    private var clients: [(stream: GRPCClientStream, request: ByteBuffer)] = []

    init(_ connections: Connections, leases: Int) async throws {
        self.loop = connections.loop
        for client in 0..<leases {
            let grant = ByteBuffer(bytes: LeaseGrantRequest(ttl: 600).encode())
            let granted = try LeaseGrantResponse(
                try await connections[client].unary(
                    RPC.leaseGrant,
                    grant,
                    deadline: .now() + .seconds(20)
                )
            )
            let stream = try await connections[client].openStream(RPC.leaseKeepAlive)
            self.clients.append(
                (stream, ByteBuffer(bytes: LeaseKeepAliveRequest(id: granted.id).encode()))
            )
        }
    }

    func perform(client: Int, key: Int, _ done: @escaping @Sendable ((any Error)?) -> Void) {
        let (stream, request) = self.clients[client]
        self.loop.run(then: done) {
            try await stream.send(request)
            guard try LeaseKeepAliveResponse(try await stream.next()).ttl > 0 else {
                throw BenchError("a lease was not renewed")
            }
        }
    }
}

/// One client writes a key, and waits until every watcher has the event.
struct Events: Workload {
    private static let watchersPerStream = 100
    private static let key = Array("watched".utf8)

    private let connections: Connections
    private var streams: [(stream: GRPCClientStream, watchers: Int)] = []

    init(_ connections: Connections, watchers: Int) async throws {
        self.connections = connections
        let create = WatchRequest(requestUnion: .createRequest(WatchCreateRequest(key: Self.key)))
        for first in stride(from: 0, to: watchers, by: Self.watchersPerStream) {
            let stream = try await connections[self.streams.count].openStream(RPC.watch)
            let count = min(Self.watchersPerStream, watchers - first)
            for _ in 0..<count {
                try await stream.send(ByteBuffer(bytes: create.encode()))
                guard try WatchResponse(try await stream.next()).created else {
                    throw BenchError("a watcher was not created")
                }
            }
            self.streams.append((stream, count))
        }
    }

    func perform(client: Int, key: Int, _ done: @escaping @Sendable ((any Error)?) -> Void) {
        let put = PutRequest(key: Self.key, value: [UInt8](repeating: 0x76, count: valueBytes))
        self.connections.loop.run(then: done) {
            let response = try await self.connections[0]
                .unary(
                    RPC.put,
                    ByteBuffer(bytes: put.encode()),
                    deadline: .now() + .seconds(20)
                )
            let revision = try PutResponse(response).header?.revision
            for (stream, watchers) in self.streams {
                for _ in 0..<watchers {
                    let events = try WatchResponse(try await stream.next()).events
                    guard events.map(\.kv?.modRevision) == [revision] else {
                        throw BenchError("a watcher did not get the event of the last put")
                    }
                }
            }
        }
    }
}

extension EventLoop {
    fileprivate func run(
        then done: @escaping @Sendable ((any Error)?) -> Void,
        _ body: @escaping @Sendable () async throws -> Void
    ) {
        self.makeFutureWithTask(body).whenComplete { result in
            if case .failure(let error) = result { done(error) } else { done(nil) }
        }
    }
}
