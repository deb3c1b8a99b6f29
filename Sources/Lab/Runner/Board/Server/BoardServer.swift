package import HTTP
import NIOCore
import NIOHTTP1
import NIOPosix
import Synchronization

/// The content of a board, and its actions.
package protocol BoardSource: Sendable {
    /// Sends events to one browser until there is nothing more to show.
    func stream(to browser: BoardConnection) async throws
    /// Answers a POST request.
    func perform(_ action: String, body: [UInt8]) async -> HTTPResponse
}

/// Serves the board's page, its events and its actions.
package final class BoardServer: Sendable {
    private static let connectionsMax = 64
    /// The time that browsers get to read the last events.
    private static let closingTime = Duration.seconds(3)

    private let access = BoardAccess()
    private let socket: BoardSocket
    private let source: any BoardSource
    /// A thread of its own, which the workload's clients do not share.
    private let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
    private let openResponses = Atomic(0)

    package init(on socket: BoardSocket, source: any BoardSource) async throws {
        self.socket = socket
        self.source = source
        _ = try await ServerBootstrap(group: self.group)
            .limited(by: ConnectionLimit.make(Self.connectionsMax, on: self.group.next()))
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture { try self.configure(channel) }
            }
            .withBoundSocket(socket.descriptor).get()
    }

    package var url: String { "http://127.0.0.1:\(self.socket.port)/\(self.access.token)/" }

    /// Lets the streams of a source that has ended send their last events; it is not cancellable.
    ///
    /// The sockets close with the process.
    package func drain() async {
        await Task {
            let deadline = ContinuousClock.now + Self.closingTime
            while self.openResponses.load(ordering: .relaxed) > 0, ContinuousClock.now < deadline {
                try? await Task.sleep(for: .milliseconds(20))
            }
        }.value
    }

    private func configure(_ channel: any Channel) throws {
        let pipeline = channel.pipeline.syncOperations
        try pipeline.configureHTTPServerPipeline(withPipeliningAssistance: false)
        try pipeline.addHandler(
            RequestReader { request in
                self.openResponses.add(1, ordering: .relaxed)
                Task {
                    // An error means that the browser has gone.
                    try? await self.answer(request, BoardConnection(channel: channel))
                    channel.close(promise: nil)
                    self.openResponses.subtract(1, ordering: .relaxed)
                }
            }
        )
    }

    private func answer(_ request: HTTPRequest?, _ browser: BoardConnection) async throws {
        guard let request else {
            let sentence = "the request is longer than \(RequestReader.bodyBytesMax) bytes"
            return try await browser.respond(.text(413, sentence))
        }
        switch (self.access.decide(request), request.method) {
        case (.refused(let response), _): try await browser.respond(response)
        case (.allowed("events"), .GET):
            try await browser.begin(
                HTTPResponse(status: 200, contentType: "text/event-stream", body: [])
            )
            try await self.source.stream(to: browser)
            try await browser.end()
        case (.allowed(let name), .GET):
            try await browser.respond(BoardFiles.response(for: name) ?? .notFound)
        case (.allowed(let name), .POST):
            try await browser.respond(await self.source.perform(name, body: request.body))
        case (.allowed, _): try await browser.respond(.methodNotAllowed("GET, POST"))
        }
    }
}
