import Foundation
import TestSupport
import Testing

@Suite struct SimOutputTests {
    /// Seed 7 generates `partition-on-removal`, `kill-new-leader` and `isolate-leader`.
    private func sim(_ arguments: String...) async throws -> String {
        let short = ["sim", "--seed", "7", "--seconds", "4", "--operations", "50"]
        let result = try await BuiltTool.tern(short + arguments)
        #expect(result.status == 0, "\(result.output)\(result.errors)")
        return result.output
    }

    @Test func `both spellings after --without give the same run`() async throws {
        let names = "partition-on-removal,kill-new-leader,isolate-leader"
        let plain = try await self.sim("--without", names)
        let aliased = try await self.sim("--without", "wedges,regicide,exile")
        let full = try await self.sim()
        #expect(plain == aliased)
        #expect(plain != full)
    }

    @Test func `the JSON of one seed has its digest and a command with plain names`() async throws {
        let text = try await self.sim("--without", "exile")
        let json = try await self.sim("--without", "exile", "-o", "json")
        let value = try JSONSerialization.jsonObject(with: Data(json.utf8))
        let listing = try #require(value as? [String: Any])
        let digest = try #require(listing["digest"] as? String)
        let replay = try #require(listing["replay"] as? String)
        #expect(text.hasPrefix("seed 7: holds; digest \(digest)\n"))
        #expect(replay.hasSuffix(" --without isolate-leader"))
    }

    @Test func `the options fit 80 columns`() async throws {
        let lines = try await self.sim("--options").split(separator: "\n")
        #expect(lines.contains("kill-new-leader: 0.6"))
        #expect(lines.allSatisfy { $0.count <= 80 })
    }
}
