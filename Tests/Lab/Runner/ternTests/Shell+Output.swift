import Foundation
import Platform
import TestSupport
import Testing

extension Shell {
    func json(_ result: ToolResult) throws -> [String: Any] {
        let value = try JSONSerialization.jsonObject(with: Data(result.output.utf8))
        return try #require(value as? [String: Any])
    }

    /// Expects `tern status` to tell where clients connect, and what is behind the links only with -v.
    func expectAddresses(_ status: [String: Any]) async throws {
        let members = try #require(status["members"] as? [[String: Any]])
        let plain = try await self.tern("status").output
        let verbose = try await self.tern("status", "-v").output
        for member in members {
            let client = try #require(member["clientURL"] as? String)
            let inner = try #require(member["listenClientURL"] as? String)
            #expect(plain.contains(client) && !plain.contains(inner), "\(plain)")
            #expect(verbose.contains(client) && verbose.contains(inner), "\(verbose)")
        }
    }

    /// Expects each ID in a status to have the same value in hex beside it.
    func expectHexIDs(_ status: [String: Any]) throws {
        let members = try #require(status["members"] as? [[String: Any]])
        let observation = try #require(members.first?["observation"] as? [String: Any])
        let places =
            [(status, "clusterID")]
            + ["clusterID", "memberID", "leaderID"].map { (observation, $0) }
        for (object, key) in places {
            let hex = try #require(object[key + "Hex"] as? String, "\(key)")
            let number = try #require(object[key] as? NSNumber, "\(key)")
            #expect(UInt64(hex, radix: 16) == number.uint64Value, "\(key)")
        }
    }

    /// Has a shell do what a command has printed after "use it:", as `change` leaves it.
    func paste(
        _ printed: ToolResult,
        _ change: (String) -> String = { $0 }
    ) async throws -> ToolResult {
        let lines = printed.output.split(separator: "\n")
        let line = try #require(lines.first { $0.hasPrefix("use it:") }, "\(printed.errors)")
        let command = change(String(line.dropFirst("use it:".count)))
        return try await BuiltTool.run("/bin/sh", ["-c", command], environment: self.environment)
    }
}
