import Clusters
import HTTP
import TLS
import NIOCore
import NIOPosix
import Basics
package import ClusterModel
import Glibc
import LabEvents
import LabPlatform
import Platform
import Synchronization

/// What a service has and a member has not: a readiness check, lines for the lab, and children that clean up.
extension ProcessLauncher {
    /// The time between a signal and SIGKILL.
    private static let grace = Duration.seconds(10)
    /// The most `tern: note` lines of a run that are recorded.
    package static let notesMax = 1_000

    /// Adds a service; its own variables override `environment`.
    ///
    /// Its unit is never written to a file, because the environment may hold secrets.
    package func install(
        _ service: Service,
        environment: [String: String],
        forwardsLines: Bool = false,
        namespace: NetworkNamespace? = nil
    ) throws {
        let service = try service.located()
        let text = """
            [Unit]
            StartLimitBurst=0
            [Service]
            ExecStart=/bin/false
            Restart=\(service.restart.rawValue)
            RestartSec=1
            TimeoutStartSec=0
            """
        var own = try MemberService(
            member: service.name,
            unitName: "\(service.name).service",
            text: text
        )
        own.unit.arguments = service.command
        own.unit.workingDirectory = service.directory
        own.unit.environment =
            environment.filter { $0.key != InitialData.passwordVariable }.map {
                EnvironmentVariable($0, $1)
            } + service.environment
        own.unit.timeoutStop = Self.grace
        try self.install(own)
        self.members[service.name]?.readiness = service.readiness
        self.members[service.name]?.forwardsLines = forwardsLines
        self.members[service.name]?.namespace = namespace
    }

    /// Adds a service that has a rendered unit.
    package func install(_ service: Service, unit: UnitRenderer.Unit) throws {
        try self.install(MemberService(member: service.name, unitName: unit.name, text: unit.text))
        self.members[service.name]?.readiness = service.readiness
        self.members[service.name]?.announcement = service.announcement
    }

    package func wasReady(_ name: String) -> Bool { self.members[name]?.wasReady ?? false }

    /// The pipe for both streams of a service, which keeps their lines in order; nil for a member.
    func output(ofService managed: Managed) throws -> ServiceOutput? {
        guard let readiness = managed.readiness else { return nil }
        let (name, forwardsLines) = (managed.service.member, managed.forwardsLines)
        let announcement = managed.announcement
        let followsReport = Atomic(false)
        return try ServiceOutput(log: managed.log, awaiting: readiness.output) { line in
            if let text = announcement, line.contains(text) {
                return self.broadcast.send(
                    MemberEvent(.status, member: name, pid: nil, detail: line)
                )
            }
            let isReport = forwardsLines && self.admit(line)
            // An empty line may be the line feed of a report that was joined to other output.
            let wasReport = followsReport.exchange(isReport, ordering: .relaxed)
            guard isReport || wasReport && line.isEmpty else { return }
            self.broadcast.send(MemberEvent(.status, member: name, pid: nil, detail: line))
        }
    }

    /// Counts a line for the lab; false for any other line, and for one beyond the limits.
    ///
    /// One line past a limit tells the run that the rest is missing.
    private nonisolated func admit(_ line: String) -> Bool {
        guard let report = ProgramEvent(line: line, of: "", at: 0) else { return false }
        if report.kind == .note {
            let earlier = self.notes.add(1, ordering: .relaxed).oldValue
            guard earlier <= Self.notesMax else { return false }
        }
        return self.lines.add(1, ordering: .relaxed).oldValue <= Service.linesMax
    }

    func watch(
        _ readiness: Service.Readiness,
        of name: String,
        _ child: ChildProcess,
        plan: ProcessPlan,
        output: ServiceOutput
    ) {
        guard readiness.hasConditions else { return self.becomeReady(name) }
        Task {
            while self.members[name]?.child === child {
                if readiness.output == nil || output.hasAwaitedText,
                    await Self.succeeds(
                        readiness.command,
                        like: plan,
                        in: self.members[name]?.namespace
                    ),
                    await Self.answersReady(readiness),
                    self.members[name]?.child === child, self.members[name]?.pendingExit == nil
                {
                    return self.becomeReady(name)
                }
                try? await Task.sleep(for: .milliseconds(100))
            }
        }
    }

    private static func answersReady(_ readiness: Service.Readiness) async -> Bool {
        guard let port = readiness.port else { return true }
        var settings = TLSSettings()
        settings.verifiesServers = false
        if let certificate = readiness.certificate, let key = readiness.key {
            settings.pair = .init(certificate: certificate, key: key)
        }
        let response = try? await HTTPClient.get(
            MemberURL(.https, "127.0.0.1", port),
            path: "/readyz",
            tls: TLSContext(settings),
            timeout: .seconds(5),
            on: MultiThreadedEventLoopGroup.singleton.any()
        ).get()
        return response?.status == 200
    }

    private static func succeeds(
        _ command: [String],
        like service: ProcessPlan,
        in namespace: NetworkNamespace?
    ) async -> Bool {
        guard let program = command.first else { return true }
        let plan = ProcessPlan(
            program,
            Array(command.dropFirst()),
            environment: service.environment,
            workingDirectory: service.workingDirectory
        )
        guard let check = try? await ChildProcess.start(namespace?.placing(plan) ?? plan) else {
            return false
        }
        await pollUntil(within: Self.grace) { check.exitStatus != nil }
        check.signalGroup(SIGKILL)
        return await check.wait() == .exited(0)
    }

    /// Signals a service's processes, and returns when its exit is recorded.
    func end(service name: String, _ child: ChildProcess, with signal: Int32) async {
        self.members[name]?.isSignalled = true
        let grace = self.members[name]?.service.unit.timeoutStop ?? Self.grace
        for signal in [signal, SIGKILL] where child.exitStatus == nil {
            self.send(MemberEvent(signal: signal, to: name, pid: child.pid))
            self.members[name]?.tree?.signal(signal)
            self.members[name]?.tree?.signal(SIGCONT)
            await pollUntil(within: grace, every: .milliseconds(2)) { child.exitStatus != nil }
        }
        await self.untilForgotten(name, child)
    }

    /// Kills what a process that has exited leaves behind, as `KillMode=control-group` does.
    ///
    /// A service that ends by itself may be a setup job, whose daemons stay.
    func endDescendants(of name: String, _ child: ChildProcess, _ tree: ProcessTree) async {
        if let managed = self.members[name], managed.isService {
            guard managed.isSignalled || managed.pausedChild === child else {
                child.signalGroup(SIGKILL)
                return
            }
            // A shell exits at SIGTERM before its children have cleaned up.
            if managed.isSignalled {
                await pollUntil(within: Self.grace) { tree.processes.isEmpty }
            }
        }
        tree.signal(SIGKILL)
        // They may hold the files that a power loss reverts, and the ports of the next start.
        await pollUntil(within: .seconds(2), every: .milliseconds(2)) { tree.processes.isEmpty }
    }

    /// Waits for the last lines of a service that has exited.
    func drain(_ name: String, _ output: ServiceOutput) async {
        // A daemon may keep the pipe open.
        await pollUntil(within: .seconds(2), every: .milliseconds(2)) { output.isDrained }
        // A setup job may print its text and exit at once.
        if output.hasAwaitedText, self.members[name]?.readiness?.command == [] {
            self.members[name]?.wasReady = true
        }
    }
}
