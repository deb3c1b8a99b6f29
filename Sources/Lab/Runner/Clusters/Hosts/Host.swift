/// Controls the units of a cluster's members.
///
/// Process faults need no more than this.
package protocol UnitControl: Sendable {
    /// The member's current process; nil when it has none.
    func invocation(of member: String) async throws -> UnitInvocation?
    func condition(of invocation: UnitInvocation) async -> UnitInvocation.Condition
    /// The state of a member that has no process and gets none by itself, such as `stopped`; otherwise nil.
    func absence(of member: String) async throws -> String?
    /// Starts a member, unless it has a process.
    func start(_ member: String) async throws
    /// Stops a member gracefully and keeps it down.
    func stop(_ member: String) async throws
    /// Sends a signal. With `hold`, the member stays down until `start`, regardless of its restart policy.
    func kill(_ member: String, signal number: Int32, hold: Bool) async throws
    /// Freezes a member's process, and returns when all its threads are stopped.
    func pause(_ member: String) async throws
    func unpause(_ member: String) async throws
}

/// The machine that runs a cluster's members: their units, logs and files.
///
/// Code above this protocol may display a pid, but never acts on one.
package protocol Host: UnitControl {
    /// Adds a member's unit, or replaces it. A replacement applies from the member's next start.
    func install(_ service: MemberService) async throws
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
    func logLines(of member: String, last count: Int) async throws -> [String]

    func exists(_ path: String) async -> Bool
    /// Deletes a file or a tree, if it exists.
    func remove(_ path: String) async throws
    /// Renames a file or a directory atomically.
    func move(_ path: String, to destination: String) async throws
    /// Runs a program to its end and returns its standard output.
    ///
    /// - Throws: `ClustersError` with the program's last message if it fails.
    func run(_ program: String, _ arguments: [String]) async throws -> String

    /// Stops all members for good, gracefully or by SIGKILL. A graceful end stops the leader last.
    func end(isOrderly: Bool, leader: String?) async
}
