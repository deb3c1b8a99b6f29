import Experiments
import Clusters
import EtcdAPI
import EtcdClient
import Histories
import WorkloadMessages
import Workloads

extension ExistingCluster {
    /// How long the cleanup waits for a quorum.
    private static let cleanupLimit = Duration.seconds(30)
    private static let revocationsAtOnce = 32

    func cleanUp(_ session: RunSession, heal: () async -> Void) async {
        await heal()
        let leases = session.recorder.inspect {
            $0.leaseCalls.map(\.request).filter { $0.action == .grant }.map(\.id)
        }
        guard
            let problem = await self.cleanUp(
                leases: leases,
                keyByKey: session.experiment.workload.kinds.allSatisfy(\.writesOnlyGuarded)
            )
        else { return }
        session.note(
            "the run's keys could not be deleted (\(problem)); delete them with ternctl del --prefix \(ShellWord.quoted(self.prefix))"
        )
    }

    /// Revokes the run's leases and deletes its keys, through whichever endpoint works.
    ///
    /// - Returns: Nil on success, otherwise the last error.
    private func cleanUp(leases: [Int64], keyByKey: Bool) async -> String? {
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
                    try await connection.deleteKeys(keyByKey: keyByKey)
                    try await Self.revoke(&leases, through: connection)
                    try await connection.deleteKeys(keyByKey: keyByKey)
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
