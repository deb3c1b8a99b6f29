import ClusterCommands
import ClusterModel
import Clusters
import Platform
import Supervision
import TestSupport
import Testing

/// Made-up backups of a cluster that never runs.
@Suite struct TimedBackupTests {
    private let scratch: TemporaryDirectory

    init() throws {
        self.scratch = try TemporaryDirectory()
    }

    private func cluster(in directory: String = "clusters/lab") throws -> ResolvedCluster {
        let text = """
            apiVersion: tern/v1
            kind: Cluster
            name: lab
            members: 1
            ports: {client: 24001, peer: 24011}
            backups: {every: 1h}
            """
        let options = ResolutionOptions(
            stateDirectory: "\(self.scratch.path)/\(directory)",
            links: .direct,
            environment: [:],
            needsBinary: false
        )
        return try ClusterSpec(parsing: text, file: "f").resolve(options)
    }

    private func saveBackup(of cluster: ResolvedCluster) throws {
        try Files.makeDirectories(cluster.snapshotDirectory)
        try Files.writeAtomically("keys".utf8, to: "\(cluster.snapshotDirectory)/first.db")
        try Files.writeAtomically("{}".utf8, to: cluster.backupSeriesPath)
        try Files.makeLink(cluster.latestBackupPath, to: "first.db")
    }

    /// The output of `tern down -v`.
    private func delete(_ cluster: ResolvedCluster, hasConsent: Bool = true) async throws -> String
    {
        let catalog = ClusterCatalog(root: "\(self.scratch.path)/clusters")
        let directory = ClusterDirectory(path: cluster.stateDirectory)
        try directory.write(cluster)
        try catalog.register("lab", at: directory)
        var down = ClusterDown(catalog.directory(of: "lab"), catalog: catalog)
        down.mayDeleteBackups = hasConsent
        let result = try await down.run(deletesData: true)
        return ClusterText.down([result])
    }

    @Test func `down names the backups that it deletes`() async throws {
        let cluster = try self.cluster()
        try self.saveBackup(of: cluster)
        let output = try await self.delete(cluster)
        #expect(output.contains("deleted backups in \(cluster.backupDirectory)"))
        #expect(!Files.exists(cluster.backupDirectory))
    }

    @Test func `down deletes no backup unasked`() async throws {
        let cluster = try self.cluster()
        try self.saveBackup(of: cluster)
        let output = try await self.delete(cluster, hasConsent: false)
        #expect(output.contains("kept    backups in \(cluster.backupDirectory)"))
        #expect(try Files.list(cluster.snapshotDirectory) == ["first.db"])
    }

    @Test(arguments: [false, true])
    func `down keeps the backups in a directory that the user chose`(isLinked: Bool) async throws {
        let cluster = try self.cluster(in: isLinked ? "clusters/lab" : "chosen")
        if isLinked {
            try Files.makeDirectories(cluster.stateDirectory)
            try Files.makeLink(cluster.backupDirectory, to: self.scratch.path)
        }
        try self.saveBackup(of: cluster)
        let output = try await self.delete(cluster)
        #expect(output.contains("kept    backups in \(cluster.backupDirectory)"))
        #expect(try Files.list(cluster.snapshotDirectory) == ["first.db"])
    }

    @Test func `the timer warns after three periods without a backup`() async throws {
        let cluster = try self.cluster()
        let timer = BackupTimer()
        await timer.watchLatest(of: cluster)
        let now = ContinuousClock.now
        let early = await timer.warning(for: cluster, at: now + Duration.seconds(2 * 3_600))
        let late = await timer.warning(for: cluster, at: now + Duration.seconds(4 * 3_600))
        await timer.stop()
        #expect(early == nil)
        #expect(try #require(late).contains("no backup for three periods"))
    }

    @Test func `a new backup is dated when it appears, and ends the warning`() async throws {
        let cluster = try self.cluster()
        let timer = BackupTimer()
        await timer.watchLatest(of: cluster)
        await timer.noteFailure()
        let warning = await timer.warning(for: cluster)
        let start = MonotonicClock.now()
        try self.saveBackup(of: cluster)
        #expect(try await eventually { await timer.latestTime != nil })
        await timer.stop()
        let time = try #require(await timer.latestTime)
        #expect(start <= time && time <= MonotonicClock.now())
        #expect(try #require(warning).contains("last backup failed"))
        #expect(await timer.warning(for: cluster) == nil)
    }
}
