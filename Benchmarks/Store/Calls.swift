import Basics
import EtcdAPI
import GRPCTransport
import NIOCore

/// A workload of unary calls.
struct Calls<Request: WireMessage & Sendable, Response: WireMessage>: Workload {
    private let connections: Connections
    private let path: String
    private let check: @Sendable (Request, Response) -> Bool
    private let request: @Sendable (_ key: Int) -> Request

    init(
        _ connections: Connections,
        _ path: String,
        check: @escaping @Sendable (Request, Response) -> Bool,
        request: @escaping @Sendable (_ key: Int) -> Request
    ) {
        self.connections = connections
        self.path = path
        self.check = check
        self.request = request
    }

    func perform(client: Int, key: Int, _ done: @escaping @Sendable ((any Error)?) -> Void) {
        let request = self.request(key)
        let bytes = ByteBuffer(bytes: request.encode())
        self.connections[client].unary(self.path, bytes, deadline: .now() + .seconds(20)) {
            result in
            do {
                let isRight = self.check(request, try Response(try result.get()))
                done(isRight ? nil : BenchError("\(self.path) returned a wrong response"))
            } catch {
                done(error)
            }
        }
    }
}

extension WireMessage {
    /// Decodes a response; nil stands for the end of a stream.
    init(_ bytes: ByteBuffer?) throws {
        guard let bytes else { throw BenchError("the server ended a stream") }
        try self.init(decoding: bytes.withUnsafeReadableBytes { [UInt8]($0) })
    }
}
