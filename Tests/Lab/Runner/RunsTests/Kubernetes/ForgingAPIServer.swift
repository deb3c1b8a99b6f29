import Foundation
import HTTP
import NIOCore
import NIOHTTP1

/// One collection of the Kubernetes API, with all its versions and an optional defect.
///
/// Every second request meets a cache that lags, as behind a load balancer.
struct ForgingAPIServer {
    enum Behavior {
        case correct, shortPages, noLimit, noBookmarks, expiredVersions, frozenCache
        case pageOmitsObject, pageRepeatsObject, pageHasNewerObjects, pageHasNewerVersion, lostToken
        case oldList, oldObjectsInList, oldGet, falseAbsence, exactIgnored
        case bookmarkBeforeEvents, bookmarkWithoutEvents, futureBookmark
    }

    private typealias JSON = [String: Any]
    private typealias Reply = (status: Int, lines: [JSON])

    private let behavior: Behavior
    /// The objects by name, at each revision.
    private var states: [[String: JSON]] = [[:], [:]]
    private var changes: [(revision: Int, line: JSON)] = []
    private var lags = false

    private var newest: Int { self.states.count - 1 }
    private var cached: Int { self.lags ? max(1, self.newest - 8) : self.newest }

    init(_ behavior: Behavior) { self.behavior = behavior }

    fileprivate mutating func respond(
        to request: HTTPRequest
    ) throws -> (status: Int, body: [UInt8]) {
        self.lags.toggle()
        let reply = try self.route(request)
        return (
            reply.status,
            try reply.lines.flatMap { try JSONSerialization.data(withJSONObject: $0) + [10] }
        )
    }

    private mutating func route(_ request: HTTPRequest) throws -> Reply {
        let name = request.path.split(separator: "/").dropFirst(5).first.map(String.init)
        guard request.method == .GET else { return try self.write(request, name: name) }
        let version = request.number("resourceVersion")
        if let version, request.text("watch") != nil { return self.watch(request, from: version) }
        let least = version ?? 0
        if least > 0 || request.text("continue") != nil {
            if self.behavior == .expiredVersions { return (410, [["reason": "Expired"]]) }
            if self.behavior == .frozenCache || least > self.newest {
                return (
                    504, [["message": "Timeout: Too large resource version: \(least), current: 1"]]
                )
            }
        }
        var revision = version.map { max($0, self.cached) } ?? self.newest
        guard let name else { return self.list(request, at: revision) }
        if least > 0, self.behavior == .falseAbsence { revision = 1 }
        if least > 0, self.behavior == .oldGet, self.states[self.cached][name] != nil {
            revision = self.cached
        }
        return self.states[revision][name].map { (200, [$0]) } ?? (404, [["reason": "NotFound"]])
    }

    private func list(_ request: HTTPRequest, at allowed: Int) -> Reply {
        let match = request.text("resourceVersionMatch")
        let token = request.text("continue")?.split(separator: "+").compactMap { Int($0) }
        var version = token?[0] ?? allowed
        if match == "Exact", self.behavior != .exactIgnored {
            version = request.number("resourceVersion") ?? 0
        }
        if match == "NotOlderThan", self.behavior == .oldList { version = self.cached }
        var state = self.states[version]
        if match == "NotOlderThan", self.behavior == .oldObjectsInList {
            state = self.states[self.cached]
        }
        if let selector = request.text("fieldSelector") {
            state = state.filter { selector == "metadata.name=\($0.key)" }
        }
        var offset = token?[1] ?? 0
        var limit = request.number("limit")
        switch self.behavior {
        case .pageOmitsObject where token != nil: offset += 1
        case .pageRepeatsObject: offset = 0
        case .pageHasNewerVersion where token != nil: version = self.newest
        case .pageHasNewerObjects where token != nil:
            for name in state.keys { state[name] = self.states[self.newest][name] ?? state[name] }
        case .shortPages where limit != nil: limit = self.lags ? 0 : limit
        case .noLimit: limit = nil
        default: break
        }
        let items = state.sorted { $0.key < $1.key }.map(\.value).dropFirst(offset).prefix(
            limit ?? .max
        )
        let hasMore = items.endIndex < state.count && !(self.behavior == .lostToken && token != nil)
        let metadata = [
            "resourceVersion": "\(version)",
            "continue": hasMore ? "\(version)+\(items.endIndex)" : "",
        ]
        return (200, [["metadata": metadata, "items": Array(items)]])
    }

    /// Sends the changes so far, and ends the watch.
    private func watch(_ request: HTTPRequest, from version: Int) -> Reply {
        let events = self.changes.filter { $0.revision > version }.map(\.line)
        guard request.text("allowWatchBookmarks") == "true" else { return (200, events) }
        let revision = self.newest + (self.behavior == .futureBookmark ? 5 : 0)
        let bookmark: JSON = [
            "type": "BOOKMARK", "object": ["metadata": ["resourceVersion": "\(revision)"]],
        ]
        switch self.behavior {
        case .noBookmarks: return (200, events)
        case .bookmarkBeforeEvents: return (200, [bookmark] + events)
        case .bookmarkWithoutEvents: return (200, [bookmark])
        default: return (200, events + [bookmark])
        }
    }

    private mutating func write(_ request: HTTPRequest, name: String?) throws -> Reply {
        let body = try JSONSerialization.jsonObject(with: Data(request.body)) as? [String: JSON]
        var metadata = body?["metadata"] ?? body?["preconditions"] ?? [:]
        guard let name = name ?? metadata["name"] as? String else { return (400, [[:]]) }
        var state = self.states[self.newest]
        let stored = state[name]?["metadata"] as? JSON
        guard stored?["resourceVersion"] as? String == metadata["resourceVersion"] as? String else {
            return (409, [["reason": "Conflict"]])
        }
        metadata["name"] = name
        metadata["resourceVersion"] = "\(self.newest + 1)"
        let object: JSON = ["metadata": metadata]
        let deletes = request.method == .DELETE
        state[name] = deletes ? nil : object
        self.states.append(state)
        self.changes.append(
            (self.newest, ["type": deletes ? "DELETED" : "MODIFIED", "object": object])
        )
        return (200, [object])
    }
}

extension HTTPRequest {
    fileprivate func text(_ name: String) -> String? {
        self.values(name).first?.removingPercentEncoding
    }

    fileprivate func number(_ name: String) -> Int? { self.text(name).flatMap { Int($0) } }
}

final class ForgingConnection: ChannelInboundHandler {
    typealias InboundIn = HTTPServerRequestPart
    typealias OutboundOut = HTTPServerResponsePart

    private let server: NIOLoopBoundBox<ForgingAPIServer>
    private var head: HTTPRequestHead?
    private var body: [UInt8] = []

    init(to server: NIOLoopBoundBox<ForgingAPIServer>) { self.server = server }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        switch Self.unwrapInboundIn(data) {
        case .head(let head):
            self.head = head
            self.body = []
        case .body(let bytes): self.body += bytes.readableBytesView
        case .end:
            guard let head = self.head,
                let reply = try? self.server.value.respond(
                    to: HTTPRequest(head, from: nil, body: self.body)
                )
            else { return context.close(promise: nil) }
            let parts: [OutboundOut] = [
                .head(.init(version: .http1_1, status: .init(statusCode: reply.status))),
                .body(.byteBuffer(ByteBuffer(bytes: reply.body))), .end(nil),
            ]
            for part in parts { context.write(Self.wrapOutboundOut(part), promise: nil) }
            context.flush()
        }
    }
}
