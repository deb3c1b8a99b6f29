import Clusters
import Glibc
import LabPlatform
import Platform
import Tracing

extension ProcessLauncher {
    /// Ends a member in an orderly way, with SIGKILL when it takes too long; it stays down.
    ///
    /// Returns when the process is gone; a member without one is only kept from being restarted.
    package func stop(_ name: String) async throws {
        try await self.settle(name)
        // An exit that came first must not pass for the result of this stop.
        if let child = self.members[name]?.child, child.exitStatus != nil {
            await self.untilForgotten(name, child)
        }
        let managed = try self.managed(name)
        managed.restarting?.cancel()
        guard let child = managed.child else {
            self.members[name]?.state = .stopped
            return
        }
        if managed.state != .stopping {
            var event = MemberEvent(.stopping, member: name, pid: child.pid)
            event.signal = managed.service.unit.killSignal
            self.send(event)
        }
        self.members[name]?.state = .stopping
        self.members[name]?.isSignalled = true
        switch managed.service.killMode {
        case .controlGroup: managed.tree?.signal(managed.service.unit.killSignal)
        case .mixed: child.signal(managed.service.unit.killSignal)
        }
        self.members[name]?.pausedChild = nil
        // As systemd does: a frozen process would never see the signal.
        managed.tree?.signal(SIGCONT)
        let deadline = managed.service.unit.timeoutStop.map { limit in
            Task {
                guard (try? await Task.sleep(for: limit)) != nil else { return }
                if managed.isService, child.exitStatus == nil {
                    self.send(MemberEvent(signal: SIGKILL, to: name, pid: child.pid))
                }
                managed.tree?.signal(SIGKILL)
            }
        }
        _ = await child.wait()
        deadline?.cancel()
        await self.untilForgotten(name, child)
    }

    /// Ends a member by SIGKILL, with all it has forked; it stays down.
    package func destroy(_ name: String) async throws {
        try await self.settle(name)
        let managed = try self.managed(name)
        managed.restarting?.cancel()
        guard let child = managed.child else {
            self.members[name]?.state = .stopped
            return
        }
        self.members[name]?.state = .stopping
        managed.tree?.signal(SIGKILL)
        _ = await child.wait()
        await self.untilForgotten(name, child)
    }

    /// Sends a signal to a member's process, as a fault.
    ///
    /// With `hold` the member stays down until `start`, whatever its restart policy says. After
    /// SIGKILL this returns when the process is gone.
    package func kill(_ name: String, signal number: Int32, hold: Bool) async throws {
        try await self.settle(name)
        let managed = try self.managed(name)
        guard let child = managed.child else {
            throw LaunchError.notRunning(name, "killed", managed.state)
        }
        self.members[name]?.isHeld = hold
        if managed.isService { return await self.end(service: name, child, with: number) }
        self.send(MemberEvent(signal: number, to: name, pid: child.pid))
        if number == SIGKILL {
            managed.tree?.signal(SIGKILL)
            _ = await child.wait()
            await self.untilForgotten(name, child)
        } else {
            child.signal(number)
        }
    }

    /// Freezes a member's processes and returns when the kernel shows them all stopped.
    package func pause(_ name: String) async throws {
        try await self.settle(name)
        let managed = try self.managed(name)
        guard let child = managed.child, managed.state != .stopping else {
            throw LaunchError.notRunning(name, "paused", managed.state)
        }
        self.members[name]?.pausedChild = child
        managed.tree?.signal(SIGSTOP)
        TracedProcess(child.identity).stopThreads()
        guard await self.kernelShows(name, stopped: true) else {
            throw LaunchError.timedOut(name, "paused")
        }
        if let now = self.members[name], now.child === child, now.state != .paused {
            self.members[name]?.stateBeforePause = now.state
            self.members[name]?.state = .paused
            self.tell(.paused, name)
        }
    }

    /// Lets a frozen member's process run on; one that runs is left alone.
    package func unpause(_ name: String) async throws {
        try await self.settle(name)
        let managed = try self.managed(name)
        guard let child = managed.child else {
            throw LaunchError.notRunning(name, "unpaused", managed.state)
        }
        self.members[name]?.pausedChild = nil
        managed.tree?.signal(SIGCONT)
        guard await self.kernelShows(name, stopped: false) else {
            throw LaunchError.timedOut(name, "unpaused")
        }
        if let now = self.members[name], now.child === child, now.state == .paused {
            self.members[name]?.state = now.stateBeforePause
            self.tell(.running, name)
        }
    }

    private func kernelShows(_ name: String, stopped: Bool) async -> Bool {
        guard let process = try? self.invocation(of: name) else { return false }
        var condition = process.localCondition
        await pollUntil(within: .seconds(2), every: .milliseconds(2)) {
            condition = process.localCondition
            return condition != (stopped ? .running : .frozen)
        }
        return (condition == .frozen) == stopped
    }

    /// Waits until the end of that process has also been entered here.
    func untilForgotten(_ name: String, _ child: ChildProcess) async {
        guard let managed = self.members[name], managed.child === child else { return }
        await managed.watching?.value
    }
}
