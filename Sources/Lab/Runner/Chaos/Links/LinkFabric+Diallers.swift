import Launchers
import Faults
import Platform

extension LinkFabric {
    /// How long a dialler may be unknown: one that has only just been started dials before the lab has
    /// been told of its process.
    private static let patience: Int64 = 2_000_000_000

    /// Finds out who dialled an accepted connection to `target`, and lets its bytes flow.
    func identify(_ connection: ProxiedConnection, _ target: IPSocketAddress, _ kind: ProxyKind) {
        if let probe = self.probe(at: connection.origin) {
            self.probes[connection.origin.port]?.connection = connection
            self.attribute(connection, to: probe)
        } else if kind == .client {
            self.attribute(connection, to: Self.client(at: connection.origin))
        } else {
            Task { await self.findMember(behind: connection, to: target) }
        }
    }

    /// The client that dials from an address: 127.1.0.N is cN; the two last bytes leave room for
    /// 65,535 of them.
    private static func client(at end: IPSocketAddress) -> LinkEnd {
        guard end.isIPv4, end.host[0] == 127, end.host[1] == 1 else { return .clients }
        let number = Int(end.host[2]) << 8 | Int(end.host[3])
        return number == 0 ? .clients : .client(number)
    }

    private func findMember(behind connection: ProxiedConnection, to target: IPSocketAddress) async
    {
        let deadline = MonotonicClock.now() + Self.patience
        var asked: [UnitInvocation]?
        while !connection.diallerSide.hasFailed, MonotonicClock.now() < deadline {
            let processes = self.processes
            if asked != processes.map(\.invocation) {
                asked = processes.map(\.invocation)
                let dialler = await self.owners.member(
                    among: processes,
                    dialling: target,
                    from: connection.origin
                )
                if let dialler { return self.attribute(connection, to: .member(dialler)) }
            }
            try? await Task.sleep(for: .milliseconds(2))
        }
        self.refuse(connection)
    }

    private func attribute(_ connection: ProxiedConnection, to dialler: LinkEnd) {
        guard !self.isClosed else { return self.refuse(connection) }
        let link = Link(from: dialler, to: .member(connection.listener))
        connection.attribute(
            to: dialler,
            forth: self.state(of: link),
            back: self.state(of: link.reversed)
        )
    }

    private func refuse(_ connection: ProxiedConnection) {
        self.refusals += 1
        connection.refuse()
    }
}
