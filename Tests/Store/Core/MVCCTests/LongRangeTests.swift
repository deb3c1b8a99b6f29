import Basics
import EtcdAPI
import MVCC
import Testing

@Suite("Long ranges")
struct LongRangeTests {
    @Test(arguments: [
        RangeRequest(key: [0], rangeEnd: [0]),
        RangeRequest(key: [0], rangeEnd: [0], limit: 150),
        RangeRequest(key: [0], rangeEnd: [0], keysOnly: true),
        RangeRequest(key: [0], rangeEnd: [0], sortOrder: .descend, sortTarget: .mod),
    ])
    func `the measured length is the length sent, although keys change meanwhile`(
        request: RangeRequest
    ) throws {
        let keyspace = Keyspace(MemoryBackend())
        var random = SeededRandom(seed: 1)
        var scratch = WireWriter()
        func put(_ key: Int) throws {
            let value = [UInt8](repeating: 7, count: random.below(300))
            try keyspace.put(
                PutRequest(key: [1, UInt8(key)], value: value),
                header: ResponseHeader(),
                into: &scratch
            )
        }
        for key in 0..<200 { try put(key) }
        var (whole, sent) = (WireWriter(), WireWriter())
        try keyspace.range(request, header: ResponseHeader(), into: &whole)
        let limit = RangeLimit(keys: 20, bytes: 1_000)
        let long = try keyspace.range(request, header: ResponseHeader(), limit: limit, into: &sent)
        var read = LongRead.range(try #require(long))
        var (ahead, measured, isMeasured) = (read, 0, false)
        while !isMeasured {
            try put(random.below(200))
            let piece = keyspace.measureStep(&ahead, limit: limit, scratch: &scratch)
            (measured, isMeasured) = (measured + piece.bytes, piece.isDone)
        }
        while try !keyspace.readStep(&read, limit: limit, into: &sent) {
            try put(random.below(200))
        }
        #expect(measured == whole.bytes.count)
        #expect(sent.bytes == whole.bytes)
    }

    @Test(arguments: 1...3 as ClosedRange<UInt64>)
    func `later pages at a past revision are counted without a walk to the end`(seed: UInt64) throws
    {
        let keyspace = Keyspace(MemoryBackend())
        var random = SeededRandom(seed: seed)
        var scratch = WireWriter()
        var live: Set<UInt8> = []
        func change() throws {
            let (key, header) = (UInt8(1 + random.below(250)), ResponseHeader())
            if random.below(4) == 0 {
                keyspace.deleteRange(
                    DeleteRangeRequest(key: [key]),
                    header: header,
                    into: &scratch
                )
                live.remove(key)
            } else {
                try keyspace.put(PutRequest(key: [key]), header: header, into: &scratch)
                live.insert(key)
            }
        }
        for _ in 0..<600 { try change() }
        var request = RangeRequest(key: [1], rangeEnd: [0], limit: 5)
        var rest = live.sorted()[...]
        while !rest.isEmpty {
            var writer = WireWriter()
            let limit = RangeLimit(keys: 30, bytes: 10_000)
            let long = try keyspace.range(
                request,
                header: ResponseHeader(),
                limit: limit,
                into: &writer
            )
            try #require(long == nil)
            let page = try RangeResponse(decoding: writer.bytes)
            #expect(page.count == rest.count)
            #expect(page.kvs.map { $0.key[0] } == Array(rest.prefix(5)))
            if request.revision == 0 { request.revision = page.header?.revision ?? 0 }
            request.key = try #require(page.kvs.last).key + [0]
            rest = rest.dropFirst(5)
            for _ in 0..<5 { try change() }
        }
    }
}
