import Launchers
import Basics
import ClusterModel
import LabPlatform
import Platform

package struct SupervisorMain: Sendable {
    package struct Options: Sendable {
        /// The cluster's directory, prepared.
        package var directory: String
        /// Where to report "ready", or why not, before serving; nil reports nowhere.
        package var report: Int32?
        /// What ends everything when it reaches its end of file; nil when nobody holds it.
        package var lifeline: Int32?
        /// The process with which the cluster ends; its start time tells it from a later one with its pid.
        package var owner: (pid: Int32, startTicks: UInt64)?
        package var requiresInstallation = false

        package init(directory: String, report: Int32?, lifeline: Int32?) {
            self.directory = directory
            self.report = report
            self.lifeline = lifeline
        }
    }

    private enum End: Sendable {
        case asked(isOrderly: Bool)
    }

    private let options: Options
    private let directory: ClusterDirectory

    package init(_ options: Options) {
        self.options = options
        self.directory = ClusterDirectory(path: options.directory)
    }

    /// Supervises the cluster until it is told to end, or its owner is gone.
    package func run() async throws {
        do {
            try await self.supervise()
        } catch {
            let sentence = (error as? any ExitCoded)?.description ?? "\(error)"
            self.report(sentence)
            throw error
        }
    }

    private func supervise() async throws {
        Signals.ignoreBrokenPipes()
        let (ends, end) = AsyncStream.makeStream(of: End.self)
        for number in [Signals.terminate, Signals.interrupt, Signals.hangUp] {
            try Signals.handle(number) { _ in end.yield(.asked(isOrderly: true)) }
        }
        let watcher = self.watchOwner { end.yield(.asked(isOrderly: true)) }
        defer { watcher?.cancel() }
        self.watchLifeline { end.yield(.asked(isOrderly: false)) }
        guard let cluster = try self.directory.cluster() else {
            throw ControlError("\(self.directory.path) is not a cluster directory")
        }
        guard cluster.isInstalled == true || !self.options.requiresInstallation else {
            throw ControlError(
                "cluster \(cluster.name) is no longer installed",
                exitCode: SupervisorNotNeeded.supervisorExitCode
            )
        }
        guard let lock = try await self.takeLock() else {
            throw ControlError(
                "cluster \(cluster.name) already has a supervisor",
                exitCode: SupervisorNotNeeded.supervisorExitCode
            )
        }
        defer { withExtendedLifetime(lock) {} }
        try Subreaper.become()
        let supervisor = try await Supervisor(
            directory: self.directory,
            cluster: cluster,
            isOwnedByRun: self.options.lifeline != nil
        )
        try await self.serve(supervisor, ends, end)
    }

    private func serve(
        _ supervisor: Supervisor,
        _ ends: AsyncStream<End>,
        _ end: AsyncStream<End>.Continuation
    ) async throws {
        let server: ControlServer
        do {
            server = try await ControlServer.bind(self.directory.controlPath) { request, answer in
                await Self.answer(request, supervisor, end, answer)
            }
            try await supervisor.start()
        } catch {
            await supervisor.end(isOrderly: false)
            throw error
        }
        let serving = Task { await server.run() }
        let idleness = Task {
            try await supervisor.awaitIdleness()
            end.yield(.asked(isOrderly: true))
        }
        defer { idleness.cancel() }
        self.report("ready")
        for await case .asked(let isOrderly) in ends {
            await supervisor.end(isOrderly: isOrderly)
            break
        }
        serving.cancel()
        await serving.value
    }

    private static func answer(
        _ request: ControlRequest,
        _ supervisor: Supervisor,
        _ end: AsyncStream<End>.Continuation,
        _ answer: (ControlResponse) async throws -> Void
    ) async {
        do {
            switch request {
            case .events:
                for await event in supervisor.events.listen(buffering: 2 * Service.linesMax) {
                    try await answer(.event(event))
                }
            case .endReadOnlySession:
                let response = await supervisor.answer(request)
                guard response == .done, await supervisor.closeIfUnused() else {
                    return try await answer(response)
                }
                await Self.answer(.down(isOrderly: true), supervisor, end, answer)
            case .down(let isOrderly):
                await supervisor.end(isOrderly: isOrderly)
                try await answer(.done)
                end.yield(.asked(isOrderly: isOrderly))
            default:
                try await answer(await supervisor.answer(request))
            }
        } catch {
            // The client hung up; what it asked for has happened all the same.
        }
    }

    /// Takes the cluster's lock, allowing a supervisor that is just ending a moment to let go.
    private func takeLock() async throws -> FileLock? {
        for _ in 0..<50 {
            if let lock = try FileLock.take(self.directory.lockPath) { return lock }
            try await Task.sleep(for: .milliseconds(20))
        }
        return nil
    }

    private func watchLifeline(_ ended: @escaping @Sendable () -> Void) {
        guard let lifeline = self.options.lifeline else { return }
        Poller.shared.watch(lifeline) { descriptor in
            guard Files.isAtEnd(descriptor) else { return .again }
            ended()
            return .close
        }
    }

    private func watchOwner(_ ended: @escaping @Sendable () -> Void) -> Task<Void, any Error>? {
        guard let (pid, startTicks) = self.options.owner else { return nil }
        let owner = ProcessIdentity(pid: pid)
        return Task {
            while owner.startTicks == startTicks, owner.isAlive {
                try await Task.sleep(for: .milliseconds(200))
            }
            ended()
        }
    }

    private func report(_ sentence: String) {
        guard let report = self.options.report else { return }
        try? Files.write(
            Array("\(sentence)\n".utf8),
            to: report,
            path: "the pipe to the parent process"
        )
        Files.close(report)
    }
}
