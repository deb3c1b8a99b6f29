package import Basics
package import NIOCore
import NIOHTTP1
package import TLS

/// Single HTTP/1.1 requests, each on a connection of its own unless the caller keeps `IdleConnections`.
package enum HTTPClient {
    /// The longest answer that is read.
    private static let bodyBytesMax = 16 << 20

    /// Asks for a document.
    ///
    /// - Parameters:
    ///   - url: Whom.
    ///   - path: Path and query.
    ///   - body: What the question is about; etcd asks for hashes so.
    ///   - tls: For a URL that asks for TLS.
    ///   - timeout: How long it may take altogether.
    ///   - loop: The loop that carries the connection.
    /// - Returns: The answer, whatever its status, or `HTTPError`.
    package static func get(
        _ url: MemberURL,
        path: String,
        body: [UInt8] = [],
        tls: TLSContext? = nil,
        timeout: TimeAmount,
        on loop: any EventLoop
    ) -> EventLoopFuture<HTTPResponse> {
        let head = HTTPRequestHead(version: .http1_1, method: .GET, uri: path)
        return self.ask(url, head, body: body, tls, timeout, loop)
    }

    /// Posts a body.
    ///
    /// - Parameters:
    ///   - url: Whom.
    ///   - path: Path and query.
    ///   - body: What.
    ///   - contentType: What kind of body that is.
    ///   - headers: Further headers, such as `Authorization`.
    ///   - tls: For a URL that asks for TLS.
    ///   - timeout: How long it may take altogether.
    ///   - loop: The loop that carries the connection.
    ///   - idle: Connections to reuse.
    /// - Returns: The answer, whatever its status, or `HTTPError`.
    package static func post(
        _ url: MemberURL,
        path: String,
        body: [UInt8],
        contentType: String = "application/protobuf",
        headers: [(name: String, value: String)] = [],
        tls: TLSContext? = nil,
        timeout: TimeAmount,
        on loop: any EventLoop,
        reusing idle: IdleConnections? = nil
    ) -> EventLoopFuture<HTTPResponse> {
        var head = HTTPRequestHead(version: .http1_1, method: .POST, uri: path)
        head.headers.add(name: "Content-Type", value: contentType)
        for (name, value) in headers { head.headers.add(name: name, value: value) }
        return self.ask(url, head, body: body, tls, timeout, loop, reusing: idle)
    }

    /// Puts the fields of a form, as the v2 API takes a key's value.
    package static func put(
        _ url: MemberURL,
        path: String,
        form: String,
        timeout: TimeAmount,
        on loop: any EventLoop
    ) -> EventLoopFuture<HTTPResponse> {
        var head = HTTPRequestHead(version: .http1_1, method: .PUT, uri: path)
        head.headers.add(name: "Content-Type", value: "application/x-www-form-urlencoded")
        return self.ask(url, head, body: Array(form.utf8), nil, timeout, loop)
    }

    /// Asks one URL after the other until one answers, with whatever status.
    ///
    /// - Parameters:
    ///   - urls: Whom, in this order.
    ///   - loop: The loop that carries the connections.
    ///   - ask: Asks one.
    /// - Returns: The first answer, or the last error.
    package static func first(
        of urls: [MemberURL],
        on loop: any EventLoop,
        _ ask: @escaping @Sendable (MemberURL) -> EventLoopFuture<HTTPResponse>
    ) -> EventLoopFuture<HTTPResponse> {
        guard let url = urls.first else {
            let error = HTTPError(operation: "querying a peer", reason: "no URL is known")
            return loop.makeFailedFuture(error)
        }
        let answer = ask(url).hop(to: loop)
        guard urls.count > 1 else { return answer }
        return answer.flatMapError { _ in
            Self.first(of: Array(urls.dropFirst()), on: loop, ask)
        }
    }

    /// Sends any request; `ternctl` speaks API v2 by it, whose answers may be a whole tree.
    package static func send(
        _ method: String,
        _ url: MemberURL,
        path: String,
        headers: [(name: String, value: String)],
        body: [UInt8],
        tls: TLSContext?,
        timeout: TimeAmount,
        on loop: any EventLoop,
        reusing idle: IdleConnections? = nil
    ) -> EventLoopFuture<HTTPResponse> {
        var head = HTTPRequestHead(version: .http1_1, method: .init(rawValue: method), uri: path)
        for (name, value) in headers { head.headers.add(name: name, value: value) }
        return self.ask(
            url,
            head,
            body: body,
            tls,
            timeout,
            loop,
            bodyBytesMax: Int(Int32.max),
            reusing: idle
        )
    }

    private static func ask(
        _ url: MemberURL,
        _ head: HTTPRequestHead,
        body: [UInt8],
        _ tls: TLSContext?,
        _ timeout: TimeAmount,
        _ loop: any EventLoop,
        bodyBytesMax: Int = Self.bodyBytesMax,
        reusing idle: IdleConnections? = nil
    ) -> EventLoopFuture<HTTPResponse> {
        var head = head
        head.headers.add(name: "Host", value: url.authority)
        if idle == nil { head.headers.add(name: "Connection", value: "close") }
        let request = head
        let operation = idle == nil ? "\(head.method) \(url)\(head.uri)" : "a request to \(url)"
        return loop.flatSubmit {
            let promise = loop.makePromise(of: HTTPResponse.self)
            let deadline = NIODeadline.now() + timeout
            func perform(on exchange: HTTPExchange) {
                exchange.perform(request, body: ByteBuffer(bytes: body), timeout: deadline - .now())
                {
                    promise.completeWith($0.mapError { $0 })
                    if let idle, exchange.isIdle {
                        idle.add(exchange)
                    } else {
                        exchange.fail("finished")
                    }
                }
            }
            if let exchange = idle?.take() {
                perform(on: exchange)
                return promise.futureResult
            }
            let exchange = HTTPExchange(operation: operation, bodyBytesMax: bodyBytesMax)
            HTTPDialer.connect(url, tls: tls, timeout: timeout, on: loop, handler: exchange)
                .assumeIsolated()
                .whenComplete { result in
                    switch result {
                    case .success: perform(on: exchange)
                    case .failure(let error):
                        var failure = HTTPError(operation: operation, cause: error)
                        failure.isUnsent = true
                        promise.fail(failure)
                    }
                }
            return promise.futureResult
        }
    }
}
