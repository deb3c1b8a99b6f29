import Basics
import HTTP
import NIOCore
import PeerTransport

/// The keys of etcd's v2 discovery, under a URL of its v2 API.
///
///     URL/_config/size
///     URL/ID
struct V2Registry: Registry {
    /// A key or a directory, as the v2 API answers it.
    private struct Node {
        var registration = Registration()
        var children: [Registration] = []
    }

    private let server: MemberURL
    private let path: String
    private let loop: any EventLoop

    init(_ url: MemberURL, _ loop: any EventLoop) {
        self.server = MemberURL(url.scheme, url.host, url.port)
        self.path = url.path.split(separator: "/").map { "/\($0)" }.joined()
        self.loop = loop
    }

    var sizeKey: String { "\(self.server)\(self.path)/_config/size" }

    func size() async throws -> String? {
        let response = try await self.get("/_config/size?quorum=true")
        return response.status == 404 ? nil : try self.node(response).registration.entry
    }

    func members() async throws -> (members: [Registration], revision: UInt64) {
        let response = try await self.get("?quorum=true")
        let index = response.header("X-Etcd-Index").flatMap { UInt64($0) } ?? 0
        return (try self.node(response).children.filter { $0.id != "_config" }, index)
    }

    func register(_ id: String, as entry: String, isKnown: Bool) async throws {
        // etcd's members that wait would take a change for one more member.
        guard !isKnown else {
            throw ProgramError("member \(id) is registered under another name; use another token")
        }
        let escaped = entry.utf8.map { "%\($0 < 16 ? "0" : "")\(String($0, radix: 16))" }
        let response = try await self.answer(
            HTTPClient.put(
                self.server,
                path: "\(self.path)/\(id)?prevExist=false",
                form: "value=\(escaped.joined())",
                timeout: .seconds(5),
                on: self.loop
            )
        )
        // 412: an attempt whose answer was lost came first.
        if response.status != 412 { _ = try self.node(response) }
    }

    func wait(after revision: UInt64) async {
        // However it ends, the next reading tells what there is to know.
        _ = try? await self.get("?wait=true&recursive=true&waitIndex=\(revision &+ 1)", seconds: 30)
    }

    func close() async {}

    private func get(_ rest: String, seconds: Int64 = 5) async throws -> HTTPResponse {
        try await self.answer(
            HTTPClient.get(
                self.server,
                path: self.path + rest,
                timeout: .seconds(seconds),
                on: self.loop
            )
        )
    }

    private func answer(_ asked: EventLoopFuture<HTTPResponse>) async throws -> HTTPResponse {
        let response = try await asked.flatMapErrorThrowing {
            throw RegistryOutage(reason: "\($0)")
        }.get()
        guard response.status < 500 else {
            throw RegistryOutage(reason: "\(self.server) returned status \(response.status)")
        }
        return response
    }

    private func node(_ response: HTTPResponse) throws(ProgramError) -> Node {
        var reader = JSONReader(response.body)
        var node: Node?
        try? reader.object { (reader: inout JSONReader, name) throws(JSONError) in
            if name == "node" { node = try Self.node(&reader) } else { try reader.skip() }
        }
        guard let node else {
            throw ProgramError(
                "bad discovery endpoint: \(self.server)\(self.path) returned status "
                    + "\(response.status) without a v2 API key"
            )
        }
        return node
    }

    private static func node(_ reader: inout JSONReader) throws(JSONError) -> Node {
        var node = Node()
        try reader.object { (reader: inout JSONReader, name) throws(JSONError) in
            switch name {
            case "key":
                node.registration.id = String(try reader.string().split(separator: "/").last ?? "")
            case "value": node.registration.entry = try reader.string()
            case "createdIndex": node.registration.created = try reader.uint64()
            case "nodes":
                try reader.array { (reader: inout JSONReader) throws(JSONError) in
                    node.children.append(try Self.node(&reader).registration)
                }
            default: try reader.skip()
            }
        }
        return node
    }
}
