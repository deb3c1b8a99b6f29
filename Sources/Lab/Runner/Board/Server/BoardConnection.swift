import HTTP
import NIOCore
import NIOHTTP1

/// The way back to one browser, which carries one response and is then closed.
///
/// Every write waits until the socket has taken it, so a stalled browser holds up only its own task.
package struct BoardConnection: Sendable {
    /// Nothing is from another host, and nothing is inline but the report's `style` attributes.
    private static let headers: HTTPHeaders = [
        "Content-Security-Policy":
            "default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline'; connect-src 'self';"
            + " img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
        "X-Content-Type-Options": "nosniff",
        "Referrer-Policy": "same-origin",
        "Cache-Control": "no-store",
        "Connection": "close",
    ]

    let channel: any Channel

    /// Sends a server-sent event; `json` must be one line.
    package func send(event: String, _ json: String) async throws {
        let bytes = ByteBuffer(string: "event: \(event)\ndata: \(json)\n\n")
        try await self.write(.body(.byteBuffer(bytes)))
    }

    func respond(_ response: HTTPResponse) async throws {
        var response = response
        response.headers.append(("Content-Length", "\(response.body.count)"))
        try await self.begin(response)
        let body = ByteBuffer(bytes: response.body)
        try await self.write(.body(.byteBuffer(body)))
        try await self.end()
    }

    func begin(_ response: HTTPResponse) async throws {
        var headers = Self.headers
        if !response.contentType.isEmpty {
            headers.add(name: "Content-Type", value: response.contentType)
        }
        for (name, value) in response.headers { headers.replaceOrAdd(name: name, value: value) }
        let status = HTTPResponseStatus(statusCode: response.status)
        let head = HTTPResponseHead(version: .http1_1, status: status, headers: headers)
        try await self.write(.head(head))
    }

    func end() async throws { try await self.write(.end(nil)) }

    /// The part is built on the event loop, because its type can also hold a file, and is not `Sendable`.
    private func write(
        _ part: @autoclosure @escaping @Sendable () -> HTTPServerResponsePart
    ) async throws {
        let channel = self.channel
        try await channel.eventLoop.flatSubmit { () -> EventLoopFuture<Void> in
            let promise = channel.eventLoop.makePromise(of: Void.self)
            channel.pipeline.syncOperations.writeAndFlush(NIOAny(part()), promise: promise)
            return promise.futureResult
        }.get()
    }
}
