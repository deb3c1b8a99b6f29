import EtcdAPI
import EtcdClient
import WorkloadMessages

extension ExistingCluster {
    /// How long the cleanup waits for a quorum.
    private static let cleanupLimit = Duration.seconds(30)
    private static let revocationsAtOnce = 32

    /// Revokes the run's leases and deletes its keys, through whichever endpoint works.
    ///
    /// - Returns: Nil on success, otherwise the last error.
    func cleanUp(leases: [Int64]) async -> String? {
        let deadline = ContinuousClock.now + Self.cleanupLimit
        var leases = leases[...]
        var timeout = Duration.seconds(1)
        while true {
            var problem = ""
            for entry in self.entries {
                let connection = self.connect(to: entry, timeout: timeout)
                defer { Task { await connection.shutdown() } }
                do throws(LoadConnection.Failure) {
                    // The second deletion catches writes that were still on their way.
                    let deletion = LoadRequest.deleteRange(
                        DeleteRangeRequest(key: [], rangeEnd: [0])
                    )
                    _ = try await connection.perform(deletion)
                    try await Self.revoke(&leases, through: connection)
                    _ = try await connection.perform(deletion)
                    return nil
                } catch {
                    problem = error.cause?.message ?? error.label
                }
            }
            guard ContinuousClock.now < deadline else { return problem }
            timeout = Self.patience
            try? await Task.sleep(for: .milliseconds(200))
        }
    }

    /// Removes each lease from `leases` once it is gone.
    private static func revoke(
        _ leases: inout ArraySlice<Int64>,
        through connection: LoadConnection
    ) async throws(LoadConnection.Failure) {
        while !leases.isEmpty {
            let batch = leases.prefix(Self.revocationsAtOnce)
            let revocations = batch.map { id in
                Task { () -> LoadConnection.Failure? in
                    do throws(LoadConnection.Failure) {
                        _ = try await connection.perform(.revoke(LeaseRevokeRequest(id: id)))
                        return nil
                    } catch {
                        return error.matches(.leaseNotFound) ? nil : error
                    }
                }
            }
            for revocation in revocations {
                if let failure = await revocation.value { throw failure }
            }
            leases.removeFirst(batch.count)
        }
    }
}
