import ClusterModel
import LabPlatform
import Launchers
import Platform

/// A supervisor has not accepted a request that it refuses only when it is ending.
private struct SupervisorLost: Error {
    /// Nil if none was running.
    let supervisor: ProcessIdentity?
    let description: String
}

/// Other commands end the supervisor of an installed cluster at any time: after a read-only
/// session of their own, or to replace it. A command that meets this starts over.
extension ClusterDirectory {
    private static let attemptsMax = 10

    /// A client of the cluster's supervisor.
    ///
    /// An installed cluster gets one if it has none, or if another operator has changed the cluster.
    package func runningClient() async throws -> ControlClient {
        try await self.retryingIfSupervisorEnds {
            _ = try await self.logIn(.login(SSHLogin.own))
            return self.client
        }
    }

    /// Gives `body` a client for requests that change nothing; a supervisor that had only those then ends.
    ///
    /// `body` runs again if the supervisor of an installed cluster ends in the meantime.
    package func withReadOnlySession<Value>(
        _ body: (ControlClient) async throws -> Value
    ) async throws -> Value {
        try await self.retryingIfSupervisorEnds {
            guard let supervisor = try await self.logIn(.beginReadOnlySession(login: SSHLogin.own))
            else { return try await body(self.client) }
            let keepAlive = self.client.keepAlive()
            defer { keepAlive.cancel() }
            let value: Value
            do {
                value = try await body(self.client)
            } catch {
                try await self.endReadOnlySession(at: supervisor)
                throw error
            }
            try await self.endReadOnlySession(at: supervisor)
            return value
        }
    }

    private func retryingIfSupervisorEnds<Value>(
        _ body: () async throws -> Value
    ) async throws -> Value {
        var attempts = 0
        while true {
            attempts += 1
            do {
                return try await body()
            } catch let lost as SupervisorLost {
                let hasEnded = await pollUntil(within: .seconds(10)) {
                    lost.supervisor?.isAlive != true
                }
                try Task.checkCancellation()
                guard hasEnded, attempts < Self.attemptsMax else {
                    throw ControlError(lost.description)
                }
            }
        }
    }

    /// The supervisor uses this command's ssh from now on.
    ///
    /// Returns the supervisor, or nil for a cluster without systemd, which needs no login.
    private func logIn(_ login: ControlRequest) async throws -> ProcessIdentity? {
        try await self.prepareForLogin()
        if self.isInstalled { try await self.startSupervisorIfNone() } else { try self.checkIsUp() }
        guard try self.cluster()?.usesSystemd == true else { return nil }
        guard case .running(let record) = self.supervision() else {
            throw SupervisorLost(supervisor: nil, description: self.supervisorHasEnded)
        }
        try await self.send(login, to: record.supervisor)
        return record.supervisor
    }

    /// Throws if the supervisor has not lasted for the whole session, because its answers may then be wrong.
    private func endReadOnlySession(at supervisor: ProcessIdentity) async throws {
        try await self.send(.endReadOnlySession, to: supervisor)
        // If it ends with the session, it has removed its record before it answers.
        await pollUntil(within: .seconds(2), every: .milliseconds(5)) {
            self.isSupervised || !supervisor.isAlive
        }
    }

    private func send(
        _ request: ControlRequest,
        to supervisor: ProcessIdentity
    ) async throws(SupervisorLost) {
        // Its successor would answer at the same socket.
        guard supervisor.isAlive else {
            throw SupervisorLost(supervisor: supervisor, description: self.supervisorHasEnded)
        }
        do {
            try await self.client.send(request)
        } catch {
            throw SupervisorLost(supervisor: supervisor, description: "\(error)")
        }
    }

    private var supervisorHasEnded: String { "the supervisor of \(self.name) has ended" }
}
