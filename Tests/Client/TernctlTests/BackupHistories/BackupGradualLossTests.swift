import Testing

@Suite struct BackupGradualLossTests {
    /// A simulated member, with a backup after each change and `--keep 1`.
    private final class Store {
        let stage = SimulatedStage(seed: 1)
        private(set) var alertFires = false
        private var value = 0

        init() { self.stage.startCluster(size: 1, token: 0, from: nil) }

        /// Returns the name of the backup.
        @discardableResult
        func change(put: Range<Int> = 0..<0, delete: Range<Int> = 0..<0) async throws -> String {
            self.value += 1
            let change = ModelStore.Change(
                puts: put.map { "/app/\($0)" },
                deletions: delete.map { "/app/\($0)" },
                value: self.value
            )
            self.stage.apply(change, as: Int64(self.value + 1))
            let request = BackupRequest(members: [0], keep: 1, keepDaily: 0, accident: nil)
            self.alertFires = try await self.stage.backUp(request).alertFires
            return try #require(self.stage.latest)
        }
    }

    @Test(arguments: [false, true])
    func `slow deletions are a loss unless new keys replace them`(areReplaced: Bool) async throws {
        let store = Store()
        let full = try await store.change(put: 0..<10)
        for key in 0..<6 {
            try await store.change(
                put: areReplaced ? key + 10..<key + 11 : 0..<0,
                delete: key..<key + 1
            )
            for _ in 0..<50 { try await store.change() }
        }
        #expect(store.alertFires != areReplaced)
        #expect(store.stage.backups().contains(full) != areReplaced)
    }

    @Test func `an earlier deletion does not cost the values that were written since`() async throws
    {
        let store = Store()
        try await store.change(put: 0..<100)
        try await store.change(delete: 95..<100)
        for _ in 0..<5 { try await store.change() }
        let last = try await store.change(put: 0..<95)
        for start in [0, 20, 40] { try await store.change(delete: start..<start + 20) }
        #expect(store.stage.backups().contains(last))
    }

    @Test func `a larger backup does not stand in for keys that it lacks`() async throws {
        let store = Store()
        let full = try await store.change(put: 0..<10)
        let larger = try await store.change(put: 10..<30, delete: 0..<4)
        let empty = try await store.change(delete: 0..<30)
        #expect(store.stage.backups() == [full, larger, empty])
    }
}
