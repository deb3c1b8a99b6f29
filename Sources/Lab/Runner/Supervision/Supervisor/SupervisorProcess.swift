import Launchers
import Basics
import ClusterModel
package import Clusters
package import Platform

/// A supervisor has not started, because another command has started one or uninstalled the cluster.
package struct SupervisorNotNeeded: ExitCoded {
    /// The supervisor that has not started exits with `EX_TEMPFAIL`.
    static let supervisorExitCode: Int32 = 75

    package let description: String
    package let exitCode: Int32 = 3
}

/// A supervisor as its starter sees it.
package final class SupervisorProcess: Sendable {
    package enum Ownership: Sendable {
        /// The supervisor lives on by itself (`tern up`).
        case detached
        /// The same, but it starts only if the cluster is installed (`tern status`).
        case onDemand
        /// The supervisor ends, with all it owns, when this process does (`tern run`).
        case owned
    }

    package let process: ChildProcess
    package let client: ControlClient
    private let lifeline: Int32

    private init(process: ChildProcess, client: ControlClient, lifeline: Int32) {
        self.process = process
        self.client = client
        self.lifeline = lifeline
    }

    deinit {
        if self.lifeline >= 0 { Files.close(self.lifeline) }
    }

    /// Starts a supervisor for a prepared directory and returns when all members are executed.
    ///
    /// - Parameters:
    ///   - directory: The cluster's directory, prepared.
    ///   - ownership: Whether the supervisor ends with this process.
    ///   - owner: Another process, with which a detached supervisor ends.
    ///   - reservation: The cluster's ports, which the supervisor goes on holding.
    ///   - executable: The `tern` to run; this process's own file when nil.
    /// - Returns: The running supervisor.
    /// - Throws: `SupervisorNotNeeded`, or `ControlError` with the supervisor's own sentence.
    package static func start(
        in directory: ClusterDirectory,
        ownership: Ownership,
        owner: ProcessIdentity? = nil,
        reservation: PortReservation? = nil,
        executable: String? = nil
    ) async throws -> SupervisorProcess {
        // A run is in the hub already, with its clients.
        var hub: [String] = []
        if ownership != .owned, let cluster = try? directory.cluster(), cluster.links == .netns {
            hub = NetworkHub.creation + (cluster.needsHostNames ? HostNames.creation : [])
        }
        let report = try Pipe.open()
        let lifeline = try Pipe.open()
        let log = try Files.openForAppending(directory.supervisorLogPath)
        let command =
            hub + [
                try executable ?? Executables.current(), "supervise", directory.path, "--report",
                "3",
            ]
        var plan = ProcessPlan(command[0], Array(command.dropFirst()))
        plan.inherited = [report.write]
        if ownership == .owned {
            plan.arguments += ["--lifeline", "4"]
            plan.inherited.append(lifeline.read)
        }
        if ownership == .onDemand { plan.arguments.append("--if-installed") }
        if let owner {
            plan.arguments += ["--owner", "\(owner.pid)", "--owner-start", "\(owner.startTicks)"]
        }
        plan.inherited += reservation?.share().prefix(4) ?? []
        plan.standardOutput = .descriptor(log)
        plan.standardError = .descriptor(log)
        plan.workingDirectory = directory.path
        plan.diesWithParent = ownership == .owned
        let started: ChildProcess
        do {
            defer {
                for descriptor in [report.write, lifeline.read, log] { Files.close(descriptor) }
            }
            started = try await ChildProcess.start(plan)
        } catch {
            for descriptor in [report.read, lifeline.write] { Files.close(descriptor) }
            throw error
        }
        let process = SupervisorProcess(
            process: started,
            client: directory.client,
            lifeline: lifeline.write
        )
        try await process.awaitReport(report.read, directory)
        return process
    }

    /// Ends the supervisor and all it owns, and returns when it is gone.
    package func end(isOrderly: Bool) async {
        _ = try? await self.client.send(.down(isOrderly: isOrderly))
        _ = await self.process.wait()
    }

    private func awaitReport(_ report: Int32, _ directory: ClusterDirectory) async throws {
        let text = await withCheckedContinuation { continuation in
            let arrived = Arrived()
            Poller.shared.watch(report) { descriptor in
                arrived.read(descriptor)
                guard arrived.isWhole else { return .again }
                continuation.resume(returning: arrived.text)
                return .close
            }
        }
        if text == "ready" { return }
        if await self.process.wait() == .exited(SupervisorNotNeeded.supervisorExitCode) {
            throw SupervisorNotNeeded(description: text)
        }
        let fallback =
            "the supervisor exited before it was ready; see \(directory.supervisorLogPath)"
        throw ControlError(text.isEmpty ? fallback : text)
    }
}
