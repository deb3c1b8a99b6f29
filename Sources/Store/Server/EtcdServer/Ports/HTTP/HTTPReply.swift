import HTTP
import NIOCore
import NIOHTTP1

/// The way back for one response, whole or in pieces; what comes behind its end is dropped.
final class HTTPReply: ResponseWriter {
    /// What the response has besides its own headers.
    var headers: [(name: String, value: String)] = []
    private(set) var hasBegun = false
    let request: HTTPRequestHead
    /// Nil once the response has ended, or the connection.
    private(set) var connection: (any HTTPOutput)?
    private var keepsAlive: Bool

    init(to request: HTTPRequestHead, on connection: any HTTPOutput) {
        self.request = request
        self.connection = connection
        // NIO reads no further request behind one that asks for another protocol.
        let asksToSwitch = request.headers.contains(name: "Upgrade") || request.method == .CONNECT
        self.keepsAlive = request.isKeepAlive && !asksToSwitch
    }

    var isWritable: Bool { self.connection?.isWritable ?? false }

    func send(_ response: HTTPResponse) {
        self.begin(response, length: response.body.count)
        self.write(response.body)
        self.end()
    }

    /// Sends the head; without a length the body is one of chunks, or for HTTP/1.0 ends with the connection.
    func begin(_ response: HTTPResponse, length: Int?) {
        guard !self.hasBegun else { return }
        self.hasBegun = true
        var headers = HTTPHeaders(self.headers + response.headers)
        if !response.contentType.isEmpty {
            headers.add(name: "Content-Type", value: response.contentType)
        }
        if let length { headers.add(name: "Content-Length", value: "\(length)") }
        let isOld = self.request.version == .http1_0
        if length == nil, isOld { self.keepsAlive = false }
        if !self.keepsAlive || isOld {
            headers.add(name: "Connection", value: self.keepsAlive ? "keep-alive" : "close")
        }
        let status = HTTPResponseStatus(statusCode: response.status)
        self.connection?.write(
            .head(HTTPResponseHead(version: self.request.version, status: status, headers: headers))
        )
    }

    func write(_ bytes: ByteBuffer) {
        guard self.request.method != .HEAD, bytes.readableBytes > 0 else { return }
        self.connection?.write(.body(.byteBuffer(bytes)))
    }

    func abort() {
        self.connection.take()?.abort()
    }

    func end() {
        self.connection?.endResponse(keepsAlive: self.keepsAlive)
        self.connection = nil
    }

    /// Completes the WebSocket handshake of a request that has ended, or refuses an invalid one.
    ///
    /// - Parameters:
    ///   - headers: Additional headers of the handshake's response.
    ///   - frameBytesMax: The limit of a received frame.
    ///   - reader: Makes the reader of the connection's messages.
    func upgrade(
        headers: HTTPHeaders,
        frameBytesMax: Int,
        to reader: @escaping (any ResponseWriter) -> any HTTPReader
    ) {
        // HTTP/2 has no Upgrade header.
        guard let channel = (self.connection as? HTTPConnection)?.channel else {
            return self.abort()
        }
        WebSocketConnection.handshake(self.request, on: channel, adding: headers)
            .assumeIsolated().whenComplete { result in
                guard case .success(let headers) = result else {
                    let sentence =
                        "a WebSocket needs Sec-WebSocket-Key and Sec-WebSocket-Version 13"
                    self.headers.append(("Sec-WebSocket-Version", "13"))
                    return self.send(.text(400, sentence))
                }
                (self.connection.take() as? HTTPConnection)?.switchProtocols(headers) {
                    try WebSocketConnection.serve(channel, frameBytesMax: frameBytesMax, reader)
                }
            }
    }

    func pauseReading(_ isPaused: Bool) { self.connection?.pauseReading(isPaused) }

    func connectionEnded() { self.connection = nil }
}
