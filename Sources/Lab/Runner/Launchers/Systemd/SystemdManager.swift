import Clusters
import Glibc
import LabPlatform
import Platform

/// The systemd manager of one host, over sd-bus: its units' states, and the calls that change them.
actor SystemdManager {
    private struct Call {
        /// The unit whose properties the reply holds.
        var unit: String?
        var reply: CheckedContinuation<[BusValue], any Error>
    }

    /// How long the manager may take to answer a call.
    private static let callLimit = Duration.seconds(30)

    nonisolated let shell: HostShell
    private let report: @Sendable (MemberEvent) -> Void
    private var connection: BusConnection?
    /// Whether the manager has answered on the current connection.
    private(set) var isConnected = false
    /// The ssh process of a remote connection.
    private var transport: ChildProcess?
    private var stopWatcher: Task<Void, Never>?
    /// The reason for the end of the last connection.
    private var loss = "not connected"
    private var calls: [UInt64: Call] = [:]
    private var units: [String: UnitTracker] = [:]
    /// The units whose first properties have not arrived yet.
    private var unseen: Set<String> = []
    /// The number of signals that the lab has sent.
    var signals = (begun: 0, finished: 0)

    init(_ shell: HostShell, report: @escaping @Sendable (MemberEvent) -> Void) {
        self.shell = shell
        self.report = report
    }

    /// Connects and subscribes.
    ///
    /// The task ends with the connection, and gives the reason.
    func connect() async throws -> Task<String, Never> {
        let (connection, complaints) = try await self.open()
        self.connection = connection
        let receiving = Task {
            for await message in connection.messages { self.take(message) }
            // As the master of other sessions, ssh would outlive the bridge.
            self.transport?.signal(SIGTERM)
            let reason = await complaints?.value.flatMap(CapturedCommand.reason(in:))
            self.disconnected(reason ?? "the connection was closed")
            return self.loss
        }
        try await self.call("Subscribe")
        self.isConnected = self.connection != nil
        for unit in self.units.keys.sorted() { try await self.refresh(unit) }
        self.stopWatcher = Task { await self.watchForExternalStops() }
        return receiving
    }

    /// Reports a member as paused while a signal from outside the lab has stopped it.
    private func watchForExternalStops() async {
        // The shell may end before the connection does.
        repeat {
            guard self.isConnected, var processes = try? await StoppedProcesses(on: self.shell)
            else { continue }
            while (try? await Task.sleep(for: .milliseconds(50))) != nil,
                await self.noteExternalStops(&processes)
            {}
            processes.end()
        } while (try? await Task.sleep(for: .seconds(1))) != nil
    }

    /// Returns false if the shell has ended.
    private func noteExternalStops(_ processes: inout StoppedProcesses) async -> Bool {
        let asked = self.units.compactMapValues { $0.isSuspended ? nil : $0.process?.pid }
        let finished = self.signals.finished
        guard let stopped = await processes.among(Array(asked.values)) else { return false }
        // The answer may show a signal of the lab.
        guard self.signals.begun == finished else { return true }
        for (unit, pid) in asked {
            let isStopped = stopped.contains(pid)
            guard let tracker = self.units[unit], tracker.process?.pid == pid,
                tracker.isStoppedExternally != isStopped
            else { continue }
            self.update(unit) { $0.isStoppedExternally = isStopped }
        }
        return true
    }

    func disconnect() {
        self.connection?.close()
        // A login may be in progress.
        if self.connection == nil { self.transport?.signal(SIGTERM) }
    }

    private func open() async throws -> (BusConnection, complaints: Task<String?, Never>?) {
        let path = "\(self.shell.runtimeDirectory)/systemd/private"
        guard self.shell.host != nil else { return (try BusConnection(path: path), nil) }
        if let directory = self.shell.socketDirectory, let path = self.shell.socketPath {
            try Files.remove("\(directory)/\(path)")
        }
        var ends: [Int32] = [-1, -1]
        let type = Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue)
        guard socketpair(AF_UNIX, type, 0, &ends) == 0 else {
            throw PlatformError("opening", "a socket pair")
        }
        let errors = try Pipe.open()
        var plan = self.shell.plan(
            "exec systemd-stdio-bridge --bus-path=unix:path=\(path)",
            isMaster: self.shell.socketDirectory != nil
        )
        plan.standardInput = .descriptor(ends[1])
        plan.standardOutput = .descriptor(ends[1])
        plan.standardError = .descriptor(errors.write)
        let complaints = Task<String?, Never> { await CapturedCommand.text(from: errors.read) }
        do {
            do {
                defer { for end in [ends[1], errors.write] { close(end) } }
                self.transport = try await ChildProcess.start(plan)
            }
            try await self.awaitLogin(on: ends[0], complaints)
        } catch {
            close(ends[0])
            throw error
        }
        return (try BusConnection(socket: ends[0], name: self.shell.name), complaints)
    }

    private func awaitLogin(on socket: Int32, _ complaints: Task<String?, Never>) async throws {
        let timeout = Task { [transport] in
            try await Task.sleep(for: Self.callLimit)
            transport?.signalGroup(SIGKILL)
        }
        defer { timeout.cancel() }
        if await LoginShell.skipGreeting(on: socket) { return }
        self.loss =
            await complaints.value.flatMap(CapturedCommand.reason(in:))
            ?? "the login did not finish"
        throw self.failure(self.loss)
    }

    private func disconnected(_ reason: String) {
        self.connection = nil
        self.isConnected = false
        self.stopWatcher?.cancel()
        self.loss = reason
        for call in self.calls.values { call.reply.resume(throwing: self.failure(reason)) }
        self.calls = [:]
    }

    private func failure(_ reason: String) -> ClustersError {
        ClustersError("systemd on \(self.shell.name)", reason)
    }

    // MARK: Calls

    /// Calls a method of the manager.
    func call(_ method: String, _ arguments: BusValue...) async throws {
        let interface = "org.freedesktop.systemd1.Manager"
        _ = try await self.send(method, of: interface, at: "/org/freedesktop/systemd1", arguments)
    }

    /// Queries a unit's properties, and returns when its tracker has them.
    func refresh(_ unit: String) async throws {
        _ = try await self.send(
            "GetAll",
            of: "org.freedesktop.DBus.Properties",
            at: BusConnection.path(of: unit),
            [.text("")],
            about: unit
        )
    }

    private func send(
        _ method: String,
        of interface: String,
        at path: String,
        _ arguments: [BusValue],
        about unit: String? = nil
    ) async throws -> [BusValue] {
        guard let connection = self.connection,
            let number = connection.send(method, of: interface, at: path, arguments)
        else { throw self.failure(self.loss) }
        let timeout = Task {
            try await Task.sleep(for: Self.callLimit)
            self.calls.removeValue(forKey: number)?.reply
                .resume(throwing: self.failure("\(method) timed out"))
        }
        defer { timeout.cancel() }
        return try await withCheckedThrowingContinuation {
            self.calls[number] = Call(unit: unit, reply: $0)
        }
    }

    private func take(_ message: BusMessage) {
        guard let number = message.call else { return self.take(signal: message) }
        guard let call = self.calls.removeValue(forKey: number) else { return }
        if let error = message.error { return call.reply.resume(throwing: self.failure(error)) }
        if let unit = call.unit {
            self.units[unit]?.merge(message.arguments.first?.properties ?? [:])
            if self.unseen.remove(unit) != nil { self.units[unit]?.adopt() }
            self.advance(unit, isSettled: true)
        }
        call.reply.resume(returning: message.arguments)
    }

    private func take(signal: BusMessage) {
        guard signal.member == "PropertiesChanged", signal.arguments.count >= 2,
            let unit = self.units.keys.first(where: { BusConnection.path(of: $0) == signal.path }),
            !self.unseen.contains(unit)
        else { return }
        self.units[unit]?.merge(signal.arguments[1].properties)
        // The properties of the service come first, and those of the unit complete the change.
        guard signal.arguments[0].text == "org.freedesktop.systemd1.Unit" else { return }
        self.advance(unit, isSettled: false)
        guard let tracker = self.units[unit], tracker.state == .waiting else { return }
        if tracker.seemsDown {
            Task { try? await self.refresh(unit) }
        } else if tracker.isHeld {
            Task { try? await self.call("StopUnit", .text(unit), .text("replace")) }
        }
    }

    private func advance(_ unit: String, isSettled: Bool) {
        for event in self.units[unit]?.advance(isSettled: isSettled) ?? [] { self.report(event) }
    }

    // MARK: Units

    func follow(_ unit: String, as member: String) async throws {
        guard self.units[unit] == nil else { return }
        self.units[unit] = UnitTracker(member: member)
        self.unseen.insert(unit)
        // Otherwise the next connection queries it.
        if self.isConnected { try await self.refresh(unit) }
    }

    func forget(_ unit: String) { self.units[unit] = nil }

    func tracker(of unit: String) throws -> UnitTracker {
        guard let tracker = self.units[unit] else { throw self.failure("\(unit) was removed") }
        return tracker
    }

    /// Changes the lab's own notes about a unit.
    func update(_ unit: String, _ change: @Sendable (inout UnitTracker) -> Void) {
        guard var tracker = self.units[unit] else { return }
        change(&tracker)
        self.units[unit] = tracker
        self.advance(unit, isSettled: false)
    }

    /// Waits for the signals that bring a unit into a state.
    func wait(
        for unit: String,
        toBe wanted: String,
        within limit: Duration,
        until isReached: @Sendable (UnitTracker) -> Bool
    ) async throws {
        let isDone = try await pollUntil(within: limit, every: .milliseconds(2)) {
            if try isReached(self.tracker(of: unit)) { return true }
            guard self.connection != nil else { throw self.failure(self.loss) }
            return false
        }
        if !isDone { throw LaunchError.timedOut(unit, wanted) }
    }
}
