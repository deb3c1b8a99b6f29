import LabPlatform
import Basics
import Glibc
import Launchers
import Platform

/// Sends a byte each way over a TCP connection between two namespaces, with the lab at both ends.
///
/// It tests a link to a member whose protocol the lab does not know.
enum ExchangeProbe {
    static func reply(
        from source: LossProbe.Endpoint,
        to target: LossProbe.Endpoint,
        within limit: Duration
    ) async throws -> PacketFilter.Reply {
        try await withCheckedThrowingContinuation { continuation in
            DetachedThread.start {
                continuation.resume(
                    with: Result {
                        try self.exchange(source, target, until: .now + limit) ? .answered : .silent
                    }
                )
            }
        }
    }

    private static func exchange(
        _ source: LossProbe.Endpoint,
        _ target: LossProbe.Endpoint,
        until deadline: ContinuousClock.Instant
    ) throws -> Bool {
        func isReady(_ descriptor: Int32, for event: Int32) -> Bool {
            var events = pollfd(fd: descriptor, events: Int16(event), revents: 0)
            return poll(
                &events,
                1,
                Int32(clamping: max(0, (deadline - .now).nanoseconds / 1_000_000))
            ) > 0
        }
        func passes(from one: Int32, to other: Int32) -> Bool {
            send(one, "x", 1, Int32(MSG_NOSIGNAL)) == 1 && isReady(other, for: POLLIN)
        }
        let type = Int32(SOCK_STREAM.rawValue | SOCK_NONBLOCK.rawValue)
        let (listener, address) = try LossProbe.open(type, at: target)
        defer { close(listener) }
        let (dialler, _) = try LossProbe.open(type, at: source)
        // A reset leaves no retransmissions behind, which a later probe would count as dropped packets.
        var reset = linger(l_onoff: 1, l_linger: 0)
        for descriptor in [listener, dialler] {
            setsockopt(
                descriptor,
                SOL_SOCKET,
                SO_LINGER,
                &reset,
                socklen_t(MemoryLayout<linger>.size)
            )
        }
        defer { close(dialler) }
        guard listen(listener, 1) == 0 else { throw PlatformError("listening at", "\(address)") }
        _ = address.withAddress { connect(dialler, $0, $1) }
        guard isReady(listener, for: POLLIN), case let accepted = accept(listener, nil, nil),
            accepted >= 0
        else { return false }
        defer { close(accepted) }
        return passes(from: dialler, to: accepted) && passes(from: accepted, to: dialler)
    }
}
