import Glibc
import Histories
import Testing

@Suite struct LongLineTests {
    @Test func `a line that arrives in many parts is read in linear time`() throws {
        var (start, end) = (timespec(), timespec())
        clock_gettime(CLOCK_THREAD_CPUTIME_ID, &start)
        var reader = HistoryReader()
        try reader.feed(Array(#"{"type":"header","version":1,"note":""#.utf8))
        for _ in 0..<30_000 { try reader.feed([0x61, 0x61, 0x61, 0x61]) }
        try reader.feed(Array("\"}\n".utf8))
        #expect(try reader.finish().header.first?.value.count == 120_000)
        clock_gettime(CLOCK_THREAD_CPUTIME_ID, &end)
        #expect(end.tv_sec - start.tv_sec <= 5)
    }
}
