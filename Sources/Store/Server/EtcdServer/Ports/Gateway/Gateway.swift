import Basics
import EtcdAPI
import GRPCTransport
import HTTP
import NIOCore
import NIOHTTP1

/// Makes calls of JSON that is posted below `/v3/`, as etcd's gRPC gateway does.
final class Gateway {
    private typealias Origin = (peer: String, connection: ObjectIdentifier?)

    let member: any MemberAccess
    let dialect: JSONDialect
    private var routes: [String: (route: GatewayRoute, method: Method)] = [:]
    let encoder: GatewayEncoder

    init(_ member: any MemberAccess) {
        self.member = member
        self.encoder = GatewayEncoder(on: member.loop)
        self.dialect = member.configuration.compatibility == .v35 ? .before36 : .from36
        for route in GatewayRoute.all {
            let method = Method.at(route.shape.path)
            for path in route.paths { self.routes[path] = (route, method) }
        }
    }

    /// Takes a request on; nil when its path is none of the gateway's.
    func serve(
        _ request: HTTPRequest,
        on connection: ObjectIdentifier?,
        _ reply: HTTPReply
    ) -> (any HTTPReader)? {
        guard let root = ["/v3/", "/v3beta/"].first(where: request.path.hasPrefix) else {
            return nil
        }
        guard let (route, method) = self.routes["/v3/" + request.path.dropFirst(root.count)] else {
            return BodilessReader { reply.send(self.dialect.notFound) }
        }
        let origin = Origin(peer: request.peer, connection: connection)
        if request.asksForWebSocket {
            return BodilessReader {
                self.upgrade(request, reply) {
                    self.open(route, method, $0, from: origin, $1)
                }
            }
        }
        guard request.method == .POST else {
            return BodilessReader { reply.send(self.dialect.notPosted) }
        }
        return self.open(route, method, request.headers, from: origin, reply)
    }

    private func open(
        _ route: GatewayRoute,
        _ method: Method,
        _ headers: HTTPHeaders,
        from origin: Origin,
        _ reply: any ResponseWriter
    ) -> any HTTPReader {
        do throws(GRPCError) {
            let context = try Self.context(of: headers, from: origin, method.shape)
            guard case .stream = method.serving else {
                return GatewayCall(self, route, method, context, reply)
            }
            return GatewayStream(self, route, method, context, reply)
        } catch {
            return BodilessReader { reply.send(self.dialect.response(to: error)) }
        }
    }

    private static func context(
        of headers: HTTPHeaders,
        from origin: Origin,
        _ shape: RPCShape
    ) throws(GRPCError) -> CallContext {
        var metadata = GRPCMetadata()
        var deadline: NIODeadline?
        for (written, value) in headers {
            let name = written.lowercased()
            if name == "authorization" || name.hasPrefix("grpc-metadata-") {
                metadata.append(String(name.trimmingPrefix("grpc-metadata-")), value)
            } else if name == "grpc-timeout" {
                guard let timeout = Array(value.utf8).withUnsafeBufferPointer(GRPCTimeout.parse)
                else {
                    throw GRPCError(
                        code: .invalidArgument,
                        message: "invalid grpc-timeout: \(value)"
                    )
                }
                deadline = .now() + timeout
            }
        }
        return CallContext(
            path: shape.path,
            metadata: metadata,
            deadline: deadline,
            peer: origin.peer,
            connection: origin.connection,
            isJSON: true
        )
    }

    /// Has `body` called when a call's time is over, if it has a deadline.
    func alarm(for context: CallContext, _ body: @escaping (GRPCError) -> Void) -> Scheduled<Void>?
    {
        context.deadline.map { deadline in
            self.member.loop.assumeIsolated().scheduleTask(deadline: deadline) {
                body(GRPCError(code: .deadlineExceeded, message: "context deadline exceeded"))
            }
        }
    }

    // Requests.

    /// The length of the longest request in JSON, with room to spare.
    var textBytesMax: Int { 2 * self.member.configuration.messageBytesMax }

    func check(textBytes: Int) throws(GRPCError) {
        let limit = self.textBytesMax
        if textBytes > limit { throw .receivedTooLarge(textBytes, limit: limit) }
    }

    /// The request that a text stands for; a blank one stands for a request without fields.
    func request(_ text: [UInt8], _ schema: MessageSchema) throws(GRPCError) -> ByteBuffer {
        if text.allSatisfy(JSONReader.isSpace) { return ByteBuffer() }
        let bytes: [UInt8]
        do throws(JSONError) {
            bytes = try schema.encode(json: text, self.dialect)
        } catch {
            throw .unreadable(schema, error)
        }
        let limit = self.member.configuration.messageBytesMax
        guard bytes.count <= limit else { throw .receivedTooLarge(bytes.count, limit: limit) }
        return ByteBuffer(bytes: bytes)
    }

}

extension GRPCError {
    static func unreadable(
        _ schema: MessageSchema,
        _ cause: some CustomStringConvertible
    ) -> GRPCError {
        GRPCError(
            code: .invalidArgument,
            message: "the body is not a valid JSON \(schema.name): \(cause)"
        )
    }
}
