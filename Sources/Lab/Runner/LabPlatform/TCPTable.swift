import Platform

/// The TCP sockets in the network namespace of a process, from proc_net(5), without those in TIME_WAIT.
package enum TCPTable {
    /// The remote port of a listening socket is 0.
    package static func sockets(
        besides pid: Int32
    ) -> [(localPort: Int, remotePort: Int, inode: UInt64)] {
        let tables = ["tcp", "tcp6"].compactMap { try? Files.read("/proc/\(pid)/net/\($0)") }
        let (space, timeWait) = (UInt8(ascii: " "), Array("06".utf8)[...])
        return tables.flatMap { $0.split(separator: UInt8(ascii: "\n")) }.compactMap { line in
            // A busy machine has tens of thousands of closed connections, which would take a second to parse.
            guard line.split(separator: space, maxSplits: 4).dropFirst(3).first != timeWait else {
                return nil
            }
            let columns = line.split(separator: space).map { String(decoding: $0, as: UTF8.self) }
            guard columns.count > 9, let local = Int(columns[1].suffix(4), radix: 16),
                let remote = Int(columns[2].suffix(4), radix: 16), let inode = UInt64(columns[9])
            else { return nil }
            return (local, remote, inode)
        }
    }
}
