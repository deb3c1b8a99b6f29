import HTTP
import NIOCore

/// Carries one response to a client, whole or in pieces: over HTTP, or as WebSocket messages.
protocol ResponseWriter: AnyObject {
    var isWritable: Bool { get }

    func send(_ response: HTTPResponse)
    /// Starts a response whose body follows in pieces. Only the first call counts.
    func begin(_ response: HTTPResponse, length: Int?)
    func write(_ bytes: ByteBuffer)
    func end()
    /// Closes the connection, so that the client sees that the body is incomplete.
    func abort()
    func pauseReading(_ isPaused: Bool)
}

extension ResponseWriter {
    func begin(_ response: HTTPResponse) { self.begin(response, length: nil) }
    func write(_ bytes: [UInt8]) { self.write(ByteBuffer(bytes: bytes)) }
}
