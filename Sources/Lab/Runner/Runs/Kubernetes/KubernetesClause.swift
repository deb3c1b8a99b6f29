import EtcdAPI
import EtcdClient

/// One thing that kube-apiserver relies on, and how it is tried.
struct KubernetesClause: Sendable {
    /// Where a clause may write, and the calls that kube-apiserver makes there.
    struct Place: Sendable {
        let client: EtcdClient
        let prefix: String

        func key(_ name: String) -> [UInt8] { Array((self.prefix + name).utf8) }
        var end: [UInt8] { KeyRange.end(ofPrefix: self.key("")) }

        /// Returns the revision that it made.
        @discardableResult
        func put(_ name: String, _ value: UInt8 = 0, lease: Int64 = 0) async throws -> Int64 {
            let request = PutRequest(key: self.key(name), value: [value], lease: lease)
            return try await self.client.put(request).header?.revision ?? 0
        }

        /// Does something to the key "object" if a condition holds, and reads it otherwise.
        func change(
            if target: Compare.CompareTarget,
            _ expected: Compare.TargetUnion,
            _ change: RequestOp.Request
        ) async throws -> (isDone: Bool, revision: Int64, found: KeyValue?) {
            let key = self.key("object")
            let answer = try await self.client.txn(
                TxnRequest(
                    compare: [Compare(target: target, key: key, targetUnion: expected)],
                    success: [RequestOp(request: change)],
                    failure: [RequestOp(request: .requestRange(RangeRequest(key: key)))]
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
