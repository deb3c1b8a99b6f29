import EtcdAPI
import EtcdClient

/// One thing that kube-apiserver relies on, and how it is tried.
struct KubernetesClause: Sendable {
    /// Where a clause may write, and the calls that kube-apiserver makes there.
    struct Place: Sendable {
        typealias Outcome = (isDone: Bool, revision: Int64, found: KeyValue?)

        let client: EtcdClient
        let prefix: String

        func key(_ name: String) -> [UInt8] { Array((self.prefix + name).utf8) }
        var end: [UInt8] { KeyRange.end(ofPrefix: self.key("")) }

        func get(_ key: [UInt8]) async throws -> KeyValue? {
            try await self.client.range(RangeRequest(key: key, limit: 1)).kvs.first
        }

        /// Creates or updates an object, and returns the new revision.
        @discardableResult
        func put(_ name: String, _ value: UInt8 = 0, lease: Int64 = 0) async throws -> Int64 {
            let key = self.key(name)
            let write = RequestOp.Request.requestPut(
                PutRequest(key: key, value: [value], lease: lease)
            )
            let answer = try await self.change(key, at: self.get(key)?.modRevision ?? 0, write)
            try ClauseBreach.unless(answer.isDone, "a write failed with the latest revision")
            return answer.revision
        }

        func delete(_ object: KeyValue) async throws {
            let deletion = DeleteRangeRequest(key: object.key)
            _ = try await self.change(
                object.key,
                at: object.modRevision,
                .requestDeleteRange(deletion)
            )
        }

        /// Changes a key if it was last written at a revision, which is 0 for a creation.
        func change(
            _ key: [UInt8],
            at revision: Int64,
            _ change: RequestOp.Request
        ) async throws -> Outcome {
            let condition = Compare(target: .mod, key: key, targetUnion: .modRevision(revision))
            return try await self.change(if: condition, change, readsOnFailure: revision > 0)
        }

        func change(
            if condition: Compare,
            _ change: RequestOp.Request,
            readsOnFailure: Bool
        ) async throws -> Outcome {
            let read = RequestOp(request: .requestRange(RangeRequest(key: condition.key)))
            let answer = try await self.client.txn(
                TxnRequest(
                    compare: [condition],
                    success: [RequestOp(request: change)],
                    failure: readsOnFailure ? [read] : []
                )
            )
            var found: KeyValue?
            if case .responseRange(let range)? = answer.responses.first?.response {
                found = range.kvs.first
            }
            return (answer.succeeded, answer.header?.revision ?? 0, found)
        }

        func writing(_ value: UInt8) -> RequestOp.Request {
            .requestPut(PutRequest(key: self.key("object"), value: [value]))
        }

        func watch(from revision: Int64) async throws -> WatchStream {
            try await self.client.watch(
                WatchCreateRequest(
                    key: self.key(""),
                    rangeEnd: self.end,
                    startRevision: revision,
                    progressNotify: true,
                    prevKV: true
                )
            )
        }
    }

    let text: String
    let check: @Sendable (Place) async throws -> Void
}

/// What was seen instead of what a clause says.
struct ClauseBreach: Error, CustomStringConvertible {
    let description: String

    /// Throws one unless something holds.
    static func unless(_ holds: Bool, _ seen: @autoclosure () -> String) throws {
        if !holds { throw ClauseBreach(description: seen()) }
    }
}

extension WatchStream {
    /// The next answer; a watch that has ended is a breach.
    func expected() async throws -> WatchResponse {
        guard let told = try await self.next() else {
            throw ClauseBreach(description: "the watch ended")
        }
        return told
    }

    func events(_ count: Int) async throws -> [Event] {
        var events: [Event] = []
        while events.count < count { events += try await self.expected().events }
        return events
    }
}
