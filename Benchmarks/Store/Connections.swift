import Basics
import GRPCTransport
import NIOCore
import NIOPosix
import TLS

struct BenchError: Error, CustomStringConvertible {
    let description: String

    init(_ description: String) { self.description = description }
}

/// How members are reached: on one event loop, in plain text or by TLS.
struct Dialler: Sendable {
    private let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
    private var options = GRPCClientOptions()

    /// Takes no files, or the authority's, the client's certificate and its key.
    init(tls files: [String]) throws {
        // grpc-go grows its windows to this size during large responses.
        self.options.streamWindowBytes = 16 << 20
        self.options.connectionWindowBytes = 16 << 20
        if files.isEmpty { return }
        guard files.count == 3 else {
            throw BenchError("--tls takes an authority, a certificate and its key")
        }
        self.options.tls = try TLSContext(
            TLSSettings(pair: .init(certificate: files[1], key: files[2]), authorities: files[0])
        )
    }

    func connect(_ address: (host: String, port: Int)) async throws -> GRPCConnection {
        try await GRPCConnection.connect(
            host: address.host,
            port: address.port,
            group: self.group,
            options: self.options
        )
    }
}

/// Connections spread over the members, all on one event loop.
struct Connections: Sendable {
    /// At most this many; more clients than that share them, as in etcd's own benchmark tool.
    static let connectionsMax = 99

    let all: [GRPCConnection]
    let loop: any EventLoop

    subscript(client: Int) -> GRPCConnection { self.all[client % self.all.count] }

    static func open(
        _ endpoints: [String],
        clients: Int,
        _ dialler: Dialler
    ) async throws -> Connections {
        guard !endpoints.isEmpty else { throw BenchError("no endpoint was given") }
        var opened: [GRPCConnection] = []
        for number in 0..<min(clients, Self.connectionsMax) {
            let address = try Self.address(endpoints[number % endpoints.count])
            opened.append(try await dialler.connect(address))
        }
        return Connections(all: opened, loop: opened[0].eventLoop)
    }

    static func address(_ endpoint: String) throws -> (String, Int) {
        guard let address = try? MemberURL.split(endpoint[...]) else {
            throw BenchError("\(endpoint) is no host:port")
        }
        return address
    }
}
