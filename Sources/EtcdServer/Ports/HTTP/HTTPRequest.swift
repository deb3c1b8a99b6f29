import NIOCore
import NIOHTTP1

/// The head of a request that is not gRPC.
struct HTTPRequest {
    let method: HTTPMethod
    /// The path without its query.
    let path: String
    let headers: HTTPHeaders
    /// The caller's address, "ip:port".
    let peer: String
    private let query: [(name: String, value: String)]

    init(_ head: HTTPRequestHead, from peer: SocketAddress?) {
        self.method = head.method
        self.headers = head.headers
        self.peer = peer.map { "\($0.ipAddress ?? "?"):\($0.port ?? 0)" } ?? ""
        let parts = head.uri.split(separator: "?", maxSplits: 1, omittingEmptySubsequences: false)
        self.path = String(parts.first ?? "")
        self.query = (parts.count > 1 ? parts[1] : "").split(separator: "&").map { pair in
            let sides = pair.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
            return (name: String(sides[0]), value: sides.count > 1 ? String(sides[1]) : "")
        }
    }

    /// The values that the query gives a name; one is empty where the name stands alone.
    func values(_ name: String) -> [String] {
        self.query.filter { $0.name == name }.map(\.value)
    }
}

/// Follows a request from its head on.
protocol HTTPReader: AnyObject {
    func received(_ piece: ByteBuffer)
    func bodyEnded()
    func becameWritable()
    /// The connection is gone before the response has ended.
    func closed()
}

/// Has no use for a body, and answers when it has passed.
final class BodilessReader: HTTPReader {
    private let answer: () -> Void

    init(_ answer: @escaping () -> Void) {
        self.answer = answer
    }

    func received(_ piece: ByteBuffer) {}
    func bodyEnded() { self.answer() }
    func becameWritable() {}
    func closed() {}
}
