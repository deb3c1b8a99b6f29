import Launchers
import Glibc
import Platform

/// Measures the packet loss in one direction of a link with UDP datagrams, which are never retransmitted.
struct LossProbe {
    typealias Endpoint = (namespace: NetworkNamespace, address: IPSocketAddress)

    /// The number of datagrams to send: enough to lose 50 on average.
    let count: Int
    /// The plausible numbers of lost datagrams: within six standard deviations of the mean, and never zero.
    let expected: ClosedRange<Int>

    init(permille: Int) {
        self.count = max(500, 50_000 / permille)
        let share = Double(permille) / 1_000
        let mean = Double(self.count) * share
        let margin = 6 * (mean * (1 - share)).squareRoot() + 3
        self.expected = Int(mean - margin)...Int(mean + margin)
    }

    /// `transit` is the longest time for which the relay may hold a datagram.
    static func lost(
        of count: Int,
        from source: Endpoint,
        to target: Endpoint,
        transit: Duration
    ) async throws -> Int {
        try await withCheckedThrowingContinuation { continuation in
            DetachedThread.start {
                continuation.resume(
                    with: Result { try count - self.send(count, source, target, transit) }
                )
            }
        }
    }

    /// Returns how many distinct datagrams arrived; they are numbered because reordering may duplicate them.
    private static func send(
        _ count: Int,
        _ source: Endpoint,
        _ target: Endpoint,
        _ transit: Duration
    ) throws -> Int {
        let (sender, _) = try self.open(Int32(SOCK_DGRAM.rawValue), at: source)
        defer { close(sender) }
        let (receiver, address) = try self.open(Int32(SOCK_DGRAM.rawValue), at: target)
        defer { close(receiver) }
        var received: Set<UInt32> = []
        func drain() {
            var number: UInt32 = 0
            while recv(receiver, &number, 4, Int32(MSG_DONTWAIT)) == 4 { received.insert(number) }
        }
        // The relay delivers in bursts, which must fit into its ring and into this buffer.
        let isRelayed = transit > .zero
        var bufferBytes: Int32 = 4 << 20
        setsockopt(receiver, SOL_SOCKET, SO_RCVBUF, &bufferBytes, 4)
        for index in 0..<count {
            if isRelayed, index.isMultiple(of: 32) { usleep(1_000) }
            let number = [UInt32(index)]
            guard address.withAddress({ sendto(sender, number, 4, 0, $0, $1) }) == 4 else {
                throw PlatformError("sending a datagram to", "\(address)")
            }
            drain()
        }
        var events = pollfd(fd: receiver, events: Int16(POLLIN), revents: 0)
        let wait = isRelayed ? Int32(clamping: transit.nanoseconds / 1_000_000 + 100) : 20
        while received.count < count, poll(&events, 1, wait) > 0 { drain() }
        return received.count
    }

    /// Opens a socket of this type on a free port, and returns it with its address.
    static func open(_ type: Int32, at endpoint: Endpoint) throws -> (Int32, IPSocketAddress) {
        try endpoint.namespace.enter {
            let descriptor = socket(AF_INET, type | Int32(SOCK_CLOEXEC.rawValue), 0)
            guard descriptor >= 0 else { throw PlatformError("opening", "a socket") }
            guard endpoint.address.withAddress({ bind(descriptor, $0, $1) }) == 0,
                let address = IPSocketAddress({ getsockname(descriptor, $0, &$1) })
            else {
                defer { close(descriptor) }
                throw PlatformError("binding", "\(endpoint.address)")
            }
            return (descriptor, address)
        }
    }
}
