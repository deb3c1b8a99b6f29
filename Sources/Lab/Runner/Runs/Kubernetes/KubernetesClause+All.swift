import EtcdAPI
import EtcdClient

extension KubernetesClause {
    static let all = [
        Self(text: "the version enables consistent reads from the cache", check: Self.version),
        Self(text: "an object is created only once", check: Self.create),
        Self(
            text: "an update from a stale revision fails and returns the object",
            check: Self.update
        ),
        Self(
            text: "a deletion from a stale revision fails and returns the object",
            check: Self.delete
        ),
        Self(
            text: "list pages share one revision and count the remaining keys",
            check: Self.list
        ),
        Self(text: "a watch delivers events in order, with previous values", check: Self.watch),
        Self(
            text: "a requested bookmark arrives after all events that it covers",
            check: Self.progress
        ),
        Self(text: "an event is deleted with its lease", check: Self.lease),
        Self(text: "one of two compactors wins, and the other detects it", check: Self.compactor),
    ]

    /// kube-apiserver trusts requests for progress from 3.4.31 and 3.5.13 on.
    private static func version(_ place: Place) async throws {
        let text = try await place.client.status(StatusRequest()).version
        let parts = text.split { !$0.isNumber }.compactMap { Int($0) }
        let least = parts.starts(with: [3, 4]) ? [3, 4, 31] : [3, 5, 13]
        try ClauseBreach.unless(
            !parts.lexicographicallyPrecedes(least),
            "the store reports \(text); 3.4.31, 3.5.13 or later is required"
        )
    }

    private static func create(_ place: Place) async throws {
        let first = try await place.change(place.key("object"), at: 0, place.writing(1))
        try ClauseBreach.unless(first.isDone, "the first creation failed")
        let second = try await place.change(place.key("object"), at: 0, place.writing(2))
        try ClauseBreach.unless(!second.isDone, "the second creation succeeded")
        let object = try await place.get(place.key("object"))
        try ClauseBreach.unless(
            object?.modRevision == first.revision,
            "the object's revision differs from the revision in the creation response"
        )
    }

    private static func update(_ place: Place) async throws {
        try await Self.optimistically(place.writing(3), leaves: [3], place)
    }

    private static func delete(_ place: Place) async throws {
        let deletion = DeleteRangeRequest(key: place.key("object"))
        try await Self.optimistically(.requestDeleteRange(deletion), leaves: nil, place)
    }

    private static func optimistically(
        _ change: RequestOp.Request,
        leaves value: [UInt8]?,
        _ place: Place
    ) async throws {
        let (old, new) = (try await place.put("object", 1), try await place.put("object", 2))
        let stale = try await place.change(place.key("object"), at: old, change)
        try ClauseBreach.unless(!stale.isDone, "the stale request succeeded")
        try ClauseBreach.unless(
            stale.found?.modRevision == new && stale.found?.value == [2],
            "the returned object is not the latest version"
        )
        let fresh = try await place.change(place.key("object"), at: new, change)
        let left = try await place.get(place.key("object"))
        try ClauseBreach.unless(
            fresh.isDone && left?.value == value,
            "the request also failed with the latest revision"
        )
    }

    private static func list(_ place: Place) async throws {
        let names = ["a", "b", "c", "d", "e"]
        for name in names { try await place.put(name) }
        var request = RangeRequest(key: place.key(""), rangeEnd: place.end, limit: 2)
        var listed: [KeyValue] = []
        for left: Int64 in [5, 3, 1] {
            let page = try await place.client.range(request)
            try ClauseBreach.unless(
                page.count == left,
                "a page counts \(page.count) keys, not \(left)"
            )
            try ClauseBreach.unless(
                page.more == (left > 2),
                "a page has an incorrect \"more\" flag"
            )
            listed += page.kvs
            if request.revision == 0 { request.revision = page.header?.revision ?? 0 }
            request.key = (page.kvs.last?.key ?? []) + [0]
            for name in ["d", "f"] { try await place.put(name, 1) }
        }
        try ClauseBreach.unless(
            listed.map(\.key) == names.map(place.key) && listed.allSatisfy { $0.value == [0] },
            "the keys or values differ from those at the revision of the first page"
        )
    }

    private static func watch(_ place: Place) async throws {
        let first = try await place.put("object", 1)
        let watch = try await place.watch(from: first)
        try await place.put("object", 2)
        if let object = try await place.get(place.key("object")) { try await place.delete(object) }
        let events = try await watch.events(3)
        try ClauseBreach.unless(
            events.map(\.type) == [.put, .put, .delete],
            "the watch delivered unexpected events"
        )
        try ClauseBreach.unless(
            events.map { $0.prevKV?.value } == [nil, [1], [2]],
            "the watch delivered unexpected previous values"
        )
        try await watch.cancel()
    }

    /// The cache takes a bookmark for having heard everything up to it.
    ///
    /// Requests may be dropped while a watcher is behind, so kube-apiserver repeats them ten times a second.
    private static func progress(_ place: Place) async throws {
        var revisions: [Int64] = []
        for name in ["a", "b", "c"] { revisions.append(try await place.put(name)) }
        let watch = try await place.watch(from: revisions[0])
        let asker = Task {
            while true {
                try await watch.requestProgress()
                try await Task.sleep(for: .milliseconds(100))
            }
        }
        defer { asker.cancel() }
        var (heard, bookmark) = (0, Int64(0))
        while bookmark < revisions[2] {
            let told = try await watch.expected()
            heard += told.events.count
            guard told.events.isEmpty else { continue }
            bookmark = told.header?.revision ?? 0
            let covered = revisions.count { $0 <= bookmark }
            try ClauseBreach.unless(
                heard >= covered,
                "a bookmark arrived before \(covered - heard) events that it covers"
            )
        }
        try await watch.cancel()
    }

    private static func lease(_ place: Place) async throws {
        let lease = try await place.client.leaseGrant(LeaseGrantRequest(ttl: 5)).id
        let watch = try await place.watch(from: try await place.put("event", lease: lease))
        let events = try await watch.events(2)
        try ClauseBreach.unless(
            events.map(\.type) == [.put, .delete],
            "the watch delivered unexpected events"
        )
        try ClauseBreach.unless(
            events[0].kv?.lease == lease,
            "the key is not attached to its lease"
        )
        try await watch.cancel()
    }

    /// Servers take turns at compacting by the version of one key.
    ///
    /// A store may take this request only for that very key, which belongs to the apiservers. It then
    /// gets only a request that must lose, and that would not change the value if it won.
    private static func compactor(_ place: Place) async throws {
        func claim(
            _ key: [UInt8],
            at version: Int64,
            value: [UInt8] = [1]
        ) async throws -> Place.Outcome {
            try await place.change(
                if: Compare(target: .version, key: key, targetUnion: .version(version)),
                .requestPut(PutRequest(key: key, value: value)),
                readsOnFailure: true
            )
        }
        let own = place.key("object")
        guard (try? await claim(own, at: -1)) != nil else {
            let key = Array("compact_rev_key".utf8)
            let before = try await place.get(key)
            let loser = try await claim(key, at: -1, value: before?.value ?? Array("0".utf8))
            return try ClauseBreach.unless(
                !loser.isDone && loser.found?.version ?? 0 >= before?.version ?? 0,
                "a compactor with a wrong version did not receive the current one"
            )
        }
        for version: Int64 in [0, 1] {
            let (winner, loser) = (
                try await claim(own, at: version), try await claim(own, at: version)
            )
            try ClauseBreach.unless(
                winner.isDone && !loser.isDone,
                "the first compactor was not the only winner"
            )
            try ClauseBreach.unless(
                loser.found?.version == version + 1,
                "the second compactor received an unexpected version"
            )
        }
    }
}
