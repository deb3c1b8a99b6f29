/// The files, the members and the warnings of one run of `snapshot rotate`.
package protocol BackupEnvironment {
    /// The series without the files that are gone or were replaced; nil before the first backup.
    func readSeries() throws -> BackupSeries?
    func write(_ series: BackupSeries) throws
    /// Verifies and reads a backup.
    ///
    /// A damaged one is reported and set aside, and gives nil.
    func content(of entry: BackupSeries.Entry) -> SnapshotContent?
    /// The name of the backup that `latest.db` links to.
    var latest: String? { get }
    func markLatest(_ entry: BackupSeries.Entry) throws
    func delete(_ entry: BackupSeries.Entry) throws
    func isDiskFull(_ error: any Error) -> Bool

    func poll() async throws -> EndpointPoll
    /// Fetches and verifies a snapshot, which replaces the one that was fetched before.
    ///
    /// - Throws: `SourceFailure` if the member is at fault.
    func download(
        from source: EndpointAnswer,
        acceptsSlow: Bool
    ) async throws -> (entry: BackupSeries.Entry, content: SnapshotContent)
    /// Gives the last download the name of its entry.
    func commit(_ entry: BackupSeries.Entry) throws

    func warn(_ warning: BackupWarning)
}

/// A failed download that may succeed from another member.
package struct SourceFailure: Error {
    let reason: String
    let isSlow: Bool

    package init(_ reason: String, isSlow: Bool = false) {
        self.reason = reason
        self.isSlow = isSlow
    }
}

package enum BackupWarning: Sendable {
    case endpointFailed(String, reason: String)
    case otherCluster(summary: String)
    /// Only half of the endpoints belong to the source, and no earlier backup confirms it.
    case unconfirmedCluster(summary: String)
    case nothingToCompare
    case keysLost(name: String, lost: Int, total: Int, isProtected: Bool)
    /// Larger losses have taken all places, so the next run may delete this backup.
    case protectionEnded(name: String)
}

/// Why no backup was saved.
package enum BackupRefusal: Error {
    /// No member sent a snapshot; `survivor` is the endpoint with the newest data after a lost quorum.
    case noSource(problem: String, survivor: String?)
    /// Neither a majority nor the previous backup shows which cluster is meant.
    case disagreement(summary: String)
    /// The endpoints agree, but their cluster was wiped, restored or replaced.
    case otherHistory(reason: String, summary: String)
}
