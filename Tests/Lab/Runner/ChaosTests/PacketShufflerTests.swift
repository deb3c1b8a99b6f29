import Basics
import Chaos
import Faults
import Testing

@Suite struct PacketShufflerTests {
    private static let second: Int64 = 1_000_000_000

    /// A datagram, or a segment of the connection with that port, whose length is its number.
    private func frame(_ number: Int, port: UInt8? = nil) throws -> RelayedFrame {
        var bytes = [UInt8](repeating: 0, count: 24 + 20 + (port == nil ? 8 : 20) + number)
        (bytes[24], bytes[33]) = (0x45, port == nil ? 17 : 6)
        if let port { (bytes[45], bytes[56]) = (port, 0x50) }
        return try #require(RelayedFrame(bytes))
    }

    private func shuffler(duplicates: Bool) -> PacketShuffler {
        var shuffler = PacketShuffler(random: SeededRandom(seed: 1))
        let effect = LinkEffect.reorder(latency: Self.second, duplicates: duplicates)
        shuffler.change(to: LinkCondition(effect), at: 0)
        return shuffler
    }

    /// The numbers of the frames in the order in which they leave, if one comes every 50 ms.
    private func departures(of frames: [RelayedFrame], duplicates: Bool = false) -> [Int] {
        var shuffler = self.shuffler(duplicates: duplicates)
        var numbers: [Int] = []
        for step in 0..<frames.count + 21 {
            let now = Int64(step) * Self.second / 20
            while let frame = shuffler.take(at: now) { numbers.append(frame.payloadBytes) }
            guard step < frames.count else { continue }
            let copies = shuffler.admit(frames[step], at: now)
            numbers += Array(repeating: frames[step].payloadBytes, count: copies)
        }
        return numbers
    }

    @Test(arguments: [false, true])
    func `datagrams overtake each other, and none is lost`(duplicates: Bool) throws {
        let frames = try (0..<200).map { try self.frame($0) }
        let numbers = self.departures(of: frames, duplicates: duplicates)
        #expect(numbers != numbers.sorted() && Set(numbers) == Set(0..<200))
        #expect((numbers.count > 200) == duplicates)
    }

    @Test func `connections overtake each other, and each keeps its order`() throws {
        let frames = try (0..<400).map { try self.frame($0, port: UInt8($0 % 2)) }
        let numbers = self.departures(of: frames, duplicates: true)
        #expect(numbers != numbers.sorted())
        for port in 0..<2 {
            #expect(numbers.filter { $0 % 2 == port } == Array(stride(from: port, to: 400, by: 2)))
        }
    }

    @Test func `a heal releases all packets`() throws {
        var shuffler = self.shuffler(duplicates: false)
        var passed = 0
        for number in 0..<50 { passed += shuffler.admit(try self.frame(number), at: 0) }
        #expect(passed < 50)
        shuffler.change(to: .open, at: 1)
        while shuffler.take(at: 1) != nil { passed += 1 }
        #expect(passed == 50)
    }
}
