import EtcdAPI
import EtcdClient
import GRPCTransport
import NIOCore
import NIOPosix
import Synchronization

/// A server that fails so many calls and answers the others with empty responses.
final class ScriptedServer: Sendable {
    let port: Int
    private let log: CallLog

    init(port: Int, log: CallLog) {
        self.port = port
        self.log = log
    }

    var requests: [String] { self.log.calls.withLock { $0.map(\.path) } }
    var contexts: [GRPCCallContext] { self.log.calls.withLock { $0.map(\.context) } }

    func client(_ options: EtcdClientOptions) -> EtcdClient {
        // What is tested here is not time: a busy machine must not change the answers.
        var patient = options
        patient.timeout = .seconds(60)
        patient.connectTimeout = .seconds(60)
        return EtcdClient(
            endpoints: [Endpoint(host: "127.0.0.1", port: self.port)],
            group: MultiThreadedEventLoopGroup.singleton,
            options: patient
        )
    }
}

final class CallLog: Sendable {
    let calls = Mutex<[(path: String, context: GRPCCallContext)]>([])
}

func withScriptedServer(
    failures: Int,
    _ code: GRPCStatusCode,
    _ message: String,
    _ body: (ScriptedServer) async throws -> Void
) async throws {
    let log = CallLog()
    let methods = [RPC.put, RPC.range].map { path in
        GRPCMethod.unary(path) { (_, context) throws(GRPCError) in
            let number = log.calls.withLock {
                $0.append((path, context))
                return $0.count
            }
            if number <= failures {
                throw GRPCError(code: code, message: message, origin: .server)
            }
            return ByteBuffer()
        }
    }
    try await withServer(methods, log, body)
}

func withServer(
    _ methods: [GRPCMethod],
    _ log: CallLog = CallLog(),
    _ body: (ScriptedServer) async throws -> Void
) async throws {
    let server = try await GRPCServer.bind(
        host: "127.0.0.1",
        port: 0,
        group: MultiThreadedEventLoopGroup.singleton,
        handlers: methods
    )
    do {
        try await body(ScriptedServer(port: server.port, log: log))
    } catch {
        await server.shutDown(grace: .zero)
        throw error
    }
    await server.shutDown(grace: .zero)
}
