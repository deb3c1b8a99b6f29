import Basics
import EtcdAPI
import MVCC
import Testing

@Suite("Watchers of ranges")
struct RangeWatcherTests {
    @Test(arguments: 1...4 as ClosedRange<UInt64>)
    func `a write reaches exactly the watchers whose ranges contain it`(seed: UInt64) throws {
        let keyspace = Keyspace(MemoryBackend())
        var random = SeededRandom(seed: seed)
        // Each stream has one watcher.
        var open: [(stream: UInt64, keys: Range<Int>)] = []
        for stream in 1...1_500 as ClosedRange<UInt64> {
            if !open.isEmpty, random.below(10) < (stream < 900 ? 2 : 8) {
                keyspace.closeStream(open.remove(at: random.below(open.count)).stream)
            } else {
                let first = 1 + random.below(100)
                let isOpen = random.below(20) == 0
                let end = first + 2 + random.below(random.below(4) == 0 ? 100 : 5)
                let request = WatchCreateRequest(
                    key: [UInt8(first)],
                    rangeEnd: [isOpen ? 0 : UInt8(end)]
                )
                keyspace.watch(stream, request)
                open.append((stream, first..<(isOpen ? 256 : end)))
            }
            keyspace.watchMessages.removeAll()
            let key = 1 + random.below(210)
            var writer = WireWriter()
            try keyspace.put(PutRequest(key: [UInt8(key)]), header: ResponseHeader(), into: &writer)
            let told = keyspace.watchMessages.messages.map(\.stream).sorted()
            try #require(told == open.filter { $0.keys.contains(key) }.map(\.stream))
        }
    }
}
