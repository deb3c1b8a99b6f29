import Chaos
import Faults
import TestSupport
import Testing

/// Every kind of link fault, between every kind of end, in each direction.
extension FaultInjectorTests {
    private static let singleEnds = [("n1", "n2"), ("c1", "n1"), ("@clients", "n1")]
    private static let groupEnds = [
        ("n1,n2", "n3"), ("@clients", "@all"), ("c1,n2", "@clients,n1"),
    ]

    private static let pairFaults = [
        "cut ENDS", "cut ENDS --one-way", "slow ENDS 5ms", "throttle ENDS 1mbit", "reset ENDS",
    ]

    /// Measures that a probe can hardly tell from an open link, or from a cut.
    private static let extremeFaults = [
        "slow ENDS 5ms+-5ms", "slow ENDS 0.01ms", "throttle ENDS 8bit", "throttle ENDS 10gbit",
    ]

    private static let memberFaults = [
        "isolate n1", "isolate n1 n2", "blackhole n1", "blackhole n1 n2", "blackhole @all",
        "split n1/n2", "split n1,n2/n3", "bridge n1", "ring",
    ]

    @Test(arguments: Self.pairFaults + Self.extremeFaults)
    func `a fault between two ends is effective exactly when it is done`(
        _ form: String
    ) async throws {
        let cluster = try await self.cluster()
        let groups = Self.pairFaults.contains(form) ? Self.groupEnds : []
        for (one, other) in Self.singleEnds + groups {
            let texts = ["\(one) \(other)", "\(other) \(one)"].map {
                form.replacing("ENDS", with: $0)
            }
            for text in texts { try await self.expect(text, isDone: true, in: cluster) }
            try await self.expect(texts[0], isDone: false, in: cluster)
        }
    }

    @Test(arguments: [true, false])
    func `a fault around members is effective exactly when it is done`(isDone: Bool) async throws {
        let cluster = try await self.cluster()
        for text in Self.memberFaults { try await self.expect(text, isDone: isDone, in: cluster) }
    }

    private func expect(_ text: String, isDone: Bool, in cluster: ProxiedCluster) async throws {
        let fault = try Fault(parsing: text)
        let injector = FaultInjector(
            members: cluster.members,
            fabric: cluster.fabric,
            units: cluster,
            observation: cluster,
            sabotaged: isDone ? [] : [fault.kind]
        )
        let clients = fault.kind == .reset ? try await self.connect(to: cluster) : []
        defer { withExtendedLifetime(clients) {} }
        // A short fault leaves its probes the least time.
        let duration: Duration? = fault.isInstant ? nil : .milliseconds(40)
        _ = try await injector.inject(fault, seed: 1, for: duration)
        await injector.healAll()
        let record = try #require(await injector.records.first)
        #expect(record.outcome == (isDone ? .effective : .ineffective), "\(text): \(record.seen)")
    }

    /// Gives a reset something to end: waits for the peers' streams, and connects clients to every member.
    private func connect(to cluster: ProxiedCluster) async throws -> [PlainSocket] {
        let arePeersConnected = try await eventually {
            let counters = await cluster.fabric.counters()
            return counters.count { !$0.link.description.contains("c") && $0.openConnections > 1 }
                == 6
        }
        try #require(arePeersConnected)
        var sockets: [PlainSocket] = []
        for port in cluster.members.compactMap(\.client?.listen.port) {
            let socket = try PlainSocket.connect(to: port, from: "127.1.0.1")
            try await socket.send(Array("GET /version HTTP/1.1\r\nHost: c1\r\n\r\n".utf8))
            try #require(try await socket.receive(4) == Array("HTTP".utf8))
            sockets.append(socket)
        }
        return sockets
    }
}
