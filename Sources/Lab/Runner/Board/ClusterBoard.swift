import ClusterCommands
import ClusterModel
import Faults
import Platform
package import Supervision

/// `tern board`: the board of a cluster that was started by hand.
package struct ClusterBoard: Sendable {
    private let directory: ClusterDirectory
    private let socket: BoardSocket
    private let consent: Consent

    /// Opens the socket; with `links: netns` it executes this command again in the members' network.
    ///
    /// `hasConsent` allows faults on an installed cluster.
    package init(
        _ directory: ClusterDirectory,
        on address: BoardAddress,
        hasConsent: Bool
    ) async throws {
        let entry = ClientSettings(of: try await directory.runningClient().status()).entry
        self.directory = directory
        self.consent = Consent(isGiven: hasConsent, asker: "the board")
        self.socket = try BoardSocket(on: address) {
            guard !entry.isEmpty else { return }
            let words = entry + [try Executables.current()]
            throw OwnArguments.become(words.map { Array($0.utf8) } + OwnArguments.all.dropFirst())
        }
    }

    /// Serves until the cluster is down or the task is cancelled; returns whether a violation was found.
    ///
    /// `announce` gets the URL, and `note` the sentences for the terminal.
    package func serve(
        announce: (String) throws -> Void,
        note: (String) -> Void
    ) async throws -> Bool {
        guard let cluster = try self.directory.cluster() else {
            throw ControlError("cluster \(self.directory.name) is down", exitCode: 64)
        }
        let client = self.directory.client
        let workload = try await BoardWorkload(self.directory, plan: BoardPlan(on: cluster))
        let board = LiveBoard(
            cluster,
            in: self.directory,
            owner: .user(workload),
            consent: self.consent
        )
        let server = try await BoardServer(on: self.socket, source: board)
        let keepAlive = client.keepAlive()
        defer { keepAlive.cancel() }
        try announce(server.url)
        await board.follow()
        let isInterrupted = Task.isCancelled
        // The page's last state has the verdict of the last check.
        await workload.stop()
        let end = isInterrupted ? nil : await self.directory.awaitSupervisorEnd()
        await board.end(
            end.map { "\($0.prefix(1).uppercased())\($0.dropFirst())." }
                ?? "The board was stopped. The cluster is still up."
        )
        await server.drain()
        let notes = await Task {
            let faults = (try? await client.status())?.activeFaults.count ?? 0
            let heal =
                "note: faults are still active; heal them with tern heal --all --cluster \(cluster.name)"
            return await workload.close() + (faults > 0 ? [heal] : [])
        }.value
        for sentence in (end.map { [$0] } ?? []) + notes { note(sentence) }
        return await workload.hasViolations
    }
}
