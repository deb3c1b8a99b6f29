import Experiments
import LabPlatform
import Platform
import Reports

/// The directory of a search, which one process at a time continues.
struct SearchFolder: Sendable {
    private static let lockName = ".tern-search.lock"

    let directory: RunDirectory
    /// The results of earlier attempts; nil for a new search.
    let earlier: RunSet?
    private let lock: FileLock

    init(out: String?, resumes: Bool) throws {
        // The lock comes first, so it marks even a search that was killed before its first report.
        if let out,
            [Self.lockName, RunSet.fileName].contains(where: { Files.exists("\(out)/\($0)") })
        {
            guard resumes else {
                throw UnfitExperiment(
                    description:
                        "\(out) is not empty: continue a search with --resume, or specify a new directory"
                )
            }
            self.directory = RunDirectory(existing: try Files.absolute(out))
        } else {
            self.directory = try RunDirectory.create(told: out, name: "explore")
        }
        guard let lock = try FileLock.take(self.directory.file(Self.lockName)) else {
            throw UnfitExperiment(
                description: "the search in \(self.directory.path) is still running"
            )
        }
        self.lock = lock
        self.earlier = try RunSet.named(self.directory.path)?.set
    }

    /// Throws unless the earlier results are those of this search and shard.
    func check(_ record: SearchRecord) throws {
        guard let earlier = self.earlier else { return }
        let path = self.directory.path
        guard let stored = earlier.search else {
            throw UnfitExperiment(description: "\(path) has no search that this version can resume")
        }
        let otherShard =
            stored.shard == record.shard ? nil : "shard \(stored.shard) instead of \(record.shard)"
        if let difference = otherShard ?? stored.difference(from: record) {
            throw UnfitExperiment(
                description:
                    "\(path) has another search (\(difference)); repeat its original command, or specify a new directory"
            )
        }
    }
}
