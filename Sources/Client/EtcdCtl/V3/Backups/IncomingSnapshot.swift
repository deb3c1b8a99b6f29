import BackupRules
import Synchronization

/// A download of `snapshot rotate`, which gives up on a member that hangs.
///
/// Its file is removed with this value, unless it was committed.
final class IncomingSnapshot: Sendable {
    /// The least that a member has to send in each period.
    struct Pace {
        let bytes: Int
        let period: Duration
        let complaint: String

        /// For a member that has others to stand in for it.
        static let fast = Pace(
            bytes: 1 << 20,
            period: .seconds(15),
            complaint: "it sent less than 1 MiB of its snapshot in 15 s"
        )
        static let slow = Pace(
            bytes: 1,
            period: .seconds(60),
            complaint:
                "its snapshot made no progress for 60 s; --command-timeout sets another limit"
        )
    }

    let file: PendingFile
    private let bytesInPeriod = Atomic(0)

    init(_ path: String) throws {
        self.file = try PendingFile(path)
    }

    func fetch(from endpoint: String, over connection: Connection, pace: Pace?) async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask {
                let client = try await connection.client(of: endpoint)
                _ = try await SnapshotDownload.run(from: client, into: self.file) {
                    self.bytesInPeriod.add($0, ordering: .relaxed)
                }
            }
            if let pace { group.addTask { try await self.enforce(pace) } }
            defer { group.cancelAll() }
            try await group.next()
        }
        self.file.unlock()
    }

    private func enforce(_ pace: Pace) async throws {
        repeat {
            try await Task.sleep(for: pace.period)
        } while self.bytesInPeriod.exchange(0, ordering: .relaxed) >= pace.bytes
        throw SourceFailure(pace.complaint, isSlow: true)
    }
}
