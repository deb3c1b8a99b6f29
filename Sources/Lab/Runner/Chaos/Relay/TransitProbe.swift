import Glibc
import Platform

/// Times UDP datagrams in one direction of a link, with the lab at both ends.
struct TransitProbe {
    struct Transit {
        var bytes = 0
        /// The time until the last arrival; nil if nothing arrived.
        var time: Duration?
    }

    /// The most that a socket's default buffer is sure to hold.
    static let bytesMax = 48_000
    private static let datagramBytes = 1_200

    let source: LossProbe.Endpoint
    let target: LossProbe.Endpoint

    /// The sockets of one measurement.
    private struct Ends {
        let sender: Int32
        let receiver: Int32
        let address: IPSocketAddress
        let start = ContinuousClock.now

        func send(_ bytes: [UInt8]) throws {
            let count = self.address.withAddress {
                sendto(self.sender, bytes, bytes.count, 0, $0, $1)
            }
            guard count == bytes.count else {
                throw PlatformError("sending a datagram to", "\(self.address)")
            }
        }

        /// Nil if no datagram arrives within that time from the start.
        func receive(within limit: Duration) throws -> ArraySlice<UInt8>? {
            var events = pollfd(fd: self.receiver, events: Int16(POLLIN), revents: 0)
            let remaining = (limit - self.start.duration(to: .now)).nanoseconds / 1_000_000
            guard poll(&events, 1, Int32(clamping: max(0, remaining))) > 0 else { return nil }
            var buffer = [UInt8](repeating: 0, count: TransitProbe.datagramBytes)
            let count = recv(self.receiver, &buffer, TransitProbe.datagramBytes, 0)
            guard count >= 0 else { throw PlatformError("receiving at", "\(self.address)") }
            return buffer[..<count]
        }
    }

    func send(bytes: Int = 1, within limit: Duration) async throws -> Transit {
        try await self.measure { ends in
            for offset in stride(from: 0, to: bytes, by: Self.datagramBytes) {
                try ends.send(Array(repeating: 0, count: min(Self.datagramBytes, bytes - offset)))
            }
            var transit = Transit()
            while transit.bytes < bytes, let datagram = try ends.receive(within: limit) {
                transit.bytes += datagram.count
                transit.time = ends.start.duration(to: .now)
            }
            return transit
        }
    }

    /// Sends numbered datagrams, and returns their numbers in the order in which they arrive in time.
    func arrivals(of count: UInt8, within limit: Duration) async throws -> [UInt8] {
        try await self.measure { ends in
            for number in 0..<count { try ends.send([number]) }
            var numbers: [UInt8] = []
            while let datagram = try ends.receive(within: limit) { numbers += datagram }
            return numbers
        }
    }

    /// The shortest of some transit times, since a busy machine only adds to them.
    func shortest(of count: Int, within limit: Duration) async throws -> Duration? {
        var times: [Duration] = []
        for _ in 0..<count {
            if let time = try await self.send(within: limit).time { times.append(time) }
        }
        return times.min()
    }

    private func measure<Value: Sendable>(
        _ body: @escaping @Sendable (Ends) throws -> Value
    ) async throws -> Value {
        try await withCheckedThrowingContinuation { continuation in
            DetachedThread.start { continuation.resume(with: Result { try self.withEnds(body) }) }
        }
    }

    private func withEnds<Value>(_ body: (Ends) throws -> Value) throws -> Value {
        let (sender, _) = try LossProbe.open(Int32(SOCK_DGRAM.rawValue), at: self.source)
        defer { close(sender) }
        let (receiver, address) = try LossProbe.open(Int32(SOCK_DGRAM.rawValue), at: self.target)
        defer { close(receiver) }
        return try body(Ends(sender: sender, receiver: receiver, address: address))
    }
}
