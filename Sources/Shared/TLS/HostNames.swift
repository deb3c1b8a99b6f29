import CNIOLinux
import CResolver
import Glibc
import NIOCore

/// Asks the system's resolver whether a certificate's names stand for an address.
///
/// It may take seconds.
enum HostNames {
    /// As in etcd, any name of the address may match, or a name without a wildcard may resolve to it.
    static func cover(_ address: String, _ names: [String], while isWanted: () -> Bool) -> Bool {
        guard isWanted(), let wanted = IPAddress(text: address) else { return false }
        let names = names.filter { !$0.isEmpty && !$0.utf8.contains(0) }.map { $0.lowercased() }
        func isCovered(_ found: String) -> Bool {
            let own = (found.hasSuffix(".") ? String(found.dropLast()) : found).lowercased()
            return names.contains { $0.hasPrefix("*.") ? own.hasSuffix($0.dropFirst()) : own == $0 }
        }
        // One question for all names, so it comes first.
        if let first = Self.firstName(of: address),
            isCovered(first) || isWanted() && Self.allNames(of: wanted).contains(where: isCovered)
        {
            return true
        }
        return names.contains {
            !$0.hasPrefix("*.") && isWanted() && Self.addresses(of: $0).contains(wanted)
        }
    }

    /// An address as certificates have it: a socket for both families shows IPv4 inside IPv6.
    static func plain(_ address: String) -> String {
        IPAddress(text: address)?.description ?? address
    }

    private static func addresses(of name: String) -> [IPAddress] {
        if let address = IPAddress(text: name) { return [address] }
        // glibc would read "127.1" as an address, and Go does not.
        var ignored = in_addr()
        guard inet_aton(name, &ignored) == 0 else { return [] }
        var hints = addrinfo()
        hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
        var list: UnsafeMutablePointer<addrinfo>?
        guard getaddrinfo(name, nil, &hints, &list) == 0, let list else { return [] }
        defer { freeaddrinfo(list) }
        return sequence(first: list) { $0.pointee.ai_next }.compactMap {
            Self.text($0.pointee.ai_addr, $0.pointee.ai_addrlen, NI_NUMERICHOST)
                .flatMap(IPAddress.init(text:))
        }
    }

    private static func firstName(of address: String) -> String? {
        try? SocketAddress(ipAddress: address, port: 0).withSockAddr {
            Self.text($0, socklen_t($1), NI_NAMEREQD)
        }
    }

    /// The names in the hosts file, or else all PTR records, as in Go; glibc has no call for this.
    private static func allNames(of address: IPAddress) -> [String] {
        let file = (try? CredentialFile("/etc/hosts", allowsPipe: false).content) ?? []
        var names = file.split(separator: 0x0A).flatMap { line in
            let fields = line.prefix { $0 != UInt8(ascii: "#") }.split { $0 <= 0x20 }
                .map { String(decoding: $0, as: UTF8.self) }
            return fields.first.flatMap(IPAddress.init(text:)) == address ? fields.dropFirst() : []
        }
        guard names.isEmpty else { return names }
        withUnsafeMutablePointer(to: &names) { names in
            _ = tern_find_pointers(
                Self.reverseName(of: address),
                { context, target, _ in
                    guard let context, let target else { return }
                    context.assumingMemoryBound(to: [String].self).pointee
                        .append(String(cString: target))
                },
                names
            )
        }
        // A record may hold any bytes; Go keeps only host names.
        return names.filter { $0.utf8.allSatisfy { $0.isAlphanumeric(or: "-_.") } }
    }

    private static func reverseName(of address: IPAddress) -> String {
        let bytes = address.bytes.reversed()
        guard bytes.count == 16 else { return bytes.map { "\($0)." }.joined() + "in-addr.arpa." }
        return bytes.map { "\(String($0 & 15, radix: 16)).\(String($0 >> 4, radix: 16))." }.joined()
            + "ip6.arpa."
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
