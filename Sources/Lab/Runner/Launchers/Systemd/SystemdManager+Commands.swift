import Clusters
import Glibc
import Platform

extension SystemdManager {
    /// Starts a unit, and returns when its program is executed or has failed.
    ///
    /// The start job ends only with `READY=1`, which needs a quorum, so it is not waited for.
    func start(_ unit: String) async throws {
        try await self.refresh(unit)
        guard try self.tracker(of: unit).process == nil else {
            // The lease or the cluster's owner has started it.
            return self.update(unit) { ($0.isHeld, $0.isStopRequested) = (false, false) }
        }
        // A start job would wait for the end of RestartSec=.
        if try self.tracker(of: unit).state == .waiting { try await self.stop(unit) }
        // A start on request begins a new count for the start limit. Unloaded units have none to reset.
        try? await self.call("ResetFailedUnit", .text(unit))
        self.update(unit) { ($0.isHeld, $0.isStopRequested) = (false, false) }
        let starts = try self.tracker(of: unit).starts
        try await self.call("StartUnit", .text(unit), .text("replace"))
        let deadline = ContinuousClock.now + .seconds(90)
        while try self.tracker(of: unit).starts == starts {
            try await Task.sleep(for: .milliseconds(10))
            try await self.refresh(unit)
            let tracker = try self.tracker(of: unit)
            if tracker.starts == starts, tracker.isIdle || ContinuousClock.now > deadline {
                throw ClustersError(
                    "starting \(unit) on \(self.shell.name)",
                    "its program was not executed; see systemctl status \(unit)"
                )
            }
        }
    }

    /// Stops a unit as its file says, and returns when it is down.
    func stop(_ unit: String) async throws {
        self.update(unit) { $0.isStopRequested = true }
        try await self.thaw(unit)
        try await self.call("StopUnit", .text(unit), .text("replace"))
        try await self.refresh(unit)
        let limit = try self.tracker(of: unit).stopLimit
        try await self.wait(for: unit, toBe: "stopped", within: limit) {
            $0.state == .stopped || $0.state == .failed
        }
    }

    /// Sends a signal.
    ///
    /// After SIGKILL, it returns when the process is gone.
    func kill(_ unit: String, signal number: Int32, hold: Bool) async throws {
        let before = try self.tracker(of: unit)
        guard before.process != nil else { return }
        self.update(unit) { $0.isHeld = hold }
        guard number == SIGKILL else { return try await self.signal(unit, number, whom: "main") }
        if before.isFrozen {
            // A unit that dies frozen can stay so. SIGSTOP keeps the process from running meanwhile.
            try await self.signal(unit, SIGSTOP)
            self.update(unit) { $0.isSuspended = true }
            try await self.call("ThawUnit", .text(unit))
        }
        try await self.signal(unit, SIGKILL, whom: "main")
        try await self.wait(for: unit, toBe: "killed", within: .seconds(30)) {
            $0.process?.start != before.process?.start && !(hold && $0.state == .waiting)
        }
        // With a very short RestartSec=, systemd restarts the unit before the lab can stop it.
        guard hold, try self.tracker(of: unit).process != nil else { return }
        try await self.call("StopUnit", .text(unit), .text("replace"))
        // It may have exited already.
        try? await self.signal(unit, SIGKILL, whom: "main")
        try await self.wait(for: unit, toBe: "killed", within: .seconds(30)) {
            $0.process == nil && $0.state != .waiting
        }
    }

    /// Freezes a unit's cgroup.
    ///
    /// systemd refuses that for a unit that is still starting, and without cgroup v2; SIGSTOP is used then.
    func freeze(_ unit: String) async throws {
        do {
            try await self.call("FreezeUnit", .text(unit))
            try await self.refresh(unit)
        } catch {
            try await self.signal(unit, SIGSTOP)
            self.update(unit) { $0.isSuspended = true }
        }
    }

    func thaw(_ unit: String) async throws {
        if try self.tracker(of: unit).isFrozen {
            try await self.call("ThawUnit", .text(unit))
            try await self.refresh(unit)
        }
        let tracker = try self.tracker(of: unit)
        guard tracker.isSuspended || tracker.isStoppedExternally else { return }
        try await self.signal(unit, SIGCONT)
        self.update(unit) {
            $0.isSuspended = false
            $0.isStoppedExternally = false
        }
    }

    private func signal(_ unit: String, _ number: Int32, whom: String = "all") async throws {
        self.signals.begun += 1
        defer { self.signals.finished += 1 }
        try await self.call("KillUnit", .text(unit), .text(whom), .number(Int64(number)))
    }
}
