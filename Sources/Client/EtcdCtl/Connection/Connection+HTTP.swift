import Basics
import EtcdClient
import HTTP
import NIOCore
import PeerTransport

extension Connection {
    /// One request over HTTP/1.1.
    ///
    /// - Throws: `HTTPError` when no answer came.
    func send(
        _ method: String,
        to endpoint: String,
        path: String,
        headers: [(name: String, value: String)] = [],
        body: [UInt8] = [],
        timeout: Duration? = nil
    ) async throws -> HTTPResponse {
        try await HTTPClient.send(
            method,
            MemberURL(parsing: self.endpoint(endpoint).description),
            path: Self.basePath(of: endpoint) + path,
            headers: headers,
            body: body,
            tls: self.options.tls,
            timeout: TimeAmount(timeout ?? self.options.timeout),
            on: Self.loop
        ).get()
    }

    /// The path of an endpoint's URL, which gRPC ignores and HTTP requests go below.
    private static func basePath(of endpoint: String) -> String {
        guard let url = try? MemberURL(parsing: endpoint, defaultPort: 2379), !url.isUnix else {
            return ""
        }
        return url.path.prefix { $0 != "?" && $0 != "#" }.split(separator: "/").map { "/" + $0 }
            .joined()
    }
}
