import Basics
import EtcdAPI
import MVCC
import MVCCSupport
import StoreBasics
import Testing

/// A client of watch streams, which checks what every watcher may rely on as responses come.
struct WatchClient {
    struct Watched {
        var request: WatchCreateRequest
        /// The first revision it is to be told.
        var from: Int64
        var events: [Event] = []
        var cancelledBy: Int64?
        /// Events of a response whose fragments are not all there.
        var fragments = 0
        var progress: [Int64] = []
    }

    struct ID: Hashable {
        var stream: UInt64
        var id: Int64
    }

    var watched: [ID: Watched] = [:]
    /// What `progress` answers told: the stream, and the revision.
    var progress: [(stream: UInt64, revision: Int64)] = []
    var responses: [WatchResponse] = []

    mutating func take(_ keyspace: Keyspace<MemoryBackend>, _ model: Model) {
        for message in keyspace.watchMessages.messages {
            let bytes = keyspace.watchMessages.encoded(message)
            guard let response = try? WatchResponse(decoding: bytes) else {
                Issue.record("a response does not decode")
                continue
            }
            self.responses.append(response)
            self.take(message.stream, response, model)
        }
        keyspace.watchMessages.removeAll()
    }

    private mutating func take(_ stream: UInt64, _ response: WatchResponse, _ model: Model) {
        if response.created || response.canceled && response.compactRevision == 0 { return }
        guard response.watchID >= 0 else {
            self.progress.append((stream, response.header?.revision ?? 0))
            for (id, watcher) in self.watched where id.stream == stream {
                self.expectComplete(watcher, upTo: response.header?.revision ?? 0, model)
            }
            return
        }
        let id = ID(stream: stream, id: response.watchID)
        guard var watcher = self.watched[id] else {
            Issue.record("watcher \(id) was never opened, or is cancelled")
            return
        }
        defer { self.watched[id] = watcher }
        if response.canceled {
            watcher.cancelledBy = response.compactRevision
            #expect(response.header?.revision == 0)
            return
        }
        if response.events.isEmpty {
            watcher.progress.append(response.header?.revision ?? 0)
            self.expectComplete(watcher, upTo: response.header?.revision ?? 0, model)
            return
        }
        // Unless fragments follow each other, a response never goes on with a revision.
        if watcher.fragments == 0, let last = watcher.events.last?.kv?.modRevision {
            #expect((response.events.first?.kv?.modRevision ?? 0) > last)
        }
        watcher.fragments = response.fragment ? watcher.fragments + 1 : 0
        #expect(!response.fragment || watcher.request.fragment)
        watcher.events += response.events
    }

    func expectComplete(_ watcher: Watched, upTo revision: Int64, _ model: Model) {
        guard watcher.cancelledBy == nil else { return }
        #expect(watcher.fragments == 0)
        let told = watcher.events.filter { ($0.kv?.modRevision ?? 0) <= revision }
        let expected = Self.expected(watcher, upTo: revision, model)
        #expect(told.map(Self.stripped) == expected.map(Self.stripped))
        // The key before is told unless it was compacted when the event was read.
        for (event, full) in zip(told, expected) {
            guard watcher.request.prevKV else {
                #expect(event.prevKV == nil)
                continue
            }
            let isReadable = (full.kv?.modRevision ?? 0) > model.compacted
            #expect(
                event.prevKV == full.prevKV || !isReadable && event.prevKV == nil,
                "\(event), \(full)"
            )
        }
    }

    static func expected(_ watcher: Watched, upTo revision: Int64, _ model: Model) -> [Event] {
        guard watcher.from <= revision else { return [] }
        let key = watcher.request.key.isEmpty ? [0] : watcher.request.key
        return (watcher.from...revision).flatMap { model.events[$0] ?? [] }.filter { event in
            let filter: WatchCreateRequest.FilterType =
                event.type == .put ? .noPut : .noDelete
            return Model.holds(key, watcher.request.rangeEnd, event.kv?.key ?? [])
                && !watcher.request.filters.contains(filter)
        }
    }

    private static func stripped(_ event: Event) -> Event {
        Event(type: event.type, kv: event.kv)
    }
}

@Suite("Watches")
struct WatchTests {
    private static func open(
        _ pair: Pair,
        _ client: inout WatchClient,
        _ requests: inout RandomRequests
    ) {
        let (key, end) = requests.span()
        guard end.isEmpty || end == [0] || ByteOrder.precedes(key, end) else { return }
        var request = WatchCreateRequest(key: key, rangeEnd: end)
        let current = pair.model.current
        if requests.random.chance(0.6) {
            request.startRevision = Int64(requests.random.below(Int(current) + 4))
        }
        if requests.random.chance(0.2) { request.filters.append(.noPut) }
        if requests.random.chance(0.2) { request.filters.append(.noDelete) }
        request.prevKV = requests.random.chance(0.5)
        request.fragment = requests.random.chance(0.5)
        request.progressNotify = requests.random.chance(0.3)
        let stream = UInt64(requests.random.below(3))
        pair.keyspace.watch(stream, request)
        let range = pair.keyspace.watchMessages.messages.last?.range ?? 0..<0
        let bytes = Array(pair.keyspace.watchMessages.bytes[range])
        guard let created = try? WatchResponse(decoding: bytes) else { return }
        #expect(created.created && !created.canceled && created.header?.revision == current)
        let from = request.startRevision == 0 ? current + 1 : request.startRevision
        client.watched[.init(stream: stream, id: created.watchID)] =
            .init(request: request, from: from)
    }

    private static func step(
        _ pair: inout Pair,
        _ client: inout WatchClient,
        _ requests: inout RandomRequests
    ) {
        let leases = pair.model.leases.sorted()
        let stream = UInt64(requests.random.below(3))
        switch requests.random.below(24) {
        case 0...5: pair.put(requests.put(leases: leases))
        case 6...8: pair.deleteRange(requests.delete())
        case 9...11: pair.txn(requests.txn(current: pair.model.current, leases: leases))
        case 12: pair.grant(Int64(1 + requests.random.below(4)))
        case 13 where !leases.isEmpty: pair.revoke(leases[requests.random.below(leases.count)])
        case 14 where requests.random.chance(0.3): pair.compact(pair.model.current - 4)
        case 15: _ = pair.keyspace.compactStep(limit: 5)
        case 16, 17: Self.open(pair, &client, &requests)
        case 18: pair.keyspace.blockStream(stream, requests.random.chance(0.5))
        case 19: pair.keyspace.requestProgress(stream)
        case 20: pair.keyspace.advanceWatches(ticks: 7)
        case 21 where requests.random.chance(0.3):
            guard let id = client.watched.keys.filter({ $0.stream == stream }).map(\.id).min()
            else { return }
            client.take(pair.keyspace, pair.model)
            pair.keyspace.cancelWatch(stream, id)
            client.watched[.init(stream: stream, id: id)] = nil
        default:
            _ = pair.keyspace.watchStep(
                rowsMax: 1 + requests.random.below(8),
                bytesMax: 1 + requests.random.below(200),
                watchersMax: 1 + requests.random.below(5)
            )
        }
    }

    @Test(arguments: UInt64(1)...10)
    func `every watcher is told everything once, in order and by whole revisions`(seed: UInt64) {
        var requests = RandomRequests(random: SeededRandom(seed: seed))
        var pair = Pair()
        var settings = WatchSettings(fragmentBytes: seed % 2 == 0 ? 20 : 100, progressTicks: 20)
        if seed > 5 { (settings.liveEventsMax, settings.liveBytesMax) = (10, 3_000) }
        pair.keyspace = Keyspace(MemoryBackend(), watches: settings)
        var client = WatchClient()
        for _ in 0..<800 {
            Self.step(&pair, &client, &requests)
            if requests.random.chance(0.7) { client.take(pair.keyspace, pair.model) }
        }
        for stream in UInt64(0)..<3 { pair.keyspace.blockStream(stream, false) }
        while pair.keyspace.watchStep(rowsMax: 5, watchersMax: 3) {}
        client.take(pair.keyspace, pair.model)
        #expect(client.watched.count > 20 && !client.progress.isEmpty)
        #expect(client.watched.values.contains { $0.cancelledBy != nil })
        #expect(client.responses.contains { $0.fragment })
        for _ in 0..<2 { pair.keyspace.advanceWatches(ticks: 20) }
        client.take(pair.keyspace, pair.model)
        for watcher in client.watched.values where watcher.cancelledBy == nil {
            let start = watcher.request.startRevision
            let isDue = watcher.request.progressNotify && start <= pair.model.current
            #expect(!isDue || !watcher.progress.isEmpty)
        }
        for watcher in client.watched.values {
            client.expectComplete(watcher, upTo: pair.model.current, pair.model)
            guard let cancelled = watcher.cancelledBy else { continue }
            // What a cancelled watcher was told is everything up to where it was.
            let last = watcher.events.last?.kv?.modRevision ?? 0
            let expected = WatchClient.expected(watcher, upTo: last, pair.model)
            #expect(watcher.events.count == expected.count)
            #expect(last < cancelled)
        }
    }

    private static func taken(_ keyspace: Keyspace<MemoryBackend>) -> [WatchResponse] {
        let responses = keyspace.watchMessages.messages.compactMap { message in
            try? WatchResponse(decoding: keyspace.watchMessages.encoded(message))
        }
        keyspace.watchMessages.removeAll()
        return responses
    }

    private static func put(
        _ keyspace: Keyspace<MemoryBackend>,
        _ key: String,
        _ value: [UInt8] = [1, 2, 3]
    ) throws {
        var writer = WireWriter()
        let request = PutRequest(key: Array(key.utf8), value: value)
        try keyspace.put(request, header: ResponseHeader(), into: &writer)
    }

    @Test
    func `what cannot be watched is created and cancelled at once`() {
        let keyspace = Keyspace(MemoryBackend())
        let asked: [(WatchCreateRequest, String)] = [
            (
                WatchCreateRequest(key: [2], rangeEnd: [1]),
                "mvcc: watcher range is empty"
            ),
            (
                WatchCreateRequest(key: [1], startRevision: -1),
                "etcdserver: mvcc: required revision has been compacted"
            ),
            (
                WatchCreateRequest(key: [1], watchID: 5),
                "mvcc: duplicate watch ID provided on the WatchStream"
            ),
        ]
        keyspace.watch(1, WatchCreateRequest(key: [1], watchID: 5))
        _ = Self.taken(keyspace)
        for (request, reason) in asked {
            keyspace.watch(1, request)
            let expected = WatchResponse(
                header: ResponseHeader(revision: 1),
                watchID: -1,
                created: true,
                canceled: true,
                cancelReason: reason
            )
            #expect(Self.taken(keyspace) == [expected])
        }
        #expect(keyspace.watcherCount(1) == 1)
        keyspace.cancelWatch(1, 99)
        #expect(Self.taken(keyspace).isEmpty)
        keyspace.cancelWatch(1, 5)
        #expect(Self.taken(keyspace).map(\.canceled) == [true])
        keyspace.watch(1, WatchCreateRequest(key: [1]))
        keyspace.watch(1, WatchCreateRequest(key: [1]))
        #expect(Self.taken(keyspace).map(\.watchID) == [0, 1])
        keyspace.closeStream(1)
        #expect(keyspace.watcherCount(1) == 0)
    }

    @Test func `a gap in the stored revisions is no damage`() throws {
        let original = Keyspace(MemoryBackend())
        for _ in 0..<5 { try Self.put(original, "k") }
        original.store.delete(.key, RevisionKey.encode(Revision(4)).span)
        let keyspace = Keyspace(original.store)
        keyspace.watch(1, WatchCreateRequest(key: Array("k".utf8), startRevision: 1))
        while keyspace.watchStep() {}
        #expect(Self.taken(keyspace).flatMap(\.events).count == 4)
    }

    @Test
    func `progress is told when the slowest watcher of the stream has come so far`() throws {
        let keyspace = Keyspace(MemoryBackend())
        for _ in 0..<5 { try Self.put(keyspace, "k") }
        keyspace.requestProgress(1)
        #expect(Self.taken(keyspace).isEmpty)
        keyspace.watch(1, WatchCreateRequest(key: Array("k".utf8)))
        keyspace.watch(1, WatchCreateRequest(key: Array("k".utf8), startRevision: 2))
        _ = Self.taken(keyspace)
        keyspace.requestProgress(1)
        #expect(Self.taken(keyspace).isEmpty)
        while keyspace.watchStep(rowsMax: 2) {}
        let told = Self.taken(keyspace)
        #expect(told.last?.watchID == -1 && told.last?.header?.revision == 6)
        #expect(told.dropLast().flatMap(\.events).count == 5)
    }

    @Test
    func `no progress is reported below a watch's start revision`() throws {
        let keyspace = Keyspace(MemoryBackend(), watches: WatchSettings(progressTicks: 1))
        var request = WatchCreateRequest(key: Array("k".utf8), startRevision: 4)
        request.progressNotify = true
        keyspace.watch(1, request)
        _ = Self.taken(keyspace)
        for _ in 2...4 {
            try Self.put(keyspace, "other")
            keyspace.requestProgress(1)
            keyspace.advanceWatches(ticks: 1)
        }
        #expect(Self.taken(keyspace).map { $0.header?.revision } == [4, 4])
    }

    @Test
    func `a blocked stream costs nothing but a place to go on from`() throws {
        let keyspace = Keyspace(MemoryBackend())
        keyspace.watch(1, WatchCreateRequest(key: Array("k".utf8)))
        _ = Self.taken(keyspace)
        keyspace.blockStream(1, true)
        for _ in 0..<100 { try Self.put(keyspace, "k") }
        #expect(!keyspace.watchStep())
        #expect(Self.taken(keyspace).isEmpty)
        keyspace.blockStream(1, false)
        while keyspace.watchStep() {}
        #expect(Self.taken(keyspace).flatMap(\.events).count == 100)
        #expect(!keyspace.hasWatchersBehind)
    }

    /// How many bytes the pending messages occupy.
    private static func heldBytes(_ keyspace: Keyspace<MemoryBackend>) -> Int {
        var blocks: [Int: Int] = [:]
        for event in keyspace.watchMessages.messages.flatMap(\.events) {
            blocks[event.withUnsafeBytes { Int(bitPattern: $0.baseAddress) }] = event.count
        }
        return blocks.values.reduce(keyspace.watchMessages.bytes.count, +)
    }

    @Test(arguments: [false, true])
    func `the watchers of an event share its bytes`(isBehind: Bool) throws {
        let keyspace = Keyspace(MemoryBackend())
        for stream in UInt64(0)..<50 {
            keyspace.watch(stream, WatchCreateRequest(key: Array("k".utf8)))
            keyspace.watch(stream, WatchCreateRequest(key: [0], rangeEnd: [0]))
            keyspace.blockStream(stream, isBehind)
        }
        _ = Self.taken(keyspace)
        let value = [UInt8](repeating: 7, count: 100_000)
        try Self.put(keyspace, "k", value)
        for stream in UInt64(0)..<50 { keyspace.blockStream(stream, false) }
        while keyspace.watchStep() {}
        #expect(Self.heldBytes(keyspace) < 110_000)
        #expect(Self.taken(keyspace).count { $0.events.map(\.kv?.value) == [value] } == 100)
    }

    /// A keyspace whose last revision deletes 100 values of 10 kB, which two watchers want to know.
    private static func afterLargeRevision() throws -> Keyspace<MemoryBackend> {
        var settings = WatchSettings(fragmentBytes: 100_000)
        settings.liveBytesMax = 50_000
        let keyspace = Keyspace(MemoryBackend(), watches: settings)
        for number in 0..<100 {
            try Self.put(keyspace, "k\(number)", [UInt8](repeating: 7, count: 10_000))
        }
        var request = WatchCreateRequest(key: [0], rangeEnd: [0], prevKV: true)
        keyspace.watch(1, request)
        request.fragment = true
        keyspace.watch(1, request)
        _ = Self.taken(keyspace)
        var writer = WireWriter()
        let all = DeleteRangeRequest(key: [0], rangeEnd: [0])
        keyspace.deleteRange(all, header: ResponseHeader(), into: &writer)
        return keyspace
    }

    @Test func `a large revision is read in bounded steps and arrives whole`() throws {
        let keyspace = try Self.afterLargeRevision()
        var steps = 0
        while keyspace.watchMessages.messages.isEmpty, keyspace.watchStep(bytesMax: 50_000) {
            steps += 1
        }
        #expect(steps == 20 && !keyspace.hasWatchersBehind)
        #expect(Self.heldBytes(keyspace) < 1_010_000)
        let told = Self.taken(keyspace)
        #expect(told.map(\.events.count) == [100] + repeatElement(9, count: 11) + [1])
        #expect(told.map(\.fragment) == [false] + repeatElement(true, count: 11) + [false])
        #expect(told.flatMap(\.events).allSatisfy { $0.prevKV?.value.count == 10_000 })
    }

    @Test func `a watcher that replaces another during a large revision gets none of it`() throws {
        let keyspace = try Self.afterLargeRevision()
        #expect(keyspace.watchStep(bytesMax: 50_000))
        keyspace.cancelWatch(1, 1)
        keyspace.watch(1, WatchCreateRequest(key: [1], startRevision: 2))
        while keyspace.watchStep() {}
        #expect(Self.taken(keyspace).filter { !$0.events.isEmpty }.map(\.watchID) == [0])
    }

    @Test(arguments: [Int64(102), 103], [false, true])
    func `a compaction waits for watchers that a large revision deferred`(
        revision: Int64,
        hasBegun: Bool
    ) throws {
        let keyspace = try Self.afterLargeRevision()
        if hasBegun { #expect(keyspace.watchStep(bytesMax: 50_000)) }
        try Self.put(keyspace, "k")
        try keyspace.compact(revision)
        #expect(keyspace.compactionWaitsForWatchers)
        while keyspace.watchStep(bytesMax: 50_000) {}
        #expect(!keyspace.compactionWaitsForWatchers)
        let told = Self.taken(keyspace)
        #expect(!told.contains { $0.canceled })
        #expect(told.flatMap(\.events).count { $0.prevKV?.value.count == 10_000 } == 200)
    }

    @Test func `a compaction does not wait for deferred watchers of a blocked stream`() throws {
        let keyspace = try Self.afterLargeRevision()
        keyspace.blockStream(1, true)
        try Self.put(keyspace, "k")
        try keyspace.compact(103)
        #expect(!keyspace.compactionWaitsForWatchers)
        while !keyspace.compactStep(limit: 1000) {}
        keyspace.blockStream(1, false)
        while keyspace.watchStep() {}
        #expect(Self.taken(keyspace).map(\.compactRevision) == [103, 103])
    }

    @Test(arguments: [false, true])
    func `a compaction waits for a blocked stream as long as the caller allows`(
        isGivenUp: Bool
    ) throws {
        let keyspace = Keyspace(MemoryBackend())
        keyspace.watch(1, WatchCreateRequest(key: Array("k".utf8)))
        keyspace.blockStream(1, true, delaysCompaction: true)
        for _ in 0..<3 { try Self.put(keyspace, "k") }
        #expect(!keyspace.watchStep())
        try keyspace.compact(4)
        #expect(keyspace.compactionWaitsForWatchers && keyspace.streamsDelayingCompaction == [1])
        if isGivenUp {
            keyspace.blockStream(1, true)
            #expect(!keyspace.compactionWaitsForWatchers)
            while !keyspace.compactStep(limit: 1000) {}
            // The watcher is lost already, so it does not delay the next compaction.
            keyspace.blockStream(1, true, delaysCompaction: true)
            try Self.put(keyspace, "k")
            try keyspace.compact(5)
            #expect(!keyspace.compactionWaitsForWatchers)
        }
        keyspace.blockStream(1, false)
        while keyspace.watchStep() {}
        let told = Self.taken(keyspace)
        #expect(told.flatMap(\.events).count == (isGivenUp ? 0 : 3))
        #expect(told.contains { $0.canceled } == isGivenUp)
    }

    @Test func `a compaction can stop waiting for a watcher whose stream is not blocked`() throws {
        let keyspace = Keyspace(MemoryBackend())
        keyspace.watch(1, WatchCreateRequest(key: Array("k".utf8)))
        keyspace.blockStream(1, true, delaysCompaction: true)
        for _ in 0..<3 { try Self.put(keyspace, "k") }
        try keyspace.compact(4)
        keyspace.blockStream(1, false)
        #expect(keyspace.compactionWaitsForWatchers)
        keyspace.stopWaitingForWatchers()
        #expect(!keyspace.compactionWaitsForWatchers)
        while keyspace.watchStep() {}
        #expect(Self.taken(keyspace).last?.compactRevision == 4)
    }

    @Test
    func `events above the limit are withheld until their stream is exempt, and none is lost`()
        throws
    {
        let keyspace = Keyspace(MemoryBackend())
        let key = String(repeating: "k", count: 1_000)
        keyspace.watch(1, WatchCreateRequest(key: Array(key.utf8)))
        keyspace.watch(2, WatchCreateRequest(key: Array("small".utf8)))
        keyspace.limitWatchMessages(to: 500)
        for key in [key, "small", key] { try Self.put(keyspace, key) }
        let revisions = { Self.taken(keyspace).flatMap(\.events).map(\.kv?.modRevision) }
        #expect(keyspace.watchMessages.withheld.map(\.stream) == [1])
        #expect(revisions() == [3])
        for isExempt in [false, true] {
            keyspace.exemptFromLimit(1, isExempt)
            keyspace.blockStream(1, false)
            while keyspace.watchStep() {}
            #expect(keyspace.watchMessages.withheld.isEmpty == isExempt)
            #expect(revisions() == (isExempt ? [2, 4] : []))
        }
    }

    @Test func `a compaction that passes a revision being read cancels its watchers`() throws {
        let keyspace = try Self.afterLargeRevision()
        #expect(keyspace.watchStep(bytesMax: 50_000))
        try Self.put(keyspace, "k")
        try keyspace.compact(103)
        while !keyspace.compactStep(limit: 1000) {}
        while keyspace.watchStep() {}
        #expect(Self.taken(keyspace).map(\.compactRevision) == [103, 103])
    }

    @Test func `a slow client's watcher far behind does not hold up its others`() throws {
        let keyspace = Keyspace(MemoryBackend())
        for _ in 0..<100 { try Self.put(keyspace, "k") }
        for start in [Int64(2), 100] {
            keyspace.watch(1, WatchCreateRequest(key: Array("k".utf8), startRevision: start))
        }
        for isBlocked in [false, true, false] {
            keyspace.blockStream(1, isBlocked)
            _ = keyspace.watchStep(bytesMax: 50)
        }
        #expect(keyspace.watcherCounts.behind == 1)
    }

    @Test func `a watcher far behind does not hold up one that has missed little`() throws {
        let keyspace = Keyspace(MemoryBackend())
        for _ in 0..<100 { try Self.put(keyspace, "k") }
        keyspace.watch(1, WatchCreateRequest(key: Array("k".utf8), startRevision: 2))
        keyspace.watch(2, WatchCreateRequest(key: Array("k".utf8), startRevision: 100))
        for _ in 0..<20 { _ = keyspace.watchStep(rowsMax: 2) }
        #expect(keyspace.watcherCounts.behind == 1)
    }

    @Test func `a batch with few events spans several steps`() throws {
        let keyspace = Keyspace(MemoryBackend())
        for number in 0..<100 { try Self.put(keyspace, number % 10 == 0 ? "k" : "other") }
        keyspace.watch(1, WatchCreateRequest(key: Array("k".utf8), startRevision: 2))
        while keyspace.watchStep(rowsMax: 10) {}
        #expect(Self.taken(keyspace).map(\.events.count).filter { $0 > 0 } == [10])
    }

    @Test func `watchers that resume from different revisions share their reads`() throws {
        let keyspace = Keyspace(MemoryBackend())
        for _ in 0..<400 { try Self.put(keyspace, "other") }
        for start in stride(from: Int64(2), to: 400, by: 10) {
            keyspace.watch(1, WatchCreateRequest(key: Array("k".utf8), startRevision: start))
        }
        var steps = 0
        while keyspace.watchStep(rowsMax: 10) { steps += 1 }
        // One pass takes 40 steps, and a pass for each watcher 800.
        #expect(steps <= 80 && keyspace.watcherCounts.behind == 0)
    }

    @Test func `the watchers of a blocked stream are set aside until it has room`() throws {
        let keyspace = Keyspace(MemoryBackend())
        for _ in 0..<5 { keyspace.watch(1, WatchCreateRequest(key: Array("k".utf8))) }
        keyspace.blockStream(1, true)
        try Self.put(keyspace, "k")
        #expect(!keyspace.watchStep())
        keyspace.cancelWatch(1, 1)
        #expect(!keyspace.hasWatchersBehind && keyspace.watcherCounts.behind == 4)
        keyspace.blockStream(1, false)
        while keyspace.watchStep() {}
        #expect(Self.taken(keyspace).filter { !$0.events.isEmpty }.map(\.watchID) == [0, 2, 3, 4])
        #expect(keyspace.watcherCounts.behind == 0)
    }

    private static func install(_ store: MemoryBackend, in keyspace: Keyspace<MemoryBackend>) throws
    {
        var image = try keyspace.image(of: store)
        var steps = 1
        while try !image.step(rows: 2) { steps += 1 }
        #expect(steps > 1)
        keyspace.install(image)
    }

    @Test
    func `watchers go on in the rows of a snapshot`() throws {
        let ahead = Keyspace(MemoryBackend())
        let behind = Keyspace(MemoryBackend())
        for keyspace in [ahead, behind] { try Self.put(keyspace, "k") }
        _ = try behind.grantLease(7, ttl: 60)
        behind.watch(1, WatchCreateRequest(key: Array("k".utf8)))
        behind.watch(1, WatchCreateRequest(key: Array("k".utf8), startRevision: 5))
        behind.watch(1, WatchCreateRequest(key: Array("other".utf8), startRevision: 2))
        while behind.watchStep() {}
        for _ in 0..<3 { try Self.put(ahead, "k") }
        _ = Self.taken(behind)
        try Self.install(ahead.store, in: behind)
        #expect(behind.currentRevision == 5 && behind.lessor.count == 0)
        while behind.watchStep() {}
        let told = Self.taken(behind)
        #expect(told.map(\.watchID) == [0, 1])
        #expect(told.map { $0.events.map { $0.kv?.modRevision } } == [[3, 4, 5], [5]])
        #expect(told.first?.header?.revision == 5)
        try Self.put(behind, "k")
        #expect(Self.taken(behind).flatMap(\.events).count == 2)
        // What the next snapshot has compacted is lost to those who have not been told it.
        for _ in 0..<5 { try Self.put(ahead, "k") }
        try ahead.compact(9)
        try Self.install(ahead.store, in: behind)
        while behind.watchStep() {}
        let cancelled = Self.taken(behind)
        #expect(cancelled.map(\.compactRevision) == [9, 9, 9])
        #expect(behind.watcherCount(1) == 0)
    }
}
