import Basics
import EtcdAPI
import GRPCTransport
import HTTP
import NIOHTTP1

/// What the gateway's responses look like; etcd 3.6 has another gateway than its predecessors.
extension JSONDialect {
    func response(_ body: [UInt8], status: Int = 200) -> HTTPResponse {
        var response = HTTPResponse.json(body, status: status)
        if status == 200 {
            response.headers.append(("Grpc-Metadata-Content-Type", "application/grpc"))
        }
        return response
    }

    func response(to error: GRPCError) -> HTTPResponse {
        var writer = JSONWriter()
        writer.object { writer in
            if self == .before36 { writer.member("error", error.message) }
            Self.write(error, to: &writer)
        }
        return self.response(writer.bytes, status: self.status(of: error.code))
    }

    /// The last line of a stream that fails.
    func line(of error: GRPCError) -> [UInt8] {
        var writer = JSONWriter()
        writer.object { writer in
            writer.name("error")
            writer.object { writer in
                guard self == .before36 else { return Self.write(error, to: &writer) }
                let status = self.status(of: error.code)
                writer.name("grpc_code")
                writer.int64(Int64(error.code.rawValue))
                writer.name("http_code")
                writer.int64(Int64(status))
                writer.member("message", error.message)
                writer.member("http_status", HTTPResponseStatus(statusCode: status).reasonPhrase)
            }
        }
        return writer.bytes + [UInt8(ascii: "\n")]
    }

    var notFound: HTTPResponse {
        self == .before36
            ? .text(404, "Not Found")
            : self.response(to: GRPCError(code: .notFound, message: "Not Found"))
    }

    var notPosted: HTTPResponse {
        let words = "Method Not Allowed"
        return self == .before36
            ? .text(405, words) : self.response(to: GRPCError(code: .unimplemented, message: words))
    }

    func status(of code: GRPCStatusCode) -> Int {
        switch code {
        case .ok: 200
        case .invalidArgument, .failedPrecondition, .outOfRange: 400
        case .unauthenticated: 401
        case .permissionDenied: 403
        case .notFound: 404
        case .cancelled: self == .before36 ? 408 : 499
        case .alreadyExists, .aborted: 409
        case .resourceExhausted: 429
        case .unknown, .internal, .dataLoss: 500
        case .unimplemented: 501
        case .unavailable: 503
        case .deadlineExceeded: 504
        }
    }

    private static func write(_ error: GRPCError, to writer: inout JSONWriter) {
        writer.name("code")
        writer.int64(Int64(error.code.rawValue))
        writer.member("message", error.message)
    }
}
