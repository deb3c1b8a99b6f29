import NIOHTTP1

/// The destination of an `HTTPReply`: an HTTP/1.1 connection or an HTTP/2 stream.
protocol HTTPOutput: AnyObject {
    var isWritable: Bool { get }
    func write(_ part: HTTPServerResponsePart)
    func endResponse(keepsAlive: Bool)
    /// Tells the client that the response is incomplete.
    func abort()
    func pauseReading(_ isPaused: Bool)
}
