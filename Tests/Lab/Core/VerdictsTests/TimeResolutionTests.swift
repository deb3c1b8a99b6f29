import Basics
import Histories
import Testing

@Suite struct TimeResolutionTests {
    private func resolution(_ milliseconds: Int64) -> TimeResolution {
        TimeResolution(milliseconds * 1_000_000)
    }

    @Test(arguments: [
        (100, 20, "under 0.1 s"), (83, 20, "under 0.1 s"), (300, 256, "under 0.3 s"),
        (100, 952, "1.0 s"), (100, 4_663, "4.7 s"), (20, 123, "120 ms"), (2, 123, "123 ms"),
        (1_030, 2_070, "2 s"), (100, 60_300, "60.3 s"), (20, 12_040, "12.04 s"),
    ])
    func `a time has the digits of its resolution`(resolution: Int64, time: Int64, text: String) {
        #expect(self.resolution(resolution).text(of: time * 1_000_000) == text)
    }

    @Test(
        arguments: [
            (1_310, 1_440, "1.4 s"), (1_090, 2_010, "1.0 s to 2.1 s"), (40, 2_010, "up to 2.1 s"),
            (0, 160, "up to 0.2 s"), (0, 60, "under 0.1 s"), (1_990, nil, "over 1.9 s"),
            (50, nil, "over 50 ms"), (0, nil, "unknown"),
        ] as [(Int64, Int64?, String)]
    )
    func `only narrow bounds are one number`(least: Int64, most: Int64?, text: String) {
        let bounds = Bounds(least: least * 1_000_000, most: most.map { $0 * 1_000_000 })
        #expect(self.resolution(100).text(of: bounds) == text)
    }

    @Test(
        arguments: [
            (1_400, "1.3 s to 1.5 s"), (1_440, "1.4 s"), (1_305, "1.4 s"), (1_450, "1.4 s"),
        ] as [(Int64, String)]
    )
    func `bounds around a limit are a range`(limit: Int64, text: String) {
        let resolution = self.resolution(100).limited(by: [limit * 1_000_000])
        #expect(resolution.text(of: Bounds(least: 1_310_000_000, most: 1_440_000_000)) == text)
    }

    @Test func `a text has the same result under a limit as its bounds`() throws {
        var random = SeededRandom(seed: 1)
        for _ in 0..<5_000 {
            let least = Int64(random.below(3) == 0 ? 0 : random.below(1_500_000_000))
            let most = random.below(5) == 0 ? nil : least + Int64(random.below(400_000_000))
            let bounds = Bounds(least: least, most: most)
            let limit = Int64(random.below(1_500)) * 1_000_000
            let text = self.resolution([2, 20, 100, 300][random.below(4)]).limited(by: [limit])
                .text(of: bounds)
            let read = try Self.bounds(in: text)
            #expect(read.status(under: limit) == bounds.status(under: limit), "\(text), \(limit)")
            guard read.least != read.most else { continue }
            #expect(read.least <= least && read.most ?? .max >= most ?? .max, "\(text), \(bounds)")
        }
    }

    private static func bounds(in text: String) throws -> Bounds {
        let sizes: [Substring: Double] = ["s": 1e9, "ms": 1e6, "µs": 1e3, "ns": 1]
        let times = try text.matches(of: /([0-9.]+) (\w+)/).map { match in
            let (number, size) = (try #require(Double(match.1)), try #require(sizes[match.2]))
            return Int64((number * size).rounded())
        }
        if text.hasPrefix("over") { return Bounds(least: times[0], most: nil) }
        let hasLeast = text.first?.isNumber ?? false
        return Bounds(least: hasLeast ? times[0] : 0, most: times.last)
    }
}
