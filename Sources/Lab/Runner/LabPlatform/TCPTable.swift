import Platform

/// The TCP sockets in the network namespace of a process, from proc_net(5).
package enum TCPTable {
    /// The remote port of a listening socket is 0.
    package static func sockets(
        besides pid: Int32
    ) -> [(localPort: Int, remotePort: Int, inode: UInt64)] {
        let tables = ["tcp", "tcp6"].compactMap { try? Files.readText("/proc/\(pid)/net/\($0)") }
        return tables.flatMap { $0.split(separator: "\n") }.compactMap { line in
            let columns = line.split(separator: " ")
            guard columns.count > 9, let local = Int(columns[1].suffix(4), radix: 16),
                let remote = Int(columns[2].suffix(4), radix: 16), let inode = UInt64(columns[9])
            else { return nil }
            return (local, remote, inode)
        }
    }
}
