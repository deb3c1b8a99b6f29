import Launchers
import Chaos
import Clusters
import Glibc
import Platform
import TestSupport
import Testing

/// How a peer's connection is given its name.
@Suite(.serialized, .timeLimit(.minutes(5)))
struct DiallerTests {
    /// The bytes this process has read so far, files of /proc included.
    private func bytesRead() throws -> Int {
        let text = try Files.readText("/proc/self/io")
        let line = try #require(text.split(separator: "\n").first { $0.hasPrefix("rchar: ") })
        return try #require(Int(line.dropFirst(7)))
    }

    @Test func `what a connection costs does not grow with the machine's other connections`()
        async throws
    {
        let listener = try PlainSocket.listen()
        let side = ProxiedSide(
            listen: LinkAddress(host: "127.0.0.1", port: 0),
            target: LinkAddress(host: "127.0.0.1", port: listener.port)
        )
        let fabric = try await LinkFabric.start(
            members: [FabricMember(name: "n2", serves: side.target, peer: side, client: nil)],
            seed: 1
        )
        await fabric.memberStarted("n1", as: UnitInvocation(pid: getpid()))
        let port = try #require(await fabric.address(of: "n2", .peer)).port
        /// What is read from the dial to the first byte at the member; the least of several, because
        /// other tests may be reading at the same time.
        func cost() async throws -> Int {
            var costs: [Int] = []
            for _ in 0..<5 {
                let before = try self.bytesRead()
                let peer = try PlainSocket.connect(to: port)
                try await peer.send([1])
                #expect(try await listener.accept().receive(1) == [1])
                costs.append(try self.bytesRead() - before)
            }
            return try #require(costs.min())
        }
        let alone = try await cost()
        let crowd = try PlainSocket.listen()
        var held: [PlainSocket] = []
        for _ in 0..<200 {
            held.append(try PlainSocket.connect(to: crowd.port))
            held.append(try await crowd.accept())
        }
        // A line of /proc/net/tcp has 150 bytes.
        #expect(try await cost() < alone + held.count * 10)
        withExtendedLifetime(held) {}
        await fabric.shutdown()
    }
}
