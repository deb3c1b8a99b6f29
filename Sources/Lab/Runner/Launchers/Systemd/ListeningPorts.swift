import Basics
package import ClusterModel

/// The TCP ports on which a host listens.
package struct ListeningPorts {
    /// It prints them in hexadecimal.
    package static let command =
        #"awk '$4 == "0A" { sub(/.*:/, "", $2); printf "%s ", $2 }' /proc/net/tcp*"#

    private let ports: [Int]

    /// Reads the output of `command`.
    package init(_ output: String) {
        self.ports = output.split(separator: " ").compactMap { Int($0, radix: 16) }
    }

    /// The first of them that a member needs.
    package func first(of member: ResolvedMember) -> Int? {
        [member.listenClientURL.port, member.listenPeerURL.port].first(where: self.ports.contains)
    }
}
