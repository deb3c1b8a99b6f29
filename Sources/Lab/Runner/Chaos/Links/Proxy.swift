import LabPlatform
import Platform
import TLS

/// The listener in front of one address of one member.
///
/// When a member is down its proxy must refuse connections as the dead process would, so that a
/// client knows for certain that its request went nowhere; and the port must still be there when the
/// member returns. So the address is held from the beginning, and listened on only when wanted.
@SocketActor
final class Proxy: SocketUser {
    /// When a sender is not read, the kernel takes in this much of what it sends.
    static let receiveBuffer: Int32 = 256 * 1024
    /// How long nothing is tried again for which the system lacked descriptors or memory, in nanoseconds.
    static let pause: Int64 = 20_000_000

    let member: String
    let kind: ProxyKind
    /// Where the proxy listens.
    let address: IPSocketAddress
    /// Where the member does.
    let target: IPSocketAddress
    /// What a probe of the member speaks; the proxy itself carries bytes.
    let tls: TLSContext?
    private let dropsHandshakes: Bool
    private let reservation: TCPSocket
    private var listener: TCPSocket?
    private let accept: (TCPSocket, Proxy) -> Void

    /// Takes the address; throws when somebody else has it.
    init(
        member: String,
        kind: ProxyKind,
        side: ProxiedSide,
        tls: TLSContext?,
        accept: @escaping (TCPSocket, Proxy) -> Void
    ) throws(ChaosError) {
        let operation = "opening the \(kind.rawValue) proxy of \(member) on \(side.listen)"
        self.member = member
        self.kind = kind
        self.tls = tls
        self.dropsHandshakes = side.dropsHandshakes
        self.target = try Self.resolve(side.target, for: operation)
        self.accept = accept
        let wanted = try Self.resolve(side.listen, for: operation)
        do {
            self.reservation = try TCPSocket.hold(wanted)
        } catch {
            throw ChaosError(.failed, operation, error.reason.lowercased())
        }
        self.address = self.reservation.local ?? wanted
    }

    private static func resolve(
        _ address: LinkAddress,
        for operation: String
    ) throws(ChaosError) -> IPSocketAddress {
        guard let end = IPSocketAddress(resolving: address.host, port: address.port) else {
            throw ChaosError(.failed, operation, "cannot resolve \(address.host)")
        }
        return end
    }

    /// Accepts connections from now on, or refuses them; those there are stay.
    func listen(_ wanted: Bool) throws(PlatformError) {
        if !wanted {
            self.listener?.close()
            self.listener = nil
        } else if self.listener == nil {
            let listener = try TCPSocket.listen(
                at: self.address,
                receiveBuffer: Self.receiveBuffer
            )
            listener.await(.readable, for: self)
            self.listener = listener
        }
    }

    /// Adopts the condition of the link from all clients.
    func follow(_ condition: LinkCondition) {
        if self.dropsHandshakes { self.listener?.dropHandshakes(condition.blockage != .none) }
    }

    func socketIsReady(_ events: SocketEvents) {
        do {
            while let accepted = try self.listener?.accept() { self.accept(accepted, self) }
        } catch {
            // Whoever waits is still there in a while; to be told of it until then would keep the
            // thread from everybody else.
            self.listener?.await([], for: self)
            _ = TimerQueue.shared.make(at: MonotonicClock.now() + Self.pause) {
                self.listener?.await(.readable, for: self)
            }
        }
    }

    /// Gives the address back.
    func end() {
        try? self.listen(false)
        self.reservation.close()
    }
}
