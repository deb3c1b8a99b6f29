import Clusters
import Glibc
import LabPlatform
import Platform
import Verdicts

/// One instance of the user's program: a process group that ends with the lab.
actor Instance {
    /// The time between a signal and SIGKILL.
    private static let grace = Duration.seconds(10)

    nonisolated let name: String
    /// Its proxies; nil if the run cuts no instance off.
    nonisolated let links: InstanceLinks?
    private let plan: ProcessPlan
    private let log: MemberLog
    private let journal: ProgramJournal
    private let guardian: Guardian
    /// Its main process, until its exit is recorded.
    private var process: ChildProcess?
    /// The signal with which the lab is ending it.
    private var signal: Int32?

    init(
        _ name: String,
        plan: ProcessPlan,
        links: InstanceLinks?,
        journal: ProgramJournal,
        guardian: Guardian
    ) throws {
        self.name = name
        self.plan = plan
        self.links = links
        self.journal = journal
        self.guardian = guardian
        self.log = try MemberLog(path: journal.session.directory.file("logs/\(name).log"))
    }

    /// The live processes of its group.
    var processes: [Int32] {
        guard let group = self.process?.pid else { return [] }
        return ProcessTable.all().filter { $0.group == group && !$0.isZombie }.map(\.pid)
    }

    var condition: UnitInvocation.Condition {
        guard self.process != nil else { return .ended }
        // A parent in vfork waits for its stopped child without being stopped itself.
        let states = self.processes.compactMap(ProcessTable.state(of:))
        return states.contains(where: \.isStopped)
            && states.allSatisfy { $0.isStopped || $0.state == "D" } ? .frozen : .running
    }

    func start() async throws {
        guard self.process == nil else { return }
        let (name, journal) = (self.name, self.journal)
        // One pipe keeps the lines of both streams in order.
        let output = try InstanceOutput(log: self.log) { journal.record(line: $0, of: name) }
        defer { Files.close(output.input) }
        var plan = self.plan
        plan.standardOutput = .descriptor(output.input)
        plan.standardError = .descriptor(output.input)
        journal.record(.started, of: name)
        let process = try await ChildProcess.start(plan)
        self.guardian.watch(group: process.pid)
        (self.process, self.signal) = (process, nil)
        Task { await self.recordExit(of: process, output) }
    }

    func setFrozen(_ isFrozen: Bool) { self.process?.signalGroup(isFrozen ? SIGSTOP : SIGCONT) }

    /// Signals its group, and returns when the exit is recorded.
    func end(with signal: Int32) async {
        for signal in [signal, SIGKILL] {
            if self.process?.exitStatus == nil { self.signal = signal }
            self.process?.signalGroup(signal)
            self.setFrozen(false)
            if await self.exits(within: Self.grace) { return }
        }
    }

    func exits(within limit: Duration) async -> Bool {
        await self.waits(limit) { self.process == nil }
    }

    func wait(until condition: UnitInvocation.Condition) async {
        _ = await self.waits(.seconds(2)) { self.condition == condition }
    }

    private func recordExit(of process: ChildProcess, _ output: InstanceOutput) async {
        let exit = await process.wait()
        let signal = self.signal
        // A shell exits at SIGTERM before its children have cleaned up.
        if signal != nil { _ = await self.waits(Self.grace) { self.processes.isEmpty } }
        process.signalGroup(SIGKILL)
        self.guardian.forget(group: process.pid)
        // A daemon that left the group may keep the pipe open.
        _ = await self.waits(.seconds(2)) { output.isDrained }
        let status =
            switch exit {
            case .exited(let status): status
            case .signaled(let number): 128 + number
            }
        let kind: ProgramEvent.Kind =
            signal == nil ? .exited : signal == SIGTERM ? .stopped : .killed
        self.journal.record(kind, of: self.name, text: "\(exit)", number: Int64(status))
        self.process = nil
    }

    private func waits(_ limit: Duration, for condition: () -> Bool) async -> Bool {
        let deadline = ContinuousClock.now + limit
        while !condition() {
            guard ContinuousClock.now < deadline,
                (try? await Task.sleep(for: .milliseconds(20))) != nil
            else { return false }
        }
        return true
    }
}
