import Chaos
import Testing

@Suite struct PacketQueueTests {
    private static let millisecond: Int64 = 1_000_000

    /// A TCP segment with 12 bytes of options.
    private func frame(payload: Int) throws -> RelayedFrame {
        var bytes = [UInt8](repeating: 0, count: 24 + 20 + 32 + payload)
        bytes[24] = 0x45
        bytes[33] = 6
        bytes[56] = 0x80
        return try #require(RelayedFrame(bytes))
    }

    private func queue(_ condition: LinkCondition, payloads: [Int] = []) throws -> PacketQueue {
        var queue = PacketQueue()
        queue.change(to: condition, at: 0)
        for payload in payloads { queue.append(try self.frame(payload: payload), at: 0, jitter: 0) }
        return queue
    }

    /// The payload and the millisecond of each departure.
    private func departures(of queue: PacketQueue) -> [String] {
        var queue = queue
        var departures: [String] = []
        while let due = queue.nextDue, let (frame, _) = queue.take(at: due) {
            departures.append("\(frame.payloadBytes) at \(due / Self.millisecond)")
        }
        return departures
    }

    @Test func `jitter keeps the order`() throws {
        var queue = try self.queue(
            LinkCondition(latency: 50 * Self.millisecond, jitter: 20 * Self.millisecond)
        )
        for (index, jitter) in [-1.0, 1, -1].enumerated() {
            queue.append(try self.frame(payload: index), at: 0, jitter: jitter)
        }
        #expect(self.departures(of: queue) == ["0 at 30", "1 at 70", "2 at 70"])
    }

    @Test func `the bandwidth counts only payload, and the latency adds to it`() throws {
        let condition = LinkCondition(latency: 5 * Self.millisecond, bytesPerSecond: 1_000)
        let queue = try self.queue(condition, payloads: [1_000, 0, 500])
        #expect(self.departures(of: queue) == ["1000 at 1005", "0 at 1005", "500 at 1505"])
    }

    @Test(arguments: [(1_000, 16), (1_000_000, 100)])
    func `a full buffer drops data but no acknowledgement`(rate: Int, kept: Int) throws {
        let payloads = Array(repeating: 1_000, count: 200) + [0]
        let queue = try self.queue(LinkCondition(bytesPerSecond: rate), payloads: payloads)
        #expect(self.departures(of: queue).count == kept + 1)
    }

    @Test(arguments: [LinkCondition(latency: 9_000_000_000), LinkCondition(bytesPerSecond: 1)])
    func `a heal releases the waiting packets`(condition: LinkCondition) throws {
        var queue = try self.queue(condition, payloads: [7, 8])
        queue.change(to: .open, at: 40 * Self.millisecond)
        #expect(self.departures(of: queue) == ["7 at 40", "8 at 40"])
    }

    @Test func `lateness excludes the intended delay`() throws {
        var queue = try self.queue(LinkCondition(latency: 100), payloads: [1])
        #expect(queue.take(at: 99)?.lateness == nil)
        #expect(queue.take(at: 130)?.lateness == 30)
    }

    @Test(arguments: [(LinkCondition(latency: 1), 2), (LinkCondition(bytesPerSecond: 1), 0)])
    func `only a drop for lack of memory is the lab's own`(
        condition: LinkCondition,
        losses: Int
    ) throws {
        var queue = try self.queue(condition)
        let frame = try self.frame(payload: 100)
        let results = (0..<32_770).map { _ in queue.append(frame, at: 0, jitter: 0) }
        #expect(results.count { !$0 } == losses)
    }

    @Test(arguments: [(30, 20, 2_010), (30, 40, 30), (9, 5, 9)] as [(Int64, Int64, Int64)])
    func `a relay that stays behind is late for all that time`(
        wait: Int64,
        interval: Int64,
        delay: Int64
    ) {
        var lateness = RelayLateness()
        let delays = (Int64(0)..<100).map {
            lateness.delay(
                afterWaiting: wait * Self.millisecond,
                until: $0 * interval * Self.millisecond
            )
        }
        #expect(delays.max() == delay * Self.millisecond)
    }
}
