import Faults
import LabPlatform
import Platform

/// A connection through the proxy: two sockets and two pumps between them.
@SocketActor
final class ProxiedConnection {
    let id: UInt64
    /// The member whose listener was dialled.
    let listener: String
    let origin: IPSocketAddress
    private let target: IPSocketAddress
    let fabric: LinkFabric

    private(set) lazy var diallerSide = ConnectionSide(self)
    private(set) lazy var listenerSide = ConnectionSide(self)
    /// Carries what the dialler sends.
    private(set) lazy var forth = Pump(
        connection: self,
        from: self.diallerSide,
        to: self.listenerSide
    )
    /// Carries what the listener answers.
    private(set) lazy var back = Pump(
        connection: self,
        from: self.listenerSide,
        to: self.diallerSide
    )

    private(set) var dialler: LinkEnd?
    private var dialling = false
    /// The connection cannot go on; each side is reset as soon as its link lets the reset through.
    private(set) var doomed = false
    private var countedReset = false
    private var closedSides = 0
    private var reader = ResponseReader()

    init(
        id: UInt64,
        _ socket: TCPSocket,
        from origin: IPSocketAddress,
        at proxy: Proxy,
        fabric: LinkFabric
    ) {
        self.id = id
        self.origin = origin
        self.listener = proxy.member
        self.target = proxy.target
        self.fabric = fabric
        self.diallerSide.accepted(socket)
    }

    func pump(from side: ConnectionSide) -> Pump {
        side === self.diallerSide ? self.forth : self.back
    }

    func pump(to side: ConnectionSide) -> Pump {
        side === self.diallerSide ? self.back : self.forth
    }

    /// Says who dialled; from now on bytes may flow.
    func attribute(to dialler: LinkEnd, forth: LinkState, back: LinkState) {
        self.dialler = dialler
        forth.counters.connections += 1
        self.forth.attach(to: forth)
        self.back.attach(to: back)
        self.dialIfPossible()
        self.forth.advance()
        self.back.advance()
    }

    func readResponses(_ bytes: UnsafeRawBufferPointer) {
        guard let log = self.fabric.responses else { return }
        log.add(self.reader.take(bytes))
    }

    /// Ends a connection nobody could be found for.
    func refuse() {
        self.listenerSide.giveUp()
        self.diallerSide.reset()
    }

    /// Dials the listener unless the way to it is blocked: a lost SYN is sent again later.
    func dialIfPossible() {
        guard !self.dialling, !self.doomed, let link = self.forth.link,
            link.condition.blockage == .none
        else { return }
        self.dialling = true
        do {
            let socket = try TCPSocket.dial(self.target, receiveBuffer: Proxy.receiveBuffer)
            self.listenerSide.dialled(socket)
        } catch {
            self.dialFailed()
        }
    }

    func listenerAnswered() {
        self.forth.advance()
        self.back.advance()
    }

    /// The listener's refusal travels back to the dialler, when it can.
    func dialFailed() {
        self.doomed = true
        self.listenerSide.giveUp()
        self.back.advance()
    }

    func doom() {
        guard !self.doomed else { return }
        self.doomed = true
        if !self.dialling { self.listenerSide.giveUp() }
        self.forth.advance()
        self.back.advance()
    }

    /// Resets both ends now, whatever the links' condition.
    func reset() {
        self.countReset()
        self.doomed = true
        if !self.dialling { self.listenerSide.giveUp() }
        self.diallerSide.reset()
        self.listenerSide.reset()
    }

    /// Counts, once, that the lab and not an end of it reset this connection.
    func countReset() {
        guard !self.countedReset else { return }
        self.countedReset = true
        self.forth.link?.counters.resets += 1
        self.back.link?.counters.resets += 1
    }

    func sideClosed() {
        self.closedSides += 1
        guard self.closedSides == 2 else { return }
        self.forth.detach()
        self.back.detach()
        self.fabric.forget(self)
    }
}

extension ProxiedConnection {
    var traffic: ConnectionTraffic {
        ConnectionTraffic(
            forth: self.forth.forwardedBytes,
            back: self.back.forwardedBytes,
            held: self.forth.heldBytes + self.back.heldBytes,
            swallowed: self.forth.swallowedBytes + self.back.swallowedBytes
        )
    }
}
