package import Faults

/// What happens to the bytes of one link.
package struct LinkCondition: Hashable, Sendable {
    /// Whether bytes pass, ordered from harmless to strict.
    package enum Blockage: Int, Comparable, Sendable {
        case none
        /// Bytes wait where they are, and pass later: nothing is lost.
        case cut
        /// Bytes are swallowed. A connection that lost some can never be resumed.
        case blackhole

        package static func < (left: Blockage, right: Blockage) -> Bool {
            left.rawValue < right.rawValue
        }
    }

    package var blockage: Blockage
    /// How long each byte is under way, in nanoseconds, before jitter.
    package var latency: Int64
    /// The most by which the latency of a byte varies up or down, in nanoseconds.
    package var jitter: Int64
    /// The most bytes that pass in a second; nil for no limit.
    package var bytesPerSecond: Int?
    /// The longest time for which single messages are held, in nanoseconds; only the relay can do that.
    package var holdMax: Int64 = 0
    package var duplicates = false

    package init(
        blockage: Blockage = .none,
        latency: Int64 = 0,
        jitter: Int64 = 0,
        bytesPerSecond: Int? = nil
    ) {
        precondition(latency >= 0 && jitter >= 0, "latency \(latency), jitter \(jitter)")
        precondition(bytesPerSecond ?? 1 > 0, "a rate of \(bytesPerSecond ?? 0) B/s is a cut")
        self.blockage = blockage
        self.latency = latency
        self.jitter = jitter
        self.bytesPerSecond = bytesPerSecond
    }

    /// What a fault makes of a link; a reset leaves it as it was.
    package init(_ effect: LinkEffect) {
        switch effect {
        case .hold: self.init(blockage: .cut)
        case .swallow: self.init(blockage: .blackhole)
        case .delay(let latency, let jitter): self.init(latency: latency, jitter: jitter)
        case .limit(let rate): self.init(bytesPerSecond: max(1, rate))
        case .reorder(let latency, let duplicates):
            self.init()
            (self.holdMax, self.duplicates) = (latency, duplicates)
        case .reset: self.init()
        case .lose: preconditionFailure("a proxy cannot drop packets")
        }
    }

    package static let open = LinkCondition()

    /// Whether every byte passes at once.
    package var isOpen: Bool { self == .open }

    var delays: Bool {
        self.latency > 0 || self.jitter > 0 || self.bytesPerSecond != nil || self.holdMax > 0
    }

    /// The latency for a draw of the jitter, from -1 to 1.
    func delay(jitter: Double) -> Int64 {
        max(0, Int64(Double(self.latency) + Double(self.jitter) * jitter))
    }

    /// The nanoseconds that some bytes take to pass the bandwidth limit.
    func transmissionTime(of bytes: Int) -> Int64 {
        guard let rate = self.bytesPerSecond else { return 0 }
        return Int64(Double(bytes) / Double(rate) * 1_000_000_000)
    }

    /// Both at once: of each aspect the stricter one, so that healing one fault leaves the other.
    package func combined(with other: LinkCondition) -> LinkCondition {
        var both = LinkCondition(
            blockage: max(self.blockage, other.blockage),
            latency: max(self.latency, other.latency),
            jitter: max(self.jitter, other.jitter),
            bytesPerSecond: [self.bytesPerSecond, other.bytesPerSecond].compactMap { $0 }.min()
        )
        both.holdMax = max(self.holdMax, other.holdMax)
        both.duplicates = self.duplicates || other.duplicates
        return both
    }
}

/// What one fault demands of one link.
package struct LinkRule: Hashable, Sendable {
    /// The link; `clients` as an end stands for every client.
    package var link: Link
    package var condition: LinkCondition

    package init(_ link: Link, _ condition: LinkCondition) {
        self.link = link
        self.condition = condition
    }
}
