package import NIOCore
package import NIOHTTP1

/// A request that is not gRPC.
package struct HTTPRequest: Sendable {
    package let method: HTTPMethod
    /// The path without its query.
    package let path: String
    /// What stands behind the question mark, as it is written.
    package let queryText: String
    package let headers: HTTPHeaders
    /// The caller's address, "ip:port".
    package let peer: String
    /// Empty where a port has the body read piece by piece, or has no use for one.
    package let body: [UInt8]
    /// What the path has behind that of the route that answers.
    package internal(set) var parameter = ""
    private let query: [(name: String, value: String)]

    package init(_ head: HTTPRequestHead, from peer: SocketAddress?, body: [UInt8] = []) {
        self.method = head.method
        self.headers = head.headers
        self.peer = peer.map { "\($0.ipAddress ?? "?"):\($0.port ?? 0)" } ?? ""
        self.body = body
        let parts = head.uri.split(separator: "?", maxSplits: 1, omittingEmptySubsequences: false)
        self.path = String(parts.first ?? "")
        self.queryText = String(parts.count > 1 ? parts[1] : "")
        self.query = self.queryText.split(separator: "&").map { pair in
            let sides = pair.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
            return (name: String(sides[0]), value: sides.count > 1 ? String(sides[1]) : "")
        }
    }

    /// The values that the query gives a name; one is empty where the name stands alone.
    package func values(_ name: String) -> [String] {
        self.query.filter { $0.name == name }.map(\.value)
    }
}
