import Clusters
import ClusterModel
package import Disks
package import Faults
import Glibc
import LabEvents
package import LabPlatform
import Platform
import Synchronization

/// Runs the members of one cluster as children of this process, by their rendered units.
///
/// It does what a service manager would: readiness by notification, restart policy, start limit,
/// orderly stop with a deadline, logs. What it cannot do is listed in `unsupportedDirectives`.
/// Every method may be called at any time; a member that is just being executed is waited for.
package actor ProcessLauncher {
    struct Managed {
        var service: MemberService
        let log: MemberLog
        var namespace: NetworkNamespace?
        /// The process of a system's client that answers for its role.
        var roleClient: ClientProcess?
        /// A directory to create before each start.
        var ownDirectory: String?
        /// The readiness check of a service or of a system's member; nil for a member of the store.
        var readiness: Service.Readiness?
        var isMember = false
        /// Whether the lab has asked the current process of a service to end.
        var isSignalled = false
        /// Whether its `tern:` lines become events.
        var forwardsLines = false
        /// A text that makes a line of a service an event.
        var announcement: String?
        /// Set by `evict`; it overrides the restart policy.
        var eviction: Eviction?
        var backoff = RestartBackoff()
        /// Whether any of its processes has been ready.
        var wasReady = false
        var state = MemberState.stopped
        var child: ChildProcess?
        /// `child` with its descendants.
        var tree: ProcessTree?
        /// Its disk and the directories on it, if the lab intercepts its calls.
        var storage: (disk: MemberDisk, directories: [String])?
        /// The process that a pause has signalled, even if it has not stopped yet.
        var pausedChild: ChildProcess?
        /// The last process that was killed because it did not become ready in time.
        var overdueChild: ChildProcess?
        /// The number of the lab's own short stops of the process that are in progress.
        var suspensions = 0
        var stateBeforePause = MemberState.running
        /// Keeps a member down that would otherwise be restarted.
        var isHeld = false
        /// The execution under way, which every other command waits for.
        var launching: Task<Void, any Error>?
        /// The wait for the end of `child`, which enters that end here.
        var watching: Task<Void, Never>?
        /// The wait for `RestartSec=` under way.
        var restarting: Task<Void, Never>?
        /// When it was started lately, for the start limit; monotonic nanoseconds.
        var recentStarts: [Int64] = []
        var startedAt: Int64?
        var restarts = 0
        /// Whether its latest start is due to `Restart=`.
        var isRestarting = false
        var lastExit: String?
        /// The time of its latest event, on the monotonic clock.
        var lastEventTime = Int64.min
        var statusText: String?

        var isService: Bool { self.readiness != nil && !self.isMember }

        /// The exit that `state` does not show yet, because the lab is still reading the files.
        var pendingExit: ProcessExit? {
            self.storage?.disk.interception == .writes ? self.child?.exitStatus : nil
        }
    }

    var members: [String: Managed] = [:]
    /// The members' network namespaces; nil for other links.
    package internal(set) var network: ClusterNetwork?
    /// The members' names, in order of installation.
    private var names: [String] = []
    nonisolated let broadcast = Broadcast<MemberEvent>()
    /// The number of `tern:` lines that the services have printed.
    nonisolated let lines = Atomic(0)
    /// The number of `tern: note` lines, including those that were dropped.
    nonisolated let notes = Atomic(0)
    let runtimeDirectory: String
    /// A descriptor of that directory, which gives its sockets short paths.
    private var notifyDescriptor: Int32?
    let logDirectory: String
    private let masksTokens: Bool
    private var notifySockets: [String: NotifySocket] = [:]
    private let guardian: Guardian?
    private var isEnded = false
    private var fileReadsOfRemovedMembers: [String: [FileRead]] = [:]
    var hasBackoff = false

    /// A launcher without units.
    ///
    /// - Parameters:
    ///   - logDirectory: Where each member's output goes, to a file `NAME.log`.
    ///   - runtimeDirectory: Where the notify sockets are.
    ///   - guardian: Whom to tell about the members' process groups.
    ///   - masksTokens: Whether what looks like a user's token is kept out of the logs.
    /// - Throws: `PlatformError` when a directory cannot be created.
    package init(
        logDirectory: String,
        runtimeDirectory: String,
        guardian: Guardian? = nil,
        masksTokens: Bool = false
    ) throws {
        try Files.makeDirectories(logDirectory)
        try Files.makeDirectories(runtimeDirectory)
        self.runtimeDirectory = runtimeDirectory
        self.logDirectory = logDirectory
        self.guardian = guardian
        self.masksTokens = masksTokens
    }

    package func install(_ service: MemberService) throws {
        guard self.members[service.member] == nil else {
            self.members[service.member]?.service = service
            return
        }
        let path = "\(self.logDirectory)/\(service.member).log"
        let log = try MemberLog(path: path, masksTokens: self.masksTokens, notesArrivals: true)
        self.members[service.member] = Managed(service: service, log: log)
        self.names.append(service.member)
    }

    package func uninstall(_ member: String) async throws {
        guard self.members[member] != nil else { return }
        try await self.destroy(member)
        self.notifySockets.removeValue(forKey: member)?.close()
        self.fileReadsOfRemovedMembers[member] = self.fileReads[member]
        self.members[member] = nil
        self.names.removeAll { $0 == member }
    }

    package var unsupportedDirectives: [String] {
        Set(self.members.values.flatMap(\.service.unsupported)).sorted()
    }

    package nonisolated func events() -> AsyncStream<MemberEvent> {
        self.broadcast.listen(buffering: 2 * Service.linesMax)
    }

    /// All members as they are now, in the order of the cluster file.
    package func snapshots() -> [MemberSnapshot] {
        self.names.compactMap { self.members[$0].map { Self.snapshot($0) } }
    }

    package func snapshot(of name: String) throws -> MemberSnapshot {
        Self.snapshot(try self.managed(name))
    }

    package func disk(of name: String) -> MemberDisk? { self.members[name]?.storage?.disk }

    /// The lab's reads of each member's files.
    package var fileReads: [String: [FileRead]] {
        let current = self.members.compactMapValues { $0.storage?.disk.readLog.reads }
        return self.fileReadsOfRemovedMembers.merging(current, uniquingKeysWith: +)
    }

    /// When the lab noticed interrupted calls of each member, on the monotonic clock.
    ///
    /// It has none for etcd and `ternd`, which repeat such calls.
    package var interruptedCalls: [String: [Int64]] {
        self.members.compactMapValues { $0.storage?.disk.interruptions }
    }

    /// The files that a member's last power loss did not test, each as `MEMBER/PATH`.
    package func untestedFiles(of name: String) -> [String] {
        guard let managed = self.members[name], let storage = managed.storage else { return [] }
        let directories = [managed.ownDirectory].compactMap(\.self) + storage.directories
        let prefixes = directories.map { Files.canonical($0) + "/" }
        // In etcd's layout, such a file is the table of readers of ternd's LMDB, which holds no data.
        let hasEtcdLayout = managed.ownDirectory == nil
        let paths = storage.disk.untestedFiles.filter { !(hasEtcdLayout && $0.hasSuffix("-lock")) }
        return paths.map { path in
            let prefix = prefixes.first { path.hasPrefix($0) } ?? "/"
            return "\(name)/\(path.dropFirst(prefix.count))"
        }
    }

    package func logPath(of name: String) throws -> String {
        try self.managed(name).log.path
    }

    /// Starts a member; one that has a process already is left alone.
    ///
    /// Returns once the program is being executed: a first member is not ready before a quorum is
    /// there, so whoever waited here for that would wait for ever.
    package func start(_ name: String) async throws {
        try await self.settle(name)
        guard try !self.managed(name).state.hasProcess else { return }
        self.members[name]?.restarting?.cancel()
        self.members[name]?.isHeld = false
        self.members[name]?.isRestarting = false
        // Asking in person begins a new count; the limit is against loops.
        self.members[name]?.recentStarts = []
        try await self.launch(name)
    }

    /// Waits until a member is in one of the given states; throws when the time is over.
    package func wait(
        for name: String,
        toBe states: Set<MemberState>,
        within limit: Duration
    ) async throws {
        if try await pollUntil(
            within: limit,
            every: .milliseconds(5),
            { states.contains(try self.managed(name).state) }
        ) {
            return
        }
        let wanted = states.map(\.rawValue).sorted().joined(separator: " or ")
        throw LaunchError.timedOut(name, wanted)
    }

    func managed(_ name: String) throws -> Managed {
        guard let managed = self.members[name] else {
            throw LaunchError.unknownMember(name, known: self.names)
        }
        return managed
    }

    /// Waits until the member is not in the middle of being executed, or of a read of its files.
    func settle(_ name: String) async throws {
        _ = await (try self.managed(name)).launching?.result
        if self.members[name]?.pendingExit != nil {
            // The caller may be an operation that brings the member back.
            self.disk(of: name)?.expectStart(in: .zero)
            await self.members[name]?.watching?.value
            // The read may have used up the restart delay.
            _ = await self.members[name]?.launching?.result
        }
    }

    func tell(_ kind: MemberEvent.Kind, _ name: String, detail: String? = nil) {
        let pid = self.members[name]?.child?.pid
        self.send(MemberEvent(kind, member: name, pid: pid, detail: detail))
    }

    func send(_ event: MemberEvent) {
        self.members[event.member]?.lastEventTime = event.time
        self.broadcast.send(event)
    }

    private static func snapshot(_ managed: Managed) -> MemberSnapshot {
        MemberSnapshot(
            member: managed.service.member,
            state: managed.state,
            process: managed.child?.identity,
            startedAt: managed.child == nil ? nil : managed.startedAt,
            restarts: managed.restarts,
            lastExit: managed.lastExit,
            statusText: managed.child == nil ? nil : managed.statusText,
            isHeld: managed.isHeld
        )
    }
}

extension ProcessLauncher {
    private func launch(_ name: String) async throws {
        guard !self.isEnded else { return }
        let task = Task { try await self.execute(name) }
        self.members[name]?.launching = task
        self.members[name]?.state = .starting
        defer { self.members[name]?.launching = nil }
        do {
            try await task.value
        } catch {
            self.members[name]?.state = .failed
            self.members[name]?.lastExit = "\(error)"
            self.tell(.failed, name, detail: "\(error)")
            throw error
        }
    }

    private func execute(_ name: String) async throws {
        let managed = try self.managed(name)
        let now = MonotonicClock.now()
        self.members[name]?.recentStarts.append(now)
        self.members[name]?.statusText = nil
        let logOffset = Files.size(managed.log.path)
        self.members[name]?.isSignalled = false
        self.members[name]?.eviction = nil
        if let directory = managed.ownDirectory { try Files.makeDirectories(directory) }
        let output = try self.output(ofService: managed)
        let input = try output?.input ?? managed.log.openInput()
        defer { close(input) }
        let id = [0, 1].map { _ in String(UInt64.random(in: 1 << 60 ... .max), radix: 16) }.joined()
        var plan = try self.plan(managed.service, output: input)
        plan.environment?[ProcessTree.variable] = id
        let child =
            if let (disk, directories) = managed.storage {
                try await disk.start(plan, directories: directories)
            } else {
                try await ChildProcess.start(plan)
            }
        self.guardian?.watch(group: child.pid)
        if managed.namespace != nil { await NetworkNamespace.awaitProgram(of: child) }
        let tree = ProcessTree(child.identity, id: id, guardian: self.guardian)
        let startedAt = now + (managed.storage?.disk.readLog.lastLength ?? 0)
        self.members[name]?.startedAt = startedAt
        self.members[name]?.child = child
        self.members[name]?.tree = tree
        let detail = managed.isRestarting ? "restart \(managed.restarts)" : nil
        var started = MemberEvent(.started, member: name, pid: child.pid, detail: detail)
        started.logOffset = logOffset
        // Its first lines may have been sent already.
        if managed.isService { started.time = startedAt }
        self.send(started)
        if let output, let readiness = managed.readiness {
            // A readiness check is not one of the service's processes.
            plan.environment?[ProcessTree.variable] = nil
            self.watch(readiness, of: name, child, plan: plan, output: output)
        } else if managed.service.unit.type != .notify {
            self.becomeReady(name)
        }
        self.members[name]?.watching = Task {
            let (exit, time) = await Self.awaitExit(of: child)
            await self.endDescendants(of: name, child, tree)
            let readTime = await self.releaseDisk(of: name, after: exit)
            if let output { await self.drain(name, output) }
            self.ended(name, child, exit, at: time, downFor: readTime)
        }
        Task { await self.watchForFreezes(name, child) }
        if let limit = managed.service.unit.timeoutStart { self.expectReady(name, child, limit) }
    }

    /// Runs outside the actor, so that the time of an exit does not wait for it.
    @concurrent
    private static func awaitExit(of child: ChildProcess) async -> (ProcessExit, time: Int64) {
        (await child.wait(), MonotonicClock.now())
    }

    /// Tells a member's disk of its exit, and returns the time that this took: seconds at a power loss with large files.
    private func releaseDisk(of name: String, after exit: ProcessExit) async -> Duration {
        guard let managed = self.members[name], let disk = managed.storage?.disk else {
            return .zero
        }
        if self.state(of: managed, after: exit) == .waiting {
            var backoff = managed.backoff
            disk.expectStart(in: self.restartDelay(of: managed, advancing: &backoff))
        } else if managed.state == .stopping, !disk.readLog.hasPlannedDowntime {
            // A restart or an operation has stopped it, and goes on as soon as it can.
            disk.expectStart(in: .zero)
        }
        let start = ContinuousClock.now
        await disk.processEnded()
        return start.duration(to: .now)
    }

    /// Ends a process that does not become ready in time; its restart policy then decides.
    private func expectReady(_ name: String, _ child: ChildProcess, _ limit: Duration) {
        Task {
            try? await Task.sleep(for: limit)
            guard let managed = self.members[name], managed.child === child,
                managed.state == .starting
            else { return }
            self.members[name]?.overdueChild = child
            managed.tree?.signal(SIGKILL)
        }
    }

    private func plan(_ service: MemberService, output: Int32) throws -> ProcessPlan {
        let unit = service.unit
        var environment: [String: String] = [:]
        for variable in unit.environment { environment[variable.name] = variable.value }
        if unit.type == .notify {
            environment["NOTIFY_SOCKET"] = try self.notifySocket(service.member).address
        }
        if environment["PATH"] == nil {
            environment["PATH"] = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
        }
        let directory = unit.workingDirectory.flatMap { path in
            unit.mayLackWorkingDirectory && !Files.isDirectory(path) ? nil : path
        }
        var plan = ProcessPlan(
            unit.arguments.first ?? "",
            Array(unit.arguments.dropFirst()),
            environment: environment,
            workingDirectory: directory
        )
        plan.standardOutput = .descriptor(output)
        plan.standardError = .descriptor(output)
        plan.openFilesMax = unit.openFilesMax.map { UInt64($0) }
        guard let namespace = self.members[service.member]?.namespace else { return plan }
        guard let program = Executables.find(plan.executable) else {
            throw PlatformError("executing", plan.executable, code: ENOENT)
        }
        plan.executable = program
        return namespace.placing(plan)
    }

    private func notifySocket(_ name: String) throws -> NotifySocket {
        if let socket = self.notifySockets[name] { return socket }
        var path = "\(self.runtimeDirectory)/\(name).notify"
        // An abstract address does not reach into another network namespace.
        if self.network != nil, path.utf8.count > UnixAddress.pathBytesMax {
            let directory = try self.notifyDescriptor ?? Files.openDirectory(self.runtimeDirectory)
            self.notifyDescriptor = directory
            path = "/proc/\(getpid())/fd/\(directory)/\(name).notify"
        }
        let isShort = path.utf8.count <= UnixAddress.pathBytesMax
        let address = isShort ? path : "@tern/\(getpid())/\(MonotonicClock.now())/\(name)"
        let socket = try NotifySocket(address: address) { notification in
            Task { await self.hear(name, notification) }
        }
        self.notifySockets[name] = socket
        return socket
    }

    /// Takes a notification as `NotifyAccess=main` does: only from the member's own process.
    private func hear(_ name: String, _ notification: Notification) async {
        // The program may speak before its start has come back from the spawning thread.
        _ = await self.members[name]?.launching?.result
        guard let child = self.members[name]?.child, child.pid == notification.sender,
            self.members[name]?.pendingExit == nil
        else {
            return
        }
        if let status = notification.status {
            self.members[name]?.statusText = status
            self.tell(.status, name, detail: status)
        }
        if notification.isReady { self.becomeReady(name) }
    }

    func becomeReady(_ name: String) {
        self.members[name]?.wasReady = true
        self.members[name]?.storage?.disk.bootstrapped()
        switch self.members[name]?.state {
        case .starting:
            self.members[name]?.state = .running
            self.tell(.ready, name)
        case .paused:
            self.members[name]?.stateBeforePause = .running
            self.tell(.ready, name)
        default:
            break
        }
    }

    private func ended(
        _ name: String,
        _ child: ChildProcess,
        _ exit: ProcessExit,
        at time: Int64,
        downFor downtime: Duration
    ) {
        self.guardian?.forget(group: child.pid)
        guard let managed = self.members[name], managed.child === child else { return }
        self.members[name]?.lastExit = exit.description
        self.members[name]?.child = nil
        self.members[name]?.tree = nil
        var exited = MemberEvent(exit: exit, of: name, pid: child.pid)
        // The clean-up may have taken seconds. A service's exit must follow its last lines, which were read meanwhile.
        if !managed.isService { exited.time = max(time, managed.lastEventTime + 1) }
        if managed.overdueChild === child, exited.signal == SIGKILL { exited.sender = .systemd }
        self.send(exited)
        let state = self.state(of: managed, after: exit)
        if state == .waiting { return self.scheduleRestart(name, managed, downFor: downtime) }
        self.members[name]?.state = state
        if managed.state != .stopping {
            self.tell(.failed, name, detail: managed.isHeld ? "held down" : exit.description)
        }
    }

    /// The state that follows an exit: `waiting` if the member is to be restarted.
    func state(of managed: Managed, after exit: ProcessExit) -> MemberState {
        if managed.state == .stopping { return .stopped }
        let isWanted = managed.eviction != nil || managed.service.unit.restart.applies(to: exit)
        if isWanted, !managed.isHeld, !self.isEnded { return .waiting }
        return exit.isClean ? .stopped : .failed
    }

    private func scheduleRestart(_ name: String, _ managed: Managed, downFor downtime: Duration) {
        let unit = managed.service.unit
        if let limit = unit.startLimit, managed.eviction == nil {
            let window = MonotonicClock.now() - limit.interval.nanoseconds
            let recent = managed.recentStarts.filter { $0 > window }
            self.members[name]?.recentStarts = recent
            guard recent.count < limit.burst else {
                self.members[name]?.state = .failed
                let times = "\(recent.count) starts within \(limit.interval)"
                var event = MemberEvent(
                    .failed,
                    member: name,
                    pid: nil,
                    detail: "start limit reached: \(times)"
                )
                event.isAtStartLimit = true
                return self.send(event)
            }
        }
        self.members[name]?.state = .waiting
        self.tell(.waiting, name)
        var backoff = managed.backoff
        let delay = max(.zero, self.restartDelay(of: managed, advancing: &backoff) - downtime)
        self.members[name]?.backoff = backoff
        self.members[name]?.restarting = Task {
            guard (try? await Task.sleep(for: delay)) != nil else { return }
            await self.restartAfterDelay(name)
        }
    }

    private func restartAfterDelay(_ name: String) async {
        guard self.members[name]?.state == .waiting, !Task.isCancelled else { return }
        self.members[name]?.restarts += 1
        self.members[name]?.isRestarting = true
        // A failure has been told as an event; there is nobody to throw at.
        try? await self.launch(name)
    }

    /// Ends every member and starts none again; with `isOrderly` false at once, by SIGKILL.
    package func end(isOrderly: Bool, stopInOrder: @Sendable () async -> Void = {}) async {
        self.isEnded = true
        for managed in self.members.values {
            if let client = managed.roleClient, client.isRunning { client.end() }
        }
        await stopInOrder()
        await self.stopAll(self.names, isOrderly: isOrderly)
        for socket in self.notifySockets.values { socket.close() }
        self.notifySockets = [:]
        if let directory = self.notifyDescriptor.take() { close(directory) }
        self.broadcast.finish()
    }
}
