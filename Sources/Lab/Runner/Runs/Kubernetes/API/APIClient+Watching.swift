import Basics
package import EtcdAPI
import Foundation
import HTTP
import Histories
import NIOCore
import NIOHTTP1
import NIOPosix

extension APIClient {
    private struct Change: Decodable {
        var type: String
        var object: APIObject

        var isBookmark: Bool { self.type == "BOOKMARK" }
    }

    /// An apiserver sends a bookmark once a minute, and about 2 s before the timeout of a watch.
    private static let bookmarkQuery = "&allowWatchBookmarks=true&timeoutSeconds=4"
    private static let restored = Failure(
        outcome: .fail,
        label: "bookmarks are not checked after a restore"
    )

    /// Opens a watch; one without a start revision begins after a list.
    package func watch(_ request: WatchCreateRequest) async throws(Failure) -> LoadConnection.Watch
    {
        let (epoch, start) = self.revisions.with { ($0.epoch, $0.start) }
        if request.progressNotify, epoch > 0 { throw Self.restored }
        let client = self.beginOperation()
        defer { client.endOperation() }
        let version =
            request.startRevision > 0
            ? request.startRevision - 1 : try await client.list("", epoch).header?.revision ?? 0
        // Until a cache has relisted, it replays events that the restore has undone.
        guard version >= start else {
            throw Failure(outcome: .fail, label: "its list is older than a restore")
        }
        let selector =
            request.rangeEnd.isEmpty
            ? "&fieldSelector=metadata.name%3D\(APIObject.name(of: request.key))" : ""
        let bookmarks = request.progressNotify ? Self.bookmarkQuery : ""
        let lines = ResponseLines.stream(
            "\(self.collection)?watch=true&resourceVersion=\(version)\(selector)\(bookmarks)",
            through: self
        )
        let head = Task { await lines.first { _ in true } }
        let timer = Task {
            try await Task.sleep(for: self.timeout)
            head.cancel()
        }
        let status = await head.value.map { String(decoding: $0, as: UTF8.self) }
        timer.cancel()
        guard status == "200" else {
            throw Failure(outcome: .fail, label: status.map { "HTTP \($0)" } ?? "no connection")
        }
        return LoadConnection.Watch(
            created: WatchResponse(header: ResponseHeader(revision: version), created: true)
        ) {
            var change = try await Self.nextChange(in: lines)
            // The API has no ranges of names.
            while !change.isBookmark,
                change.object.keyValue.key.lexicographicallyPrecedes(request.key)
            {
                change = try await Self.nextChange(in: lines)
            }
            if request.progressNotify, self.revisions.with(\.epoch) > 0 { throw Self.restored }
            if change.isBookmark {
                let revision = change.object.revision
                self.revisions.with { $0.bookmark = max($0.bookmark, revision) }
                return WatchResponse(header: ResponseHeader(revision: revision))
            }
            self.revisions.learn(change.object, epoch: epoch)
            let object = change.object.keyValue
            let event =
                change.type == "DELETED"
                ? Event(
                    type: .delete,
                    kv: EtcdAPI.KeyValue(key: object.key, modRevision: object.modRevision)
                ) : Event(kv: object)
            return WatchResponse(
                header: ResponseHeader(revision: object.modRevision),
                events: [event]
            )
        } requestProgress: {
        }
    }

    private static func nextChange(in lines: AsyncStream<[UInt8]>) async throws(Failure) -> Change {
        let change = await lines.first { _ in true }.flatMap {
            try? JSONDecoder().decode(Change.self, from: Data($0))
        }
        guard let change, change.type != "ERROR" else {
            throw Failure(outcome: .fail, label: change?.object.reason ?? "the watch ended")
        }
        return change
    }
}

/// Yields the status code of a response, and then each line of its body.
private final class ResponseLines: ChannelInboundHandler {
    typealias InboundIn = HTTPClientResponsePart

    private let sink: AsyncStream<[UInt8]>.Continuation
    private var rest: [UInt8] = []

    private init(_ sink: AsyncStream<[UInt8]>.Continuation) { self.sink = sink }

    static func stream(_ path: String, through client: APIClient) -> AsyncStream<[UInt8]> {
        let (lines, sink) = AsyncStream.makeStream(of: [UInt8].self)
        let loop = MultiThreadedEventLoopGroup.singleton.any()
        let connection = loop.flatSubmit {
            HTTPDialer.connect(
                client.url,
                tls: client.tls,
                timeout: TimeAmount(client.timeout),
                on: loop,
                handler: ResponseLines(sink)
            )
        }
        connection.whenFailure { _ in sink.finish() }
        connection.whenSuccess { channel in
            let head = HTTPRequestHead(
                version: .http1_1,
                method: .GET,
                uri: path,
                headers: ["Host": client.url.authority]
            )
            channel.pipeline.syncOperations.write(
                NIOAny(HTTPClientRequestPart.head(head)),
                promise: nil
            )
            channel.pipeline.syncOperations.writeAndFlush(
                NIOAny(HTTPClientRequestPart.end(nil)),
                promise: nil
            )
        }
        sink.onTermination = { _ in connection.whenSuccess { $0.close(promise: nil) } }
        return lines
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        switch Self.unwrapInboundIn(data) {
        case .head(let head): self.sink.yield(Array("\(head.status.code)".utf8))
        case .body(let bytes):
            let lines = (self.rest + bytes.readableBytesView).split(
                separator: 10,
                omittingEmptySubsequences: false
            )
            for line in lines.dropLast() { self.sink.yield(Array(line)) }
            self.rest = Array(lines.last ?? [])
        case .end: self.sink.finish()
        }
    }

    func channelInactive(context: ChannelHandlerContext) { self.sink.finish() }

    func errorCaught(context: ChannelHandlerContext, error: any Error) { self.sink.finish() }
}
