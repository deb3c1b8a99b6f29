import Platform
import Testing

/// `scripts/accept backup-histories` runs more seeds.
@Suite struct BackupHistoryTests {
    private static func seeds(_ variable: String, count: Int) -> Range<Int> {
        let first = Environment.get("TERN_BACKUP_FIRST").flatMap { Int($0) } ?? 1
        return first..<first + (Environment.get(variable).flatMap { Int($0) } ?? count)
    }

    @Test(arguments: Self.seeds("TERN_BACKUP_SEEDS", count: 40))
    func `the rules hold with simulated members`(seed: Int) async throws {
        try await BackupHistory(seed: seed, on: SimulatedStage(seed: seed)).run(steps: 30)
    }

    @Test(.serialized, arguments: Self.seeds("TERN_BACKUP_REAL_SEEDS", count: 1))
    func `the rules hold with real members`(seed: Int) async throws {
        try await BackupHistory(seed: seed, on: RealStage()).run(steps: 8)
    }
}
