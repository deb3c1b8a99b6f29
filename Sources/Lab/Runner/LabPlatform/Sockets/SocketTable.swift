import CPlatform
import Glibc
package import Platform

/// The TCP sockets of this machine's network namespace, which the kernel is asked for one by one.
///
/// /proc/net/tcp would tell all of them: beside thousands of connections, closing ones included, a
/// look at it takes longer than the members of a cluster wait for each other.
package enum SocketTable {
    /// The inode by which /proc/PID/fd names a connection's socket at `local`; nil when no process
    /// holds one.
    package static func inode(at local: IPSocketAddress, to remote: IPSocketAddress) -> UInt64? {
        var question = tern_socket_question()
        question.family = UInt8(local.family)
        question.local_port = UInt16(truncatingIfNeeded: local.port)
        question.remote_port = UInt16(truncatingIfNeeded: remote.port)
        withUnsafeMutableBytes(of: &question.local_host) { $0.copyBytes(from: local.host) }
        withUnsafeMutableBytes(of: &question.remote_host) { $0.copyBytes(from: remote.host) }
        return (try? self.inodes(question))?.first
    }

    /// The process that listens on a port, as far as this user may see; nil when none is found.
    package static func listener(onPort port: Int) -> ProcessState? {
        guard let inodes = try? Set(self.listeners(onPort: port)), !inodes.isEmpty else {
            return nil
        }
        return ProcessTable.all().first {
            !ProcessTable.socketInodes(of: $0.pid).isDisjoint(with: inodes)
        }
    }

    package static func hasListener(onPort port: Int) throws(PlatformError) -> Bool {
        try !self.listeners(onPort: port).isEmpty
    }

    /// Throws when this kernel answers no questions about TCP sockets.
    package static func checkAnswers() throws(PlatformError) {
        _ = try self.listeners(onPort: 1)
    }

    private static func listeners(onPort port: Int) throws(PlatformError) -> [UInt64] {
        var found: [UInt64] = []
        for family in [AF_INET, AF_INET6] {
            var question = tern_socket_question()
            question.family = UInt8(family)
            question.is_listening = 1
            question.local_port = UInt16(truncatingIfNeeded: port)
            found += try self.inodes(question)
        }
        return found
    }

    private static func inodes(
        _ question: tern_socket_question
    ) throws(PlatformError) -> [UInt64] {
        var inodes = [UInt32](repeating: 0, count: 64)
        let count = withUnsafePointer(to: question) {
            tern_find_sockets($0, &inodes, Int32(inodes.count))
        }
        guard count >= 0 else {
            throw PlatformError("querying", "the kernel for TCP sockets", code: -count)
        }
        return inodes.prefix(Int(count)).map { UInt64($0) }
    }
}
