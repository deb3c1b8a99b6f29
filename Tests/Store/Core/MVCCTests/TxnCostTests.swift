import Basics
import EtcdAPI
import Glibc
import MVCC
import Testing

@Suite struct TxnCostTests {
    @Test func `puts that keep their values cost about as much as others`() throws {
        let keyspace = Keyspace(MemoryBackend())
        func cpuTime() -> Int {
            var time = timespec()
            clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time)
            return time.tv_sec * 1_000_000_000 + time.tv_nsec
        }
        func cost(ignoresValues: Bool) throws -> Int {
            let operations = (0..<4_000).map {
                RequestOp(
                    request: .requestPut(
                        PutRequest(key: Array("k\($0)".utf8), ignoreValue: ignoresValues)
                    )
                )
            }
            var writer = WireWriter()
            let start = cpuTime()
            try keyspace.txn(
                TxnRequest(success: operations),
                header: ResponseHeader(),
                into: &writer
            )
            return cpuTime() - start
        }
        let plain = try cost(ignoresValues: false)
        #expect(try cost(ignoresValues: true) < 6 * plain)
    }
}
