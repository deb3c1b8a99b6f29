import Basics
import EtcdAPI
import EtcdClient
import GRPCTransport
import NIOCore
import Platform
import TLS

/// The keys of etcd's v3 discovery.
///
///     /_etcd/registry/TOKEN/_config/size
///     /_etcd/registry/TOKEN/members/ID
struct V3Registry: Registry {
    let sizeKey: String
    private let prefix: String
    private let range: (key: [UInt8], end: [UInt8])
    private let client: EtcdClient

    init(_ service: Discovery.Service, _ loop: any EventLoop) throws {
        let root = "/_etcd/registry/" + service.token.split(separator: "/").joined(separator: "/")
        self.sizeKey = "\(root)/_config/size"
        self.prefix = "\(root)/members/"
        self.range = (Array("\(root)/members".utf8), Array("\(root)/membert".utf8))
        let timeout = service.dialTimeout + service.requestTimeout
        let policy = RetryPolicy(
            attemptsMax: service.endpoints.count,
            attemptTimeout: timeout,
            resumeTimeout: timeout,
            seed: Entropy.seed()
        )
        var options = EtcdClientOptions(mode: .application(policy), timeout: timeout)
        options.connectTimeout = service.dialTimeout
        options.keepaliveInterval = TimeAmount(service.keepaliveInterval)
        options.keepaliveTimeout = TimeAmount(service.keepaliveTimeout)
        // A member of the service that is cut off would keep its watch silent for ever.
        options.requireLeader = true
        options.tls = try service.tls.map { try TLSContext($0) }
        self.client = EtcdClient(endpoints: service.endpoints, group: loop, options: options)
    }

    func size() async throws -> String? {
        let request = RangeRequest(key: Array(self.sizeKey.utf8))
        let read = try await self.ask { try await $0.range(request) }
        return read.kvs.first.map { String(decoding: $0.value, as: UTF8.self) }
    }

    func members() async throws -> (members: [Registration], revision: UInt64) {
        let request = RangeRequest(key: self.range.key, rangeEnd: self.range.end)
        let read = try await self.ask { try await $0.range(request) }
        let members = read.kvs.map {
            Registration(
                id: String(decoding: $0.key.dropFirst(self.prefix.utf8.count), as: UTF8.self),
                entry: String(decoding: $0.value, as: UTF8.self).trimmed,
                created: UInt64(clamping: $0.createRevision)
            )
        }
        // etcd's members pass over the same, and have to come to the same cluster.
        return (
            members.filter { $0.entry.contains("=") }, UInt64(clamping: read.header?.revision ?? 0)
        )
    }

    func register(_ id: String, as entry: String, isKnown: Bool) async throws {
        let request = PutRequest(key: Array("\(self.prefix)\(id)".utf8), value: Array(entry.utf8))
        _ = try await self.ask { try await $0.put(request) }
    }

    func wait(after revision: UInt64) async throws {
        let request = WatchCreateRequest(
            key: self.range.key,
            rangeEnd: self.range.end,
            startRevision: Int64(clamping: revision + 1)
        )
        try await self.ask { client in
            let watch = try await client.watch(request)
            for try await _ in watch { break }
            try? await watch.cancel()
        }
    }

    func close() async { await self.client.shutdown() }

    private func ask<Answer>(_ call: (EtcdClient) async throws -> Answer) async throws -> Answer {
        do {
            return try await call(self.client)
        } catch let error as EtcdClientError where error.origin != .server || error.isTransient {
            throw RegistryOutage(reason: error.description)
        }
    }
}
