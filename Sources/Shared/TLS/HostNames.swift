import Glibc
import NIOCore

/// Whether names stand for an address, as the system's resolver says; it may take seconds.
enum HostNames {
    static func cover(_ address: String, _ names: [String], while isWanted: () -> Bool) -> Bool {
        guard isWanted() else { return false }
        let names = names.filter { !$0.utf8.contains(0) }.map { $0.lowercased() }
        // One question for all names, so it comes first, as in etcd.
        if let own = Self.name(address)?.lowercased(),
            names.contains(where: { $0.hasPrefix("*.") ? own.hasSuffix($0.dropFirst()) : own == $0 }
            )
        {
            return true
        }
        return names.contains {
            !$0.hasPrefix("*.") && isWanted() && Self.addresses($0).contains(address)
        }
    }

    /// An address as certificates have it: a socket for both families shows IPv4 inside IPv6.
    static func plain(_ address: String) -> String {
        address.hasPrefix("::ffff:") && address.contains(".")
            ? String(address.dropFirst(7)) : address
    }

    private static func addresses(_ name: String) -> [String] {
        var hints = addrinfo()
        hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
        var list: UnsafeMutablePointer<addrinfo>?
        guard getaddrinfo(name, nil, &hints, &list) == 0, let list else { return [] }
        defer { freeaddrinfo(list) }
        return sequence(first: list) { $0.pointee.ai_next }.compactMap {
            Self.text($0.pointee.ai_addr, $0.pointee.ai_addrlen, NI_NUMERICHOST)
        }
    }

    private static func name(_ address: String) -> String? {
        try? SocketAddress(ipAddress: address, port: 0).withSockAddr {
            Self.text($0, socklen_t($1), NI_NAMEREQD)
        }
    }

    private static func text(
        _ address: UnsafePointer<sockaddr>,
        _ size: socklen_t,
        _ flags: Int32
    ) -> String? {
        var text = [CChar](repeating: 0, count: 1025)
        guard getnameinfo(address, size, &text, 1025, nil, 0, flags) == 0 else { return nil }
        return String(terminated: text)
    }
}
