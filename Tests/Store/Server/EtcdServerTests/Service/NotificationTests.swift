import Glibc
import TestSupport
import Testing

/// The datagrams that `ternd` sends to `NOTIFY_SOCKET`.
@Suite struct NotificationTests {
    @Test(arguments: [true, false])
    func `a member reports its start and stop, and pings only a watchdog that is its own`(
        isOwn: Bool
    ) async throws {
        let stage = try Stage()
        let socket = try bindDatagramSocket(at: "\(stage.path)/notify")
        defer { close(socket) }
        let environment =
            ["NOTIFY_SOCKET=\(stage.path)/notify", "WATCHDOG_USEC=100000"]
            + (isOwn ? [] : ["WATCHDOG_PID=1"])
        let command = try Stage.member(
            BuiltTool.path("ternd"),
            "a",
            client: "unix://client:1",
            peer: "unix://peer:1"
        )
        let pid = try stage.start("a", environment + command)
        var assignments: [Substring] = []
        func receive(until last: Substring) async throws -> Bool {
            try await eventually {
                var buffer = [UInt8](repeating: 0, count: 4_096)
                let count = recv(socket, &buffer, 4_096, Int32(MSG_DONTWAIT))
                assignments += String(decoding: buffer.prefix(max(count, 0)), as: UTF8.self)
                    .split(separator: "\n")
                return assignments.contains(last)
            }
        }
        try #require(try await receive(until: "READY=1"))
        kill(pid, SIGTERM)
        try #require(try await receive(until: "STOPPING=1"))
        #expect(assignments.contains("STATUS=leader, term 2, revision 1, serving unix://client:1"))
        #expect(assignments.last == "STATUS=shutting down")
        #expect(assignments.contains("WATCHDOG=1") == isOwn)
        withExtendedLifetime(stage) {}
    }
}
