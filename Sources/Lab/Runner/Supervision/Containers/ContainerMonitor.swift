import ClusterModel
import Clusters
package import LabEvents
import Launchers
import Platform

/// A `ContainerEvent` with its time on the monotonic clock.
package struct ContainerRecord: Codable, Hashable, Sendable {
    package var time: Int64
    package var event: ContainerEvent
}

/// Enforces a container's probes and memory limit on the members' processes, as the kubelet would.
///
/// It measures from the first start, but kills only after `enforce`: the real cluster is running already,
/// so the bootstrap of its copy must not count against it.
actor ContainerMonitor {
    /// One process of a member.
    private struct Life: Sendable {
        let member: String
        let pid: Int32
        let start = ContinuousClock.now

        var age: Duration { ContinuousClock.now - self.start }
    }

    private static let memoryInterval = Duration.milliseconds(50)
    private static let startInterval = Duration.milliseconds(100)
    private static let recordsMax = 10_000

    private let container: Container
    private let launcher: ProcessLauncher
    private let clients: MemberClients
    private let journal: SupervisorJournal
    private var isEnforcing = false
    private var watches: [String: Task<Void, Never>] = [:]
    /// The consecutive failures of each member's probes, which the kubelet counts across restarts.
    private var failures: [String: [Container.Probe.Role: Int]] = [:]
    /// The members whose next start is an automatic restart.
    private var waiting: Set<String> = []
    private var peaks: [String: ContainerRecord] = [:]
    private var others: [ContainerRecord] = []
    /// The members whose current process has passed a probe.
    private var started: Set<String> = []

    init?(_ roster: Roster, journal: SupervisorJournal) {
        guard let container = roster.clients.access.cluster.enforcedContainer,
            let launcher = roster.launchers.processes
        else { return nil }
        self.container = container
        self.launcher = launcher
        self.clients = roster.clients
        self.journal = journal
    }

    var records: [ContainerRecord] {
        (self.others + self.peaks.values).sorted { $0.time < $1.time }
    }

    func enforce() async {
        await self.launcher.enableBackoff()
        self.isEnforcing = true
    }

    func take(_ event: MemberEvent) {
        if event.kind == .waiting { self.waiting.insert(event.member) }
        guard event.kind == .started || event.kind == .exited else { return }
        self.watches.removeValue(forKey: event.member)?.cancel()
        self.started.remove(event.member)
        guard event.kind == .started, let pid = event.pid else { return }
        let isRestart = self.waiting.remove(event.member) != nil
        if !isRestart { self.failures[event.member] = nil }
        let life = Life(member: event.member, pid: pid)
        self.watches[event.member] = Task {
            await withDiscardingTaskGroup { group in
                group.addTask { try? await self.watchMemory(of: life) }
                group.addTask { try? await self.timeStart(of: life) }
                group.addTask { try? await self.runProbes(on: life) }
            }
        }
    }

    private func watchMemory(of life: Life) async throws {
        guard let limit = self.container.memoryLimit else { return }
        while true {
            let bytes = Self.anonymousMemory(of: life.pid)
            if bytes > self.peaks[life.member]?.event.value ?? 0 {
                self.peaks[life.member] = Self.record(.peak, life, bytes)
            }
            if self.isEnforcing, bytes > limit {
                return await self.kill(life, .memoryKill, bytes, for: .memoryLimit)
            }
            try await Task.sleep(for: Self.memoryInterval)
        }
    }

    /// The kernel reclaims the pages of files, such as the mapped database, before it kills a container.
    private static func anonymousMemory(of pid: Int32) -> Int64 {
        let lines = ((try? Files.readText("/proc/\(pid)/status")) ?? "").split(separator: "\n")
        let kibibytes = lines.filter { $0.hasPrefix("RssAnon:") || $0.hasPrefix("VmSwap:") }
            .compactMap { Int64($0.filter(\.isNumber)) }
        return kibibytes.reduce(0, +) * 1_024
    }

    /// Checks more often than the probe does, to find the time that a start takes.
    private func timeStart(of life: Life) async throws {
        guard let probe = self.container.firstProbe else { return }
        while await !probe.passes(on: life.member, self.clients.access) {
            try await Task.sleep(for: Self.startInterval)
        }
        try Task.checkCancellation()
        self.started.insert(life.member)
        self.keep(Self.record(.answered, life, life.age.nanoseconds))
    }

    private func runProbes(on life: Life) async throws {
        for role in [Container.Probe.Role.startup, .liveness] {
            guard let probe = self.container[role],
                try await self.fails(probe, as: role, on: life)
            else { continue }
            let age = life.age.nanoseconds
            let kind = await self.kindOfKill(by: probe, of: life)
            try Task.checkCancellation()
            let gracePeriod = probe.gracePeriod ?? self.container.gracePeriod
            return await self.kill(life, kind, age, for: .probe(gracePeriod: gracePeriod))
        }
    }

    /// A member that serves a read and still fails its probe, as under an alarm, is not starting.
    private func kindOfKill(by probe: Container.Probe, of life: Life) async -> ContainerEvent.Kind {
        guard !self.started.contains(life.member) else { return .livenessKill }
        var read = Container.Probe()
        read.check = Container.Probe.read
        read.timeout = .milliseconds(500)
        guard await read.passes(on: life.member, self.clients.access) else { return .startKill }
        return await probe.passes(on: life.member, self.clients.access) ? .startKill : .probeKill
    }

    /// Repeats a probe until it reaches its failure threshold, or a startup probe until it passes.
    ///
    /// The kubelet's timer is not aligned with a start, so its checks come up to one period later than these.
    private func fails(
        _ probe: Container.Probe,
        as role: Container.Probe.Role,
        on life: Life
    ) async throws -> Bool {
        var due = max(.now, life.start + probe.initialDelay)
        var failures = self.failures[life.member]?[role] ?? 0
        while failures < probe.failureThreshold {
            try await Task.sleep(until: due)
            let hasPassed = await probe.passes(on: life.member, self.clients.access)
            try Task.checkCancellation()
            failures = hasPassed || !self.isEnforcing ? 0 : failures + 1
            self.failures[life.member, default: [:]][role] = failures
            if hasPassed, role == .startup { return false }
            due = max(.now, due + probe.period)
        }
        self.failures[life.member]?[role] = nil
        return true
    }

    private func kill(
        _ life: Life,
        _ kind: ContainerEvent.Kind,
        _ value: Int64,
        for eviction: Eviction
    ) async {
        let record = Self.record(kind, life, value)
        guard await self.launcher.evict(life.member, pid: life.pid, for: eviction) else { return }
        self.keep(record)
        self.journal.write(
            "\(life.member) is killed \(record.event.cause ?? "")",
            about: life.member
        )
    }

    private func keep(_ record: ContainerRecord) {
        if self.others.count < Self.recordsMax { self.others.append(record) }
    }

    private static func record(
        _ kind: ContainerEvent.Kind,
        _ life: Life,
        _ value: Int64
    ) -> ContainerRecord {
        ContainerRecord(
            time: MonotonicClock.now(),
            event: ContainerEvent(kind, of: life.member, value: value)
        )
    }
}
