import LabPlatform
package import Platform
import Synchronization

/// Finds out which member dialled a connection.
///
/// The kernel names the dialling socket by its two addresses, and the open files in /proc/PID/fd say
/// who holds it; those are readable for the process's own user, so this needs no privilege for
/// processes the lab started itself. Neither depends on what else the machine is connected to.
package final class ConnectionOwner: Sendable {
    /// So many sockets are remembered at the most; the number of one that is closed is not used again
    /// for long.
    private static let holdersMax = 10_000
    /// Whose each socket is that was seen so far, by its name in /proc.
    private let holders = Mutex<[String: String]>([:])

    package init() {}

    /// Which of the members dialled `target` from `source`; nil if none did.
    @concurrent
    package func member(
        among processes: [(name: String, invocation: UnitInvocation)],
        dialling target: IPSocketAddress,
        from source: IPSocketAddress
    ) async -> String? {
        guard let inode = SocketTable.inode(at: source, to: target) else { return nil }
        let wanted = "socket:[\(inode)]"
        return self.holders.withLock { holders in
            if let holder = holders[wanted] { return holder }
            if holders.count > Self.holdersMax { holders.removeAll(keepingCapacity: true) }
            // Members dial in swarms when one of them starts: a look at one socket may answer for others.
            for process in processes {
                let directory = "/proc/\(process.invocation.pid)/fd"
                for name in (try? Files.list(directory)) ?? [] {
                    guard let file = try? Files.destination(ofLink: "\(directory)/\(name)"),
                        file.hasPrefix("socket:")
                    else { continue }
                    holders[file] = process.name
                    if file == wanted { return process.name }
                }
            }
            return nil
        }
    }
}
