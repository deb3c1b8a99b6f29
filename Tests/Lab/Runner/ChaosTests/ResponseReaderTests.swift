import Basics
import Chaos
import EtcdAPI
import Testing

@Suite struct ResponseReaderTests {
    private func frame(
        _ type: UInt8,
        stream: UInt8,
        _ payload: [UInt8],
        flags: UInt8 = 0
    ) -> [UInt8] {
        [0, UInt8(payload.count >> 8), UInt8(payload.count & 255), type, flags, 0, 0, 0, stream]
            + payload
    }

    private func message(_ body: some WireMessage) -> [UInt8] {
        let bytes = body.encode()
        return [0, 0] + [16, 8, 0].map { UInt8(bytes.count >> $0 & 255) } + bytes
    }

    private func read(_ bytes: [UInt8], inPiecesOf size: Int) -> [ResponseReader.Finding] {
        var reader = ResponseReader()
        return stride(from: 0, to: bytes.count, by: size).flatMap {
            reader.take(bytes[$0..<min(bytes.count, $0 + size)])
        }
    }

    private func txn(_ response: ResponseOp.Response, at revision: Int64) -> [UInt8] {
        self.message(
            TxnResponse(
                header: ResponseHeader(revision: revision),
                responses: [ResponseOp(response: response)]
            )
        )
    }

    @Test(arguments: [1, 7, 100_000])
    func `gRPC shows grants and puts, and no lease that an instance only looks at`(size: Int) {
        let put = self.txn(.responsePut(PutResponse()), at: 9)
        let long = self.message(
            RangeResponse(kvs: [KeyValue(value: [UInt8](repeating: 1, count: 70_000))])
        )
        let others = [
            self.txn(.responseRange(RangeResponse(kvs: [KeyValue(lease: 5)])), at: 8),
            self.message(LeaseTimeToLiveResponse(id: 5, ttl: 3, grantedTTL: 4)),
            self.message(WatchResponse(watchID: 5, created: true)),
        ]
        var bytes = self.frame(4, stream: 0, []) + self.frame(0, stream: 1, Array(put.prefix(8)))
        for start in stride(from: 0, to: long.count, by: 16_000) {
            bytes += self.frame(0, stream: 3, Array(long.dropFirst(start).prefix(16_000)))
        }
        bytes += self.frame(
            0,
            stream: 3,
            others.flatMap(\.self) + self.message(LeaseGrantResponse(id: 77, ttl: 2))
        )
        bytes += self.frame(0, stream: 1, [2] + put.dropFirst(8) + [0, 0], flags: 8)
        #expect(self.read(bytes, inPiecesOf: size) == [.lease(77), .revision(9)])
    }

    @Test(arguments: [1, 30, 100_000])
    func `the gateway shows the same, also when a body runs into the next response`(size: Int) {
        let bodies = [
            #"{"header":{"revision":"3"},"ID":"77","TTL":"20"}"#,
            #"{"header":{"revision":"8"},"responses":[{"response_range":{}}]}"#,
            #"{"header":{"revision":"9"},"succeeded":true,"responses":[{"response_put":{}}]}"#,
        ]
        let text = bodies.map { "HTTP/1.1 200 OK\r\nContent-Length: \($0.count)\r\n\r\n\($0)" }
            .joined()
        #expect(self.read(Array(text.utf8), inPiecesOf: size) == [.lease(77), .revision(9)])
    }

    @Test func `it finds nothing in TLS`() {
        let bytes =
            [0x16, 3, 3] + self.frame(0, stream: 1, self.message(LeaseGrantResponse(id: 7, ttl: 2)))
        #expect(self.read(bytes, inPiecesOf: 3).isEmpty)
    }
}
