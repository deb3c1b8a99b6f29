import Access
import Basics
import EtcdAPI
import HTTP
import NIOCore
import NIOHTTP1
import ReplicaCore
import V2

/// One request below `/v2/`, from its head to its answer.
final class V2Exchange: HTTPReader {
    let member: Member
    let request: HTTPRequest
    /// Of the caller's certificate, if one was verified.
    let commonName: String?
    let reply: HTTPReply
    private(set) var body: [UInt8] = []
    /// Whether somebody still waits for the answer.
    private(set) var isOpen = true
    var access = V2Access.status
    /// A request that needed no login stays nobody's.
    var caller = Caller.nobody
    /// The number of its watch, while it has one.
    var watch: UInt64?

    init(_ member: Member, _ request: HTTPRequest, commonName: String?, _ reply: HTTPReply) {
        self.member = member
        self.request = request
        self.commonName = commonName
        self.reply = reply
    }

    /// A HEAD request is served as a GET, and its reply drops the body.
    var method: HTTPMethod { self.request.method == .HEAD ? .GET : self.request.method }
    var isChange: Bool { self.method != .GET }

    func received(_ piece: ByteBuffer) {
        guard self.isOpen else { return }
        self.body += piece.readableBytesView
        // A form may spell each byte in three.
        guard self.body.count / 3 > self.member.configuration.requestBytesMax else { return }
        self.body = []
        self.send(V2Answer(V2Error(.requestTooLarge)))
    }

    func bodyEnded() {
        guard self.isOpen else { return }
        guard let text = try? V2Form.unescape(self.request.path.utf8, plus: "+") else {
            return self.send(.text(400, "400 Bad Request"))
        }
        let path = V2Path(cleaning: text)
        let slash = UInt8(ascii: "/")
        let clean = path.bytes + (text.last == slash && path != .root ? [slash] : [])
        // Rights are asked about the path as it is written, so that nothing may lead elsewhere.
        guard clean == text else { return self.redirect(to: clean) }
        let names = text.split(separator: slash).map { String(decoding: $0, as: UTF8.self) }
        switch (names.dropFirst().first, Array(names.dropFirst(2))) {
        case ("keys", _): self.serveKey(Array(text.dropFirst("/v2/keys".utf8.count)))
        case ("members", let rest): self.serveMembers(rest.joined(separator: "/"))
        case ("machines", []) where text.last != slash: self.serveMachines()
        case ("stats", let rest) where rest.count == 1 && text.last != slash:
            self.serveStatistics(rest[0])
        case ("auth", ["enable"]) where text.last != slash: self.serveSwitch()
        case ("auth", let rest) where rest.first == "users" || rest.first == "roles":
            self.serveAccounts(areUsers: rest[0] == "users", Array(rest.dropFirst()))
        default: self.send(.notFound)
        }
    }

    func becameWritable() { self.watch.map(self.member.v2.noteWritable) }

    func closed() {
        self.isOpen = false
        self.watch.map(self.member.v2.end)
    }

    // Answers.

    func send(_ response: HTTPResponse) {
        self.isOpen = false
        self.reply.send(response)
    }

    func send(_ answer: V2Answer) {
        var response = HTTPResponse.json(answer.body, status: answer.status)
        response.headers = self.headers(index: answer.index, isSuccess: answer.isSuccess)
        self.send(response)
    }

    func send(_ refusal: V2Refusal) { self.send(.json(refusal.json, status: refusal.status)) }

    /// Sends a line of JSON.
    func send(status: Int = 200, _ write: (inout JSONWriter) -> Void) {
        var writer = JSONWriter()
        write(&writer)
        writer.endLine()
        self.send(.json(writer.bytes, status: status))
    }

    func headers(index: UInt64, isSuccess: Bool) -> [(name: String, value: String)] {
        let core = self.member.core
        let raft = [("X-Raft-Index", "\(core.commitIndex)"), ("X-Raft-Term", "\(core.term)")]
        return [("X-Etcd-Index", "\(index)")] + (isSuccess ? raft : [])
    }

    /// Has the answer name the cluster.
    func introduce() {
        let id = String(self.member.core.header.clusterID, radix: 16)
        self.reply.headers.append(("X-Etcd-Cluster-Id", id))
    }

    /// Whether the request's method is one of these; it is answered if not.
    func allows(_ methods: HTTPMethod...) -> Bool {
        if methods.contains(self.method) { return true }
        self.send(.methodNotAllowed(methods.map(\.rawValue).joined(separator: ",")))
        return false
    }

    private func redirect(to path: [UInt8]) {
        let query = self.request.queryText
        let location = V2Form.escape(path: path) + (query.isEmpty ? "" : "?" + query)
        var response = HTTPResponse.empty(301)
        response.headers = [("Location", location)]
        self.send(response)
    }

    func write(_ command: V2Command, _ body: @escaping (Result<V2Answer, EtcdError>) -> Void) {
        var command = command
        if command.time == 0 { command.time = V2Service.wallTime }
        self.member.v2.awaitPeers(of: self.member) {
            self.ask(.v2(command)) { body($0.map(V2Answer.init(bytes:))) }
        }
    }

    func ask(_ request: ReplicaRequest, _ body: @escaping (Result<[UInt8], EtcdError>) -> Void) {
        self.member.ask(request, by: self.caller) { outcome in
            switch outcome {
            case .message(let bytes): body(.success(bytes))
            case .failed(let error): body(.failure(error))
            case .forward: body(.failure(.notLeader))
            }
        }
    }
}

extension V2Error {
    /// etcd says 500 to all; what no other member would take either is the client's to hear.
    init(_ error: EtcdError) {
        guard error != .permissionDenied else {
            self.init(.unauthorized, V2Refusal.unauthorized.message)
            return
        }
        let status = error == .requestTooLarge ? 413 : error == .noSpace ? 409 : 500
        self.init(.raft, error.message, status: status)
    }
}

extension V2Refusal {
    init(_ error: EtcdError) {
        self =
            error == .permissionDenied
            ? .unauthorized : V2Refusal(V2Error(error).status, error.message)
    }
}
