/// A cluster and a directory of its backups, either simulated or real.
protocol BackupStage: AnyObject {
    /// Whether its backups are of different days, so that there are daily ones to keep.
    var spansDays: Bool { get }

    /// Starts all members afresh, empty or from a backup.
    func startCluster(size: Int, token: Int, from backup: String?) async throws
    func apply(_ change: ModelStore.Change, as revision: Int64) async throws
    func compact(at revision: Int64) async throws
    func setMembers(_ conditions: [MemberCondition]) async throws
    func backUp(_ request: BackupRequest) async throws -> BackupResult

    /// The names of the backups, oldest first.
    func backups() throws -> [String]
    var latest: String? { get }
    func backup(_ name: String, isOf store: ModelStore) async throws -> Bool
    func truncate(_ name: String) async throws
    func remove(_ name: String) throws
}

enum MemberCondition {
    case healthy, down, hung
    /// It runs alone, without the cluster's data.
    case emptyStray
    /// It runs alone on a copy of the data, as after `--force-new-cluster`.
    case copiedStray
}

struct BackupRequest {
    /// The number selects the step at which it happens.
    enum Accident {
        case kill(Int)
        case fullDisk(Int)
    }

    let members: [Int]
    let keep: Int
    let keepDaily: Int
    let accident: Accident?
}

struct BackupResult {
    enum End { case saved, killed, failed, advisesNewSeries, advisesOtherEndpoints }

    var end = End.failed
    var warnsOfLoss = false
    /// The member that it advises to run `snapshot save` on.
    var survivor: Int?
    var alertFires = false
    var litter: [String] = []
    var messages = ""
}
