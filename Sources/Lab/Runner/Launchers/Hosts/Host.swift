package import ClusterModel

/// Controls the units of a cluster's members.
///
/// Process faults need no more than this.
package protocol UnitControl: Sendable {
    /// The member's current process; nil when it has none.
    func invocation(of member: String) async throws -> UnitInvocation?
    func condition(of invocation: UnitInvocation) async -> UnitInvocation.Condition
    /// The state of a member that has no process and gets none by itself, such as `stopped`; otherwise nil.
    func absence(of member: String) async throws -> String?
    /// The launcher of a process that is a child of the lab; nil under systemd.
    func launcher(of member: String) async -> ProcessLauncher?
    /// Whether a watchdog or a liveness probe may restart a paused member.
    var mayHaveWatchdog: Bool { get async }
    /// Starts a member, unless it has a process.
    func start(_ member: String) async throws
    /// Stops a member gracefully and keeps it down.
    func stop(_ member: String) async throws
    /// Sends a signal. With `hold`, the member stays down until `start`, regardless of its restart policy.
    func kill(_ member: String, signal number: Int32, hold: Bool) async throws
    /// Freezes a member's process, and returns when all its threads are stopped.
    func pause(_ member: String) async throws
    func unpause(_ member: String) async throws
    /// Has the member's host thaw it, and with `staysDown` start it, should the lab die during a fault.
    func setDeadline(for member: String, staysDown: Bool) async throws
}

extension UnitControl {
    package var mayHaveWatchdog: Bool { false }

    package func launcher(of member: String) async -> ProcessLauncher? { nil }

    /// Members that end with the lab need no deadline.
    package func setDeadline(for member: String, staysDown: Bool) async throws {}
}

/// The launcher of a cluster's members, with their units, logs and files.
///
/// From a cluster file to running members:
///
/// 1. `ClusterSpec` is the file. It resolves to a `ResolvedCluster`, which has every name, port and path.
/// 2. `UnitRenderer`, in `Launchers/Units`, fills `units/member.service.template` for each member. The flags of
///    its command, such as `--initial-cluster`, are those of `StoreProfile`, in `Core/ClusterModel`.
/// 3. A host installs and starts the units. `SystemdHost` has systemd do that, here or over ssh.
///    `ProcessLauncher` reads the same units, and runs the members as its own children without root.
/// 4. Its `events` report each start, readiness and exit to the supervisor.
///
/// Code above this protocol may display a pid, but never acts on one.
package protocol Host: UnitControl {
    /// Adds the members' units, or replaces them. A replacement applies from the member's next start.
    func install(_ cluster: ResolvedCluster, from unitDirectory: String) async throws
    /// Kills a member and keeps it down.
    func destroy(_ member: String) async throws
    /// Kills a member and forgets its unit. Its log stays.
    func uninstall(_ member: String) async throws
    /// Directives of the installed units that this host ignores, sorted.
    var unsupportedDirectives: [String] { get async }

    /// All members, in order of installation.
    func snapshots() async -> [MemberSnapshot]
    func snapshot(of member: String) async throws -> MemberSnapshot
    /// The state changes of all members from this call on.
    func events() -> AsyncStream<MemberEvent>

    /// The location of a member's log, for messages.
    func logPath(of member: String) async throws -> String
    func files(of member: ResolvedMember) async throws -> any HostFiles
    /// Copies a member's program to its host if the cluster copies binaries, and checks that it runs.
    ///
    /// With `isTrial`, the copy is deleted again and the member keeps its program.
    func copyProgram(of member: ResolvedMember, isTrial: Bool) async throws

    /// Stops all members for good, gracefully or by SIGKILL.
    ///
    /// `stopInOrder` runs once no member can start again. Whatever it leaves running is stopped at once.
    func end(isOrderly: Bool, stopInOrder: @Sendable () async -> Void) async
}

extension Host {
    /// The programs of this machine need no copy.
    package func copyProgram(of member: ResolvedMember, isTrial: Bool) async throws {}

    package func logLines(of member: String, last count: Int) async throws -> [String] {
        try MemberLog.lastLines(count, of: await self.logPath(of: member)).map { String($0) }
    }

    /// Stops members at the same time, gracefully or by SIGKILL.
    func stopAll(_ names: [String], isOrderly: Bool) async {
        await withDiscardingTaskGroup { group in
            for name in names {
                group.addTask { try? await isOrderly ? self.stop(name) : self.destroy(name) }
            }
        }
    }
}
