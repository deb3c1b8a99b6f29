package import Basics
import EtcdAPI
import Foundation
import HTTP
import Histories
import NIOCore
import NIOPosix
package import TLS
package import WorkloadMessages

/// Performs the requests of the workload `api` through one apiserver, and returns the responses in etcd's form.
package struct APIClient: Sendable {
    package typealias Failure = LoadConnection.Failure

    /// The threads of the clients that reconnect.
    ///
    /// On a busy machine, one cannot keep up with the TLS handshakes.
    static let handshakeLoops = MultiThreadedEventLoopGroup(numberOfThreads: 4)

    let namespace: String

    let url: MemberURL
    let tls: TLSContext
    let timeout: Duration
    let revisions: APIRevisions
    /// Whether each operation has a connection of its own, as each call of kubectl has.
    ///
    /// Behind a load balancer, reused connections would gather on the healthy apiservers and hide the others.
    var reconnects = false
    var connections = IdleConnections(on: MultiThreadedEventLoopGroup.singleton.next())
    /// The end of the current operation, which may take several requests.
    var deadline: ContinuousClock.Instant?

    package init(
        namespace: String,
        url: MemberURL,
        tls: TLSContext,
        timeout: Duration,
        revisions: APIRevisions
    ) {
        self.namespace = namespace
        self.url = url
        self.tls = tls
        self.timeout = timeout
        self.revisions = revisions
    }

    var collection: String { "/api/v1/namespaces/\(self.namespace)/podtemplates" }

    package func perform(_ request: LoadRequest) async throws(Failure) -> LoadResponse {
        let client = self.beginOperation()
        defer { client.endOperation() }
        return try await client.translate(request)
    }

    /// A client with the deadline and the connections of one operation.
    func beginOperation() -> APIClient {
        var client = self
        client.deadline = .now + self.timeout
        if self.reconnects { client.connections = IdleConnections(on: Self.handshakeLoops.next()) }
        return client
    }

    func endOperation() {
        guard self.reconnects else { return }
        self.connections.loop.execute { self.connections.close() }
    }

    private func translate(_ request: LoadRequest) async throws(Failure) -> LoadResponse {
        let epoch = self.revisions.with(\.epoch)
        switch request {
        case .range(let range) where range.countOnly:
            // The lab's test of recovery also waits for the watch cache to be filled after a restore.
            _ = try await self.list(
                "?resourceVersionMatch=NotOlderThan&resourceVersion=\(self.revisions.with(\.start))",
                epoch
            )
            return .range(try await self.list("", epoch))
        case .range(let range) where range.rangeEnd.isEmpty:
            return .range(try await self.get(range.key, epoch))
        case .range(let range):
            let all = try await self.list("", epoch)
            let wanted = all.kvs.filter { !$0.key.lexicographicallyPrecedes(range.key) }
            return .range(Self.response(wanted, at: all.header?.revision ?? 0))
        case .txn(let transaction): return .txn(try await self.write(transaction, epoch))
        default: throw Self.unsupported
        }
    }

    private static let unsupported = Failure(
        outcome: .fail,
        label: History.notSent + "the API has no such request"
    )

    func list(_ query: String, _ epoch: Int) async throws(Failure) -> RangeResponse {
        Self.response(ofPages: [try await self.page(query, epoch)])
    }

    func page(
        _ query: String,
        namesVersion: Bool = false,
        _ epoch: Int
    ) async throws(Failure) -> APIObject {
        let path = self.collection + query
        guard let page = try await self.send("GET", path, namesVersion: namesVersion, epoch: epoch)
        else {
            preconditionFailure("\(path) had neither a response nor an error")
        }
        return page
    }

    func get(_ key: [UInt8], _ epoch: Int) async throws(Failure) -> RangeResponse {
        let (name, floor) = (APIObject.name(of: key), self.revisions.with(\.newest))
        let selector = "?fieldSelector=metadata.name%3D\(name)"
        // A revision below a bookmark would contradict it, and only a list shows the true one.
        guard floor >= self.revisions.with(\.bookmark) else {
            return try await self.list(selector, epoch)
        }
        if let object = try await self.send(
            "GET",
            "\(self.collection)/\(name)",
            nilFor: [404],
            epoch: epoch
        ) {
            return Self.response([object.keyValue], at: max(floor, object.revision))
        }
        guard self.revisions.mayHaveDeleted(key, after: floor) else {
            return Self.response([], at: floor)
        }
        return try await self.list(selector, epoch)
    }

    /// After a conflict it reads the object, as the transaction's other branch does.
    private func write(_ transaction: TxnRequest, _ epoch: Int) async throws(Failure) -> TxnResponse
    {
        guard let compare = transaction.compare.first,
            case .modRevision(let version)? = compare.targetUnion
        else { throw Self.unsupported }
        var response = TxnResponse()
        for _ in 0..<3 {
            let floor = self.revisions.with(\.newest)
            if let (revision, result) = try await self.attempt(
                transaction.success[0],
                on: version,
                epoch
            ) {
                (response.header, response.succeeded, response.responses) = (
                    ResponseHeader(revision: revision), true, [result]
                )
                return response
            }
            let current: RangeResponse
            do { current = try await self.get(compare.key, epoch) } catch {
                // The write itself was answered, so it is no failed request.
                throw Failure(outcome: .fail, label: History.conflict)
            }
            // The object that prevented a creation may have been deleted since.
            if version == 0, current.kvs.isEmpty,
                self.revisions.mayHaveDeleted(compare.key, after: floor)
            {
                continue
            }
            (response.header, response.responses) = (
                current.header, [ResponseOp(response: .responseRange(current))]
            )
            return response
        }
        throw Failure(outcome: .fail, label: "409 AlreadyExists, for an object that is not found")
    }

    /// Nil after a conflict.
    private func attempt(
        _ step: RequestOp,
        on version: Int64,
        _ epoch: Int
    ) async throws(Failure) -> (Int64, ResponseOp)? {
        switch step.request {
        case .requestPut(let put)?:
            let previous = version == 0 ? nil : self.revisions.with { $0.objects[version] }
            guard version == 0 || previous != nil else { throw Self.unsupported }
            let (method, path) =
                version == 0 ? ("POST", "") : ("PUT", "/\(APIObject.name(of: put.key))")
            return try await self.send(
                method,
                self.collection + path,
                APIObject.body(of: put, replacing: previous),
                nilFor: version == 0 ? [409] : [404, 409],
                epoch: epoch
            )
            .map { ($0.revision, ResponseOp(response: .responsePut(PutResponse()))) }
        case .requestDeleteRange(let delete)? where version != 0:
            self.revisions.with { $0.deletions[delete.key, default: (0, 0)].open += 1 }
            let deleted: APIObject?
            do {
                deleted = try await self.send(
                    "DELETE",
                    "\(self.collection)/\(APIObject.name(of: delete.key))",
                    ["preconditions": ["resourceVersion": "\(version)"]],
                    nilFor: [404, 409],
                    epoch: epoch
                )
            } catch {
                if error.outcome == .fail { self.revisions.endDeletion(of: delete.key, at: 0) }
                throw error
            }
            self.revisions.endDeletion(of: delete.key, at: deleted?.revision ?? 0)
            return deleted.map {
                (
                    $0.revision,
                    ResponseOp(response: .responseDeleteRange(DeleteRangeResponse(deleted: 1)))
                )
            }
        default: throw Self.unsupported
        }
    }

    /// Sends a request once; a 5xx, like a lost connection, leaves its outcome unknown.
    func send(
        _ method: String,
        _ path: String,
        _ body: [String: Any]? = nil,
        nilFor answers: [Int] = [],
        namesVersion: Bool = false,
        epoch: Int
    ) async throws(Failure) -> APIObject? {
        let response: HTTPResponse
        do {
            response = try await HTTPClient.send(
                method,
                self.url,
                path: path,
                headers: [("Content-Type", "application/json")],
                body: body.map { Array(try JSONSerialization.data(withJSONObject: $0)) } ?? [],
                tls: self.tls,
                timeout: TimeAmount(
                    self.deadline.map { max(.milliseconds(1), $0 - .now) } ?? self.timeout
                ),
                on: self.connections.loop,
                reusing: self.connections
            ).get()
        } catch {
            let cause = error as? HTTPError
            throw cause?.isUnsent == true
                ? Failure(outcome: .fail, label: "no connection")
                : Failure(
                    outcome: .info,
                    label: cause?.isSilence == true ? "timed out" : "connection lost"
                )
        }
        let object = try? JSONDecoder().decode(APIObject.self, from: Data(response.body))
        if namesVersion,
            let refusal = APIRefusal(status: response.status, message: object?.message ?? "")
        {
            throw Failure(outcome: .fail, label: refusal.rawValue)
        }
        guard let object,
            response.status < 300 && object.revision > 0 || answers.contains(response.status)
        else {
            throw Failure(
                outcome: response.status / 100 == 4 ? .fail : .info,
                label: "HTTP \(response.status)\(object?.reason.map { " \($0)" } ?? "")"
            )
        }
        guard self.revisions.learn(object, epoch: epoch) else {
            throw Failure(outcome: .info, label: "answered across a restore")
        }
        return response.status < 300 ? object : nil
    }

    /// The objects of all pages, at the revision of the first.
    static func response(ofPages pages: [APIObject]) -> RangeResponse {
        let objects = pages.flatMap { $0.items ?? [] }.map(\.keyValue)
        return Self.response(
            objects.sorted { $0.key.lexicographicallyPrecedes($1.key) },
            at: pages.first?.revision ?? 0
        )
    }

    static func response(_ objects: [EtcdAPI.KeyValue], at revision: Int64) -> RangeResponse {
        RangeResponse(
            header: ResponseHeader(revision: revision),
            kvs: objects,
            count: Int64(objects.count)
        )
    }
}
